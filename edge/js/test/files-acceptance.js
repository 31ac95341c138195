// Attachments against a real node. `AttachmentsOnDevicesTest` runs this, with a quota of 1 MiB for each entity,
// and files of at most 2 MiB.
/** @import { TestContext } from 'node:test' */
/** @import { FileEvent, Options } from '../client/types.js' */
import 'fake-indexeddb/auto';
import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { EdgeClient } from '../client/index.js';
import { MemoryDevice, MemoryStore } from '../client/memory.js';
import { Sealing } from '../client/sealed.js';
import { tabs } from '../client/tab.js';
import { atNode, eventually, NODE, post } from './node.js';
import { newDurableStore } from './runtime.js';
import { uploadOverSlowLink } from './slow-link.js';

const settings = { debounce: 0, firstBackoff: 20, longestBackoff: 300 };
const newStore = () => newDurableStore() ?? new MemoryStore();

/** @param {TestContext} t @param {Options} [options] */
async function openDevice(t, options) {
  const store = newStore();
  const client = await EdgeClient.open({ gateways: [NODE], documents: ['profile'], settings, store, ...options });
  t.after(() => client.close());
  /** @type {FileEvent[]} */
  const events = [];
  client.on('file', (event) => events.push(event));
  return {
    client,
    events,
    /** @param {FileEvent['status']} status */
    reaches: (status) => eventually(() => events.some((event) => event.status === status), true),
    hashes: async () => ((await tabs.get(client)?.store.files?.('profile|')) ?? []).map(([, { hash }]) => hash),
  };
}

/** @param {string} id @param {string} hash @param {string} [token] @param {RequestInit} [request] */
const fileAtNode = (id, hash, token, request) =>
  fetch(`${NODE}/v1/entities/profile/${encodeURIComponent(id)}/files/${hash}`, {
    ...request,
    headers: token ? { Authorization: `Bearer ${token}` } : {},
  });

test('a file that is attached offline survives a restart, and reaches another device', async (t) => {
  const id = randomUUID();
  const store = newStore();
  const { client } = await openDevice(t, { store, paused: true });
  const ref = await client.document('profile', id).attach('photos', new Blob(['photo'], { type: 'image/png' }));
  assert.equal(await (await client.document('profile', id).file(ref)).text(), 'photo');
  await client.close();

  await (await openDevice(t, { store })).reaches('safe');
  assert.deepEqual((await atNode('profile', id)).fields.photos, [ref]);
  const file = await (await openDevice(t)).client.document('profile', id).file(ref);
  assert.deepEqual([await file.text(), file.type], ['photo', 'image/png']);
});

test('the leading tab uploads what another tab has attached', async (t) => {
  const device = new MemoryDevice();
  const leader = await openDevice(t, device.options());
  await eventually(() => leader.client.status.isLeader, true);
  const other = await openDevice(t, device.options());
  const id = randomUUID();
  const ref = await other.client.document('profile', id).attach('photos', new Blob(['photo']));
  await other.reaches('safe');
  assert.equal(await (await fileAtNode(id, ref.$file)).text(), 'photo');
});

test('a file over the quota stays on the device until it is detached', async (t) => {
  const id = randomUUID();
  const { client, events, reaches, hashes } = await openDevice(t, { files: { cache: 0 } });
  const profile = client.document('profile', id);
  const ref = await profile.attach('photos', new Blob([new Uint8Array(1_100_000)]));
  await reaches('failed');
  assert.equal(events.at(-1)?.code, 'quota-exceeded');
  assert.match(String(events.at(-1)?.error), /converge\.files\.entity-quota/);
  assert.equal((await profile.file(ref)).size, 1_100_000);
  await assert.rejects(client.signOut(), { code: 'unsent' });
  await assert.rejects((await openDevice(t)).client.document('profile', id).file(ref), { code: 'file-missing' });

  await profile.detach('photos', ref);
  await reaches('dropped');
  assert.deepEqual(await hashes(), []);
});

test('an upload that cannot finish is listed, can be dropped, and is reported by a sign-out', async (t) => {
  const id = randomUUID();
  const { client, reaches } = await openDevice(t);
  const profile = client.document('profile', id);
  const first = await profile.attach('photos', new Blob([new Uint8Array(1_100_000)]));
  const second = await profile.attach('photos', new Blob([new Uint8Array(1_100_001)]));
  await eventually(() => client.queue().every(({ status }) => status === 'safe'), true);
  const upload = { type: 'profile', id, hash: first.$file };
  assert.deepEqual(
    (await client.uploads()).find(({ hash }) => hash === first.$file),
    upload,
  );

  await client.dropUpload(upload);
  await reaches('dropped');
  const lost = (await client.signOut({ discardUnsent: true })).map(({ type, id, command }) => ({ type, id, command }));
  assert.deepEqual(lost, [{ type: 'profile', id, command: { command: '~file', $file: second.$file } }]);
});

test('attach rejects a file above the limit of the nodes, also offline after a restart', async (t) => {
  const store = newStore();
  const { client } = await openDevice(t, { store });
  await client.want({ type: 'profile', ids: [randomUUID()] });
  await client.sync();
  await client.close();
  const offline = (await openDevice(t, { store, paused: true })).client;
  const profile = offline.document('profile', randomUUID());
  const sealing = new Sealing(['*'], [{ id: 'one', key: new Uint8Array(32).fill(7) }]);
  await assert.rejects(profile.attach('photos', new Blob([new Uint8Array((2 << 20) + 1)])), { code: 'too-large' });
  const largest = new Blob([new Uint8Array(2 << 20)]);
  await assert.rejects(sealing.document(profile).attach('scans', largest), { code: 'too-large' });
  assert.deepEqual([offline.queue(), await offline.uploads()], [[], []]);
  await profile.attach('photos', largest);
});

test('a file that is moved to another document offline arrives there', async (t) => {
  const [from, to] = [randomUUID(), randomUUID()];
  const { client, reaches } = await openDevice(t);
  const ref = await client.document('profile', from).attach('photos', new Blob(['receipt']));
  await reaches('safe');
  await client.pause();
  await client.document('profile', to).replace(client.document('profile', from).view().value.fields);
  await client.document('profile', from).delete();
  await client.resume();
  await eventually(async () => (await fileAtNode(to, ref.$file)).text(), 'receipt');
  await eventually(() => client.uploads(), []);
});

for (const lazy of [[], ['profile']])
  test(`a device downloads a file for its copy, with the lazy types [${lazy}]`, async (t) => {
    const [from, to] = [randomUUID(), randomUUID()];
    const author = await openDevice(t);
    const ref = await author.client.document('profile', from).attach('photos', new Blob([from]));
    await author.reaches('safe');
    const { client } = await openDevice(t, { ...new MemoryDevice().options(), store: undefined, name: to, lazy });
    await client.want({ type: 'profile', prefix: from });
    await client.sync();
    const [original] = await client.find({ type: 'profile', prefix: from });
    await client.document('profile', to).replace(original?.value.fields);
    await eventually(async () => (await fileAtNode(to, ref.$file)).text(), from);
  });

test('a reference without a source fails visibly, until its content comes from elsewhere', async (t) => {
  const id = randomUUID();
  const hash = createHash('sha256').update(id).digest('hex');
  const { client, events, reaches } = await openDevice(t, { settings: { ...settings, longestBackoff: 20 } });
  await client.document('profile', id).patch({ photo: { $file: hash, size: id.length } });
  await reaches('failed');
  assert.deepEqual([events[0]?.code, events[0]?.size], ['file-missing', id.length]);
  assert.deepEqual(await client.uploads(), [{ type: 'profile', id, hash }]);

  const upload = { method: 'PATCH', headers: { 'Upload-Offset': '0' }, body: new Blob([id]) };
  await fetch(`${NODE}/v1/entities/profile/${id}/files/${hash}`, upload);
  await eventually(() => client.uploads(), []);
});

test('wanted files arrive in advance, and leave with their reference or their entity', async (t) => {
  const id = randomUUID();
  const author = (await openDevice(t)).client.document('profile', id);
  const first = await author.attach('photos', new Blob(['first']));
  const second = await author.attach('photos', new Blob(['second']));
  const { client, hashes } = await openDevice(t);
  await client.want({ type: 'profile', prefix: id, files: true });
  await eventually(async () => (await hashes()).sort(), [first.$file, second.$file].sort());

  await author.detach('photos', first);
  await eventually(hashes, [second.$file]);
  await post(`/v1/entities/profile/${id}/erase`, { reason: 'requested' });
  await eventually(hashes, []);
});

test('files of lazy documents arrive in advance, in IndexedDB', async (t) => {
  const id = randomUUID();
  const ref = await (await openDevice(t)).client.document('profile', id).attach('photos', new Blob(['photo']));
  const options = { ...new MemoryDevice().options(), store: undefined, name: id, lazy: ['profile'] };
  const { client, hashes } = await openDevice(t, options);
  await client.want({ type: 'profile', prefix: id, files: true });
  await eventually(hashes, [ref.$file]);
  await client.pause();
  assert.equal(await (await client.document('profile', id).file(ref)).text(), 'photo');
});

test('a node stores only the ciphertext of a file in a sealed field', async (t) => {
  const id = randomUUID();
  const sealing = new Sealing(['*'], [{ id: 'one', key: new Uint8Array(32).fill(7) }]);
  const author = await openDevice(t);
  const sealed = sealing.document(author.client.document('profile', id));
  await sealed.patch({ title: 'plans' });
  const ref = await sealed.attach('scans', new Blob(['secret plan']));
  await author.reaches('safe');
  const stored = await (await fileAtNode(id, ref.$file)).blob();
  assert.equal(stored.size, ref.size);
  assert.doesNotMatch(await stored.text(), /secret/);
  assert.ok(!JSON.stringify(await atNode('profile', id)).includes(String(ref.key)));

  const reader = sealing.document((await openDevice(t)).client.document('profile', id));
  assert.deepEqual((await reader.read()).value.fields.scans, [ref]);
  assert.equal(await (await reader.file(ref)).text(), 'secret plan');
  await sealed.detach('scans', ref);
  await eventually(async () => (await fileAtNode(id, ref.$file)).status, 404);
});

test('roles and scopes apply to files, and a copied reference gives no access', async (t) => {
  const id = randomUUID();
  const { client, reaches } = await openDevice(t, { token: 'token-of-ada' });
  const ref = await client.document('profile', id).attach('photos', new Blob(['photo']));
  await reaches('safe');
  assert.equal((await fileAtNode(id, ref.$file, 'token-of-reader')).status, 200);
  assert.equal((await fileAtNode(id, ref.$file, 'token-of-reader', { method: 'PATCH' })).status, 403);
  assert.equal((await fileAtNode(id, ref.$file, 'token-of-north')).status, 403);

  await atNode('profile', `north/${id}`, { command: 'patch', fields: { photos: [ref] } });
  assert.equal((await fileAtNode(`north/${id}`, ref.$file, 'token-of-north')).status, 404);
});

test('an upload resumes after two disconnects, while small writes are confirmed', async () => {
  const bytes = 900_000;
  const result = await uploadOverSlowLink({ node: NODE, bytes, bitsPerSecond: 4e6, writePause: 50, settings });
  assert.equal(result.isIntact, true);
  assert.equal(result.cuts, 2);
  // Each disconnect loses at most one piece; starting again would send the file twice.
  assert.ok(result.sentBytes <= bytes + 2 * (256 << 10), `sent ${result.sentBytes} bytes`);
  assert.ok(result.writes.length > 1);
  assert.ok(result.writes.every(({ status }) => status !== 'refused'));
});
