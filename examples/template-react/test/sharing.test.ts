// Tests the rules in node.conf with real clients and a node of its own.
import { MemoryStore } from '@converge/edge/memory';
import { expect, onTestFinished, test } from 'vitest';
import { PORT, startCluster } from '../scripts/cluster.js';
import { openClient } from '../src/client';

const EVENTUALLY = { timeout: 60_000 };

test('a guest edits a shared note, but cannot share it further', { timeout: 300_000 }, async () => {
  const cluster = await startCluster(PORT + 4, '--data=data/test', '--fresh');
  onTestFinished(cluster.stop, 60_000);
  const open = (user: string) => openClient(user, cluster, new MemoryStore());
  const [ann, bob, cleo] = await Promise.all(['ann', 'bob', 'cleo'].map(open));
  for (const client of [ann, bob, cleo]) onTestFinished(() => client.close());
  const titles = (client: typeof ann) => client.query({ type: 'note' }).map(({ value }) => value.fields.title);

  await ann.document('note', 'n1').replace({ owner: 'ann', title: 'Plans', guests: ['bob@example.com'] });
  await expect.poll(() => titles(bob), EVENTUALLY).toEqual(['Plans']);

  await bob.document('note', 'n1').patch({ title: 'Our plans' });
  await expect.poll(() => titles(ann), EVENTUALLY).toEqual(['Our plans']);

  const sharing = await bob.document('note', 'n1').patch({ guests: ['bob@example.com', 'cleo@example.com'] });
  expect(await bob.verdict(sharing)).toMatchObject({ status: 'refused' });
  expect((await cleo.sync()).error).toBeUndefined();
  expect(titles(cleo)).toEqual([]);
});
