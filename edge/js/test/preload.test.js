// The copy in memory of a preloaded type follows the database. lazy.test.js compares it with a scan on random histories.
/** @import { TestContext } from 'node:test' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { LazyStore } from '../client/lazy-store.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, idsOf, jobs, LIST, newDevice, preloaded } from './lazy-device.js';
import { NO_LEADER, statesOf, tabOf } from './query-history.js';
import { RuledCluster } from './ruled-cluster.js';
import { World } from './world.js';

const PRELOAD = { preload: ['job'] };
/** Removes the first row of the list, and adds one that only the last page has. */
const change = () =>
  statesOf([
    ['1', null],
    ['98', { state: 'open', due: 4 }],
  ]);

/** @param {EdgeClient} client */
const storeOf = (client) => /** @type {LazyStore} */ (tabOf(client).store);
/** @param {EdgeClient} client */
const listOf = async (client) => [idsOf(await client.find(LIST)), await client.findCount(LIST)];

/** Opens a leader with three pages of jobs, and a tab that preloads them. @param {TestContext} t */
async function twoTabs(t) {
  const open = newDevice(t);
  const leader = await open();
  await tabOf(leader).commit(statesOf(jobs(600)));
  return { open, leader, client: await open({ ...PRELOAD, locks: NO_LEADER }) };
}

/** Waits for the broadcasts of a tab's commits. @param {EdgeClient} client @param {EdgeClient} other */
const heard = (client, other) => eventually(() => tabOf(client).mirror.revision, tabOf(other).mirror.revision);

for (const preload of [[], ['job']])
  test(`rows become final ${preload.length ? 'in the copy' : 'on disk'}`, async (t) => {
    const client = await newDevice(t)({ preload, finality: true });
    const tab = tabOf(client);
    await tab.commit(statesOf(jobs(6)));
    if (preload.length) await preloaded(t, client);
    /** @type {unknown[]} */
    let shown = [];
    client.watch(LIST, (rows) => {
      shown = rows.map((row) => row.isFinal);
    });
    await eventually(() => shown, [false, false, false]);
    await tab.commit({ progress: { ...tab.mirror.progress, finalTo: 1 } });
    await eventually(() => shown, [true, true, true]);
  });

test("another tab's writes and synced states reach the copy", async (t) => {
  const { leader, client } = await twoTabs(t);
  await preloaded(t, client);
  const { mock } = t.mock.method(storeOf(client), 'query');
  assert.deepEqual(await listOf(client), ['1 3 5', 300]);
  await tabOf(leader).commit(change());
  await heard(client, leader);
  assert.deepEqual(await listOf(client), ['3 98 5', 300]);
  await leader.document('job', '3').patch({ state: 'done' });
  await heard(client, leader);
  assert.deepEqual([await listOf(client), mock.callCount()], [['98 5 7', 299], 0]);
  assert.ok(Object.isFrozen((await client.find(LIST))[0]?.value.fields));
});

test('a page does not undo a commit that has overtaken it', async (t) => {
  const { client } = await twoTabs(t);
  const store = storeOf(client);
  const page = store.page.bind(store);
  t.mock.method(store, 'page', async (/** @type {string} */ type, /** @type {string} */ after) => {
    const outdated = await page(type, after);
    if (!after) await tabOf(client).commit(change());
    return outdated;
  });
  await preloaded(t, client);
  assert.deepEqual(await listOf(client), ['3 98 5', 300]);
});

test('a copy with parts of a commit that was never broadcast is not used, and is loaded again', async (t) => {
  const { client } = await twoTabs(t);
  const store = storeOf(client);
  const page = store.page.bind(store);
  let isRead = false;
  const { mock } = t.mock.method(store, 'page', async (/** @type {string} */ type, /** @type {string} */ after) => {
    const read = await page(type, after);
    if (!after) await store.commit(change());
    isRead = !read.last;
    return read;
  });
  await client.find(LIST);
  await eventually(() => isRead, true);
  mock.restore();
  assert.deepEqual(await listOf(client), ['3 98 5', 300]);
  await tabOf(client).load();
  await preloaded(t, client);
  assert.deepEqual(await listOf(client), ['3 98 5', 300]);
});

test('a failure to load is reported, and the next query tries again', async (t) => {
  const { client } = await twoTabs(t);
  const reports = t.mock.method(console, 'error', () => {}).mock;
  const fail = () => Promise.reject(new DOMException('cannot read', 'UnknownError'));
  t.mock.method(storeOf(client), 'page', fail, { times: 1 });
  await preloaded(t, client);
  const codes = reports.calls.map(({ arguments: [error] }) => error.code);
  assert.deepEqual([await listOf(client), codes], [['1 3 5', 300], ['storage-failed']]);
});

test('the copy keeps its indexes while a leader rebuilds the stored keys', async (t) => {
  const { open, leader, client } = await twoTabs(t);
  await leader.close();
  const other = await open({ indexes: { job: [['fields.x']] } });
  await preloaded(t, client);
  await tabOf(other).commit(change());
  await other.close();
  await heard(client, await open());
  assert.deepEqual(await listOf(client), ['3 98 5', 300]);
});

test('signing out in another tab ends queries of the copy', async (t) => {
  const { leader, client } = await twoTabs(t);
  await preloaded(t, client);
  await leader.signOut();
  await assert.rejects(client.find(LIST), { code: 'closed' });
});

test('a document leaves the copy when the user loses access to it', async (t) => {
  const world = new World(t);
  const cluster = new RuledCluster(world.cluster.now);
  world.cluster = cluster;
  cluster.groups = ['a', 'b'];
  cluster.change('mine', { tag: 'secret', readers: ['a'] });
  cluster.change('shared', { tag: 'open', readers: ['a', 'b'] });
  const types = { documents: ['tags'], lazy: ['tags'], preload: ['tags'], indexes: {} };
  const client = await newDevice(t)({ ...types, transport: 'http' });
  const synced = async () => {
    let isSynced = false;
    client.sync().then(() => {
      isSynced = true;
    });
    // Simulated time must not run ahead of the database.
    while (!isSynced) await world.pass(1);
    return idsOf(await client.find({ type: 'tags' }));
  };
  await preloaded(t, client, 'tags');
  const { mock } = t.mock.method(storeOf(client), 'query');
  await client.want({ type: 'tags' });
  await client.resume();
  assert.equal(await synced(), 'mine shared');
  cluster.groups = ['b'];
  assert.deepEqual([await synced(), mock.callCount()], ['shared', 0]);
});
