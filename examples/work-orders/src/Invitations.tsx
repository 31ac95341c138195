import { useClient } from '@converge/edge/react';
import { useAttempt } from '../../web/Toasts';
import { Icon } from '../../web/ui';
import { useTeams } from './memberships';

export function Invitations() {
  const client = useClient();
  const attempt = useAttempt();
  return useTeams().invitations.map(({ id, team, role }) => {
    const member = client.document('member', id);
    return (
      <div className="banner" key={id}>
        <Icon name="mail" />
        <div>
          <strong>You are invited to team {team}</strong>
          <p>
            As a {role}, you will see {role === 'lead' ? 'all of its jobs' : 'the jobs that are assigned to you'}.
          </p>
        </div>
        <div className="actions">
          <button type="button" className="primary" onClick={() => attempt(() => member.patch({ accepted: true }))}>
            Accept
          </button>
          <button
            type="button"
            onClick={() => confirm(`Decline the invitation to team ${team}?`) && attempt(() => member.delete())}
          >
            Decline
          </button>
        </div>
      </div>
    );
  });
}
