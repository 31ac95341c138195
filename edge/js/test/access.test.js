// The device's part of access rules, in simulated time. SEED is the first random history, and SEEDS says how many follow.
/** @import { TestContext } from 'node:test' */
/** @import { Named } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RuledCluster } from './ruled-cluster.js';
import { addTag, Disk, tagsOf, World } from './world.js';

const FIRST = Number(process.env.SEED ?? 1);
const SEEDS = Number(process.env.SEEDS ?? (process.env.SEED ? 1 : 6));

/** Opens a client that has the entity `mine` of the group `a`, and `shared` of `a` and `b`. @param {TestContext} t */
async function ruled(t, seed = 1, pushes = false) {
  const world = new World(t, seed, pushes);
  const cluster = new RuledCluster(world.cluster.now);
  world.cluster = cluster;
  cluster.groups = ['a', 'b'];
  cluster.change('mine', { tag: 'secret', readers: ['a'] });
  cluster.change('shared', { tag: 'open', readers: ['a', 'b'] });
  const store = new Disk();
  const client = await world.open({ store });
  /** @type {Named[]} */
  const removed = [];
  client.on('removed', (entities) => removed.push(...entities));
  await client.want({ type: 'tags' });
  await world.until(client.sync());
  const storedIds = async () => (await store.load()).states.map(({ id }) => id).sort();
  return { world, cluster, client, store, removed, storedIds };
}

test('the groups are stored, and a change is reported even if it affects no state', async (t) => {
  const { world, cluster, client, store } = await ruled(t);
  const { groups } = client;
  assert.deepEqual(groups, ['a', 'b']);
  await client.leave({ type: 'tags' });
  await world.until(client.sync());
  assert.equal(client.groups, groups);
  /** @type {readonly string[]} */
  let reported = groups;
  client.on('groups', () => {
    reported = client.groups;
  });
  const onChange = t.mock.fn();
  client.on('change', onChange);
  cluster.groups = ['a'];
  await world.until(client.sync());
  assert.deepEqual(reported, ['a']);
  assert.equal(onChange.mock.callCount(), 0);
  await client.close();
  const offline = await world.open({ store, paused: true });
  assert.deepEqual(offline.groups, ['a']);
  await world.until(offline.signOut());
  assert.deepEqual(offline.groups, []);
});

test('a lost group takes its states, completed writes and cached files from the device', async (t) => {
  const { world, cluster, client, store, removed, storedIds } = await ruled(t);
  await addTag(client, 'mine', 'private');
  await world.until(client.sync());
  await client.close();
  await store.open('files');
  const rows = { 'tags|mine\0cached': {}, 'tags|mine\0unsent': { isUnsent: true }, 'tags|shared\0cached': {} };
  await store.commit({ files: new Map(Object.entries(rows)) });
  store.close();
  cluster.groups = ['b'];
  const reopened = await world.open({ store });
  reopened.on('removed', (entities) => removed.push(...entities));
  await world.pass(5000);
  assert.deepEqual([await storedIds(), removed], [['shared'], [{ type: 'tags', id: 'mine' }]]);
  assert.doesNotMatch(JSON.stringify(await store.load()), /secret|private/);
  assert.deepEqual(
    (await store.files('')).map(([key]) => key),
    ['tags|mine\0unsent', 'tags|shared\0cached'],
  );
});

test('a query is incomplete from the gain of a group until its entities have loaded', async (t) => {
  const { world, cluster, client } = await ruled(t);
  for (let n = 0; n < 10; n++) cluster.change(`new-${n}`, { readers: ['c'] });
  await world.pass(1000);
  const query = { type: 'tags' };
  /** @type {string[]} */
  const seen = [];
  client.on('change', () => seen.push(`${client.count(query)} ${client.isComplete(query)}`));
  cluster.groups = ['a', 'b', 'c'];
  cluster.replicate();
  await world.pass(5000);
  assert.deepEqual([...new Set(seen)], ['6 false', '10 false', '12 true']);

  for (let n = 0; n < 10; n++) cluster.change(`new-${n}`, { tag: 'changed' });
  await world.pass(5000);
  assert.deepEqual([...new Set(seen.slice(seen.indexOf('12 true')))], ['12 true']);
});

test('a watched entity that is reassigned becomes empty, and comes back', async (t) => {
  const { world, cluster, client, removed } = await ruled(t);
  const mine = client.entity('tags', 'mine');
  mine.watch(Boolean);
  cluster.change('mine', { readers: ['c'] });
  await world.pass(1000);
  const { value, isLoaded, code } = mine.view();
  assert.deepEqual([value, isLoaded, code, removed.length], [{ tags: [] }, true, undefined, 1]);
  assert.deepEqual(await world.until(mine.read()), { tags: [] });
  // Like a node of 0.6.0, this gateway ignores the flag.
  await assert.rejects(world.until(mine.read({ linearizable: true })), { code: 'unavailable', message: /upgrade/ });
  cluster.groups = ['a', 'b', 'c'];
  await world.pass(1000);
  assert.deepEqual(tagsOf(client, 'mine'), ['secret']);
});

test('an entity that changes to another of the groups is not reported as removed', async (t) => {
  const { world, cluster, client, removed } = await ruled(t);
  cluster.change('mine', { readers: ['b'] });
  cluster.groups = ['b'];
  await world.pass(2000);
  assert.deepEqual([tagsOf(client, 'mine'), removed], [['secret'], []]);
});

test('a write to an entity that was reassigned offline is refused, and keeps its content', async (t) => {
  const { world, cluster, client } = await ruled(t);
  await client.pause();
  const write = await addTag(client, 'mine', 'work');
  cluster.change('mine', { readers: ['c'] });
  await client.resume();
  await world.until(client.sync());
  const { status, rule, command } = await client.verdict(write);
  assert.deepEqual([status, rule, command.tag, tagsOf(client, 'mine')], ['refused', 'not-allowed', 'work', []]);
});

test('a write that creates an entity which its author may not read is completed', async (t) => {
  const { world, client, storedIds } = await ruled(t);
  client.entity('tags', 'report').watch(Boolean);
  await world.until(client.sync());
  await addTag(client, 'report', 'x', { readers: ['c'] });
  await world.until(client.sync());
  const { value, pending, seen } = client.entity('tags', 'report').view();
  assert.deepEqual([value.tags, pending, seen], [[], 0, 'AQA']);
  assert.deepEqual(await storedIds(), ['mine', 'report', 'shared']);
});

test('sums find a state of which the gateway knows no departure', async (t) => {
  const { world, cluster, storedIds } = await ruled(t);
  cluster.forget('mine');
  await world.pass(5000);
  assert.deepEqual(await storedIds(), ['shared']);
  assert.deepEqual(
    world.sent.flatMap(({ holds = [] }) => holds),
    [{ type: 'tags', ids: ['mine', 'shared'] }],
  );
});

test('writes carry the token of the groups, and get patches but no digests', async (t) => {
  const { world, client } = await ruled(t);
  for (let key = 0; key < 50; key++) {
    await addTag(client, 'mine', `${key}`);
    await world.pass(1000);
  }
  assert.equal(world.sent.findLast(({ frame }) => frame === 'write')?.access, 'after a,b');
  assert.ok(world.sent[0]?.can.includes('groups'));
  assert.ok(!world.sent.some(({ digest }) => digest));
  assert.ok(world.sent.filter(({ behind }) => behind?.[0].ids).length <= 2);
});

test('a refusal has the errors by path, until the write is retried', async (t) => {
  const { world, client } = await ruled(t);
  const errors = [{ path: '/title', message: 'must be a string' }];
  const announced = new Promise((resolve) => client.on('refused', (write) => resolve(write.errors)));
  const refused = await world.until(client.verdict(await addTag(client, 'mine', 'x', { errors })));
  assert.deepEqual([refused.rule, refused.errors, await announced], ['invalid', errors, errors]);
  await client.pause();
  await client.retry(refused);
  assert.equal(client.queue()[0]?.errors, undefined);
});

for (let seed = FIRST; seed < FIRST + SEEDS; seed++)
  for (const pushes of [false, true]) {
    test(`a device ends with exactly what its user may read (SEED=${seed}${pushes ? ', with push' : ''})`, async (t) => {
      const { world, cluster, store, ...opened } = await ruled(t, seed, pushes);
      let { client } = opened;
      /** @template T @param {T[]} all */
      const any = (all) => /** @type {T} */ (all[world.random(all.length)]);
      const anyId = () => `${world.random(12)}`;
      const anyGroups = () => ['a', 'b', 'c'].filter(() => world.random(2));
      let number = 0;
      const events = [
        () => addTag(client, anyId(), `own-${++number}`),
        () => addTag(client, anyId(), `own-${++number}`, { readers: anyGroups() }),
        () => cluster.change(anyId(), { tag: `other-${++number}` }),
        () => cluster.change(anyId(), { readers: anyGroups() }),
        () => cluster.change(anyId(), { readers: anyGroups() }),
        () => Object.assign(cluster, { groups: anyGroups() }).replicate(),
        () => setTimeout(client.entity('tags', anyId()).watch(Boolean), world.random(5000)),
        () => void client.entity('tags', anyId()).read().catch(Boolean),
        () => void client.sync().catch(Boolean),
        () => Object.assign(world.link, { loss: any([0, 0, 0, 0.2]), latency: any([5, 100, 500]) }),
        async () => {
          if (world.random(4)) return;
          await client.close();
          client = await world.open({ store });
        },
      ];
      for (let round = 0; round < 8; round++) {
        for (let step = 0; step < 25; step++) {
          await any(events)();
          await world.pass(any([0, 0, 30, 300, 1000]));
        }
        world.link.loss = 0;
        await world.pass(100_000);
        const { states, writes } = await store.load();
        const readable = [...cluster.entities].filter(([id]) => cluster.groupsOf(id).length);
        assert.deepEqual(
          new Map(states.filter(({ state }) => state).map(({ id, state, groups }) => [id, [state.tags, groups]])),
          new Map(readable.map(([id, { tags }]) => [id, [tags, cluster.groupsOf(id)]])),
        );
        assert.deepEqual(
          writes.filter(({ id, status, isIn }) => status !== 'refused' && !(isIn && cluster.groupsOf(id).length)),
          [],
        );
      }
    });
  }
