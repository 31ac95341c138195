import { EdgeClient } from '@converge/edge';
import { expo } from '@converge/edge/expo';

export type Task = { title: string; done: boolean };

async function openClient() {
  const client = await EdgeClient.open<{ task: Task }>({
    ...(await expo('checklist.db')),
    gateways: [process.env.EXPO_PUBLIC_GATEWAY ?? 'http://127.0.0.1:8551'],
    documents: ['task'],
  });
  await client.want({ type: 'task' });
  return client;
}

// A database takes one client, so it is opened once, outside any component.
export const opening = openClient();

declare module '@converge/edge/react' {
  interface Register {
    client: Awaited<typeof opening>;
  }
}
