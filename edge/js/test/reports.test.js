import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addTag, World } from './world.js';

test('reports follow a backlog through an outage, and count every byte once', async (t) => {
  const world = new World(t);
  const client = await world.open({ paused: true, settings: { poll: 0 } });
  /** @type {import('../client/types.js').SyncReport[]} */
  const reports = [];
  const last = () => reports.at(-1) ?? assert.fail('no report');
  const bytes = { up: 0, down: 0 };
  client.on('report', (report) => reports.push(report));
  client.on('traffic', (it) => {
    bytes[it.direction] += it.bytes;
  });
  await client.resume();
  const began = world.time;
  await world.pass(5000, () => reports.length);
  const { session, node } = client.status;
  assert.ok(session);
  assert.deepEqual([last().session, last().node, last().duration], [session, node, world.time - began]);

  world.link.loss = 1;
  const { at } = await addTag(client, 'a', 'x');
  assert.ok(await world.pass(60_000, () => last().failedAttempts === 3));
  assert.deepEqual(
    [last().backlog, last().oldest, last().result.code, last().session],
    [1, Date.now() - at, 'offline', session],
  );

  world.link.loss = 0;
  assert.ok(await world.pass(60_000, () => !last().failedAttempts));
  await client.pause();
  assert.deepEqual([last().backlog, last().oldest, last().result.uploaded], [0, 0, 1]);
  const sum = (/** @type {'bytesSent' | 'bytesReceived'} */ name) => reports.reduce((all, it) => all + it[name], 0);
  assert.deepEqual({ up: sum('bytesSent'), down: sum('bytesReceived') }, bytes);
  await client.close();
});
