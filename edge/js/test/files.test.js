/** @import { FileRow } from '../client/files-types.js' */
/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { filesToEvict } from '../client/files-cache.js';
import { FileLink } from '../client/files-link.js';
import { contentOfFile, markerOf, prepareFile, referencesOf } from '../client/files-refs.js';
import { contentOf } from '../sqlite/files.js';
import { MemoryGateway } from './memory-gateway.js';
import { eventually } from './node.js';

const JOB = { type: 'job', id: 'a/b c' };
const HASH = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';
const { signal } = new AbortController();

/** @param {number} size @param {Partial<FileRow>} [others] @returns {FileRow} */
const rowOf = (size, others) => ({
  ...JOB,
  hash: HASH,
  blob: new Blob([Uint8Array.from({ length: size }, (_, at) => at % 251)]),
  isUnsent: false,
  used: 0,
  ...others,
});

/** @param {number} status @param {string} name @param {object} [members] */
const problem = (status, name, members) =>
  Response.json({ type: `/problems/${name}`, detail: name, ...members }, { status });

/** Returns a node that takes one file in bodies of limited size. @param {number} size */
function newNode(size, largestBody = Infinity) {
  /** @type {Blob[]} */
  const pieces = [];
  /** @param {string} _ @param {RequestInit} request */
  async function answer(_, { body, headers }) {
    const present = new Blob(pieces).size;
    if (body instanceof Blob) {
      if (body.size > largestBody) return problem(413, 'body-too-large');
      if (Number(new Headers(headers).get('Upload-Offset')) !== present)
        return problem(409, 'wrong-offset', { offset: present });
      pieces.push(body);
    }
    const offset = new Blob(pieces).size;
    return Response.json({ offset, size, complete: offset === size, safe: offset === size });
  }
  return { pieces, answer };
}

/** @param {FileRow['blob']} blob */
const bytesOf = async (blob) => new Uint8Array(await blob.arrayBuffer());

test('a reference has the hash, size, type and name of its file', async () => {
  const { ref, rows } = await prepareFile(JOB, new File(['abc'], 'a.txt', { type: 'text/plain' }), false);
  assert.deepEqual({ ...ref, id: '' }, { id: '', $file: HASH, size: 3, type: 'text/plain', name: 'a.txt' });
  assert.deepEqual([...rows.keys()], [`job|a/b c\0${HASH}`]);
});

test('references are found at any depth and in marker fields, and malformed ones are ignored', () => {
  const sealed = { id: '', $file: 'f'.repeat(64), size: 31, type: '' };
  const fields = {
    rooms: [{ photo: { $file: HASH, size: 3 } }],
    [markerOf(sealed)]: true,
    path: { $file: '../x', size: 1 },
    negative: { $file: 'e'.repeat(64), size: -1 },
  };
  assert.deepEqual(Object.fromEntries(referencesOf({ fields })), { [HASH]: 3, [sealed.$file]: 31 });
});

test('a sealed file is stored encrypted, and opens only with the key of its reference', async () => {
  const file = new Blob(['secret plan'], { type: 'text/plain' });
  const { ref, rows } = await prepareFile(JOB, file, true);
  const [row] = rows.values();
  assert.ok(row);
  assert.equal(ref.size, file.size + 28);
  assert.doesNotMatch(new TextDecoder().decode(await bytesOf(row.blob)), /secret/);
  assert.equal(await (await contentOfFile(ref, row.blob)).text(), 'secret plan');
  const { key } = (await prepareFile(JOB, file, true)).ref;
  await assert.rejects(contentOfFile({ ...ref, key }, row.blob), { code: 'unreadable' });
});

test('a type that could run scripts is not passed on', async () => {
  /** @param {string} type */
  const shown = async (type) => (await contentOfFile({ id: '', $file: HASH, size: 0, type }, new Blob([]))).type;
  assert.equal(await shown('image/JPEG'), 'image/jpeg');
  for (const type of ['text/html', 'image/svg+xml', 'image/png,text/html', ''])
    assert.equal(await shown(type), 'application/octet-stream');
});

test('eviction takes unreferenced and least recently used files, and never unsent ones', () => {
  const rows = Object.entries({
    unsent: rowOf(500, { isUnsent: true, id: 'gone' }),
    old: rowOf(40, { used: 1 }),
    newer: rowOf(40, { used: 2 }),
    newest: rowOf(40, { used: 3 }),
    unreferenced: rowOf(1, { used: 4, id: 'gone' }),
  });
  assert.deepEqual(
    filesToEvict(rows, 100, ({ id }) => id !== 'gone'),
    ['unreferenced', 'old'],
  );
});

test('an upload adapts to a small body limit', async () => {
  const row = rowOf(50_000);
  const node = newNode(50_000, 5000);
  const link = new FileLink({ gateways: ['http://a'], fetch: node.answer }, 'up', signal);
  assert.equal((await link.upload(row, () => true)).safe, true);
  assert.deepEqual(await bytesOf(new Blob(node.pieces)), await bytesOf(row.blob));
});

test('criticalOnly pauses a running upload after the piece in flight, and it resumes there', async (t) => {
  const { blob } = rowOf(200_000);
  const node = newNode(blob.size);
  const gateway = new MemoryGateway(t);
  /** @param {Json} url @param {Json} request */
  async function route(url, request) {
    if (request.method !== 'PATCH') return fetch(url, request);
    if (request.body && !node.pieces.length) await client.criticalOnly(true);
    sent += request.body?.size ?? 0;
    return node.answer(url, request);
  }
  let sent = 0;
  const client = await gateway.open({ files: true, fetch: route });
  await client.document('job', 'a').attach('photos', { bytes: await bytesOf(blob), type: 'image/jpeg' });
  await eventually(() => node.pieces.length > 0, true);
  await client.document('job', 'b').priority('critical').patch({ alarm: true });
  await client.sync();
  assert.deepEqual(gateway.state('job', 'b').fields, { alarm: true });
  assert.deepEqual([node.pieces.length, (await client.uploads()).length], [1, 1]);

  await client.criticalOnly(false);
  await eventually(() => client.uploads(), []);
  assert.deepEqual(await bytesOf(new Blob(node.pieces)), await bytesOf(blob));
  assert.equal(sent, blob.size);
});

test('after an outage, an upload continues at the gateway that has its beginning', async () => {
  const row = rowOf(100_000);
  const [first, second] = [newNode(100_000), newNode(100_000)];
  let isDown = false;
  /** @param {string} url @param {RequestInit} request */
  async function send(url, request) {
    if (isDown) throw new TypeError('fetch failed');
    return (url.startsWith('http://a/v1/entities/job/a%2Fb%20c/files/') ? first : second).answer(url, request);
  }
  const link = new FileLink({ gateways: ['http://a', 'http://b'], fetch: send }, 'up', signal);
  const breaking = link.upload(row, (sent) => {
    isDown = sent > 0;
    return true;
  });
  await assert.rejects(breaking, { code: 'offline' });
  await assert.rejects(
    link.upload(row, () => true),
    { code: 'offline' },
  );
  isDown = false;
  await link.upload(row, () => true);
  assert.deepEqual(await bytesOf(new Blob(first.pieces)), await bytesOf(row.blob));
  assert.deepEqual(second.pieces, []);
});

test('a download resumes after the pieces that have arrived', async () => {
  const { blob } = rowOf(100_000);
  /** @type {number[]} */
  const starts = [];
  /** @param {string} _ @param {RequestInit} request */
  async function send(_, { headers }) {
    const [start = 0, last = 0] = String(new Headers(headers).get('Range')).slice(6).split('-').map(Number);
    if (starts.push(start) === 2) throw new TypeError('fetch failed');
    return new Response(await bytesOf(blob.slice(start, last + 1)), { status: 206 });
  }
  const link = new FileLink({ gateways: ['http://a'], fetch: send }, 'down', signal);
  /** @type {Uint8Array[]} */
  const pieces = [];
  await assert.rejects(link.download(JOB, HASH, blob.size, pieces), { code: 'offline' });
  assert.deepEqual(await link.download(JOB, HASH, blob.size, pieces), await bytesOf(blob));
  assert.deepEqual(starts.slice(0, 3), [0, 16_384, 16_384]);
});

test('a store without Blobs uploads bytes', async () => {
  const bytes = Uint8Array.of(1, 2, 3);
  /** @type {unknown[]} */
  const bodies = [];
  /** @param {string} _ @param {RequestInit} request */
  async function send(_, { body }) {
    if (body) bodies.push(body);
    return Response.json({ offset: body ? 3 : 0, size: 3, complete: Boolean(body) });
  }
  const link = new FileLink({ gateways: ['http://a'], fetch: send }, 'up', signal);
  await link.upload(rowOf(0, { blob: contentOf(bytes) }), () => true);
  assert.deepEqual(bodies, [bytes]);
});

test("a custom fetch's response needs no arrayBuffer", async () => {
  const response = /** @type {Response} */ ({ ok: true, status: 200, blob: async () => new Blob(['a']) });
  const link = new FileLink({ gateways: ['http://a'], fetch: async () => response }, 'down', signal);
  assert.deepEqual(await link.download(JOB, HASH, 1, []), Uint8Array.of(97));
});
