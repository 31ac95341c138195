// The device's own batches, and the corner cases of those of others. transfers.test.js has the random histories.
/** @import { TestContext } from 'node:test' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Json, Options, Write } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as v from 'valibot';
import { EdgeClient as Client } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { Sealing } from '../client/sealed.js';
import { tokenOf } from './model-cluster.js';
import { PAUSED, statesOf, tabOf } from './query-history.js';
import { RuledCluster } from './ruled-cluster.js';
import { addTag, addTags, Disk, tagsOf, World } from './world.js';

/** @param {TestContext} t @param {Json} [options] @returns {Promise<EdgeClient>} */
async function offline(t, options) {
  const client = await Client.open(/** @type {Options} */ ({ ...PAUSED, store: new MemoryStore(), ...options }));
  t.after(() => client.close());
  return client;
}

/** Opens a client whose responses a test can alter. @param {TestContext} t @param {Options} [options] */
async function online(t, options) {
  const world = new World(t);
  const hooks = { alter: (/** @type {Json} */ frame) => frame };
  const answer = world.cluster.answer.bind(world.cluster);
  world.cluster.answer = async (...args) => (await answer(...args)).map((frame) => hooks.alter(frame));
  const client = await world.open(options);
  t.after(() => client.close());
  /** @type {Write[]} */
  const refused = [];
  client.on('refused', (write) => refused.push(write));
  await client.want({ type: 'tags' });
  await world.until(client.sync());
  /** Returns the ids in each message of writes so far. */
  const messages = () => world.sent.flatMap(({ items }) => items?.map((/** @type {Json} */ it) => it.k).join('') ?? []);
  return { world, cluster: world.cluster, client, refused, hooks, messages };
}

/** @param {EdgeClient} client */
const queueOf = (client) => client.queue().map(({ id, status, rule = '' }) => `${id} ${status} ${rule}`.trim());
/** @param {(verdict: Json, at: number) => Json} change */
const inVerdicts = (change) => (/** @type {Json} */ frame) =>
  frame.frame === 'verdicts' && frame.items ? { ...frame, items: frame.items.map(change) } : frame;

test('a batch of any types shows at once, is stored in one transaction, and survives a reload', async (t) => {
  const store = new Disk();
  const client = await offline(t, { store });
  /** @param {EdgeClient} it */
  const shown = (it) => [
    it.document('job', 'a').view().value.fields.n,
    it.entity('counter', 'a').view().value.value,
    it.value('a').view().value.value,
    it.text('a').view().value.text,
    it.list('a').view().value.elements,
  ];
  /** @type {unknown[]} */
  const seen = [];
  client.on('change', () => seen.push(shown(client)));
  const { mock } = t.mock.method(store, 'commit');
  const stored = client.batch((batch) => {
    batch.document('job', 'a').patch({ n: 1 });
    assert.equal(client.document('job', 'a').view().pending, 0);
    batch.entity('counter', 'a').write({ command: 'increment' });
    batch.value('a').do('ewflag', 'enable');
    batch.text('a').splice(0, 0, 'x');
    batch.list('a').push(1);
  });
  const expected = [1, 1, true, 'x', [1]];
  assert.deepEqual(seen, [expected]);
  assert.deepEqual((await stored).batch, { index: 0, size: 5 });
  assert.deepEqual(
    mock.calls.flatMap(({ arguments: [change] }) => change.added?.length ?? []),
    [5],
  );
  await client.close();
  assert.deepEqual(shown(await offline(t, { store })), expected);
});

test('a batch that is invalid or cannot be stored leaves nothing behind', async (t) => {
  const store = new Disk();
  const client = await offline(t, { store, documents: { job: v.object({ n: v.number() }) } });
  /** @param {(batch: Json) => unknown} rest @param {object} error */
  const rejects = async (rest, error) => {
    await assert.rejects(
      client.batch((batch) => {
        batch.document('job', 'first').patch({ n: 1 });
        return rest(batch);
      }),
      error,
    );
    assert.deepEqual([client.query({ type: 'job' }), client.queue()], [[], []]);
  };
  /** @param {number} length @param {string} [padding] */
  const many = (length, padding) => (/** @type {Json} */ batch) =>
    Array.from({ length }, (_, id) => batch.entity('counter', `${id}`).write({ command: 'increment', padding }));
  await rejects((it) => it.document('job', 'b').patch({ n: 'one' }), { code: 'invalid', part: 1 });
  await rejects((it) => it.entity('counter', 'b').write({ command: 'square' }), { code: 'command', part: 1 });
  await rejects((it) => it.document('job', 'first').delete(), { message: /one command for job 'first'/ });
  await rejects((it) => it.document('jobs', 'b'), { code: 'unknown-type' });
  await rejects(many(100), { message: /1 to 100 commands, not 101/ });
  await rejects(many(3, 'x'.repeat(100_000)), { code: 'too-large' });
  await rejects((it) => it.text('b').splice(0, 0, 'x'.repeat(300_000)), { code: 'too-large' });
  await rejects(() => Promise.reject(new Error('changed my mind')), { message: 'changed my mind' });
  // The function does not await this call.
  await rejects((it) => void it.document('job', 'b').update((/** @type {Json} */ draft) => draft.n++), {
    code: 'not-loaded',
  });
  store.isFull = true;
  await rejects(many(2), { code: 'storage-full' });
  store.isFull = false;
  await assert.rejects(client.batch(Boolean), { message: /not 0/ });
  /** @type {Json} */
  let late;
  await client.batch((batch) => {
    late = batch.document('job', 'late');
    many(100)(batch);
  });
  assert.throws(() => late.patch({ n: 1 }), { message: /has ended/ });
  assert.equal(client.queue().length, 100);
});

test('a batch waits for its sealed fields and attachments, and stores the files with its writes', async (t) => {
  const store = new Disk();
  const client = await offline(t, { store });
  const sealing = new Sealing(['*'], [{ id: 'one', key: new Uint8Array(32) }]);
  await tabOf(client).commit(statesOf([['c', {}]]));
  const { mock } = t.mock.method(store, 'commit');
  await client.batch((batch) => {
    sealing.document(batch.document('job', 'a')).patch({ title: 'secret' });
    batch.document('job', 'b').attach('photos', new Blob(['plain']));
    sealing.document(batch.document('job', 'c')).attach('photos', new Blob(['sealed']));
  });
  const commits = mock.calls.map(({ arguments: [change] }) => change).filter(({ added }) => added);
  assert.deepEqual(
    commits.map(({ added, files }) => [added?.length, files?.size]),
    [[3, 2]],
  );
  assert.doesNotMatch(JSON.stringify(client.queue()), /secret/);
  assert.equal((await sealing.document(client.document('job', 'a')).view()).value.fields.title, 'secret');
  const sealed = sealing.document(client.document('job', 'c'));
  assert.equal(await (await sealed.file((await sealed.view()).value.fields.photos[0])).text(), 'sealed');
});

test('a batch may set the fields of a sealed document that is not loaded', async (t) => {
  const client = await offline(t);
  const sealing = new Sealing(['*'], [{ id: 'one', key: new Uint8Array(32) }]);
  await client.batch((batch) =>
    sealing.document(batch.document('job', 'a')).update((draft) => Object.assign(draft, { done: true })),
  );
  assert.deepEqual((await sealing.document(client.document('job', 'a')).view()).value.fields, { done: true });
});

test('parts are not joined with other writes', async (t) => {
  const client = await offline(t, {
    types: { any: { empty: 0, predict: () => 1, coalesce: (/** @type {Json} */ it) => it } },
  });
  const write = (/** @type {Json} */ from, id = 'a') => from.entity('any', id).write({ command: 'x' });
  await write(client);
  await client.batch((batch) => [write(batch), write(batch, 'b')]);
  await write(client);
  await write(client);
  await client.pause();
  assert.deepEqual(
    client.queue().map(({ seq }) => seq),
    [1, 2, 3, 5],
  );
});

test('a batch goes in one message, whatever the limits, in order with the writes to its entities', async (t) => {
  const { world, client, hooks, messages } = await online(t, { settings: { batch: 2 } });
  hooks.alter = inVerdicts((it) => (it.n === 1 && messages().length === 1 ? { n: 1, is: 'wait', after: 5000 } : it));
  await addTag(client, 'c', 'first');
  await world.pass(1000);
  await addTags(client, { a: 'x'.repeat(20_000), b: 'x', c: 'x' });
  await addTag(client, 'a', 'last');
  await addTag(client, 'z', 'free');
  await world.pass(10_000);
  assert.deepEqual(messages(), ['c', 'z', 'c', 'abc', 'a']);
});

test('a refusal names its part once, holds what depends on the batch, and is retried or dropped as a whole', async (t) => {
  const { world, cluster, client, refused } = await online(t);
  Object.assign(cluster, { scope: 'a' }).restart();
  const write = await addTags(client, { a1: 'x', b: 'x', a2: 'x' });
  await client.entity('tags', 'a3').after(write).write({ command: 'add', tag: 'x' });
  const verdict = await world.until(client.verdict(write));
  await world.until(client.sync());
  assert.deepEqual([verdict.id, verdict.rule, verdict.batch?.index], ['b', 'not-allowed', 1]);
  assert.deepEqual(queueOf(client), [
    'a1 refused batch',
    'b refused not-allowed',
    'a2 refused batch',
    'a3 refused needs',
  ]);
  assert.deepEqual([refused.map(({ id }) => id), tagsOf(client, 'a1')], [['b', 'a3'], []]);

  Object.assign(cluster, { scope: '' }).restart();
  await client.retry(verdict);
  assert.equal((await world.until(client.verdict(write))).status, 'applied');
  assert.deepEqual(
    cluster.events.map(({ id }) => id),
    ['a1', 'b', 'a2'],
  );
  const bad = await world.until(client.verdict(await addTags(client, { d: 'x', e: 'bad' })));
  await client.drop(bad);
  assert.equal(client.queue().length, 4);
});

test('a batch is refused as a whole if one part depends on a refused write', async (t) => {
  const { world, client, refused, messages } = await online(t);
  const first = await addTag(client, 'a', 'bad');
  const write = await client.batch((batch) => {
    batch.entity('tags', 'b').write({ command: 'add', tag: 'x' });
    batch.entity('tags', 'c').after(first).write({ command: 'add', tag: 'x' });
  });
  assert.equal((await world.until(client.verdict(write))).id, 'c');
  assert.deepEqual(queueOf(client), ['a refused command', 'b refused batch', 'c refused needs']);
  assert.deepEqual([refused.map(({ id }) => id), messages()], [['a', 'c'], ['a']]);
});

test('the verdict names a part that lost to a concurrent write, but none that merely had no effect', async (t) => {
  const { world, client, hooks } = await online(t);
  hooks.alter = inVerdicts((it, at) => (at ? { ...it, rule: 'last-writer-wins' } : it));
  const lost = await world.until(client.verdict(await addTags(client, { a: 'x', b: 'x' })));
  assert.deepEqual([lost.id, lost.rule], ['b', 'last-writer-wins']);
  hooks.alter = inVerdicts((it, at) => (at ? it : { n: it.n, is: 'none' }));
  const applied = await world.until(client.verdict(await addTags(client, { c: 'x', d: 'x' })));
  assert.deepEqual([applied.id, applied.rule], ['d', undefined]);
});

test('after a restore, a batch is sent again with its part that had no effect', async (t) => {
  const { world, cluster, client, hooks, messages } = await online(t);
  hooks.alter = inVerdicts((it, at) => (at ? it : { n: it.n, is: 'none' }));
  await world.until(client.verdict(await addTags(client, { a: 'x', b: 'x' })));
  await world.pass(5000);
  hooks.alter = (frame) => frame;
  cluster.restore(0);
  await world.pass(5000);
  assert.deepEqual([messages(), tagsOf(client, 'a'), tagsOf(client, 'b')], [['ab', 'ab'], ['x'], ['x']]);
});

test('a batch in a rejected message is isolated whole, and set aside whole', async (t) => {
  const { world, client, refused, messages } = await online(t, { settings: { maxTries: 2 } });
  const { answer } = world.cluster;
  world.cluster.answer = async (gateway, id, frame) =>
    JSON.stringify(frame).includes('poison') ? [{ frame: 'problem', code: 'bad-frame' }] : answer(gateway, id, frame);
  await Promise.all([addTag(client, 'a', 'x'), addTags(client, { b: 'x', c: 'poison' }), addTag(client, 'd', 'x')]);
  await world.pass(60_000);
  assert.deepEqual(new Set(messages()), new Set(['abcd', 'a', 'bc', 'd']));
  assert.deepEqual(queueOf(client), ['a safe', 'b asked bad-frame', 'c asked batch', 'd safe']);
  assert.equal(refused.length, 1);
});

test('a device stops at an outdated gateway, and keeps its writes for the upgrade', async (t) => {
  const { world, cluster, client, messages } = await online(t);
  const { can } = cluster;
  Object.assign(cluster, { can: can.filter((it) => it !== 'batches') }).restart();
  await world.pass(5000);
  await addTags(client, { a: 'x', b: 'x' });
  await addTag(client, 'c', 'x');
  await world.pass(5000);
  assert.deepEqual([client.status.phase, client.status.code], ['stopped', 'upgrade-required']);
  assert.match(`${client.status.error}`, /the node does not support batches; upgrade it/);
  assert.deepEqual([messages(), queueOf(client)], [[], ['a pending', 'b pending', 'c pending']]);
  Object.assign(cluster, { can }).restart();
  await world.until(client.resume());
  await world.pass(5000);
  assert.deepEqual(messages(), ['abc']);
});

test('an erased part loses its command, and leaves the queue with its batch', async (t) => {
  const { world, cluster, client, hooks } = await online(t, { settings: { keepSynced: 60_000 } });
  await world.until(client.verdict(await addTags(client, { a: 'secret', b: 'x' })));
  await world.pass(5000);
  hooks.alter = (frame) => ({
    ...frame,
    items: frame.items?.map((/** @type {Json} */ it) => (it.k === 'a' ? { ...it, state: undefined, erased: 'x' } : it)),
  });
  cluster.add('a', 'erasure');
  await world.pass(5000);
  assert.deepEqual(
    client.queue().map(({ command }) => command.c),
    [{}, { command: 'add', tag: 'x' }],
  );
  await world.pass(120_000);
  assert.deepEqual(client.queue(), []);
});

test('a patch without its base holds back the whole batch, which is then fetched at once', async (t) => {
  const { world, cluster, client, hooks } = await online(t);
  const shown = new Set();
  client.watch({ type: 'tags' }, (rows) => shown.add(rows.length));
  hooks.alter = (frame) => {
    if (frame.items?.length !== 2) return frame;
    hooks.alter = (it) => it;
    return {
      ...frame,
      items: frame.items.with(1, { ...frame.items[1], state: undefined, base: tokenOf([9]), patch: [[[], 0]] }),
    };
  };
  cluster.addAll([
    ['a', 'x'],
    ['b', 'y'],
  ]);
  await world.pass(500);
  assert.deepEqual([...shown], [0, 2]);
});

test('a device backs off while its gateway lacks events of a state that a batch changes', async (t) => {
  const { world, cluster, client, hooks } = await online(t);
  cluster.add('a', 'old', 1);
  await world.pass(5000);
  hooks.alter = (frame) => ({
    ...frame,
    items: frame.items?.map((/** @type {Json} */ it) => (it.k === 'a' ? { ...it, seen: tokenOf([1]) } : it)),
  });
  cluster.addAll([
    ['a', 'x'],
    ['b', 'y'],
  ]);
  const before = world.count('got');
  await world.pass(60_000);
  assert.ok(world.count('got') - before < 10);
  assert.equal((await world.until(client.sync())).code, 'waiting');
  assert.deepEqual([tagsOf(client, 'a'), tagsOf(client, 'b')], [['old'], []]);
  hooks.alter = (frame) => frame;
  await world.pass(40_000);
  assert.deepEqual([tagsOf(client, 'a'), tagsOf(client, 'b')], [['old', 'x'], ['y']]);
});

test('a write that waits for an upgrade does not hold back batches for ever', async (t) => {
  const store = new Disk();
  const { world, cluster, client } = await online(t, { store });
  await client.pause();
  const write = await addTag(client, 'a', 'mine');
  await tabOf(client).commit({ writes: new Map([[write.seq, { ...write, version: 2 }]]) });
  await client.close();
  const again = await world.open({ store });
  t.after(() => again.close());
  cluster.addAll([
    ['a', 'x'],
    ['b', 'y'],
  ]);
  await world.pass(30_000);
  assert.deepEqual([queueOf(again), tagsOf(again, 'b')], [['a sending schema'], ['y']]);
});

test('a lost group takes its states at once, although a batch is held back', async (t) => {
  const world = new World(t);
  const cluster = Object.assign(new RuledCluster(world.cluster.now), { groups: ['a', 'b'] });
  world.cluster = cluster;
  cluster.change('theirs', { tag: 'x', readers: ['b'] });
  const client = await world.open();
  t.after(() => client.close());
  await client.want({ type: 'tags' });
  await world.until(client.sync());
  assert.deepEqual(tagsOf(client, 'theirs'), ['x']);
  const answer = cluster.answer.bind(cluster);
  const blocking = { t: 'tags', k: 'new', seen: tokenOf([9]), base: tokenOf([8]), patch: [[[], 0]], together: true };
  cluster.answer = async (...args) => (await answer(...args)).map((it) => ({ ...it, items: [blocking] }));
  await client.pause();
  cluster.groups = ['a'];
  await client.resume();
  await world.pass(1000);
  assert.deepEqual([tagsOf(client, 'theirs'), client.groups], [[], ['a']]);
});
