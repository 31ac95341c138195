import { useClient, useQuery } from '@converge/edge/react';
import { nameOf } from '../../web/demo';
import { Form } from '../../web/Form';
import { useAttempt } from '../../web/Toasts';
import { Avatar, Dialog, Icon } from '../../web/ui';
import { setAddress } from './addresses';
import type { OpenBoard } from './boards';
import { formatTime, isPast } from './dates';
import { flatten, type Invitation, ROLES } from './documents';
import { addressLink, publicLink } from './route';

const DAY = 86_400_000;

const roleOptions = Object.entries(ROLES).map(([role, label]) => (
  <option key={role} value={role}>
    {label}
  </option>
));

export function ShareDialog({ board, onClose }: { board: OpenBoard; onClose: () => void }) {
  const client = useClient();
  const attempt = useAttempt();
  const [address] = board.addresses;
  const publish = (isPublic: boolean) => attempt(() => client.document('board', board.id).patch({ public: isPublic }));
  return (
    <Dialog title={`Share “${board.title}”`} onClose={onClose}>
      <People board={board} />
      <section className="part">
        <h3>Address</h3>
        <p className="muted">A short link for members. No two boards can have the same.</p>
        <Form className="row" onSubmit={(field) => setAddress(board, field('address').toLowerCase(), board.addresses)}>
          <input name="address" aria-label="Address" placeholder="roadmap" defaultValue={address} autoComplete="off" />
          <button type="submit">Set address</button>
        </Form>
        {address && <Link url={addressLink(address)} />}
      </section>
      <section className="part">
        <label className="toggle">
          <span>
            <strong>Public link</strong>
            <small>Anyone who has it can read the cards, but not the comments.</small>
          </span>
          <input type="checkbox" checked={board.public ?? false} onChange={({ target }) => publish(target.checked)} />
        </label>
        {board.public && <Link url={publicLink(board.id)} />}
      </section>
      <div className="actions">
        <button type="button" onClick={onClose}>
          Close
        </button>
      </div>
    </Dialog>
  );
}

const Link = ({ url }: { url: string }) => (
  <a className="link" href={url} target="_blank" rel="noreferrer">
    {url}
  </a>
);

function People({ board }: { board: OpenBoard }) {
  const client = useClient();
  const attempt = useAttempt();
  const { rows } = useQuery({ type: 'invitation', where: { 'fields.board': board.id }, orderBy: 'fields.email' });
  const invitations = flatten<Invitation>(rows);
  async function invite(field: (name: string) => string) {
    const email = field('email').toLowerCase();
    if (invitations.some((it) => it.email === email && (it.user || !isPast(it.expires))))
      throw new Error(`${email} is already invited.`);
    await client.document('invitation', crypto.randomUUID()).replace({
      board: board.id,
      title: board.title,
      email,
      role: field('role') as Invitation['role'],
      expires: new Date(Date.now() + Number(field('days')) * DAY).toISOString(),
    });
  }
  return (
    <>
      <Form className="invite" isRepeated onSubmit={invite}>
        <label className="field">
          E-mail address
          <input name="email" type="email" placeholder="cleo@example.com" autoComplete="off" />
        </label>
        <label className="field">
          Role
          <select name="role">{roleOptions}</select>
        </label>
        <label className="field">
          Expires in
          <select name="days" defaultValue={7}>
            <option value={1}>1 day</option>
            <option value={7}>7 days</option>
            <option value={30}>30 days</option>
          </select>
        </label>
        <button type="submit" className="primary">
          Invite
        </button>
      </Form>
      <ul className="people">
        {invitations.map(({ id, email, role, expires, user }) => (
          <li key={id}>
            {user ? <Avatar user={user} /> : <Icon name="mail" />}
            <span>
              <strong>{user ? nameOf(user) : email}</strong>
              <small>{user ? email : `${isPast(expires) ? 'Expired' : 'Invited until'} ${formatTime(expires)}`}</small>
            </span>
            <select
              aria-label={`Role of ${email}`}
              value={role}
              onChange={({ target }) =>
                attempt(() => client.document('invitation', id).patch({ role: target.value as Invitation['role'] }))
              }
            >
              {roleOptions}
            </select>
            <button
              type="button"
              className="quiet"
              aria-label={`Remove ${email}`}
              onClick={() =>
                confirm(`Remove ${email} from “${board.title}”?`) &&
                attempt(() => client.document('invitation', id).delete())
              }
            >
              <Icon name="close" />
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}
