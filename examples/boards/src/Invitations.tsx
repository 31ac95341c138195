import { useClient, useGroups, useQuery } from '@converge/edge/react';
import { use } from 'react';
import { UserContext } from '../../web/demo';
import { useAttempt } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import { formatTime, isPast } from './dates';
import { flatten, type Invitation } from './documents';

/** Shows the open invitations to the user's verified address. */
export function Invitations() {
  const client = useClient();
  const attempt = useAttempt();
  const user = use(UserContext);
  const groups = useGroups();
  const all = flatten<Invitation>(useQuery({ type: 'invitation' }).rows);
  const open = all.filter((it) => !it.user && groups.includes(`email:${it.email}`));
  return open.map(({ id, title, role, expires }) => {
    const invitation = client.document('invitation', id);
    const isExpired = isPast(expires);
    return (
      <div className="banner" key={id}>
        <Icon name="mail" />
        <div>
          <strong>
            You are invited to {role === 'editor' ? 'edit' : 'view'} “{title}”
          </strong>
          <p>
            The invitation {isExpired ? 'expired' : 'expires'} on {formatTime(expires)}.
          </p>
        </div>
        <div className="actions">
          <button
            type="button"
            className="primary"
            disabled={isExpired}
            onClick={() => attempt(() => invitation.patch({ user }))}
          >
            Accept
          </button>
          <button
            type="button"
            onClick={() => confirm(`Decline the invitation to “${title}”?`) && attempt(() => invitation.delete())}
          >
            Decline
          </button>
        </div>
      </div>
    );
  });
}
