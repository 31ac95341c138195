// A job leaves the device when its user loses access, but a refused change to it stays. To name the job then, the
// application keeps its title for as long as such a change is in the queue.
import { useClient, useQueue } from '@converge/edge/react';
import { useEffect } from 'react';
import { useTeams } from './memberships';

const keyOf = (user: string) => `work-orders-${user}-titles`;

export const forgetTitles = (user: string) => localStorage.removeItem(keyOf(user));

/** Returns the titles of the jobs that have unsent or refused changes, by id. */
export function useTitles() {
  const client = useClient();
  const { user } = useTeams();
  const known = new Map<string, string>(JSON.parse(localStorage.getItem(keyOf(user)) ?? '[]'));
  const titles = new Map<string, string>();
  for (const { type, id, status, command } of useQueue()) {
    if (type === 'member' || status === 'safe') continue;
    const title = client.document('job', id).view().value.fields.title ?? known.get(id) ?? command.fields?.title;
    if (title) titles.set(id, title);
  }
  const json = JSON.stringify([...titles]);
  useEffect(() => (json === '[]' ? forgetTitles(user) : localStorage.setItem(keyOf(user), json)), [user, json]);
  return titles;
}
