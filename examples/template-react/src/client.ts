import { EdgeClient, type Options } from '@converge/edge';

export type Note = { owner: string; title: string; guests: string[] };
type Cluster = { node: string; signIn: string };

/** Opens a user's local database, which syncs the notes that the rules in node.conf let them read. */
export async function openClient(user: string, { node, signIn }: Cluster, store?: Options['store']) {
  const client = await EdgeClient.open<{ note: Note }>({
    name: `notes-${user}`,
    user,
    store,
    gateways: [node],
    token: () => fetchToken(signIn, user),
    documents: ['note'],
    joinPatches: { note: ['title'] },
  });
  await client.want({ type: 'note' });
  await client.want({ type: 'text' });
  return client;
}

/** For development only. In production, return the access token of your identity provider. */
async function fetchToken(signIn: string, user: string) {
  const response = await fetch(`${signIn}/token/${encodeURIComponent(user)}`, { method: 'POST' });
  if (!response.ok) throw new Error(`The sign-in returned ${response.status}.`);
  return response.text();
}

declare module '@converge/edge/react' {
  interface Register {
    client: Awaited<ReturnType<typeof openClient>>;
  }
}
