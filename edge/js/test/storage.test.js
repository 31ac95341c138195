// The databases, locks and connections that a client can be given, on Node.js.
/** @import { Json, Options, Storage } from '../client/types.js' */
import 'fake-indexeddb/auto';
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { EdgeClient } from '../client/index.js';
import { MemoryDevice, MemoryStore } from '../client/memory.js';
import { Store } from '../client/store.js';
import { openSqlite } from './sqlite.js';
import { addTag, tagsOf, World } from './world.js';

const JOB = { type: 'job', id: 'a', seen: 'AQEGbm9kZS0xAAE', time: 1, state: { fields: {}, deleted: false } };

/** @param {Options} options */
const open = (options) =>
  EdgeClient.open({ gateways: ['http://unused.invalid'], documents: ['job'], paused: true, ...options });

/** @param {() => unknown} condition */
async function until(condition) {
  for (const end = Date.now() + 30_000; !condition(); await setImmediate()) assert.ok(Date.now() < end, `${condition}`);
}

/** @type {Record<string, () => Storage & Required<Pick<Storage, 'files'>>>} */
const STORES = {
  IndexedDB: () => new Store(randomUUID(), 'relaxed'),
  memory: () => new MemoryStore(),
  SQLite: () => openSqlite(),
};

test('by default, a browser flushes the queue but not downloads, and asks to keep its data', async (t) => {
  const persist = t.mock.fn(async () => true);
  Object.defineProperty(navigator, 'storage', { value: { persist }, configurable: true });
  t.after(() => Reflect.deleteProperty(navigator, 'storage'));
  const { locks, BroadcastChannel } = new MemoryDevice().options();
  const name = randomUUID();
  const client = await open({ name, locks, BroadcastChannel });
  t.after(() => client.close());
  assert.equal(persist.mock.callCount(), 1);
  await client.pause();

  const { mock } = t.mock.method(IDBDatabase.prototype, 'transaction');
  const flushes = () => mock.calls.filter((call) => call.arguments[2]?.durability === 'strict').length;
  await client.document('job', 'a').patch({ n: 1 });
  assert.equal(flushes(), 1);
  const store = new Store(name);
  await store.open('phone', undefined, () => {});
  t.after(() => store.close());
  await store.commit({ states: new Map([['job|a', JOB]]) });
  assert.equal(flushes(), 1);
});

for (const [kind, newStore] of Object.entries(STORES)) {
  const opened = async () => {
    const store = newStore();
    await store.open('phone', undefined, () => {});
    return store;
  };

  test(`${kind}: files go with their entity's state, unless they are unsent`, async () => {
    const store = await opened();
    const rows = { '\0want': {}, 'job|a\0x': {}, 'job|a\0y': { isUnsent: true }, 'job|ab\0x': {} };
    await store.commit({ files: new Map(Object.entries(rows)) });
    assert.deepEqual(await store.files('job|a\0'), Object.entries(rows).slice(1, 3));
    await store.commit({ purged: ['job|a'], files: new Map([['\0want', null]]) });
    assert.deepEqual(await store.files(''), Object.entries(rows).slice(2));
  });

  test(`${kind}: a commit whose file cannot be stored changes nothing`, async () => {
    const store = await opened();
    const files = new Map([['job|a\0x', { used: () => {} }]]);
    const name = kind === 'SQLite' ? 'TypeError' : 'DataCloneError';
    await assert.rejects(store.commit({ states: new Map([['job|a', JOB]]), files }), { name });
    const { head, states } = await store.load();
    assert.deepEqual([head.revision, states, await store.files('')], [0, [], []]);
  });

  test(`${kind}: a new leader fences off the old one, and reads no states that its tab has`, async () => {
    const store = await opened();
    await store.load('first');
    const revision = await store.commit({ states: new Map([['job|a', JOB]]) }, 'first');
    assert.deepEqual((await store.load('second', revision)).states, []);
    assert.deepEqual((await store.load('second', revision - 1)).states, [JOB]);
    await assert.rejects(store.commit({}, 'first'), { code: 'superseded' });
  });
}

test('tabs of a memory device share their data and one leader, and close at a sign-out', async () => {
  const device = new MemoryDevice();
  const [first, second, third] = [
    await open(device.options()),
    await open(device.options()),
    await open(device.options()),
  ];
  await second.document('job', 'a').patch({ n: 1 });
  await until(() => first.document('job', 'a').view().value.fields.n === 1 && first.status.isLeader);
  assert.deepEqual([second.status.isLeader, second.device], [false, first.device]);
  await first.close();
  await until(() => second.status.isLeader);
  assert.equal((await third.signOut({ discardUnsent: true })).length, 1);
  assert.equal(second.status.code, 'closed');
});

test('a follower of a memory device syncs through the leader, and then by itself', async (t) => {
  const world = new World(t);
  const device = new MemoryDevice();
  const [leader, follower] = [await world.open(device.options()), await world.open(device.options())];
  await world.until(follower.verdict(await addTag(follower, 'a', 'x')));
  assert.deepEqual([tagsOf(leader, 'a'), world.count('hello')], [['x'], 1]);
  await leader.close();
  await world.until(follower.verdict(await addTag(follower, 'a', 'y')));
  assert.deepEqual(world.cluster.item('a').state.tags, ['x', 'y']);
});

test('the option fetch carries all requests', async (t) => {
  const world = new World(t);
  let requests = 0;
  const client = await world.open({ fetch: (url, request) => fetch(`${++requests && url}`, request) });
  await world.until(client.sync());
  assert.ok(requests > 1 && requests === world.sent.length);
});

test('one socket of the given class serves all entities that are opened one by one', async (t) => {
  const world = new World(t);
  world.cluster.answer = new Proxy(world.cluster.answer, {
    // Without deltas, all messages are text.
    apply: async (...call) =>
      (await Reflect.apply(...call)).map((/** @type {Json} */ it) => ({
        ...it,
        can: ['batches', 'history', 'parts', 'presence', 'runs'],
      })),
  });
  /** @type {Json[]} */
  const sockets = [];
  class Socket {
    readyState = 1;
    /** @type {string | null} */
    session = null;

    constructor() {
      sockets.push(this);
      queueMicrotask(() => sockets.at(-1).onopen());
    }

    /** @this {Json} @param {string} text */
    async send(text) {
      const frames = await world.cluster.answer(0, this.session, JSON.parse(text)[0]);
      this.session = frames[0]?.sync ?? this.session;
      this.onmessage({ data: JSON.stringify(frames) });
    }

    close() {}
  }
  const client = await world.open({ transport: 'websocket', WebSocket: Socket });
  for (let id = 0; id < 10; id++) {
    client.entity('tags', `${id}`).watch(Boolean);
    assert.ok(await world.pass(1000, () => client.entity('tags', `${id}`).view().isLoaded));
  }
  assert.deepEqual([sockets.length, world.sent], [1, []]);
});

test('unsent patches of a listed field are joined, and no others', async () => {
  const client = await open({ store: new MemoryStore(), joinPatches: { job: ['title'] } });
  const job = client.document('job', 'a');
  const kept = [
    { title: 'ab' },
    { state: 'started' },
    { state: 'done' },
    { title: 'c' },
    { title: 'd', n: 1 },
    { title: 'e' },
  ];
  for (const fields of [{ title: 'a' }, ...kept, { title: null }]) await job.patch(fields);
  await client.sync();
  assert.deepEqual(
    client.queue().map(({ command }) => command.fields),
    [...kept, { title: null }],
  );
});

for (const missed of [1, 3]) {
  test(`a lone leader broadcasts nothing, and a tab that it hears ${missed} commits late catches up`, async (t) => {
    const device = new MemoryDevice();
    const { mock } = t.mock.method(device.options().BroadcastChannel.prototype, 'postMessage');
    const leader = await open(device.options());
    await leader.pause();
    mock.resetCalls();
    await leader.document('job', 'a').patch({ n: 0 });
    assert.equal(mock.callCount(), 0);

    mock.mockImplementation(() => {});
    const late = await open(device.options());
    t.after(() => Promise.all([late.close(), leader.close()]));
    for (let n = 1; n <= missed; n++) await leader.document('job', 'a').patch({ n });
    mock.restore();
    await late.pause();
    const shown = () => late.document('job', 'a').view().value.fields.n;
    await until(() => shown() === missed);
    await leader.document('job', 'a').patch({ n: 'last' });
    await until(() => shown() === 'last');
  });
}

test("close does not wait for what a custom store's close returns", async () => {
  const client = await open({ store: Object.assign(new MemoryStore(), { close: () => new Promise(() => {}) }) });
  await client.close();
  assert.equal(client.status.phase, 'stopped');
});
