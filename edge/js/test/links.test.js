// Downloads over slow links, and links that die silently, in simulated time.
/** @import { TestContext } from 'node:test' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tagsOf, World } from './world.js';

const QUERY = { type: 'tags' };

/** Creates a world with entities of one size. @param {TestContext} t @param {boolean} pushes @param {number} count @param {number} bytes */
function worldOf(t, pushes, count, bytes) {
  const world = new World(t, 1, pushes);
  world.cluster.hasRealPages = true;
  const ids = Array.from({ length: count }, (_, number) => `card-${number}`);
  for (const id of ids) world.cluster.add(id, 'x'.repeat(bytes));
  return { world, ids };
}

/** Loads everything on a new device. @param {World} world @param {string[]} ids @param {number} downRate */
async function load(world, ids, downRate, isById = false) {
  const [start, before] = [world.time, world.received];
  world.link.downRate = downRate;
  const client = await world.open();
  await client.want(isById ? { ...QUERY, ids } : QUERY);
  assert.ok(await world.pass(3_600_000, () => client.count(QUERY)), 'nothing has arrived');
  const first = world.time - start;
  assert.ok(await world.pass(3_600_000, () => client.count(QUERY) === ids.length), 'the download has not ended');
  await client.close();
  return { first, bytes: world.received - before };
}

for (const pushes of [false, true]) {
  const transport = pushes ? 'a WebSocket' : 'HTTP';

  for (const isById of [false, true])
    test(`at 2 KB/s over ${transport}, states by ${isById ? 'id' : 'prefix'} show within 30 s and come once`, async (t) => {
      const { world, ids } = worldOf(t, pushes, 160, 2000);
      const fast = await load(world, ids, Infinity, isById);
      const slow = await load(world, ids, 2, isById);
      assert.ok(slow.first <= 30_000, `the first state took ${slow.first} ms`);
      assert.ok(slow.bytes <= 1.2 * fast.bytes, `${slow.bytes} bytes instead of ${fast.bytes}`);
    });

  test(`states that each take minutes arrive over ${transport}`, async (t) => {
    const { world, ids } = worldOf(t, pushes, 3, 250_000);
    const { bytes } = await load(world, ids, 2);
    assert.ok(bytes <= 1.2 * 750_000, `${bytes} bytes`);
  });

  test(`live changes arrive over ${transport} after the link has become slow`, async (t) => {
    const { world, ids } = worldOf(t, pushes, 300, 2000);
    const client = await world.open();
    await client.want(QUERY);
    await world.until(client.sync());
    world.link.downRate = 2;
    for (const id of ids) world.cluster.add(id, 'changed', 0, `${id}-changed`);
    assert.ok(await world.pass(3_600_000, () => ids.every((id) => tagsOf(client, id).length === 2)));
  });
}

test('a socket that dies silently is noticed within 15 s, and a quiet one stays open', async (t) => {
  const { world } = worldOf(t, true, 1, 1);
  const client = await world.open();
  await client.want(QUERY);
  await world.pass(300_000);
  assert.equal(world.count('hello'), 1);
  for (let offset = 0; offset < 30; offset++) {
    await world.pass(60_000 + offset * 1000);
    world.silencedAt = world.time;
    world.cluster.add('card-0', `${offset}`);
    assert.ok(await world.pass(15_100, () => client.status.phase !== 'idle'), `still idle at ${offset}`);
    assert.ok(await world.pass(12_000, () => tagsOf(client, 'card-0').includes(`${offset}`)));
  }
});
