import { useClient } from '@converge/edge/react';
import { nameOf } from '../../web/demo';
import { Form } from '../../web/Form';
import { useAttempt } from '../../web/Toasts';
import { Avatar, Empty } from '../../web/ui';
import { USERS } from './demo';
import { keysOf, type Member, ROLES } from './documents';
import { useTeams } from './memberships';

export function Teams() {
  const { teams } = useTeams();
  return (
    <div className="teams">
      <div className="page">
        <header>
          <h1>Teams</h1>
          <p className="muted">Leads see all jobs of their team. Workers see the jobs that are assigned to them.</p>
        </header>
        {teams.map((team) => (
          <Team key={team} team={team} />
        ))}
        {!teams.length && <Empty title="You are not in a team">Ask a lead for an invitation.</Empty>}
      </div>
    </div>
  );
}

function Team({ team }: { team: string }) {
  const client = useClient();
  const attempt = useAttempt();
  const { user: self, members: all, ledTeams } = useTeams();
  const members = all.filter((member) => member.team === team);
  const isLead = ledTeams.includes(team);
  const outsiders = Object.keys(USERS).filter((user) => !members.some((member) => member.user === user));
  const remove = (id: string, question: string) =>
    confirm(question) && attempt(() => client.document('member', id).delete());
  return (
    <section className="card" aria-label={`Team ${team}`}>
      <h2>Team {team}</h2>
      <ul>
        {members.map(({ id, user, role, accepted }) => (
          <li key={id}>
            <Avatar user={user} />
            <span>
              <strong>{nameOf(user)}</strong>
              <small>{user === self ? `${ROLES[role]} · you` : ROLES[role]}</small>
            </span>
            {!accepted && <em className="badge">Invited</em>}
            {isLead && user !== self && (
              <button
                type="button"
                aria-label={`Remove ${nameOf(user)}`}
                onClick={() => remove(id, `Remove ${nameOf(user)} from team ${team}?`)}
              >
                Remove
              </button>
            )}
            {!isLead && user === self && (
              <button
                type="button"
                onClick={() => remove(id, `Leave team ${team}? You will need a new invitation to return.`)}
              >
                Leave
              </button>
            )}
          </li>
        ))}
      </ul>
      {isLead && outsiders.length > 0 && <Invite team={team} users={outsiders} />}
    </section>
  );
}

function Invite({ team, users }: { team: string; users: string[] }) {
  const client = useClient();
  function invite(field: (name: string) => string) {
    const member = { team, user: field('user'), role: field('role') as Member['role'], accepted: false };
    return client.document('member', crypto.randomUUID()).replace(member);
  }
  return (
    <Form onSubmit={invite}>
      <label className="field">
        Person
        <select name="user">
          {users.map((user) => (
            <option key={user} value={user}>
              {nameOf(user)}
            </option>
          ))}
        </select>
      </label>
      <label className="field">
        Role
        <select name="role">
          {keysOf(ROLES).map((role) => (
            <option key={role} value={role}>
              {ROLES[role]}
            </option>
          ))}
        </select>
      </label>
      <button type="submit" className="primary">
        Invite
      </button>
    </Form>
  );
}
