import { EdgeClient } from '@converge/edge';
import { ydoc } from '@converge/edge/yjs';
import { fetchToken, NODE_URL } from '../../web/demo';
import { Board, Card, Comment, Invitation } from './documents';

export async function openClient(user: string) {
  const client = await EdgeClient.open({
    name: `boards-${user}`,
    user,
    gateways: [NODE_URL],
    token: () => fetchToken(user),
    documents: { board: Board, card: Card, comment: Comment, invitation: Invitation },
    // Only nodes decide who holds a claim, so the device predicts nothing.
    types: { claim: { empty: {}, predict: (state) => state }, ydoc },
    indexes: { card: [['fields.board', 'fields.rank']], comment: [['fields.card', 'fields.at']] },
  });
  for (const type of ['board', 'invitation', 'card', 'comment'] as const) await client.want({ type });
  await client.want({ type: 'claim', prefix: 'address/' });
  // Tiles show the descriptions, which can then also be edited offline.
  await client.want({ type: 'ydoc' });
  return client;
}

declare module '@converge/edge/react' {
  interface Register {
    client: Awaited<ReturnType<typeof openClient>>;
  }
}
