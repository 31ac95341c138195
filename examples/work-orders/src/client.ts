import { EdgeClient } from '@converge/edge';
import { fetchToken, NODE_URL } from '../../web/demo';
import { Job, Member } from './documents';

export async function openClient(user: string) {
  const client = await EdgeClient.open({
    name: `work-orders-${user}`,
    user,
    gateways: [NODE_URL],
    token: () => fetchToken(user),
    documents: { job: Job, member: Member },
    indexes: { job: [['fields.state', 'fields.due']] },
    files: true,
  });
  await client.want({ type: 'member' });
  await client.want({ type: 'job', files: true });
  await client.want({ type: 'text' });
  return client;
}

declare module '@converge/edge/react' {
  interface Register {
    client: Awaited<ReturnType<typeof openClient>>;
  }
}
