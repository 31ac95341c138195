// DEMO ONLY: anyone can sign in as anyone. A real application gets its user and tokens from an OpenID Connect provider.

/** The users of the demo server, with their initial situation. */
export const USERS = {
  lead: 'Leads team North and assigns its jobs',
  'worker-1': 'Works in team North',
  'worker-2': 'Works in teams North and South',
  'worker-3': 'Has no team, and waits for an invitation',
  'lead-2': 'Leads team South',
};

export const NODE_URL = document.querySelector<HTMLMetaElement>('meta[name=converge-node]')?.content ?? '';

/** Returns the user in the page's URL, so that each tab can be a different one. */
export function signedInUser() {
  const user = new URLSearchParams(location.search).get('user') ?? '';
  return Object.hasOwn(USERS, user) ? user : undefined;
}

export async function fetchToken(user: string) {
  const response = await fetch(`/demo/token/${user}`, { method: 'POST' });
  if (!response.ok) throw new Error(`The demo sign-in returned ${response.status}.`);
  return response.text();
}

/** Turns `worker-1` into `Worker 1`. */
export const nameOf = (user?: string) =>
  user ? user.charAt(0).toUpperCase() + user.slice(1).replace('-', ' ') : 'Unassigned';
