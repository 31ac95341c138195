// The client's API on Node.js, without a gateway: all clients are paused.
/** @import { Options, Query, Splice } from '../client/types.js' */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { newWrite } from '../client/queue.js';
import { Sealing } from '../client/sealed.js';
import { watchSplices } from '../client/splices.js';
import { ScriptedDevice } from './scripted-device.js';

/** @param {Options} [options] */
const open = (options) =>
  EdgeClient.open({
    gateways: ['http://unused.invalid'],
    documents: ['job'],
    paused: true,
    store: new MemoryStore(),
    ...options,
  });

/** Stores documents with the ids 0, 1, 2 …, and returns a query for their ids. @param {unknown[]} values */
async function withValues(...values) {
  const client = await open();
  for (const [id, v] of values.entries()) await client.document('job', `${id}`).patch({ v, other: 1 });
  return (/** @type {Partial<Query>} */ query) =>
    client
      .query({ type: 'job', ...query })
      .map(({ id }) => id)
      .join('');
}

test('the client opens on Node.js, and says what it lacks there', async () => {
  await assert.rejects(EdgeClient.open(), { code: 'invalid-argument', message: /gateways/ });
  await assert.rejects(open({ store: undefined }), { code: 'invalid-argument', message: /store is required/ });
  const store = new MemoryStore();
  const first = await open({ store });
  await assert.rejects(open({ store }), { code: 'in-use' });
  await first.document('job', 'a').patch({ n: 1 });
  await first.close();
  const second = await open({ store });
  assert.deepEqual([second.device, second.document('job', 'a').view().value.fields], [first.device, { n: 1 }]);
});

test('queries have all comparisons, dates and an offset, and refuse unknown words', async () => {
  const ids = await withValues(1, 2, 3);
  const found = [{ gte: 2 }, { lte: 2 }, { ne: 2 }, { ne: [1, 2] }, { gt: 1, lt: Infinity }, { gt: undefined }];
  assert.deepEqual(
    found.map((condition) => ids({ where: { 'fields.v': condition } })),
    ['12', '01', '02', '2', '12', '012'],
  );
  assert.equal(ids({ offset: 1, limit: 1 }), '1');
  const dates = await withValues(new Date(1000), new Date(2000));
  assert.equal(dates({ where: { 'fields.v': new Date(1000) } }), '0');
  assert.equal(dates({ where: { 'fields.v': { gt: new Date(1000) } } }), '1');
  for (const query of [{ where: { v: { like: 'a' } } }, { where: { v: /a/ } }, { sort: 'v' }, { limit: -1 }])
    assert.throws(() => ids(/** @type {Query} */ (query)), { name: 'TypeError', code: /^invalid-/ });
});

test('queries sort by a language on request, and missing values last', async () => {
  const ids = await withValues('Zebra', 'apple', undefined, 'Ärzte');
  assert.equal(ids({ orderBy: 'fields.v', locale: 'de' }), '1302');
  assert.equal(ids({ orderBy: 'fields.v', descending: true }), '3102');
});

test('status, queries and the queue are the same objects until they change', async () => {
  const client = await open();
  await client.document('job', 'a').patch({ n: 1 });
  const look = () => [client.status, client.query({ type: 'job' }), client.queue()];
  const before = look();
  assert.ok(look().every((it, index) => it === before[index]));
  await client.document('job', 'a').patch({ n: 2 });
  assert.deepEqual(
    look().map((it, index) => it === before[index]),
    [false, false, false],
  );
  const { status } = client;
  await client.want({ type: 'job' });
  assert.equal(client.status, status);
});

test('watchers learn of an own write before the call returns', async () => {
  const client = await open();
  const job = client.document('job', 'a');
  const seen = { view: 0, rows: 0, queries: 0 };
  job.watch(({ value }) => Object.assign(seen, { view: value.fields.n }));
  client.watch({ type: 'job' }, (rows) =>
    Object.assign(seen, { rows: rows[0]?.value.fields.n, queries: seen.queries + 1 }),
  );
  job.patch({ n: 1 });
  assert.deepEqual([seen.view, seen.rows], [1, 1]);
  for (let n = 2; n <= 100; n++) job.patch({ n });
  assert.equal(seen.view, 100);
  await client.close();
  assert.ok(seen.rows === 100 && seen.queries < 12);
});

test('a write within a watcher is queued behind the one that caused it', async () => {
  const client = await open();
  const job = client.document('job', 'a');
  job.watch(({ value }) => value.fields.n === 1 && job.patch({ n: 2 }));
  await job.patch({ n: 1 });
  assert.deepEqual(
    client.queue().map(({ command }) => command.fields.n),
    [1, 2],
  );
});

test('a listener that throws is logged, and harms no other', async (t) => {
  const logged = t.mock.method(console, 'error', () => {});
  const client = await open();
  const job = client.document('job', 'a');
  const fail = () => assert.fail('in a listener');
  /** @type {unknown[]} */
  const seen = [];
  job.watch(fail);
  client.on('change', fail);
  job.watch(({ value }) => seen.push(value.fields.n));
  for (const n of [1, 2]) await job.patch({ n });
  assert.deepEqual([...new Set(seen)], [undefined, 1, 2]);
  assert.match(String(logged.mock.calls[0]?.arguments[0]), /in a listener/);
});

test('what no node would take is refused at once, in few words that name the field', async () => {
  const client = await open();
  const job = client.document('job', 'a');
  /** @type {[() => unknown, string, RegExp][]} */
  const cases = [
    [() => job.patch({ photo: 'x'.repeat(1e6) }), 'too-large', /at most 1000000 bytes/],
    [
      () => job.patch({ photo: new Uint8Array(100_000) }),
      'invalid-value',
      /^fields.photo: Uint8Array is not a JSON value$/,
    ],
    [() => job.patch({ a: [{ n: Number.NaN }] }), 'invalid-value', /^fields.a.0.n: NaN/],
    [() => job.patch({ due: new Date('soon') }), 'invalid-value', /^fields.due: /],
    [() => job.patch({ n: 10n ** 1000n }), 'invalid-value', /1,000 digits/],
    [() => job.patch({ a: undefined }), 'command', /at least one field/],
    [() => job.edit(), 'command', /1 to 10,000 edits/],
    [() => job.edit({ op: 'set', path: 'a..b', value: 1 }), 'command', /a path must have/],
    [() => client.document('job', '..').delete(), 'invalid-argument', /cannot write to an id/],
    [() => client.document('job', 'a\0'), 'invalid-argument', /U\+0000/],
    [() => client.text('t').splice(0, 0, 'x'.repeat(2 ** 20 + 1)), 'too-large', /1,048,576/],
    [() => client.list('l').push('x'.repeat(1e6)), 'too-large', /1000000/],
  ];
  for (const [write, code, message] of cases) assert.throws(write, { code, message });
  await assert.rejects(client.want({ type: 'job', where: { a: /** @type {never} */ (undefined) } }), /no value for a/);
  assert.deepEqual(client.queue(), []);
});

test('a filter that would make nodes refuse all others is rejected', async () => {
  const client = await open();
  /** @param {string} prefix */
  const filter = (prefix) => ({ type: 'job', prefix, where: { 'fields.n': [...Array(600).keys()] } });
  for (const prefix of 'aa') await client.want(filter(prefix));
  await assert.rejects(client.want(filter('b')), { code: 'too-large' });
  await client.leave(filter('a'));
  await client.want(filter('b'));
});

test('update rejects while a document is unknown, unless this device has written it', async () => {
  const job = (await open()).document('job', 'a');
  const count = () => job.update((draft) => Object.assign(draft, { n: (draft.n ?? 0) + 1 }));
  await assert.rejects(count(), { code: 'not-loaded' });
  await job.patch({ n: 1 });
  await count();
  assert.equal(job.view().value.fields.n, 2);
  const clear = job.update((fields) => {
    fields.lines ??= [];
  });
  await assert.rejects(clear, { code: 'not-loaded' });
});

test('restore undoes a pending deletion at once', async () => {
  const job = (await open()).document('job', 'a');
  await job.patch({ n: 1 });
  await job.delete();
  await job.restore();
  assert.deepEqual(job.view().value, { fields: { n: 1 }, deleted: false });
});

test('an update does not compute from the fields that a restore has yet to bring back', async () => {
  const job = (await open()).document('job', 'a');
  await job.restore();
  await assert.rejects(job.update(Object.keys), { code: 'not-loaded' });
  await job.patch({ seen: true });
  await job.update((draft) => Object.assign(draft, { done: true }));
  await assert.rejects(job.update(Object.keys), { code: 'not-loaded' });
  await job.replace({ n: 1 });
  await job.update((draft) => draft.n++);
  assert.deepEqual(job.view().value.fields, { n: 2 });
});

test('an update of a sealed document that cannot be loaded may only set fields', async () => {
  const sealing = new Sealing(['*'], [{ id: 'one', key: new Uint8Array(32) }]);
  const job = sealing.document((await open()).document('job', 'a'));
  await assert.rejects(job.update(Object.keys), { code: 'not-loaded' });
  await job.restore();
  await job.update((draft) => Object.assign(draft, { done: true }));
  await assert.rejects(job.update(Object.keys), { code: 'not-loaded' });
  assert.deepEqual((await job.view()).value.fields, { done: true });
});

test('an update that only sets fields needs no loaded document', async () => {
  const job = (await open()).document('job', 'a');
  for (const change of [Object.keys, (/** @type {object} */ draft) => Reflect.deleteProperty(draft, 'n')])
    await assert.rejects(job.update(change), { code: 'not-loaded' });
  await job.update((draft) => Object.assign(draft, { done: true }));
  assert.deepEqual(job.view().value.fields, { done: true });
});

test('a database belongs to one user, until a sign-out that reports unsent writes', async () => {
  const store = new MemoryStore();
  const first = await open({ store, user: 'ada' });
  await first.document('job', 'a').patch({ n: 1 });
  await first.close();
  await assert.rejects(open({ store, user: 'bob' }), { code: 'wrong-user' });
  const ada = await open({ store, user: 'ada' });
  await assert.rejects(ada.signOut(), { code: 'unsent' });
  assert.deepEqual(
    (await ada.signOut({ discardUnsent: true })).map(({ command }) => command.fields),
    [{ n: 1 }],
  );
  assert.throws(() => ada.document('job', 'a').delete(), { code: 'closed' });
  const bob = await open({ store, user: 'bob' });
  assert.deepEqual([bob.queue(), bob.query({ type: 'job' }), bob.device === first.device], [[], [], false]);
});

test('splices tell where a text or a list was changed', async () => {
  const client = await open();
  const text = client.text('t');
  await text.splice(0, 0, '😀 two two');
  /** @type {Splice[][]} */
  const calls = [];
  watchSplices(text, (splices) => calls.push(splices));
  const runs = {
    'peer:1': { text: 'A', before: `${text.anchor(2)}` },
    'peer:2': { text: '!', after: text.anchor(10) },
  };
  await text.write({ command: 'merge', runs, deletions: { [text.anchor(4)]: 4 } });
  await client.sync(); // the leader joins the two writes, which changes `pending` but not the text
  assert.deepEqual(calls, [
    [],
    [
      { index: 0, count: 0, inserted: 'A' },
      { index: 4, count: 4, inserted: '' },
      { index: 7, count: 0, inserted: '!' },
    ],
    [],
  ]);

  const list = client.list('l');
  /** @type {unknown[]} */
  const copy = [];
  watchSplices(list, (splices) => splices.map(({ index, count, inserted }) => copy.splice(index, count, ...inserted)));
  for (let step = 1; step < 60; step++) {
    const at = (step * 7919) % (copy.length + 1);
    list.splice(at, Math.min(step % 4, copy.length - at), [step], [step]);
    assert.deepEqual(copy, list.view().value.elements);
  }
});

test('the package has the licence, and its README no link that leaves it', () => {
  /** @param {string} path */
  const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
  assert.equal(read('../LICENSE'), read('../../../LICENSE'));
  assert.doesNotMatch(read('../README.md'), /\]\(\.\./);
});

test('pending writes show no fragment of a document that is lost or deleted, and a retried creation shows', async () => {
  const device = new ScriptedDevice();
  const { mirror } = device;
  const table = mirror.table('note');
  /** @param {string} id @param {string} name @param {object} fields @param {string} seen @param {string} [creation] */
  const write = (id, name, fields, seen, creation) => {
    const made = newWrite(
      { type: 'note', id, name, seen, version: 1, command: { command: 'patch', fields } },
      device.now,
    );
    const stored = { ...made, seq: mirror.seq + 1, creation };
    mirror.take(mirror.revision + 1, { added: [stored] });
    device.machine.add({ ...stored });
    return /** @type {import('../client/types.js').Write} */ (device.machine.ledger.queue.get(stored.seq));
  };
  const { ledger } = device.machine;
  const [none, seen] = ['AQA', 'AQEGbm9kZS0xAAE'];
  write('lost', 'r0.1', { likes: 1 }, seen);
  write('deleted', 'r0.2', { likes: 1 }, seen);
  ledger.confirm({ type: 'note', id: 'deleted' }, { time: 9, state: { fields: {}, deleted: true } });
  const confirmed = write('created', 'r0.3', { title: 'tea' }, none, 'r0.3');
  write('created', 'r0.4', { likes: 1 }, none, 'r0.3');
  ledger.update(confirmed, null);
  const refused = write('new', 'r0.5', { title: 'jam' }, none, 'r0.5');
  device.machine.setAside(refused, 'refused', 'command', 'no');
  device.machine.settle(refused.seq, true);
  await device.play({ phase: 'idle' });
  table.refresh();
  assert.deepEqual(
    [...table.rows.values()].map(({ id, value }) => [id, value.fields]),
    [['new', { title: 'jam' }]],
  );
  for (const id of ['lost', 'deleted', 'created']) {
    const { value, pending } = mirror.view({ type: 'note', id });
    assert.deepEqual([value.fields, pending], [{}, 1], id);
  }
});
