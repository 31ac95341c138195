// What only SqliteStore has to do. `storage.test.js` has what all stores share.
/** @import { TestContext } from 'node:test' */
/** @import { Options } from '../client/types.js' */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import { EdgeClient } from '../client/index.js';
import { SqliteStore } from '../sqlite/index.js';
import { newFile, openSqlite } from './sqlite.js';
import { addTag, World } from './world.js';

/** @param {TestContext} t @param {string} file @param {Options} [options] */
async function open(t, file, options) {
  const given = { gateways: ['http://unused.invalid'], documents: ['job'], paused: true, ...options };
  const client = await EdgeClient.open({ ...given, store: given.store ?? openSqlite(file) });
  t.after(() => client.close());
  return client;
}

/** @param {string} file @param {string} sql */
function execute(file, sql) {
  const database = new DatabaseSync(file);
  database.exec(sql);
  database.close();
}

test('writes, states and subscriptions outlive the client, and unsent writes are sent once', async (t) => {
  const world = new World(t);
  const file = newFile();
  const first = await world.open({ store: openSqlite(file) });
  await world.until(first.want({ type: 'tags', prefix: '' }));
  await world.until(first.verdict(await addTag(first, 'a', 'sent')));
  await world.until(first.sync());
  await first.pause();
  // More than one statement takes.
  const tags = Array.from({ length: 250 }, (_, at) => `unsent-${at}`);
  await Promise.all(tags.map((tag) => addTag(first, 'a', tag)));
  await first.close();

  const second = await world.open({ store: openSqlite(file), paused: true });
  const expected = ['sent', ...tags].sort();
  const { value, pending } = second.entity('tags', 'a').view();
  assert.deepEqual([second.device, value.tags, pending], [first.device, expected, 250]);
  await second.resume();
  await world.until(second.sync());
  assert.deepEqual(world.cluster.item('a').state.tags, expected);
  await second.close();
});

test('only the owner can read the database and its log', { skip: process.platform === 'win32' }, async (t) => {
  const file = newFile();
  writeFileSync(file, '');
  chmodSync(file, 0o644);
  await (await open(t, file)).document('job', 'a').patch({ n: 1 });
  for (const path of [file, `${file}-wal`]) assert.equal(statSync(path).mode & 0o777, 0o600, path);
});

test('every value that a node can send is read as it was stored', async () => {
  const state = {
    numbers: [2n ** 80n, -5n, 1e21, 0.1, Infinity, -Infinity],
    strings: ['\u0001', '\u0001i5', 'a\0b', '\ud800', '😀', '"\\u0001'],
    '\u0001key': JSON.parse(`${'['.repeat(100)}${']'.repeat(100)}`),
    hostile: JSON.parse('{"__proto__": {"toJSON": 1}}'),
  };
  const known = { type: 'job', id: "'); DROP TABLE converge_head; --", seen: '', time: 1, state };
  const store = openSqlite();
  await store.open('phone');
  await store.commit({ states: new Map([[`job|${known.id}`, known]]) });
  assert.deepEqual((await store.load()).states, [known]);
});

test('a second client of a file is refused until the first has closed, and a closed store is not reused', async (t) => {
  const file = newFile();
  const store = openSqlite(file);
  const first = await open(t, file, { store });
  await assert.rejects(open(t, file), { code: 'in-use' });
  await assert.rejects(open(t, file, { store }), { code: 'in-use' });
  await first.document('job', 'a').patch({ n: 1 });
  await first.close();
  await assert.rejects(open(t, file, { store }), { code: 'closed', message: /create a new one/ });
  assert.equal((await open(t, file)).queue().length, 1);
});

test('another user is refused, and a sign-out leaves nothing in the file', async (t) => {
  const file = newFile();
  const ada = await open(t, file, { user: 'ada' });
  await ada.document('job', 'a').patch({ note: 'a secret' });
  await ada.document('job', 'a').attach('photos', new Blob(['a secret'.repeat(5000)]));
  await ada.close();
  await assert.rejects(open(t, file, { user: 'bob' }), { code: 'wrong-user' });
  assert.ok(readFileSync(file).includes('a secret'));

  const again = await open(t, file, { user: 'ada' });
  await assert.rejects(again.signOut(), { code: 'unsent' });
  assert.equal((await again.signOut({ discardUnsent: true })).length, 2);
  assert.ok(!readFileSync(file).includes('a secret'));
  const bob = await open(t, file, { user: 'bob' });
  assert.deepEqual([bob.queue(), bob.device === ada.device], [[], false]);
});

test('a full disk rejects the write and takes it out of the view, and later writes are stored', async (t) => {
  const database = new DatabaseSync(newFile());
  const job = (await open(t, '', { store: new SqliteStore(database) })).document('job', 'a');
  await job.patch({ n: 1 });
  database.exec(`PRAGMA max_page_count = ${database.prepare('PRAGMA page_count').get()?.page_count}`);
  await assert.rejects(job.patch({ large: 'x'.repeat(100_000) }), { code: 'storage-full' });
  assert.deepEqual(job.view().value.fields, { n: 1 });
  database.exec('PRAGMA max_page_count = 1000');
  await job.patch({ large: 'x'.repeat(100_000) });
});

test('files are read in ranges, share their content, and take it with them', async (t) => {
  const database = new DatabaseSync(newFile());
  const store = new SqliteStore(database);
  const client = await open(t, '', { store });
  const pieces = () => database.prepare('SELECT count(*) AS n FROM converge_pieces').get()?.n;
  const bytes = new Uint8Array(randomBytes(600_000));
  const [a, b] = [client.document('job', 'a'), client.document('job', 'b')];
  const ref = await a.attach('photos', { bytes, type: 'image/png', name: 'a.png' });
  await b.attach('photos', new Blob([bytes]));
  assert.deepEqual([ref.type, ref.name, ref.size, pieces()], ['image/png', 'a.png', 600_000, 3]);
  assert.deepEqual(await a.fileBytes(ref), bytes);
  assert.deepEqual(await a.fileBytes(await a.attach('photos', { bytes: new Uint8Array() })), new Uint8Array());

  const { blob } = (await store.files(`job|a\0${ref.$file}`))[0]?.[1] ?? assert.fail();
  for (const [start, end] of [
    [1, 2],
    [262_143, 524_289],
    [590_000, 700_000],
  ])
    assert.deepEqual(new Uint8Array(await blob.slice(start, end).arrayBuffer()), bytes.slice(start, end));
  await client.dropUpload({ type: 'job', id: 'a', hash: ref.$file });
  assert.deepEqual(new Uint8Array(await (await b.file(ref)).arrayBuffer()), bytes);
  await client.dropUpload({ type: 'job', id: 'b', hash: ref.$file });
  assert.equal(pieces(), 0);
  await assert.rejects(blob.arrayBuffer(), { code: 'file-missing' });
});

test('bad arguments, lazy types, a foreign file and a later format are refused with the reason', async (t) => {
  // @ts-expect-error
  assert.throws(() => new SqliteStore('till.db'), { code: 'invalid-argument', message: /node:sqlite/ });
  // @ts-expect-error
  assert.throws(() => openSqlite(newFile(), { durability: 'full' }), { code: 'invalid-argument' });
  await assert.rejects(open(t, newFile(), { lazy: ['job'] }), { code: 'unsupported', message: /IndexedDB/ });

  const foreign = newFile();
  writeFileSync(foreign, 'a letter'.repeat(100));
  await assert.rejects(open(t, foreign), { code: 'storage-failed', message: /not a database/ });
  assert.equal(readFileSync(foreign, 'utf8'), 'a letter'.repeat(100));

  const later = newFile();
  await (await open(t, later)).close();
  execute(later, 'UPDATE converge_head SET format = 2');
  await assert.rejects(open(t, later), { code: 'unsupported', message: /format 2/ });
});

test('a database of format 1 opens with its owner, states, writes, subscriptions and files', async (t) => {
  const file = newFile();
  execute(file, readFileSync(new URL('sqlite-format-1.sql', import.meta.url), 'utf8'));
  await assert.rejects(open(t, file, { user: 'bob' }), { code: 'wrong-user' });
  const store = openSqlite(file);
  const client = await open(t, file, { store, user: 'ada' });
  const job = client.document('job', 'a');
  const { photos, ...fields } = job.view().value.fields;
  assert.deepEqual(fields, { serial: 2n ** 70n, note: '\u0001', title: 'größer' });
  assert.deepEqual([client.device, job.view().pending, (await client.uploads()).length], ['phone', 2, 1]);
  assert.deepEqual((await store.load()).head.progress.areas[0]?.filter, { type: 'job', prefix: 'north/' });
  assert.equal(await (await job.file(photos[0])).text(), 'photo');
  assert.equal((await job.patch({ n: 1 })).seq, 3);
});
