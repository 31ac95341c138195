// All components render in StrictMode, which mounts each effect twice.
/** @import { TestContext } from 'node:test' */
/** @import { ReactNode } from 'react' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Json } from '../client/types.js' */
import './dom.js';
import assert from 'node:assert/strict';
import { resolveObjectURL } from 'node:buffer';
import { test } from 'node:test';
import { IDBKeyRange, indexedDB } from 'fake-indexeddb';
import { createElement, Profiler, StrictMode } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import { renderToString } from 'react-dom/server';
import { failure } from '../client/errors.js';
import { Copy } from '../client/lazy-copy.js';
import { MemoryDevice } from '../client/memory.js';
import {
  ConvergeProvider,
  useClient,
  useDocument,
  useFile,
  useGroups,
  usePresence,
  useQuery,
  useQueue,
  useStatus,
} from '../react/index.js';
import { MemoryGateway } from './memory-gateway.js';
import { eventually } from './node.js';

/**
 * Renders a hook. React's warnings, such as for an unstable snapshot, fail the test.
 * @template P, R @param {TestContext} t @param {EdgeClient} client @param {(props: P) => R} useHook @param {NoInfer<P>} [first]
 */
function mount(t, client, useHook, first) {
  const warn = t.mock.method(console, 'error');
  const root = createRoot(document.createElement('div'));
  /** @type {R[]} */
  const results = [];
  const Probe = (/** @type {{ props: Json }} */ { props }) => {
    results.push(useHook(props));
    return null;
  };
  /** @param {P} [props] */
  const render = (props, provided = client) => {
    const provider = createElement(ConvergeProvider, { client: provided }, createElement(Probe, { props }));
    flushSync(() => root.render(createElement(StrictMode, null, provider)));
  };
  t.after(() => {
    root.unmount();
    assert.deepEqual(warn.mock.calls, []);
  });
  render(first);
  return { results, render, now: () => /** @type {R} */ (results.at(-1)), unmount: () => root.unmount() };
}

/** @param {{ rows: readonly { id: string }[], isComplete: boolean }} result */
const idsOf = ({ rows, isComplete }) => [rows.map(({ id }) => id).join(''), isComplete];

test('useQuery follows local and remote writes, and tells an empty result from an unfinished load', async (t) => {
  const gateway = new MemoryGateway(t);
  const [ada, bob] = [await gateway.open({ paused: true }), await gateway.open()];
  await ada.want({ type: 'job' });
  const { now } = mount(t, ada, () => useQuery({ type: 'job', orderBy: 'fields.due', limit: 2 }));
  assert.deepEqual(idsOf(now()), ['', false]);
  await ada.resume();
  await eventually(() => idsOf(now()), ['', true]);
  await bob.document('job', 'b').patch({ due: 2 });
  await bob.document('job', 'c').patch({ due: 3 });
  await eventually(() => idsOf(now()), ['bc', true]);
  flushSync(() => ada.document('job', 'a').patch({ due: 1 }));
  assert.deepEqual(idsOf(now()), ['ab', true]);
});

test('useQuery compares queries by content, and renders only for its own rows', async (t) => {
  const client = await new MemoryGateway(t).open({ paused: true });
  await client.document('job', 'a').patch({ due: new Date(1000) });
  await client.document('job', 'b').patch({ due: new Date(2000) });
  const useDue = (/** @type {number} */ time) =>
    useQuery(time ? { type: 'job', where: { 'fields.due': new Date(time) } } : undefined);
  const { now, render, results } = mount(t, client, useDue, 1000);
  const first = now();
  render(1000);
  assert.equal(now(), first);
  const renders = results.length;
  flushSync(() => client.document('job', 'b').patch({ title: 'other' }));
  assert.equal(results.length, renders);
  render(2000);
  assert.deepEqual(
    results
      .slice(renders)
      .map((it) => idsOf(it)[0])
      .filter((ids) => ids !== 'b'),
    [],
  );
  render(0);
  assert.deepEqual(now(), { rows: [], isComplete: false });
});

test('useQuery reads a lazy type from the disk, and is complete only with its rows', async (t) => {
  const gateway = new MemoryGateway(t);
  const bob = await gateway.open();
  await bob.verdict(await bob.document('job', 'b').patch({ due: 2 }));
  Object.assign(globalThis, { indexedDB, IDBKeyRange });
  t.after(() => Reflect.deleteProperty(globalThis, 'indexedDB'));
  const { locks, BroadcastChannel } = new MemoryDevice().options();
  const ada = await gateway.open({ locks, BroadcastChannel, lazy: ['job'], paused: true });
  await ada.want({ type: 'job' });
  const { now, results } = mount(t, ada, () => useQuery({ type: 'job', orderBy: 'fields.due' }));
  await eventually(() => now() === results[0], false);
  assert.deepEqual(idsOf(now()), ['', false]);
  await ada.resume();
  await eventually(() => idsOf(now()), ['b', true]);
  await ada.document('job', 'a').patch({ due: 1 });
  await eventually(() => idsOf(now()), ['ab', true]);
  assert.ok(results.every(({ rows, isComplete }) => rows.length || !isComplete));
});

/** Opens two tabs whose jobs `a`, `b` and `c` are on disk. @param {TestContext} t @param {string[]} lazy @param {string[]} [preload] */
async function twoTabs(t, lazy, preload) {
  const gateway = new MemoryGateway(t);
  Object.assign(globalThis, { indexedDB, IDBKeyRange });
  t.after(() => Reflect.deleteProperty(globalThis, 'indexedDB'));
  const { locks, BroadcastChannel } = new MemoryDevice().options();
  const options = { name: t.name, locks, BroadcastChannel, lazy, preload };
  const first = await gateway.open(options);
  await first.want({ type: 'job' });
  for (const id of 'abc') await first.document('job', id).patch({ title: 'secret' });
  await first.sync();
  return { first, second: await gateway.open(options) };
}

test('useGroups follows the groups in a tab that does not sync itself', async (t) => {
  const gateway = new MemoryGateway(t);
  gateway.groups = ['owner:b1', 'user:ada'];
  Object.assign(globalThis, { indexedDB, IDBKeyRange });
  t.after(() => Reflect.deleteProperty(globalThis, 'indexedDB'));
  const { locks, BroadcastChannel } = new MemoryDevice().options();
  const options = { name: t.name, locks, BroadcastChannel };
  const [first, second] = [await gateway.open(options), await gateway.open(options)];
  const { now } = mount(t, second, useGroups);
  await first.sync();
  await eventually(now, ['owner:b1', 'user:ada']);
  gateway.groups = ['user:ada'];
  await first.sync();
  await eventually(now, ['user:ada']);
  assert.equal(second.status.isLeader, false);
  await first.signOut();
  await eventually(now, []);
});

test('useQuery keeps the rows of a lazy type while only its limit changes', async (t) => {
  const { first } = await twoTabs(t, ['job']);
  const { now, results, render } = mount(t, first, (query) => useQuery({ type: 'job', ...query }), {
    limit: 2,
    prefix: '',
  });
  await eventually(() => idsOf(now()), ['ab', true]);
  results.length = 0;
  render({ limit: 3, prefix: '' });
  assert.deepEqual(idsOf(now()), ['ab', false]);
  await eventually(() => idsOf(now()), ['abc', true]);
  render({ limit: 1, prefix: '' });
  assert.deepEqual(idsOf(now()), ['a', false]);
  assert.ok(results.every(({ rows }) => rows.length));
  render({ limit: 1, prefix: 'c' });
  assert.deepEqual(idsOf(now()), ['', false]);
});

test('useQuery has the rows of a preloaded type in the first render of another query', async (t) => {
  const inMemory = t.mock.method(Copy.prototype, 'find');
  const { second } = await twoTabs(t, ['job'], ['job']);
  const { results, render } = mount(t, second, (/** @type {Json} */ query) => useQuery({ type: 'job', ...query }), {});
  await eventually(() => second.find({ type: 'job' }).then(() => inMemory.mock.callCount() > 0), true);
  await second.pause();
  await second.document('job', 'b').patch({ title: 'a pending title' });
  for (const [query, ids] of [
    [{ orderBy: 'fields.title' }, 'bac'],
    [{ prefix: 'c' }, 'c'],
  ]) {
    results.length = 0;
    render(query);
    assert.deepEqual(results.map(idsOf)[0], [ids, true]);
  }
});

for (const grant of ['a group', 'the document'])
  test(`useFile loads a denied file once the user gets ${grant}`, async (t) => {
    const gateway = new MemoryGateway(t);
    if (grant === 'a group') gateway.groups = ['user:ada'];
    const client = await gateway.open();
    await client.sync();
    let isAllowed = false;
    const file = async () => (isAllowed ? new Blob(['a']) : Promise.reject(failure('not-allowed', 'access denied')));
    const { now } = mount(t, client, () => useFile({ name: { type: 'job', id: 'a' }, file }, refOf('a')));
    await eventually(() => now().status, 'failed');
    isAllowed = true;
    if (gateway.groups) gateway.groups = ['team:a', 'user:ada'];
    else await (await gateway.open()).document('job', 'a').patch({ reader: 'ada' });
    await client.sync();
    await eventually(() => now().status, 'ready');
  });

for (const lazy of [[], ['job']])
  test(`a sign-out empties the views of all tabs, with the lazy types [${lazy}]`, async (t) => {
    const { first, second } = await twoTabs(t, lazy);
    await first.pause();
    const photo = await first.document('job', 'a').attach('photos', new Blob(['photo']));
    const screens = [first, second].map((client) =>
      mount(t, client, () => {
        const [view, job] = useDocument('job', 'a');
        const [{ rows }, queue, file] = [useQuery({ type: 'job' }), useQueue(), useFile(job, photo)];
        return [rows.length, view.value.fields.title, queue.length > 0, file.status, useStatus().isSignedOut];
      }),
    );
    for (const { now } of screens) await eventually(now, [3, 'secret', true, 'ready', undefined]);
    await first.signOut({ discardUnsent: true });
    for (const { now } of screens) await eventually(now, [0, undefined, false, 'failed', true]);
    assert.equal(second.status.code, 'closed');
  });

test('useDocument syncs a document while it is mounted, and shows a write within its event', async (t) => {
  const gateway = new MemoryGateway(t);
  const [ada, bob] = [await gateway.open({ keepUsed: false }), await gateway.open()];
  await bob.document('job', 'a').patch({ title: 'first' });
  await bob.document('job', 'b').patch({ title: 'second' });
  const { now, render, unmount } = mount(t, ada, (/** @type {string} */ id) => useDocument('job', id), 'a');
  const [view, job] = now();
  assert.equal(view.isLoaded, false);
  await eventually(() => now()[0].value.fields, { title: 'first' });
  flushSync(() => job.patch({ title: 'typed' }));
  assert.deepEqual([now()[0].value.fields, now()[1] === job], [{ title: 'typed' }, true]);
  render('b');
  assert.deepEqual([now()[0].id, now()[1].name.id], ['b', 'b']);
  await eventually(() => now()[0].value.fields, { title: 'second' });
  unmount();
  await eventually(() => ada.document('job', 'b').view().isLoaded, false);
});

test('a document that one component hands to the next stays on an offline device', async (t) => {
  const gateway = new MemoryGateway(t);
  const [ada, bob] = [await gateway.open({ keepUsed: false }), await gateway.open()];
  await bob.document('job', 'a').patch({ title: 'kept' });
  const container = document.createElement('div');
  const root = createRoot(container);
  t.after(() => root.unmount());
  const Title = () => useDocument('job', 'a')[0].value.fields.title;
  const render = (/** @type {string} */ key) =>
    flushSync(() => root.render(createElement(ConvergeProvider, { client: ada }, createElement(Title, { key }))));
  render('list');
  await eventually(() => container.textContent, 'kept');
  await ada.pause();
  render('details');
  await ada.document('job', 'other').patch({ n: 1 });
  await ada.sync();
  assert.equal(ada.document('job', 'a').view().value.fields.title, 'kept');
});

test('useStatus and useQueue follow a write until it is refused, and a new client replaces the old', async (t) => {
  const gateway = new MemoryGateway(t);
  const client = await gateway.open({ paused: true });
  gateway.refuses = () => true;
  const { now, render } = mount(t, client, () => [useStatus().phase, useQueue().map(({ status }) => status)]);
  await client.document('job', 'a').patch({ n: 1 });
  await eventually(now, ['paused', ['pending']]);
  await client.resume();
  await eventually(now, ['idle', ['refused']]);
  await client.close();
  await eventually(now, ['stopped', ['refused']]);
  render(undefined, await gateway.open({ paused: true }));
  assert.deepEqual(now(), ['paused', []]);
});

test('usePresence joins once, sends only changed states, and leaves with its room', async (t) => {
  const gateway = new MemoryGateway(t);
  const [ada, bob] = [await gateway.open({ device: 'ada' }), await gateway.open({ device: 'bob' })];
  const useRoom = (/** @type {string[]} */ [id = '', field]) => usePresence(useClient().document('job', id), { field });
  const { now, render, unmount } = mount(t, ada, useRoom, ['a', 'title']);
  const statesIn = (/** @type {string} */ id) =>
    gateway
      .members('job', id)
      .filter((it) => it.device === 'ada')
      .map((it) => it.state);
  bob.document('job', 'a').join('here', () => {});
  await eventually(() => now().peers.map(({ device, state }) => [device, state]), [['bob', 'here']]);
  await eventually(() => statesIn('a'), [{ field: 'title' }]);
  await ada.sync();
  let sent = 0;
  ada.on('traffic', ({ frames }) => frames.includes('presence') && sent++);
  render(['a', 'title']);
  render(['a', 'notes']);
  await eventually(() => statesIn('a'), [{ field: 'notes' }]);
  assert.equal(sent, 1);
  render(['b', 'notes']);
  assert.deepEqual(now().peers, []);
  await eventually(() => [statesIn('a'), statesIn('b')], [[], [{ field: 'notes' }]]);
  unmount();
  await eventually(() => statesIn('b'), []);
});

/** @param {string} letter */
const refOf = (letter) => ({ id: letter, $file: letter.repeat(64), size: 1, type: 'text/plain' });

/** A document whose downloads the test settles. */
function withDownloads() {
  /** @type {{ signal: AbortSignal, resolve(blob: Blob): void, reject(error: Error): void }[]} */
  const all = [];
  const handle = {
    name: { type: 'job', id: 'a' },
    /** @param {unknown} _ @param {{ signal: AbortSignal }} options @returns {Promise<Blob>} */
    file: (_, { signal }) => new Promise((resolve, reject) => all.push({ signal, resolve, reject })),
  };
  return { all, handle, latest: () => all.at(-1) ?? assert.fail('no download') };
}

test('useFile shows a file that was attached offline', async (t) => {
  const client = await new MemoryGateway(t).open({ paused: true });
  const { now } = mount(t, client, () => {
    const [view, job] = useDocument('job', 'a');
    return useFile(job, view.value.fields.photos?.[0]);
  });
  assert.equal(now().status, 'none');
  await client.document('job', 'a').attach('photos', new Blob(['pixels'], { type: 'image/png' }));
  await eventually(async () => [now().blob?.type, await now().blob?.text()], ['image/png', 'pixels']);
});

test('useFile waits for a file that is not uploaded yet, and revokes its URL', async (t) => {
  const { all, handle, latest } = withDownloads();
  const client = await new MemoryGateway(t).open({ paused: true });
  const { now, render } = mount(t, client, (/** @type {string} */ it) => useFile(handle, it ? refOf(it) : null), 'a');
  assert.equal(now().status, 'loading');
  const started = all.length;
  latest().reject(failure('file-missing', 'not uploaded yet'));
  await eventually(() => [now().status, now().error?.code, all.length], ['waiting', 'file-missing', started + 1]);
  const blob = new Blob(['a']);
  latest().resolve(blob);
  await eventually(() => now().blob === blob, true);
  const url = String(now().url);
  render('a');
  assert.deepEqual([now().url, resolveObjectURL(url)?.size, all.length], [url, 1, started + 1]);
  render('');
  assert.deepEqual([now(), resolveObjectURL(url)], [{ status: 'none' }, undefined]);
});

test('useFile never shows an earlier file, and gives up on a permanent error', async (t) => {
  const { handle, latest } = withDownloads();
  const client = await new MemoryGateway(t).open({ paused: true });
  const { now, render, results } = mount(t, client, (/** @type {string} */ it) => useFile(handle, refOf(it)), 'a');
  const earlier = latest();
  render('b');
  assert.ok(earlier.signal.aborted);
  earlier.resolve(new Blob(['a']));
  latest().reject(failure('not-allowed', 'access denied'));
  await eventually(() => [now().status, now().error?.code], ['failed', 'not-allowed']);
  assert.ok(results.every(({ blob }) => !blob));
});

test('hooks render on a server, and say what is missing without a provider', async (t) => {
  const client = await new MemoryGateway(t).open({ paused: true });
  await client.document('job', 'a').patch({ title: 'rendered' });
  const Title = () => /** @type {ReactNode} */ (useQuery({ type: 'job' }).rows[0]?.value.fields.title);
  assert.equal(renderToString(createElement(ConvergeProvider, { client }, createElement(Title))), 'rendered');
  assert.throws(() => renderToString(createElement(Title)), /inside a ConvergeProvider/);
  const unopened = /** @type {Json} */ (Promise.resolve(client));
  assert.throws(() => renderToString(createElement(ConvergeProvider, { client: unopened })), /await EdgeClient.open/);
});

test('no render shows part of a batch, in the writing tab or another', async (t) => {
  const gateway = new MemoryGateway(t);
  const device = new MemoryDevice();
  const open = () => gateway.open({ ...device.options(), paused: true });
  const [client, other] = [await open(), await open()];
  const pages = [client, other].map((tab) => {
    // Separate components, each of which learns of a change by its own subscription.
    const Document = () => `${useDocument('job', 'a')[0].value.fields.n ?? 0}`;
    const Query = () => `${useQuery({ type: 'job', prefix: 'b' }).rows[0]?.value.fields.n ?? 0}`;
    const element = document.createElement('div');
    const shown = new Set();
    const onRender = () => shown.add(element.textContent);
    const page = createElement(Profiler, { id: 'page', onRender }, createElement(Document), createElement(Query));
    const root = createRoot(element);
    flushSync(() => root.render(createElement(ConvergeProvider, { client: tab }, page)));
    t.after(() => root.unmount());
    return shown;
  });
  flushSync(() => {
    // After a burst, single writes reach queries only in a microtask.
    for (let n = 0; n < 20; n++) client.entity('counter', 'burst').write({ command: 'increment' });
    client.batch((batch) => ['a', 'b'].map((id) => batch.document('job', id).patch({ n: 1 })));
  });
  for (const shown of pages) await eventually(() => [...shown], ['00', '11']);
});
