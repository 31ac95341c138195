// Lazy types, on an implementation of IndexedDB for Node.js.
/** @import { TestContext } from 'node:test' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Json, Query, View } from '../client/types.js' */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { Reader } from '../client/lazy-reader.js';
import { MemoryDevice } from '../client/memory.js';
import { eventually, idsOf, jobs, LIST, newDevice, preloaded } from './lazy-device.js';
import { contentsOf, missCommit, NO_LEADER, statesOf, step, tabOf } from './query-history.js';
import { Dice, Expected, INDEXES, scan } from './query-model.js';
import { addTag, World } from './world.js';

const SEEN = 'AQEBYQAB';

/** Runs a query, and returns its ids and whether it used an index. @param {TestContext} t @param {EdgeClient} client */
async function explain(t, client, query = LIST) {
  const { mock } = t.mock.method(Reader.prototype, 'walk');
  const ids = idsOf(await client.find(query));
  const isIndexed = mock.calls.every(({ arguments: [route] }) => route && route.index >= 0);
  mock.restore();
  return [ids, isIndexed];
}

/** @param {TestContext} t @param {string[]} preload */
async function compareWithScan(t, preload) {
  for (let seed = 1; seed <= Number(process.env.QUERY_SEEDS ?? 2); seed++) {
    const [dice, expected, open] = [new Dice(seed), new Expected(), newDevice(t)];
    const options = { indexes: { job: INDEXES }, preload };
    await (await open(options)).close();
    const writer = await open({ ...options, locks: NO_LEADER });
    const other = await open({ ...options, locks: NO_LEADER });
    /** @type {Map<Query, View[] | undefined>} */
    const watched = new Map();
    for (let round = 0; round < 25; round++) {
      const client = dice.any([writer, other]);
      const query = dice.query();
      if (round < 6) client.watch(query, (/** @type {View[]} */ rows) => watched.set(query, rows));
      if (round < 6) watched.set(query, undefined);
      if (!dice.below(3)) client.document('job', dice.id()).watch(Boolean);
      await step(writer, dice, expected);
      if (round === 15) await missCommit(writer, dice, expected);
      await tabOf(other).load();
      if (preload.length && round % 2) await preloaded(t, client);
      const all = expected.rows();
      for (const it of Array.from({ length: 8 }, () => dice.query())) {
        const { page, count } = scan(all, it);
        const found = [contentsOf(await client.find(it)), await client.findCount(it)];
        assert.deepEqual([seed, it, ...found], [seed, it, contentsOf(page), count]);
      }
      for (const it of watched.keys()) {
        const look = () => [seed, it, watched.get(it)?.map(({ id, value }) => [id, value.fields])];
        await eventually(look, [seed, it, contentsOf(scan(all, it).page)]);
      }
    }
  }
}

test('find, findCount and watches equal a plain scan on random histories', (t) => compareWithScan(t, []));
test('a preloaded type equals a plain scan on random histories', (t) => compareWithScan(t, ['job']));

test('a watch reads the disk only if a change can move a row onto its page', async (t) => {
  const client = await newDevice(t)({ locks: NO_LEADER });
  await tabOf(client).commit(statesOf(jobs(10)));
  const job = client.document('job', '1');
  await job.patch({ title: 'a' });
  let shown = '';
  client.watch(LIST, (/** @type {View[]} */ rows) => {
    shown = rows.map(({ id, value }) => id + (value.fields.title ?? '') + (value.fields.mark ?? '')).join(' ');
  });
  await eventually(() => shown, '1a 3 5');
  const { mock } = t.mock.method(Reader.prototype, 'walk');
  await job.patch({ title: 'b', due: 4 });
  await eventually(() => shown, '3 1b 5');
  await tabOf(client).commit(statesOf([['1', { state: 'open', due: 1, mark: '!' }]]));
  await eventually(() => shown, '3 1b! 5');
  assert.equal(mock.callCount(), 0);
  await job.patch({ due: 8 });
  await eventually(() => shown, '3 5 7');
});

test('an existing database gains the index, keeps its data, and still opens without lazy types', async (t) => {
  const open = newDevice(t);
  const eager = await open({ lazy: [] });
  await tabOf(eager).commit(statesOf(jobs(600)));
  await eager.document('job', '1').patch({ state: 'done' });
  await eager.entity('counter', 'c').write({ command: 'increment' });
  const lazy = await open();
  assert.equal(eager.status.code, 'closed');
  assert.deepEqual(await explain(t, lazy), ['3 5 7', true]);
  assert.deepEqual([(await lazy.find({ ...LIST, limit: 1000 })).length, await lazy.findCount(LIST)], [299, 299]);
  assert.equal((await lazy.find({ type: 'job' })).length, 600);
  assert.equal(lazy.query({ type: 'counter' })[0]?.value.value, 1);
  assert.throws(() => lazy.query(LIST), { code: 'lazy-type' });
  await lazy.close();
  assert.equal(idsOf((await open({ lazy: [] })).query(LIST)), '3 5 7');
});

for (const [name, options] of Object.entries({
  'other indexes': { indexes: { job: [['fields.x']] } },
  'no lazy types': { lazy: [] },
})) {
  test(`a leader with ${name} makes queries scan, until the next leader has rebuilt the keys`, async (t) => {
    const open = newDevice(t);
    const first = await open();
    await tabOf(first).commit(statesOf(jobs(10)));
    await first.close();
    const leader = await open(options);
    await tabOf(leader).commit(statesOf([['8', { state: 'open', due: 0 }]]));
    const follower = await open();
    assert.deepEqual(await explain(t, follower), ['8 1 3', false]);
    await leader.close();
    await follower.pause();
    assert.deepEqual(await explain(t, follower), ['8 1 3', true]);
  });
}

test('the index is usable before a new leader has read the states', async (t) => {
  const open = newDevice(t);
  const first = await open();
  await tabOf(first).commit(statesOf(jobs(600)));
  await first.close();
  const second = await open({ locks: new MemoryDevice().options().locks });
  assert.deepEqual([await explain(t, second), second.status.isLeader], [['1 3 5', true], false]);
});

test('a write to a document that is on disk is based on its stored state', async (t) => {
  const client = await newDevice(t)();
  await tabOf(client).commit(statesOf(jobs(4), SEEN));
  const job = client.document('job', '1');
  assert.equal(job.view().isLoaded, false);
  assert.equal((await job.patch({ title: 'Pump' })).seen, SEEN);
  assert.deepEqual(job.view().value.fields, { state: 'open', due: 1, title: 'Pump' });
  const write = await client.document('job', '3').update((draft) => Object.assign(draft, { due: draft.due + 1 }));
  assert.deepEqual(write?.command.edits, [{ op: 'set', path: 'due', value: 4 }]);
});

test('memory holds only the documents in use', async (t) => {
  const client = await newDevice(t)();
  const { mirror } = tabOf(client);
  await tabOf(client).commit(statesOf(jobs(1200)));
  const watched = client.document('job', '0');
  watched.watch(Boolean);
  await client.document('job', '1').patch({ title: 'Pump' });
  for (let page = 0; page < 12; page++)
    await mirror.lazy?.load(Array.from({ length: 100 }, (_, n) => ({ type: 'job', id: `${page * 100 + n}` })));
  assert.ok(mirror.states.size < 700, `${mirror.states.size} states`);
  assert.deepEqual([watched.view().value.fields.due, client.document('job', '1').view().value.fields.due], [0, 1]);
});

test('the leader syncs without the contents in memory, and keeps those on disk', async (t) => {
  const world = new World(t);
  const author = await world.open();
  for (const id of ['a/1', 'a/2', 'b/1']) await addTag(author, id, 'red');
  await world.until(author.sync());
  const { locks, BroadcastChannel } = new MemoryDevice().options();
  const options = { store: undefined, name: randomUUID(), locks, BroadcastChannel };
  const client = await world.open({ ...options, documents: ['tags'], lazy: ['tags'], indexes: { tags: [['tags[]']] } });
  t.after(() => Promise.all([author.close(), client.close()]));
  /** Simulated time must not run ahead of the database. @param {Promise<Json>} promise */
  const settle = async (promise) => {
    let isSettled = false;
    const result = promise.finally(() => {
      isSettled = true;
    });
    while (!isSettled) await world.pass(1);
    return result;
  };
  const tagged = async (/** @type {string} */ contains) =>
    idsOf(await client.find({ type: 'tags', where: { tags: { contains } } }));
  for (const prefix of ['', 'a/']) await client.want({ type: 'tags', prefix });
  await settle(client.sync());
  const { mirror, leader } = tabOf(client);
  const held = [...(leader?.states.values() ?? [])].map((known) => 'state' in known);
  assert.deepEqual([await tagged('red'), mirror.states.size, held], ['a/1 a/2 b/1', 0, [false, false, false]]);
  await addTag(author, 'a/2', 'green');
  await settle(author.sync());
  await client.leave({ type: 'tags' });
  assert.equal(await tagged('red'), 'a/1 a/2');
  await settle(client.sync());
  assert.deepEqual([await tagged('red'), await tagged('green')], ['a/1 a/2', 'a/2']);
});

test('a query shows no part of a batch that is stored between reading the memory and the disk', async (t) => {
  const client = await newDevice(t)({ locks: NO_LEADER });
  const tab = tabOf(client);
  /** @param {number} n @param {string} seen */
  const store = (n, seen) =>
    tab.commit(
      statesOf(
        [
          ['in memory', { n }],
          ['on disk', { n: -n }],
        ],
        seen,
      ),
    );
  const amounts = async () => (await client.find({ type: 'job' })).map(({ value }) => value.fields.n);
  await store(1, SEEN);
  client.document('job', 'in memory').watch(Boolean);
  await eventually(() => client.document('job', 'in memory').view().isLoaded, true);
  const stored = store(2, 'AQEBYQAC');
  await Promise.resolve(); // the transaction begins, but the tab does not know its result yet
  assert.deepEqual(await amounts(), [2, -2]);
  await stored;
  await client.batch((batch) => {
    batch.document('job', 'in memory').edit({ op: 'increment', path: 'n', value: 5 });
    batch.document('job', 'on disk').edit({ op: 'increment', path: 'n', value: -5 });
  });
  assert.deepEqual(await amounts(), [7, -7]);
});
