// DEMO ONLY: anyone can sign in as anyone. A real application gets its user and tokens from an OpenID Connect provider.
import { createContext } from 'react';

export interface Demo {
  name: string;
  logo: string;
  /** What to try, for the sign-in page. */
  hint: string;
  /** The users of the demo server, with their initial situation. */
  users: Record<string, string>;
}

export const DemoContext = createContext<Demo>({ name: '', logo: '', hint: '', users: {} });

/** The id of the signed-in user. */
export const UserContext = createContext('');

export const NODE_URL = document.querySelector<HTMLMetaElement>('meta[name=converge-node]')?.content ?? '';

/** Returns the user in the page's URL, so that each tab can be a different one. */
export function signedInUser({ users }: Demo) {
  const user = new URLSearchParams(location.search).get('user') ?? '';
  return Object.hasOwn(users, user) ? user : undefined;
}

export async function fetchToken(user: string) {
  const response = await fetch(`/demo/token/${user}`, { method: 'POST' });
  if (!response.ok) throw new Error(`The demo sign-in returned ${response.status}.`);
  return response.text();
}

/** Turns `worker-1` into `Worker 1`. */
export const nameOf = (user?: string) =>
  user ? user.charAt(0).toUpperCase() + user.slice(1).replace('-', ' ') : 'Unassigned';
