import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addTag, Disk, World } from './world.js';

/** @param {import('../client/index.js').EdgeClient} client @param {string} id @param {import('../client/types.js').Priority} priority */
const add = (client, id, priority) =>
  client.entity('tags', id).priority(priority).write({ command: 'add', tag: priority });
/** Returns the ids in each message of writes. @param {World} world */
const uploads = (world) =>
  world.sent
    .filter(({ frame }) => frame === 'write')
    .map(({ items }) => items.map((/** @type {{ k: string }} */ { k }) => k));

test('a critical write goes first, with the earlier writes that it depends on', async (t) => {
  const world = new World(t);
  const store = new Disk();
  const writer = await world.open({ store, paused: true, priorities: { tags: 'low' } });
  await addTag(writer, 'log', 'by its type');
  await add(writer, 'other', 'normal');
  const customer = await add(writer, 'customer', 'low');
  await add(writer, 'order', 'low');
  await writer.entity('tags', 'order').after(customer).priority('critical').write({ command: 'add', tag: 'paid' });
  await add(writer, 'alarm', 'high');
  await add(writer, 'order', 'low');
  await writer.close();

  const client = await world.open({ store });
  assert.equal((await world.until(client.sync())).error, undefined);
  assert.deepEqual(uploads(world), [['customer', 'order'], ['order'], ['alarm'], ['other'], ['log', 'order']]);
  // @ts-expect-error
  assert.throws(() => client.entity('tags', 'a').priority('urgent'), /one of critical, high, normal, low/);
  // @ts-expect-error
  await assert.rejects(world.open({ priorities: { tags: 'urgent' } }), /not 'urgent'/);
});

test('a batch has the priority of its most urgent part', async (t) => {
  const world = new World(t);
  const client = await world.open({ paused: true });
  await add(client, 'first', 'high');
  await client.batch((batch) => {
    batch.entity('tags', 'a').priority('low').write({ command: 'add', tag: 'x' });
    batch.entity('tags', 'b').priority('critical').write({ command: 'add', tag: 'x' });
  });
  await client.resume();
  await world.until(client.sync());
  assert.deepEqual(uploads(world), [['a', 'b'], ['first']]);
});

test('during a long upload, a critical write waits only for the message in flight', async (t) => {
  const world = new World(t);
  const client = await world.open({ settings: { batch: 5 } });
  await Promise.all(Array.from({ length: 200 }, (_, at) => addTag(client, `n${at}`, 'x')));
  await world.pass(60_000, () => uploads(world).length === 2);
  await add(client, 'alarm', 'critical');
  await world.until(client.sync());
  assert.deepEqual(uploads(world)[2], ['alarm']);
  assert.equal(uploads(world).flat().length, 201);
});

test('a restricted client sends only critical writes, says so, and sends the rest afterwards', async (t) => {
  const world = new World(t);
  const client = await world.open();
  await client.criticalOnly(true);
  await add(client, 'log', 'high');
  await add(client, 'order', 'low');
  await add(client, 'order', 'critical');
  const result = await world.until(client.sync());
  assert.equal(result.code, 'waiting');
  assert.match(String(result.error), /'log' is waiting: only critical writes are sent/);
  assert.equal(client.status.isCriticalOnly, true);

  const messages = world.sent.length;
  await world.pass(20_000);
  assert.deepEqual([...new Set(uploads(world).flat())], ['order']);
  assert.ok(world.sent.length - messages < 10, 'the waiting write causes no further syncs');

  await client.criticalOnly(false);
  assert.ok(await world.pass(2000, () => uploads(world).flat().includes('log')));
  assert.equal((await world.until(client.sync())).error, undefined);
});
