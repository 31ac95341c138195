// A hub without an uplink, and its terminals. `hub-acceptance.js` adds a node.
/** @import { AddressInfo } from 'node:net' */
/** @import { TestContext } from 'node:test' */
/** @import { Change, Json, Options } from '../client/types.js' */
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { test } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import * as Y from 'yjs';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { hub, serveTerminals } from '../site/hub.js';
import { decode, encode } from '../site/protocol.js';
import { terminal } from '../site/terminal.js';
import { YjsProvider, ydoc } from '../yjs/index.js';
import { selfSigned } from './certificate.js';
import { eventually } from './node.js';
import { startProxy } from './proxy.js';
import { fill, increment, openTerminal, startHub, TOKEN } from './site.js';
import { newFile, openSqlite } from './sqlite.js';

const OFFLINE = { gateways: ['http://hub.invalid'], paused: true };
const HELLO = { kind: 'hello', protocol: [2, 2], token: TOKEN, key: 'a-key-of-16-characters', revision: -1 };
const WRITE = { n: 1, type: 'profile', id: 'a', command: increment('n'), seen: 'AQA', version: 1 };
/** @type {{ hub?: Json, terminal?: Json }[]} */
const FIXTURE = JSON.parse(readFileSync(new URL('hub-protocol-2.json', import.meta.url), 'utf8'));

/** @template {{ close(): unknown }} T @param {TestContext} t @param {Promise<T>} opening */
async function closing(t, opening) {
  const opened = await opening;
  t.after(() => opened.close());
  return opened;
}

/** A hub whose transactions with new writes pass through `around`, and a terminal behind a proxy. @param {TestContext} t @param {Options} [options] */
async function siteOf(t, options = {}, file = newFile()) {
  const store = openSqlite(file);
  const commit = store.commit.bind(store);
  const hooks = { around: (/** @type {() => Promise<number>} */ run) => run() };
  store.commit = (/** @type {Change} */ change, term) =>
    change.added ? hooks.around(() => commit(change, term)) : commit(change, term);
  const site = await closing(t, startHub(store, { ...OFFLINE, ...options }));
  const link = await startProxy(site.origin);
  return { ...site, hooks, link, till: await closing(t, openTerminal(link.origin, options)) };
}

/** Connects without the client. @param {TestContext} t @param {string} origin @param {object | null} hello */
async function connect(t, origin, hello = HELLO) {
  const socket = new WebSocket(origin.replace('http', 'ws'));
  t.after(() => socket.terminate());
  const messages = on(socket, 'message');
  const closed = once(socket, 'close');
  /** @param {Json} message */
  const send = (message) => socket.send(typeof message === 'string' ? message : JSON.stringify(message));
  /** @param {string} [kind] @returns {Promise<Json>} */
  async function next(kind) {
    const message = JSON.parse((await messages.next()).value?.[0]);
    return !kind || message.kind === kind ? message : next(kind);
  }
  await once(socket, 'open');
  if (hello) {
    send(hello);
    await next('ready');
  }
  return { socket, send, next, closed };
}

/** @param {Json} client */
const countAt = (client, id = 'a') => client.document('profile', id).view().value.fields.n;

test("terminals see each other's writes and batches, which the hub has stored under its own run", async (t) => {
  const { client, origin, till } = await siteOf(t);
  const other = await closing(t, openTerminal(origin));
  const first = await till.document('profile', 'a').write(increment('n'));
  assert.equal(client.queue()[0]?.seq, first.seq);
  await other.batch((batch) => ['a', 'b'].map((id) => batch.document('profile', id).write(increment('n'))));
  await till
    .document('profile', 'c')
    .after(first)
    .priority('high')
    .patch({ big: 2n ** 70n });
  // More than one message takes.
  await Promise.all(Array.from({ length: 450 }, () => till.document('profile', 'b').write(increment('n'))));
  for (const it of [client, till, other]) await eventually(() => [countAt(it), countAt(it, 'b')], [2, 451]);
  assert.equal(other.document('profile', 'c').view().value.fields.big, 2n ** 70n);
  const [, part, , last] = client.queue();
  assert.deepEqual([part?.batch, last?.needs?.seq, last?.priority], [{ index: 0, size: 2 }, first.seq, 'high']);
  assert.ok(client.queue().every(({ name }) => name.startsWith(`${client.run}.`)));
  assert.deepEqual([till.device, till.status.isLeader, till.status.phase], [client.device, false, 'paused']);
});

test('a write whose acknowledgment is lost is stored once and never shown twice, also after a restart', async (t) => {
  const file = newFile();
  const { close, hooks, link, till } = await siteOf(t, {}, file);
  /** @type {number[]} */
  const shown = [];
  till.document('profile', 'a').watch(({ value }) => shown.push(value.fields.n ?? 0));
  hooks.around = (run) => run().finally(() => link.cut());
  const write = till.document('profile', 'a').write(increment('n'));
  await eventually(() => till.status.code, 'hub-unreachable');
  await close();
  const next = await closing(t, startHub(openSqlite(file)));
  Object.assign(link, { target: next.origin, isDown: false });
  assert.equal((await write).seq, 1);
  assert.deepEqual([next.client.queue().length, countAt(till), Math.max(...shown)], [1, 1, 1]);
  assert.deepEqual(next.client.query({ type: 'profile' }).length, 1);
});

test('a write that never arrived is sent again, and new ones are rejected while the hub is unreachable', async (t) => {
  const { client, link, till } = await siteOf(t);
  link.cut();
  const write = till.document('profile', 'a').write(increment('n'));
  await eventually(() => till.status.code, 'hub-unreachable');
  await client.document('profile', 'a').write(increment('n'));
  link.isDown = false;
  assert.equal((await write).seq, 2);
  assert.equal(countAt(till), 2);

  link.cut();
  await eventually(() => till.status.code, 'hub-unreachable');
  await assert.rejects(till.document('profile', 'a').write(increment('n')), { code: 'hub-unreachable' });
  assert.equal((await till.sync()).code, 'hub-unreachable');
  assert.deepEqual([countAt(till), countAt(client)], [2, 2]);
});

test('a terminal closes without its hub, and does not claim to know the outcome of a write in flight', async (t) => {
  const { link, till } = await siteOf(t);
  link.cut();
  const write = assert.rejects(till.document('profile', 'a').write(increment('n')), { code: 'outcome-unknown' });
  await till.close();
  await write;
});

test('a write that the disk of the hub does not take is rejected and shown nowhere', async (t) => {
  const { client, hooks, till } = await siteOf(t);
  hooks.around = () => Promise.reject(Object.assign(new Error('full'), { code: 'storage-full' }));
  await assert.rejects(till.document('profile', 'a').write(increment('n')), { code: 'storage-full' });
  assert.deepEqual([countAt(till), countAt(client)], [undefined, undefined]);
  hooks.around = (run) => run();
  assert.equal((await till.document('profile', 'a').write(increment('n'))).seq, 1);
});

test('the hub rejects a command that no longer fits its view, and stores the others of that message', async (t) => {
  const { client, till } = await siteOf(t);
  const checkout = client.entity('cart', 'c').write({ command: 'checkout' });
  const late = till.entity('cart', 'c').write({ command: 'add', item: 'tea' });
  const other = till.document('profile', 'a').write(increment('n'));
  await assert.rejects(late, { code: 'command', message: 'the cart is checked out' });
  await Promise.all([checkout, other]);
  assert.deepEqual(till.entity('cart', 'c').view().value, { items: {}, checkedOut: true });
  assert.deepEqual(
    till.queue().map(({ id }) => id),
    ['c', 'a'],
  );
});

test('a terminal cannot control the sync, change subscriptions, sign out or attach files', async (t) => {
  const { client, till } = await siteOf(t);
  await client.want({ type: 'profile', prefix: 'north/' });
  await till.want({ type: 'profile', prefix: 'north/1/' });
  const calls = [
    () => till.pause(),
    () => till.resume(),
    () => till.acceptNewUser(),
    () => till.criticalOnly(true),
    () => till.signOut(),
    () => till.want({ type: 'profile' }),
    () => till.leave({ type: 'profile', prefix: 'north/' }),
  ];
  for (const call of calls) await assert.rejects(call, { code: 'not-allowed' });
  await assert.rejects(till.document('profile', 'a').attach('files', new Blob(['x'])), { code: 'unsupported' });
  assert.equal(client.status.phase, 'paused');
});

test('a terminal connects over TLS, and says why if it does not trust the certificate', async (t) => {
  const { cert, key } = selfSigned();
  const client = await closing(t, EdgeClient.open({ ...hub(new MemoryStore()), documents: ['profile'], ...OFFLINE }));
  const server = createServer({ cert, key });
  t.after(() => server.close());
  serveTerminals(client, { server, authenticate: (token) => token === TOKEN, heartbeat: 120_000 });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const origin = `https://127.0.0.1:${/** @type {AddressInfo} */ (server.address()).port}`;
  await assert.rejects(openTerminal(origin), { code: 'hub-unreachable', message: /wss:.*self.signed certificate/ });

  class Trusting extends WebSocket {
    /** @param {string} url */
    constructor(url) {
      super(url, { ca: cert });
    }
  }
  const till = await closing(t, openTerminal(origin, {}, { WebSocket: Trusting }));
  await till.document('profile', 'a').write(increment('n'));
  assert.equal(countAt(client), 1);
  await client.document('profile', 'a').write(increment('n'));
  await eventually(() => countAt(till), 2);
});

test('terminals share a Yjs document, and an edit without the hub is handed back in a reset', async (t) => {
  const options = { types: { ydoc } };
  const { link, origin, till } = await siteOf(t, options);
  const one = new YjsProvider(till, 'log', new Y.Doc());
  const two = new YjsProvider(await closing(t, openTerminal(origin, options)), 'log', new Y.Doc());
  /** @type {string[]} */
  const events = [];
  one.on('error', ({ code }) => events.push(code));
  one.on('reset', ({ rejected }) => events.push(rejected.getText().toString()));
  try {
    two.doc.getText().insert(0, 'stored');
    await eventually(() => one.doc.getText().toString(), 'stored');
    link.cut();
    await eventually(() => till.status.code, 'hub-unreachable');
    one.doc.getText().insert(0, 'not ');
    await eventually(() => events, ['hub-unreachable', 'not stored']);
    link.isDown = false;
    await eventually(() => till.status.code, 'paused');
    one.doc.getText().insert(0, 'also ');
    await eventually(() => two.doc.getText().toString(), 'also stored');
  } finally {
    for (const provider of [one, two]) provider.destroy();
  }
});

test('bad messages end only their own connection', async (t) => {
  const { client, origin, till } = await siteOf(t);
  const write = { kind: 'write', groups: [[WRITE]] };
  /** @type {[Json, string][]} */
  const greetings = [
    [write, 'bad-message'],
    [{ ...HELLO, token: 'wrong' }, 'unauthenticated'],
    [{ ...HELLO, key: 1 }, 'bad-message'],
    [{ ...HELLO, protocol: [3, 4] }, 'upgrade-required'],
  ];
  for (const [message, code] of greetings) {
    const { send, next, closed } = await connect(t, origin, null);
    send(message);
    assert.equal((await next()).code, code);
    await closed;
  }
  const messages = [
    '{',
    'null',
    '"\\u0001ix"',
    HELLO,
    { kind: 'commit', revision: 9, states: [['profile|a', { type: 'profile', id: 'a', state: {} }]] },
    { kind: 'elected' },
    { kind: 'event', name: 'status', detail: {} },
    { kind: 'call', id: 1 },
    ...[undefined, [], [[]], [[null]], [[WRITE], [WRITE]]].map((groups) => ({ kind: 'write', groups })),
    { kind: 'write', groups: Array.from({ length: 201 }, (_, at) => [{ ...WRITE, n: at + 1 }]) },
  ];
  for (const message of messages) {
    const { send, next, closed } = await connect(t, origin);
    send(message);
    assert.equal((await next('problem')).code, 'bad-message', JSON.stringify(message));
    await closed;
  }
  const large = await connect(t, origin);
  large.send('x'.repeat((8 << 20) + 1));
  await large.closed.catch(() => {}); // the hub may reset the connection
  assert.deepEqual(client.queue(), []);
  await till.document('profile', 'a').write(increment('n'));
});

test('the hub rejects invalid writes and calls one by one, and sets the time of the rest', async (t) => {
  const { client, origin } = await siteOf(t);
  const { send, next } = await connect(t, origin);
  /** @type {[Json, string][]} */
  const cases = [
    [{ at: 1 }, 'invalid-argument'],
    [{ status: 'safe' }, 'invalid-argument'],
    [{ type: '~terminal' }, 'unknown-type'],
    [{ id: '' }, 'invalid-argument'],
    [{ version: 2 }, 'schema'],
    [{ command: { command: '~batch', c: {} } }, 'command'],
    [{ command: { command: 'edit' } }, 'command'],
    [{ command: 'patch' }, 'command'],
    [{ seen: '!' }, 'invalid-argument'],
    [{ basis: 7 }, 'invalid-argument'],
    [{ priority: 'first' }, 'invalid-argument'],
    [{ needs: { type: 'profile', id: 'a', seq: 7 } }, 'invalid-argument'],
  ];
  const groups = cases.map(([fields], at) => [{ ...WRITE, n: at + 1, ...fields }]);
  const before = Date.now();
  // The last one claims to have seen an event that the hub does not have.
  send({
    kind: 'write',
    groups: [...groups, [20, 21].map((n) => ({ ...WRITE, n })), [{ ...WRITE, n: 22, seen: 'AQEBYQEB' }]],
  });
  const codes = (await next('stored')).results.map((/** @type {Json} */ it) => it.code);
  assert.deepEqual(codes, [...cases.map(([, code]) => code), 'invalid-argument', undefined]);
  assert.deepEqual(
    client.queue().map(({ at, seen }) => [at >= before, seen]),
    [[true, 'AQA']],
  );

  for (const method of ['settle', 'read', 'watch', 'presence', 'want', 'filter', 'constructor']) {
    send({ kind: 'call', id: method, method, args: [null] });
    assert.ok((await next('result')).code, method);
  }
});

test('a terminal that does not read is disconnected, and the others continue', async (t) => {
  const { client, origin, server } = await closing(t, startHub(new MemoryStore(), OFFLINE, { maxBuffered: 1 << 20 }));
  const accepted = once(server, 'connection');
  const slow = await connect(t, origin);
  const [stream] = await accepted;
  slow.socket.pause();
  const text = 'x'.repeat(200_000);
  // The operating system buffers some megabytes too.
  for (let count = 0; !stream.destroyed; count++) {
    assert.ok(count < 500 && stream.writableLength < 1.3 * 2 ** 20, 'the buffer is not bounded');
    await client.document('profile', 'a').patch({ text });
  }
  const till = await closing(t, openTerminal(origin));
  assert.equal(till.queue().length, client.queue().length);
});

test('one message that exceeds the buffer does not disconnect a terminal', async (t) => {
  const { client, origin, server } = await closing(t, startHub(new MemoryStore(), OFFLINE, { maxBuffered: 1 << 20 }));
  const accepted = once(server, 'connection');
  const till = await connect(t, origin);
  const [stream] = await accepted;
  till.socket.pause();
  // Writes of one moment share a commit.
  const text = 'x'.repeat(900_000);
  await Promise.all(Array.from({ length: 14 }, (_, at) => client.document('profile', `a${at}`).patch({ text })));
  await client.document('profile', 'b').patch({ text: 'x' });
  assert.deepEqual([stream.destroyed, stream.writableLength > 1 << 20], [false, true]);
  till.socket.resume();
});

test('each side gives up a silent link', async (t) => {
  const { origin } = await closing(t, startHub(new MemoryStore(), OFFLINE, { heartbeat: 20 }));
  await once(new WebSocket(origin.replace('http', 'ws')), 'close');

  const silent = await scriptedHub(t, (message) =>
    message.kind === 'welcome' ? { ...message, heartbeat: 20 } : message,
  );
  await assert.rejects(openTerminal(silent.origin), { code: 'hub-unreachable', message: /no message for 60 ms/ });
});

test('the hub rejects a write that would build on more than 2,000 of its runs', async (t) => {
  const file = newFile();
  await fill(openSqlite(file), 3999, (at) => ({ id: at < 2000 ? 'a' : 'b', name: `r${at}.1` }));
  const { till } = await siteOf(t, {}, file);
  await assert.rejects(till.document('profile', 'a').write(increment('n')), { code: 'too-large', message: /uplink/ });
  await till.document('profile', 'b').write(increment('n'));
  assert.deepEqual([countAt(till), countAt(till, 'b')], [2000, 2000]);
});

test('a write to an entity with a long queue does not replay that queue', async (t) => {
  let predictions = 0;
  const predict = (/** @type {number} */ count) => ++predictions && count + 1;
  const { client, till } = await siteOf(t, { types: { tally: { empty: 0, predict } } });
  const add = (/** @type {Json} */ at) => at.entity('tally', 't').write({ command: 'add' });
  await Promise.all(Array.from({ length: 300 }, () => add(client)));
  await eventually(() => till.entity('tally', 't').view().value, 300);
  await Promise.all([add(client), add(till)]);
  predictions = 0;
  await Promise.all([add(client), add(till)]);
  assert.equal(till.entity('tally', 't').view().value, 304);
  assert.ok(predictions < 20, `${predictions} predictions`);
});

test('a terminal closes if the database of its hub was replaced', async (t) => {
  const { link, till } = await siteOf(t);
  link.target = (await closing(t, startHub(new MemoryStore()))).origin;
  link.cut(false);
  await eventually(() => till.status.phase, 'stopped');
  assert.match(String(till.status.error), /replaced or restored/);
});

test('wrong options and tokens are reported at once', async (t) => {
  const { client, origin, server } = await closing(t, startHub(new MemoryStore()));
  await assert.rejects(openTerminal(origin, {}, { token: 'wrong' }), { code: 'unauthenticated' });
  assert.throws(() => terminal(origin, { token: TOKEN }), /must be a URL such as wss:/);
  assert.throws(() => hub(/** @type {Json} */ ('till.db')), /needs a store/);
  assert.throws(() => serveTerminals(client, /** @type {Json} */ ({ server })), /'authenticate' must be/);
  const plain = await closing(t, EdgeClient.open({ ...OFFLINE, store: new MemoryStore() }));
  assert.throws(() => serveTerminals(plain, { server, authenticate: Boolean }), /opened with \.\.\.hub/);
  const options = terminal(origin.replace('http', 'ws'), { token: TOKEN, WebSocket });
  await (await EdgeClient.open(options)).close();
  await assert.rejects(EdgeClient.open(options), { code: 'in-use' });
});

test('values without a JSON form survive the protocol', () => {
  for (const value of [2n ** 70n, Infinity, null, '\u0001i1', 'text'])
    assert.deepEqual(decode(encode({ value })), { value });
});

/** Replaces the values that differ between runs. @param {Json} message */
const normalized = (message) =>
  JSON.parse(JSON.stringify(message), function (name, value) {
    if (name === 'at' || name === 'steady') return 0;
    if (name === 'name' || name === 'creation') return value.replace(/^\w+/, '');
    return name === 'key' || (name === 'id' && this.kind) ? '' : value;
  });

/** Plays the hub's side of the fixture, or with `change` only its first message. @param {TestContext} t @param {(message: Json) => Json} [change] */
async function scriptedHub(t, change) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  t.after(() => server.close());
  /** @type {Json[]} */
  const received = [];
  server.on('connection', (socket) => {
    const steps = change ? FIXTURE.slice(0, 2) : [...FIXTURE];
    socket.on('message', (data) => {
      const message = JSON.parse(String(data));
      received.push(message);
      steps.shift();
      while (steps[0]?.hub) {
        const response = { ...steps.shift()?.hub, id: message.id };
        socket.send(JSON.stringify(change ? change(response) : response));
      }
    });
  });
  await once(server, 'listening');
  return { received, origin: `http://127.0.0.1:${Object(server.address()).port}` };
}

test('the hub speaks protocol 2', async (t) => {
  const store = new MemoryStore();
  await fill(store, 1, () => ({ id: 'a', name: 'earlier.1' }));
  const { client, origin } = await closing(t, startHub(store));
  await client.sync();
  const { send, next } = await connect(t, origin, null);
  for (const step of FIXTURE) {
    if (step.terminal) send(step.terminal);
    else assert.deepEqual(normalized(await next()), normalized(step.hub));
  }
});

test('a terminal speaks protocol 2', async (t) => {
  const { origin, received } = await scriptedHub(t);
  const till = await closing(t, openTerminal(origin));
  await till.document('profile', 'a').patch({ big: 9007199254740993n });
  assert.deepEqual(till.document('profile', 'a').view().value.fields, { n: 1, big: 9007199254740993n });
  await assert.rejects(till.pause(), { code: 'not-allowed' });
  assert.deepEqual(normalized(received), normalized(FIXTURE.flatMap((step) => step.terminal ?? [])));
});

test('the hub tells a terminal of another protocol which side to upgrade', async (t) => {
  const { origin } = await siteOf(t);
  for (const [version, remedy] of Object.entries({ 1: 'upgrade the terminal and reload it', 3: 'upgrade the hub' })) {
    const { send, next, closed } = await connect(t, origin, null);
    send({ ...HELLO, protocol: [+version, +version] });
    const error = `the hub speaks protocol 2; ${remedy}`;
    assert.deepEqual(await next(), { kind: 'problem', code: 'upgrade-required', error });
    await closed;
  }
});

test('a terminal reports the refusal of a hub of protocol 1', async (t) => {
  const error = 'the hub speaks protocol 1; upgrade it or the terminal';
  const { origin, received } = await scriptedHub(t, () => ({ kind: 'problem', code: 'upgrade-required', error }));
  await assert.rejects(openTerminal(origin), { code: 'upgrade-required', message: error });
  assert.deepEqual(received[0].protocol, [2, 2]);
});

test('the hub keeps writes apart from those that their terminal has missed', async (t) => {
  const { client, origin } = await siteOf(t);
  await client.document('profile', 'a').write(increment('n'));
  const [hello, write] = JSON.parse(readFileSync(new URL('hub-missed-writes.json', import.meta.url), 'utf8'));
  const { send, next } = await connect(t, origin, hello);
  send(write);
  await next('stored');
  const [own, missed] = [`${client.run}.`, `${client.run}1.`];
  assert.deepEqual(
    client.queue().map(({ name, basis }) => [name.replace(/\d+$/, ''), basis]),
    [
      [own, undefined],
      [missed, 0],
      [missed, 0],
    ],
  );
  const [, first, second] = client.queue();
  assert.deepEqual([first?.creation, second?.creation], [first?.name, first?.name]);
});

test('a sign-out of the hub empties its terminals, also one that was disconnected', async (t) => {
  const { client, link, origin, till } = await siteOf(t);
  await till.document('profile', 'a').write(increment('n'));
  const other = await closing(t, openTerminal(origin));
  link.cut();
  await client.signOut({ discardUnsent: true });
  Object.assign(link, { target: (await closing(t, startHub(new MemoryStore()))).origin, isDown: false });
  for (const it of [other, till])
    await eventually(() => [countAt(it), it.queue(), it.status.isSignedOut], [undefined, [], true]);
});

test('a terminal says at once that it cannot load files', async (t) => {
  const { till } = await siteOf(t);
  const ref = { id: 'a', $file: 'a'.repeat(64), size: 1, type: 'text/plain' };
  await assert.rejects(till.document('profile', 'a').file(ref), { code: 'unsupported' });
});

for (const isConfirmed of [true, false])
  test(`a write that has missed the deletion of a ${isConfirmed ? 'synced' : 'new'} document shows no fragment`, async (t) => {
    const store = new MemoryStore();
    const bill = { type: 'profile', id: 'bill', seen: 'AQEGbm9kZS0xAAE', time: 5, isNamed: true };
    await store.open('hub');
    if (isConfirmed)
      await store.commit({
        states: new Map([['profile|bill', { ...bill, state: { fields: { sum: 7 }, deleted: false } }]]),
      });
    store.close();
    const { client, origin } = await closing(t, startHub(store, OFFLINE));
    const [till, kitchen] = [await closing(t, openTerminal(origin)), await closing(t, openTerminal(origin))];
    if (!isConfirmed) await till.document('profile', 'bill').patch({ sum: 7 });
    await eventually(() => kitchen.count({ type: 'profile' }), 1);
    /** @type {Json[]} */
    const shown = [];
    for (const it of [client, till, kitchen])
      it.watch({ type: 'profile' }, (/** @type {Json[]} */ rows) =>
        shown.push(...rows.map(({ value }) => value.fields)),
      );
    await Promise.all([
      till.document('profile', 'bill').delete(),
      kitchen.document('profile', 'bill').patch({ state: 'ready' }),
    ]);
    for (const it of [client, till, kitchen]) {
      await eventually(() => it.queue().length, isConfirmed ? 2 : 3);
      assert.deepEqual(
        [it.query({ type: 'profile' }), it.document('profile', 'bill').view().value.deleted],
        [[], true],
      );
    }
    assert.deepEqual(
      shown.filter(({ sum }) => !sum),
      [],
    );
    await kitchen.document('profile', 'bill').patch({ sum: 1 });
    await eventually(() => till.query({ type: 'profile' }).map(({ value }) => value.fields), [{ sum: 1 }]);
  });
