// The Yjs provider against a real node, which `BrowserClientTest` starts. FULL=true pastes 2 MB and replays
// all of automerge-paper. If GATEWAYS lists nodes 2 and 3, the whole concurrent traces run with network partitions.
/** @import { TestContext } from 'node:test' */
/** @import { CodedError, Json, Options } from '../client/types.js' */
/** @import { YjsEvents, YjsOptions } from '../yjs/provider.js' */
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import * as Y from 'yjs';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { encode, isSnapshot } from '../yjs/chunks.js';
import { readYdoc, YjsProvider, ydoc } from '../yjs/index.js';
import { atNode, eventually, NODE } from './node.js';
import { startProxy } from './proxy.js';
import { Disk } from './world.js';
import { edit, exchangeDirectly, fits, traceOf } from './yjs-traces.js';

const IS_FULL = process.env.FULL === 'true';
const GATEWAYS = [NODE, ...(process.env.GATEWAYS?.split(',') ?? [])];
const IS_CLUSTER = GATEWAYS.length > 1;

/** @param {TestContext} t @param {Options} [options] */
async function openClient(t, options) {
  const settings = { debounce: 0, firstBackoff: 20, longestBackoff: 300, keepSynced: 0 };
  const client = await EdgeClient.open({
    gateways: [NODE],
    types: { ydoc },
    settings,
    store: new MemoryStore(),
    ...options,
  });
  t.after(() => client.close());
  return client;
}

/** Opens a document on a device of its own. @param {TestContext} t @param {string} id @param {Options} [options] @param {YjsOptions} [own] */
async function open(t, id, options, own) {
  const client = await openClient(t, options);
  const provider = new YjsProvider(client, id, new Y.Doc(), own);
  t.after(() => provider.destroy());
  /** @type {YjsEvents['reset'][]} */
  const resets = [];
  /** @type {CodedError[]} */
  const errors = [];
  provider.on('reset', (it) => resets.push(it));
  provider.on('error', (it) => errors.push(it));
  const text = () => textOf(provider.doc);
  /** @param {string} added */
  const type = (added) => provider.doc.getText().insert(provider.doc.getText().length, added);
  /** Waits until the nodes have confirmed all writes, including the snapshots that these cause. */
  async function settle() {
    do await client.sync().then(() => setImmediate());
    while (client.entity('ydoc', id).view().pending);
  }
  return { client, provider, resets, errors, text, type, settle };
}

/** @param {Y.Doc} [doc] */
const textOf = (doc) => doc?.getText().toString();
/** @param {string} id */
const idsAtNode = async (id, node = NODE) =>
  Object.keys((await (await fetch(`${node}/v1/entities/ydoc/${id}`)).json()).state?.chunks ?? {});

test('offline edits are joined, survive a restart, and merge', async (t) => {
  const id = randomUUID();
  const store = new MemoryStore();
  const [ada, bob] = [await open(t, id), await open(t, id, { store, paused: true })];
  ada.type('online ');
  for (const letter of 'offline') bob.type(letter);
  await eventually(() => bob.client.queue().length, 1);
  assert.equal(bob.provider.isLoaded, false);
  bob.provider.destroy();
  bob.type(' and not stored');
  await bob.client.close();

  const again = await open(t, id, { store, paused: true });
  assert.equal(again.text(), 'offline');
  await again.client.resume();
  await eventually(() => [ada.text()?.length, again.text() === ada.text()], [14, true]);
  assert.deepEqual([again.provider.isLoaded, ada.resets, again.resets], [true, [], []]);
});

test('two providers of one client see each other, and existing content is stored', async (t) => {
  const id = randomUUID();
  const first = await open(t, id, { paused: true });
  const doc = new Y.Doc();
  first.type('a');
  doc.getText().insert(0, 'b');
  new YjsProvider(first.client, id, doc);
  t.after(() => doc.destroy());
  await eventually(() => [first.text()?.length, textOf(doc) === first.text()], [2, true]);
});

test('initial content appears once, and is stored only with an edit', async (t) => {
  const id = randomUUID();
  const template = new Y.Doc();
  template.getText().insert(0, 'Agenda');
  const initial = Y.encodeStateAsUpdate(template);
  const [ada, bob] = [await open(t, id, { paused: true }, { initial }), await open(t, id, {}, { initial })];
  await bob.settle();
  assert.deepEqual([bob.text(), bob.client.entity('ydoc', id).view().value], ['Agenda', ydoc.empty]);
  for (const editor of [ada, bob]) editor.type('!');
  await ada.client.resume();
  await eventually((await open(t, id)).text, 'Agenda!!');
});

test('cursors are shared, return after a reconnection, and are limited in size', async (t) => {
  const id = randomUUID();
  const [ada, bob] = [await open(t, id), await open(t, id)];
  const seen = () => bob.provider.awareness.getStates().get(ada.provider.doc.clientID)?.cursor;
  ada.provider.awareness.setLocalStateField('cursor', 3);
  await eventually(seen, 3);
  await bob.client.pause();
  await eventually(seen, undefined);
  await bob.client.resume();
  await eventually(seen, 3);
  ada.provider.awareness.setLocalStateField('cursor', 'x'.repeat(1024));
  await eventually(() => ada.errors[0]?.code, 'too-large');
  ada.provider.destroy();
  await eventually(seen, undefined);
});

for (const when of ['online', 'offline'])
  test(`words that were deleted ${when} leave the state when the editor closes`, async (t) => {
    const id = randomUUID();
    const [ada, bob] = [await open(t, id, { paused: when === 'offline' }), await open(t, id)];
    ada.type('Offer. Lowest price 4000');
    if (when === 'online') await ada.settle();
    ada.provider.doc.getText().delete(6, 18);
    ada.provider.destroy();
    await ada.client.resume();
    await ada.settle();
    const state = await atNode('ydoc', id);
    assert.doesNotMatch(Object.values(state.chunks).flat().map(atob).join(), /4000/);
    assert.equal(textOf(readYdoc(state)), 'Offer.');
    await eventually(() => [bob.text(), bob.resets], ['Offer.', []]);
  });

test('reopening a document stores only the difference, and the initial content once', async (t) => {
  const id = randomUUID();
  const template = new Y.Doc();
  template.getText().insert(0, 'x'.repeat(3000));
  const initial = Y.encodeStateAsUpdate(template);
  const ada = await open(t, id, {}, { initial });
  const reopen = async () => {
    new YjsProvider(ada.client, id, ada.provider.doc, { initial }).destroy();
    await ada.settle();
    return JSON.stringify(await atNode('ydoc', id)).length;
  };
  ada.type('a');
  ada.provider.destroy();
  const size = await reopen();
  assert.equal(await reopen(), size);
  ada.type('b');
  assert.ok((await reopen()) < size + 100);
  assert.equal(textOf(readYdoc(await atNode('ydoc', id))), ada.text());
});

test("a preview does not hide its user's cursor", async (t) => {
  const id = randomUUID();
  const [ada, bob] = [await open(t, id), await open(t, id)];
  const cursors = () => [...bob.provider.awareness.getStates().values()].flatMap((it) => it.cursor ?? []);
  ada.provider.awareness.setLocalStateField('cursor', 3);
  await eventually(cursors, [3]);
  await ada.client.pause();
  await eventually(cursors, []);
  for (const readOnly of [false, true]) {
    const preview = new YjsProvider(ada.client, id, new Y.Doc(), { readOnly });
    t.after(() => preview.destroy());
    preview.awareness.setLocalState({ user: 'ada', cursor: readOnly ? 9 : null });
  }
  // Yjs renews each state after 15 seconds, which would also bring back a hidden cursor.
  const shown = new Set();
  bob.provider.awareness.on('change', () => shown.add(cursors().join()));
  await ada.client.resume();
  ada.type('after the presence');
  await eventually(() => [bob.text(), cursors()], ['after the presence', [3]]);
  assert.deepEqual([...shown], ['3']);
});

test('refused words can be recovered without the content around them', async (t) => {
  const id = randomUUID();
  let token = 'token-of-bob';
  const [ada, bob] = [await open(t, id), await open(t, id, { token: () => token })];
  /** @param {Y.Doc} doc @param {string} text */
  const addParagraph = (doc, text) => {
    const paragraph = new Y.XmlElement('p');
    paragraph.insert(0, [new Y.XmlText(text)]);
    doc.getXmlFragment('body').push([paragraph]);
  };
  addParagraph(ada.provider.doc, 'by Ada');
  ada.type('shared');
  await eventually(bob.text, 'shared');
  await bob.client.pause();
  for (const letter of 'my wordz') bob.type(letter);
  edit(bob.provider.doc, [
    [13, 1, 's 🙂'],
    [9, 0, 'own '],
  ]);
  for (const text of ['first', 'second']) addParagraph(bob.provider.doc, text);
  bob.provider.destroy();
  token = 'token-of-north';
  await bob.client.resume();
  await bob.settle();
  await eventually(() => bob.client.queue().some(({ command }) => isSnapshot(command.id)), false);
  const again = new YjsProvider(bob.client, id, new Y.Doc());
  t.after(() => again.destroy());
  assert.equal(again.rejected()?.getText('recovered').toString(), 'my own words 🙂\nfirst\nsecond');
});

test('a provider reports its connection, and is synced once it has the content', async (t) => {
  const id = randomUUID();
  const [ada, bob] = [await open(t, id), await open(t, id, { paused: true })];
  ada.type('content');
  await ada.settle();
  /** @type {unknown[]} */
  const events = [];
  const removed = () => events.push('removed');
  bob.provider.on('status', ({ status }) => events.push(status));
  bob.provider.on('synced', (isSynced) => events.push(isSynced));
  bob.provider.once('sync', () => events.push(bob.text()));
  bob.provider.on('sync', removed);
  bob.provider.off('sync', removed);
  await bob.client.resume();
  await eventually(() => bob.provider.synced, true);
  await bob.client.pause();
  await eventually(() => events, ['connecting', 'connected', true, 'content', 'disconnected', false]);
});

test('a refused edit resets the document, and a retry brings it back', async (t) => {
  const id = randomUUID();
  let token = 'token-of-reader';
  const [ada, bob] = [await open(t, id), await open(t, id, { token: () => token })];
  ada.type('kept');
  await eventually(bob.text, 'kept');
  bob.type(' refused');
  await eventually(() => bob.resets.length, 1);
  const [{ doc, rejected, writes }] = /** @type {[YjsEvents['reset']]} */ (bob.resets);
  assert.deepEqual([textOf(doc), textOf(rejected), writes[0]?.rule], ['kept', 'kept refused', 'not-allowed']);
  assert.equal(textOf(bob.provider.rejected()), 'kept refused');
  await bob.provider.compact();
  await eventually(() => bob.client.queue().length, 1);

  token = 'token-of-bob';
  await bob.client.pause();
  await bob.client.resume();
  doc.getText().insert(0, 'later ');
  await eventually(ada.text, 'later kept');
  for (const write of writes) await bob.client.retry(write);
  for (const editor of [ada, bob]) await eventually(editor.text, 'later kept refused');
  assert.deepEqual([bob.resets.length, bob.provider.rejected()], [1, undefined]);
});

test('an edit that cannot be stored is reported and taken back', async (t) => {
  const store = new Disk();
  const ada = await open(t, randomUUID(), { store, paused: true });
  store.isFull = true;
  ada.type('lost');
  await eventually(
    () => [ada.errors[0]?.code, textOf(ada.resets[0]?.rejected), ada.text()],
    ['storage-full', 'lost', ''],
  );
});

test('a user who loses access loses the document, and receives nothing further', async (t) => {
  const id = randomUUID();
  let token = 'token-of-bob';
  const [ada, bob] = [await open(t, id), await open(t, id, { token: () => token })];
  ada.type('shared');
  await eventually(bob.text, 'shared');
  token = 'token-of-north';
  await bob.client.pause();
  await bob.client.resume();
  await eventually(bob.text, '');
  ada.type(' and secret');
  await ada.settle();
  await bob.client.sync();
  assert.deepEqual([bob.text(), textOf(bob.resets[0]?.rejected)], ['', 'shared']);
  assert.deepEqual([...bob.provider.awareness.getStates().keys()], [bob.provider.doc.clientID]);
});

test('invalid chunks are reported, skipped and left in place by compaction', async (t) => {
  const id = randomUUID();
  const ada = await open(t, id);
  ada.type('intact');
  await ada.settle();
  // This update decodes, but its item follows one of the same client that does not exist.
  const dangling = Uint8Array.of(1, 1, 7, 0, 0x84, 7, 9, 1, 120, 0);
  const truncated = Y.encodeStateAsUpdate(ada.provider.doc).slice(0, -4);
  const invalid = {
    x1: 'AAAA',
    x2: encode({ version: 1, update: truncated }),
    x3: encode({ version: 1, update: dangling }),
  };
  for (const [chunk, bytes] of Object.entries(invalid)) await atNode('ydoc', id, { command: 'add', id: chunk, bytes });
  await eventually(() => ada.errors.map(({ code }) => code), Array(3).fill('unreadable'));
  ada.type('!');
  await ada.settle();
  await ada.provider.compact();
  await ada.settle();
  assert.deepEqual((await idsAtNode(id)).slice(1), Object.keys(invalid));
  const bob = await open(t, id);
  await eventually(() => [bob.text(), bob.errors.length], ['intact!', 3]);
});

test('an editor that was offline for 40 days merges after 20 compactions', async (t) => {
  const id = randomUUID();
  const store = new MemoryStore();
  const [ada, bob] = [await open(t, id), await open(t, id, { store })];
  ada.type('draft');
  await eventually(bob.text, 'draft');
  await bob.client.pause();
  const then = Date.now() - 40 * 86_400_000;
  const clock = t.mock.method(Date, 'now', () => then);
  edit(bob.provider.doc, [[2, 1, '<bob>']]);
  clock.mock.restore();
  await bob.client.close();

  const snapshots = new Set();
  for (let round = 0; round < 20; round++) {
    edit(ada.provider.doc, [[5, round && 30_000, 'x'.repeat(30_000)]]);
    await ada.settle();
    const ids = await idsAtNode(id);
    assert.deepEqual(ids.map(isSnapshot), [true]);
    snapshots.add(ids[0]);
  }
  const back = await open(t, id, { store });
  for (const editor of [ada, back]) await eventually(editor.text, `dr<bob>ft${'x'.repeat(30_000)}`);
  assert.deepEqual([snapshots.size, ada.resets, back.resets], [20, [], []]);
});

test('a large paste syncs in pieces with the default settings', async (t) => {
  const id = randomUUID();
  const [ada, bob] = [await open(t, id, { settings: {} }), await open(t, id, { settings: {} })];
  const pasted = randomBytes(IS_FULL ? 1_000_000 : 125_000).toString('hex');
  ada.type(pasted);
  await ada.settle();
  await eventually(() => bob.text() === pasted, true);
  assert.deepEqual([(await idsAtNode(id)).map(isSnapshot), ada.resets, bob.resets], [[true], [], []]);
  if (!IS_FULL) return;
  // A paste beyond the limit leaves no pieces behind.
  ada.type('x'.repeat(5_000_000));
  await ada.settle();
  assert.match(ada.resets[0]?.writes[0]?.why ?? '', /a ydoc is limited/);
  assert.deepEqual([ada.text() === pasted, (await idsAtNode(id)).length], [true, 1]);
});

/** Separates the second node of a cluster from the others, or reconnects it. @param {boolean} isOn */
async function setPartition(isOn) {
  if (!IS_CLUSTER) return;
  const body = JSON.stringify({ from: ['node-1', 'node-3'] });
  const response = await (isOn
    ? fetch(`${GATEWAYS[1]}/v1/faults/partition`, {
        method: 'POST',
        body,
        headers: { 'Content-Type': 'application/json' },
      })
    : fetch(`${GATEWAYS[1]}/v1/faults`, { method: 'DELETE' }));
  assert.ok(response.ok, await response.text());
}

for (const name of ['friendsforever', 'clownschool']) {
  test(`${name} converges although authors go offline and compact at the same time`, async (t) => {
    const id = randomUUID();
    const { txns, numAgents, endContent } = traceOf(name);
    const direct = exchangeDirectly(IS_CLUSTER ? txns : txns.slice(0, 1000), numAgents);
    const authors = await Promise.all(
      direct.updates.map(async (updates, at) => {
        const gateways = [/** @type {string} */ (GATEWAYS[at % GATEWAYS.length])];
        return { ...(await open(t, id, { gateways })), updates };
      }),
    );
    async function heal() {
      await setPartition(false);
      for (const { client } of authors) await client.resume();
      await eventually(() => new Set(authors.map(({ text }) => text())).size, 1);
    }
    let round = 0;
    for (; authors.some(({ updates }) => updates.length); round++) {
      const isCompacting = round % 8 === 3;
      if (round % 32 === 1) await setPartition(true);
      if (round % 32 === 7) {
        if (IS_CLUSTER) assert.notDeepEqual(await idsAtNode(id), await idsAtNode(id, GATEWAYS[1]));
        await heal();
      }
      for (const [at, { client, provider, updates }] of authors.entries()) {
        await (isCompacting || (round + 2 * at) % 5 < 2 ? client.pause() : client.resume());
        // An author gets the edits of the others only through the nodes, and goes on as far as these allow.
        for (let count = 0; count < 100 && updates[0] && fits(provider.doc, updates[0]); count++)
          Y.applyUpdate(provider.doc, /** @type {Uint8Array} */ (updates.shift()));
        if (isCompacting) await provider.compact();
      }
      for (const { client } of authors) await client.sync();
    }
    await heal();
    for (const editor of [...authors, await open(t, id)]) {
      await eventually(editor.text, direct.text);
      assert.deepEqual([editor.resets, editor.errors], [[], []]);
    }
    await eventually(async () => (await idsAtNode(id)).some(isSnapshot), true);
    if (IS_CLUSTER) assert.equal(direct.text.length, endContent.length);
    t.diagnostic(`${round} rounds, ${direct.text.length} characters`);
  });
}

test('automerge-paper stays below 500 KB, and a keystroke sends under 1 KB each way', async (t) => {
  const id = randomUUID();
  const { txns, endContent } = traceOf('automerge-paper');
  const proxies = [await startProxy(NODE), await startProxy(NODE)];
  const [ada, bob] = [
    await open(t, id, { gateways: [proxies[0]?.origin ?? ''] }),
    await open(t, id, { gateways: [proxies[1]?.origin ?? ''] }),
  ];
  const state = () => ada.client.entity('ydoc', id).view().value;
  const sizeOfState = () => JSON.stringify(state()).length;
  let measured = state();
  let largest = 0;
  ada.client.on('change', () => {
    if (measured !== state()) largest = Math.max(largest, sizeOfState());
    measured = state();
  });
  for (const [at, { patches }] of txns.slice(0, IS_FULL ? Infinity : 2000).entries()) {
    edit(ada.provider.doc, patches);
    if (at % 200 === 0) await ada.settle();
  }
  await ada.settle();
  await eventually(bob.text, IS_FULL ? endContent : ada.text());
  assert.ok((await idsAtNode(id)).some(isSnapshot) && largest < 500_000, `${largest} bytes`);

  /** Returns the median of each device's traffic, in both directions, and of the time. @param {number} count */
  async function typeSingly(count) {
    /** @type {number[][]} */
    const rows = [];
    while (rows.length < count) {
      const read = () => [...proxies.map(({ bytes }) => bytes), Math.round(performance.now())];
      const before = read();
      const arrived = new Promise((resolve) => bob.provider.doc.once('update', resolve));
      ada.type('.');
      await arrived;
      rows.push(read().map((value, at) => value - Number(before[at])));
    }
    return [0, 1, 2].map((at) => Number(rows.map((row) => Number(row[at])).sort((a, b) => a - b)[count >> 1]));
  }
  await ada.provider.compact();
  await ada.settle();
  t.diagnostic(`largest state ${largest} bytes, compacted ${sizeOfState()}`);
  // The second series ends near the threshold, where the state has the most chunks.
  for (const count of IS_FULL ? [1200, 200] : [15]) {
    const [author = 0, reader = 0, millis] = await typeSingly(count);
    t.diagnostic(`a keystroke: author ${author} bytes, reader ${reader} bytes, ${millis} ms; state ${sizeOfState()}`);
    assert.ok(author < 1000 && reader < 1000, `${author} and ${reader} bytes`);
  }
});

test('content that the cluster has lost is taken back, and later edits are visible', async (t) => {
  const id = randomUUID();
  /** @param {string} action */
  const control = async (action) => assert.ok((await fetch(`${process.env.CONTROL_URL}/${action}`)).ok);
  const [ada, bob] = [await open(t, id), await open(t, id)];
  ada.type('saved');
  await ada.settle();
  await control('copy');
  await eventually(bob.text, 'saved');
  bob.type(' lost');
  await eventually(ada.text, 'saved lost');
  await bob.client.close();
  await control('put-back');
  await eventually(ada.text, 'saved');
  ada.type(' again');
  await eventually((await open(t, id)).text, 'saved again');
  assert.equal(textOf(ada.resets[0]?.rejected), 'saved lost');
});

test('a wrong call names its remedy', async (t) => {
  const [client, plain] = [await openClient(t), await openClient(t, { types: {} })];
  assert.throws(() => new YjsProvider(plain, 'a', new Y.Doc()), /types: { ydoc }/);
  assert.throws(() => new YjsProvider(client, 'a', /** @type {Json} */ ({})), /requires a Y.Doc/);
  assert.throws(() => new YjsProvider(client, '', new Y.Doc()), /an id must be/);
  assert.throws(() => new YjsProvider(client, 'a', new Y.Doc(), /** @type {Json} */ ({ readonly: true })), /readonly/);
});
