// Queries in memory: indexes, watches, completeness and word search.
/** @import { Json, Options, Query, View } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import MiniSearch from 'minisearch';
import { EdgeClient } from '../client/index.js';
import { MemoryDevice } from '../client/memory.js';
import { WordSearch } from '../client/search.js';
import { contentsOf, missCommit, NO_LEADER, PAUSED, statesOf, step, tabOf } from './query-history.js';
import { Dice, Expected, INDEXES, scan } from './query-model.js';

const SEEDS = Number(process.env.QUERY_SEEDS ?? 6);

/** @param {Options} [options] */
const open = (options) => EdgeClient.open({ ...PAUSED, ...new MemoryDevice().options(), locks: NO_LEADER, ...options });
/** @param {View[]} rows */
const idsOf = (rows) => rows.map(({ id }) => id).join(' ');

for (const [name, indexes] of /** @type {const} */ ([
  ['without indexes', []],
  ['with indexes', INDEXES],
])) {
  test(`queries, counts and watches equal a plain scan on random histories, ${name}`, async () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const [dice, expected] = [new Dice(seed), new Expected()];
      const client = await open({ indexes: { job: indexes } });
      /** @type {Map<Query, View[]>} */
      const watched = new Map();
      for (let round = 0; round < 40; round++) {
        const query = dice.query();
        if (round < 20) client.watch(query, (rows) => watched.set(query, rows));
        await step(client, dice, expected);
        if (round === 30) await missCommit(client, dice, expected);
        const all = expected.rows();
        const fresh = Array.from({ length: 15 }, () => dice.query());
        for (const it of [...watched.keys(), ...fresh]) {
          const { page, count } = scan(all, it);
          const found = [contentsOf(watched.get(it) ?? client.query(it)), client.count(it)];
          assert.deepEqual([seed, it, ...found], [seed, it, contentsOf(page), count]);
        }
      }
      await client.close();
    }
  });
}

/** Opens a client with many documents that count how often they are read. @param {Options} options */
async function withProbes(options) {
  const client = await open(options);
  const probe = { reads: 0 };
  /** @param {number} n */
  const fieldsOf = (n) => ({
    state: n % 2 ? 'open' : 'done',
    get due() {
      probe.reads++;
      return n;
    },
  });
  const { mirror } = tabOf(client);
  mirror.take(mirror.revision + 1, statesOf(Array.from({ length: 5000 }, (_, n) => [`${n}`, fieldsOf(n)])));
  return { client, probe };
}

/** @type {Query} */
const LIST = { type: 'job', where: { 'fields.state': 'open' }, orderBy: 'fields.due', limit: 3 };

test('an indexed query reads its page only, in both directions and after a row', async () => {
  const { client, probe } = await withProbes({ indexes: { job: [['fields.state', 'fields.due']] } });
  client.query(LIST);
  probe.reads = 0;
  const after = client.document('job', '2501').view();
  const pages = [{}, { descending: true }, { after }, { after, descending: true }];
  assert.deepEqual(
    pages.map((page) => idsOf(client.query({ ...LIST, ...page }))),
    ['1 3 5', '4999 4997 4995', '2503 2505 2507', '2499 2497 2495'],
  );
  assert.ok(probe.reads < 100, `${probe.reads} reads`);
});

test('a watch looks at the changed rows only, and refills its page', async () => {
  const { client, probe } = await withProbes({});
  /** @type {string[]} */
  const seen = [];
  client.watch(LIST, (rows) => seen.push(idsOf(rows)));
  probe.reads = 0;
  await client.document('job', '3').patch({ title: 'in the page' });
  await client.document('job', '99').patch({ title: 'beyond the page' });
  await client.document('job', '2').patch({ state: 'open' });
  assert.equal(idsOf(client.query(LIST)), '1 2 3');
  assert.ok(probe.reads < 100, `${probe.reads} reads`);
  await client.document('job', '1').delete();
  assert.deepEqual(seen, ['1 3 5', '1 3 5', '1 2 3', '2 3 5']);
});

test('equal watches are counted, and stopping one twice does not end the other', async () => {
  const client = await open();
  const job = client.document('job', 'a');
  const [stop, stopJob] = [client.watch({ type: 'job' }, Boolean), job.watch(Boolean)];
  let ids = '';
  const note = (/** @type {View[]} */ rows) => {
    ids = idsOf(rows);
  };
  const stops = [job.watch(Boolean), client.watch({ type: 'job' }, note)];
  for (const release of [stop, stop, stopJob, stopJob]) release();
  await job.patch({ n: 1 });
  assert.deepEqual([ids, tabOf(client).held.size], ['a', 1]);
  for (const release of stops) release();
  assert.equal(tabOf(client).held.size, 0);
});

test('a watch does not answer a query that only has the same JSON, and callers cannot damage its result', async () => {
  const client = await open();
  await client.document('job', 'a').patch({ n: 1 });
  client.watch({ type: 'job', where: { 'fields.n': { lt: null } } }, Boolean);
  client.watch({ type: 'job' }, (rows) => rows.pop());
  client.query({ type: 'job' }).pop();
  assert.equal(idsOf(client.query({ type: 'job', where: { 'fields.n': { lt: Infinity } } })), 'a');
  assert.equal(idsOf(client.query({ type: 'job' })), 'a');
});

test('a query is complete once a subscription that includes it has loaded', async () => {
  const client = await open();
  const filter = { type: 'job', prefix: 'n/', where: { 'fields.state': ['open', 'late'] } };
  const inside = { type: 'job', prefix: 'n/1', where: { 'fields.state': 'open', 'fields.n': { gt: 1 } } };
  /** @type {boolean[]} */
  const seen = [];
  client.on('change', () => seen.push(client.isComplete(inside)));
  for (const listings of [1, 0])
    await tabOf(client).commit({ progress: { areas: [{ filter, listings }], lastSync: 0 } });
  assert.deepEqual(seen, [false, true]);
  const states = [undefined, ['open', 'done'], { ne: 'done' }];
  const wider = [{ prefix: '' }, { type: 'text' }, ...states.map((it) => ({ where: it && { 'fields.state': it } }))];
  for (const change of wider) assert.equal(client.isComplete({ ...inside, ...change }), false, inspect(change));
});

test('invalid indexes, sort keys and pages are refused', async () => {
  /** @type {Json[]} */
  const indexes = [['fields.a'], [[]], [['a[]', 'b[]']], 'fields.a'];
  for (const job of indexes) await assert.rejects(open({ indexes: { job } }), { message: /indexes\.job must be/ });
  await assert.rejects(open({ indexes: { jobs: [['fields.a']] } }), { code: 'unknown-type' });
  await assert.rejects(open({ lazy: ['text'] }), { message: /lazy must be/ });
  await assert.rejects(open({ lazy: ['job'], preload: ['text'] }), { message: /preload must be/ });
  const client = await open();
  /** @type {Json[]} */
  const queries = [{ orderBy: [1] }, { orderBy: [null] }, { orderBy: { path: 'a', desc: true } }, { after: 'a' }];
  for (const query of queries)
    assert.throws(() => client.query({ type: 'job', ...query }), { code: 'invalid-argument' });
});

test('word search follows writes, refusals and removals, and skips sealed fields', async () => {
  const client = await open();
  const tab = tabOf(client);
  await tab.commit(statesOf([['a', { title: 'Repair the pump', id: 'other' }]]));
  const words = new WordSearch(client, 'job', new MiniSearch({ fields: ['title'] }));
  const find = (/** @type {string} */ text) => idsOf(words.search(text, { prefix: true }));
  assert.equal(find('pum'), 'a');
  const write = await client.document('job', 'a').patch({ title: 'Paint the door' });
  await client.document('job', 'b').patch({ title: 'sealed:1:k:pump' });
  assert.deepEqual([find('pump'), find('door')], ['', 'a']);
  await tab.commit({ writes: new Map([[write.seq, { ...write, status: 'refused' }]]) });
  assert.deepEqual([find('pump'), find('door')], ['a', '']);
  await tab.commit(statesOf([['a', null]]));
  assert.equal(find('pump'), '');
  words.close();
  assert.throws(() => find('pump'), { code: 'closed' });
});
