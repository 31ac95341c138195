// What a device keeps of work that has failed. `examples/work-orders/test/histories.js` does so against a node.
/** @import { TestContext } from 'node:test' */
/** @import { Options } from '../client/types.js' */
import assert from 'node:assert/strict';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import * as Y from 'yjs';
import { lostWork } from '../client/lost-work.js';
import { MemoryDevice, MemoryStore } from '../client/memory.js';
import { SqliteStore } from '../sqlite/index.js';
import { plainText, readYdoc, watchPlainText, YjsProvider, ydoc } from '../yjs/index.js';
import { MemoryGateway } from './memory-gateway.js';
import { eventually } from './node.js';

const NOTHING = { writes: 0, files: 0, failed: 0, total: 0 };

/** Opens a client with a synced job and its note. @param {TestContext} t @param {Options} [options] */
async function withJob(t, options) {
  const gateway = new MemoryGateway(t);
  const store = new MemoryStore();
  const open = () => gateway.open({ store, files: true, types: { ydoc }, ...options });
  const client = await open();
  await client.document('job', 'a').replace({ title: 'Pump', state: 'open' });
  await client.text('a').splice(0, 0, 'Pressure ');
  await client.sync();
  return { gateway, client, open };
}

test('the status counts writes and files until the nodes have them, in all tabs and after a restart', async (t) => {
  const device = new MemoryDevice();
  const gateway = new MemoryGateway(t);
  const open = () => gateway.open({ ...device.options(), files: true, paused: true });
  const [client, other] = [await open(), await open()];
  /** @type {number[]} */
  const totals = [];
  other.on('status', ({ unsent }) => totals.push(unsent.total));
  for (const photo of ['one', 'two']) await client.document('job', 'a').attach('photos', new Blob([photo]));
  await eventually(() => other.status.unsent, { writes: 2, files: 2, failed: 0, total: 4 });

  await client.resume();
  const files = { ...NOTHING, files: 2, total: 2 };
  await eventually(() => other.status.unsent, files);
  assert.equal(totals.at(-1), 2);
  assert.deepEqual((await open()).status.unsent, files);

  gateway.takesFiles = true;
  await eventually(() => other.status.unsent, NOTHING);
});

test('refused typing reads as its author saw it, with the title of its document, also after a restart', async (t) => {
  const { gateway, client, open } = await withJob(t);
  await client.pause();
  const text = client.text('a');
  await text.splice(9, 0, '15');
  await text.splice(10, 1, '2 bra');
  await text.splice(13, 2, 'ar');
  gateway.refuses = () => true;
  await client.resume();
  await client.sync();
  assert.equal(text.view().value.text, 'Pressure ');
  await text.splice(0, 0, '! ');
  await client.sync();
  await client.close();

  const restarted = await open();
  const [work = assert.fail(), ...others] = lostWork(restarted);
  assert.deepEqual([work.drafts.text?.text, work.drafts.job?.fields.title, others], ['! Pressure 12 bar', 'Pump', []]);
  assert.equal(restarted.draft(work.cause).text, 'Pressure 12 bar');
  gateway.refuses = () => false;
  await work.retry();
  await restarted.sync();
  assert.equal(gateway.state('text', 'a').text, '! Pressure 12 bar');
  assert.deepEqual([restarted.status.unsent, restarted.queue().filter(({ draft }) => draft)], [NOTHING, []]);
});

test('the plain text of a Yjs document has the unsent edits, and its draft the refused ones', async (t) => {
  const { gateway, client } = await withJob(t, { paused: true });
  /** @type {string[]} */
  const texts = [];
  t.after(watchPlainText(client, 'a', (text) => texts.push(text)));
  const provider = new YjsProvider(client, 'a', new Y.Doc());
  const line = new Y.XmlText('Door code 4711');
  provider.doc.getXmlFragment('default').insert(0, [line]);
  line.delete(9, 5);
  await eventually(() => texts.at(-1), 'Door code');
  provider.doc.destroy();

  gateway.refuses = () => true;
  await client.resume();
  await client.sync();
  const work = lostWork(client).find(({ drafts }) => drafts.ydoc) ?? assert.fail();
  assert.equal(plainText(readYdoc(work.drafts.ydoc)), 'Door code');
  assert.equal(texts.at(-1), '');
});

for (const [name, newStore] of Object.entries({
  memory: () => new MemoryStore(),
  SQLite: () => new SqliteStore(new DatabaseSync(':memory:')),
})) {
  test(`a write that is lost later stays in ${name} with its photo until it is dismissed`, async (t) => {
    const { gateway, client } = await withJob(t, { store: newStore() });
    gateway.takesFiles = true;
    /** @type {unknown[]} */
    const reported = [];
    client.on('refused', ({ isLost, refusalCode }) => reported.push([isLost, refusalCode]));
    const job = client.document('job', 'a');
    const photo = await job.attach('photos', new Blob(['photo']));
    await eventually(() => client.status.unsent, NOTHING);

    gateway.lose(client.queue().at(-1) ?? assert.fail(), 'deleted', { fields: {}, deleted: true });
    await eventually(() => client.status.unsent, { ...NOTHING, failed: 1, total: 1 });
    await client.sync();
    const [work = assert.fail()] = lostWork(client);
    assert.deepEqual(reported, [[true, 'deleted']]);
    assert.deepEqual(work.drafts.job?.fields, { title: 'Pump', state: 'open', photos: [photo] });
    assert.deepEqual(work.files, [{ entity: job.name, ref: photo }]);
    assert.equal((await client.uploads()).length, 1, 'the cache would evict the file');
    assert.equal(await (await job.file(photo)).text(), 'photo');
    await assert.rejects(client.signOut(), { code: 'unsent' });

    await work.dismiss();
    assert.deepEqual([lostWork(client), await client.uploads(), client.status.unsent], [[], [], NOTHING]);
  });
}

test('an overwritten write is retried on the present state, and a report can be taken back', async (t) => {
  const { gateway, client } = await withJob(t);
  const write = await client.document('job', 'a').patch({ state: 'done' });
  await client.sync();
  const state = { fields: { title: 'Pump', state: 'blocked' }, deleted: false };
  gateway.lose(write, 'overwritten', state);
  await eventually(() => client.status.unsent.failed, 1);
  gateway.lose(write, undefined, state);
  await eventually(() => client.status.unsent, NOTHING);
  gateway.lose(write, 'overwritten', state);
  await eventually(() => lostWork(client)[0]?.drafts.job?.fields.state, 'done');

  const { seen } = client.document('job', 'a').view();
  await client.retry(write);
  assert.deepEqual([client.queue().at(-1)?.seen, lostWork(client)], [seen, []]);
  await client.sync();
  assert.equal(gateway.state('job', 'a').fields.state, 'done');
});

test('a device hears of a loss after weeks offline, and forgets its synced writes after 30 days', async (t) => {
  const { gateway, client, open } = await withJob(t);
  const write = await client.document('job', 'a').patch({ state: 'done' });
  await client.text('a').splice(9, 0, '12');
  await client.sync();
  const { now } = Date;
  let days = 2;
  t.mock.method(Date, 'now', () => now() + days * 86_400_000);
  await client.sync();
  assert.deepEqual(
    client.queue().map(({ type }) => type),
    ['job', 'job', 'text'],
  );
  await client.close();

  days = 40;
  gateway.lose(write, 'overwritten', { fields: { title: 'Pump', state: 'blocked' }, deleted: false });
  const restarted = await open();
  await restarted.sync();
  await restarted.sync();
  assert.deepEqual(
    restarted.queue().map(({ seq, isLost }) => [seq, isLost]),
    [[write.seq, true]],
  );
});
