import { useQuery } from '@converge/edge/react';
import { use } from 'react';
import { UserContext } from '../../web/demo';
import type { Member } from './documents';

export type Membership = Member & { id: string };

/** Returns the memberships on this device. They only decide which controls to show: nodes enforce the rules. */
export function useTeams() {
  const user = use(UserContext);
  const { rows } = useQuery({ type: 'member', orderBy: ['fields.team', 'fields.role', 'fields.user'] });
  // The schema requires all fields.
  const members = rows.map(({ id, value }) => ({ id, ...value.fields }) as Membership);
  const own = members.filter((member) => member.user === user);
  const joined = own.filter((member) => member.accepted);
  return {
    user,
    members,
    invitations: own.filter((member) => !member.accepted),
    teams: distinct(joined.map((member) => member.team)),
    ledTeams: distinct(joined.filter((member) => member.role === 'lead').map((member) => member.team)),
    usersOf: (team?: string) => distinct(members.filter((it) => it.team === team && it.accepted).map((it) => it.user)),
  };
}

/** Two leads who are offline can invite the same user. */
const distinct = (values: string[]) => [...new Set(values)];
