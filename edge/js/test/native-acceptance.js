// Durable clients against a real node with attachments. `NativeClientTest` runs this with the runtime `phone`, after
// its Java device has written the document SEALED_ID. KILLS is the number of killed processes, and SEED varies them.
/** @import { TestContext } from 'node:test' */
/** @import { Options } from '../client/types.js' */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { atNode, eventually, NODE } from './node.js';
import { socketClass } from './phone/globals.js';
import { phone } from './phone/native-modules.js';
import { startProxy } from './proxy.js';
import { randomOf } from './random.js';
import { platform } from './runtime.js';
import { newFile } from './sqlite.js';

const { EdgeClient } = await import('../client/index.js');
const { Sealing } = await import('../client/sealed.js');
const { expo } = await import('../expo/index.js');
const { KILLS = '8', SEED = '1', SEALED_ID = '' } = process.env;

/** @param {TestContext} t @param {string} [file] @param {Options} [options] */
async function open(t, file = newFile(), options = {}) {
  const settings = { debounce: 0, firstBackoff: 20, longestBackoff: 300 };
  const given = { ...(await expo(file)), gateways: [NODE], documents: ['profile'], settings, ...options };
  const client = await EdgeClient.open(given);
  t.after(() => client.close());
  return client;
}

/** @param {Awaited<ReturnType<typeof open>>} client */
const isSettled = (client) => client.queue().every(({ status, isIn }) => status === 'safe' && isIn);

test('a photo that is attached offline survives a restart, and reaches the cache of another phone', async (t) => {
  const [id, file, otherFile] = [randomUUID(), newFile(), newFile()];
  const bytes = new Uint8Array(randomBytes(700_000));
  const offline = await open(t, file, { paused: true });
  const ref = await offline.document('profile', id).attach('photos', { bytes, type: 'image/jpeg' });
  await offline.close();
  const author = await open(t, file);
  await eventually(() => author.uploads(), []);

  const other = await open(t, otherFile);
  await other.document('profile', id).update(Boolean);
  assert.deepEqual(await other.document('profile', id).fileBytes(ref), bytes);
  await other.close();
  const cached = (await open(t, otherFile, { paused: true })).document('profile', id);
  assert.deepEqual(await cached.fileBytes(ref), bytes);
  await assert.rejects(cached.file(ref), { code: 'unsupported', message: /use fileBytes/ });
  const aborter = new AbortController();
  aborter.abort();
  await assert.rejects(cached.fileBytes(ref, { signal: aborter.signal }), { name: 'AbortError' });
});

test('a phone opens the sealed field and file of a Java device, and seals its own for that one', async (t) => {
  const sealing = new Sealing(['chart', 'scans'], [{ id: 'one', key: new Uint8Array(32).fill(7) }], { platform });
  const client = await open(t);
  const patient = sealing.document(client.document('profile', SEALED_ID));
  const { chart, scans } = (await patient.read()).value.fields;
  assert.equal(chart, 'from Java: größer 😀');
  assert.equal(new TextDecoder().decode(await patient.fileBytes(scans[0])), 'a scan from Java');

  await patient.attach('scans', { bytes: new TextEncoder().encode('a scan from the phone'), type: 'text/plain' });
  await patient.patch({ chart: 'from the phone: größer 😀' });
  await eventually(async () => [isSettled(client), await client.uploads()], [true, []]);
  assert.doesNotMatch(JSON.stringify(await atNode('profile', SEALED_ID)), /phone|text\/plain/);
});

test('two live copies of one database apply their common writes once, and each its own', async (t) => {
  const [id, file, early, late] = [randomUUID(), newFile(), newFile(), newFile()];
  /** @param {Awaited<ReturnType<typeof open>>} client @param {number} by */
  const add = (client, by) => client.entity('counter', id).write({ command: 'increment', by });
  const before = await open(t, file);
  await before.verdict(await add(before, 1));
  await before.pause();
  for (const by of [10, 10]) await add(before, by);
  await before.close();
  for (const copy of [early, late]) copyFileSync(file, copy);

  const phones = [await open(t, file, { paused: true }), await open(t, early, { paused: true })];
  assert.equal(phones[0]?.device, phones[1]?.device);
  for (const client of phones) await add(client, 100);
  await Promise.all(phones.map((client) => client.resume()));
  for (let round = 0; round < 3; round++)
    await Promise.all(phones.map(async (client) => client.verdict(await add(client, 1000))));
  // This one is restored when the writes in its queue have long been applied.
  const restored = await open(t, late);
  await restored.verdict(await add(restored, 10_000));
  for (const client of [...phones, restored])
    await eventually(() => [client.entity('counter', id).view().value, isSettled(client)], [{ value: 16_221 }, true]);
  assert.deepEqual(await atNode('counter', id), { value: 16_221 });
});

test('a phone reconnects at once when it returns to the foreground or changes its network', async (t) => {
  const proxy = await startProxy(NODE);
  const settings = { debounce: 0, firstBackoff: 600_000, longestBackoff: 600_000, every: 600_000 };
  const client = await open(t, newFile(), { gateways: [proxy.origin], settings });
  for (const wake of [
    () => ['background', 'inactive', 'active'].map((state) => phone.emit('change', state)),
    () => phone.emit('network', { type: 'CELLULAR', isConnected: true }),
  ]) {
    await eventually(() => client.status.phase, 'idle');
    proxy.cut();
    await eventually(() => client.status.phase, 'offline');
    proxy.isDown = false;
    wake();
  }
  await eventually(() => client.status.phase, 'idle');
  await client.close();
  assert.deepEqual(phone.eventNames(), []);
});

test("Android's Origin is accepted if a proxy passes on the host name, and otherwise the phone uses HTTP", async (t) => {
  const transports = [];
  for (const forwarded of [{ 'X-Forwarded-Host': 'sync.example' }, {}]) {
    const WebSocket = socketClass(() => ({ Origin: 'https://sync.example', ...forwarded }));
    const client = await open(t, newFile(), { WebSocket });
    await client.verdict(await client.entity('counter', randomUUID()).write({ command: 'increment' }));
    transports.push(client.status.transport);
  }
  assert.deepEqual(transports, ['websocket', 'http']);
});

/** Runs a writer until it has made some uploads and then some writes. Returns the numbers of its resolved writes. @param {string} file @param {string} id @param {number} uploads @param {number} writes */
async function writeUntilKilled(file, id, uploads, writes) {
  const script = fileURLToPath(new URL('killed-writer.js', import.meta.url));
  const child = spawn(process.execPath, ['--experimental-websocket', '--no-warnings', script, NODE, file, id], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exit = once(child, 'exit');
  const resolved = [];
  for await (const line of createInterface({ input: child.stdout })) {
    if (line === 'sent') uploads--;
    else resolved.push(line);
    if (uploads <= 0 && writes-- <= 0) child.kill('SIGKILL');
  }
  assert.equal((await exit)[1], 'SIGKILL');
  return resolved;
}

test(`${KILLS} kills lose no resolved write, and apply none twice (SEED=${SEED})`, async (t) => {
  const [at, file, random] = [randomUUID(), newFile(), randomOf(Number(SEED))];
  const runs = [];
  for (let run = 0; run < Number(KILLS); run++)
    runs.push(await writeUntilKilled(file, `${at}/${run}`, random(4), random(8)));
  const client = await open(t, file);
  await eventually(() => isSettled(client), true);
  for (const [run, resolved] of runs.entries()) {
    const { fields } = await atNode('profile', `${at}/${run}`);
    // A write may have been stored just before the kill, without its line.
    const count = Object.keys(fields).length;
    assert.ok(
      count === resolved.length || count === resolved.length + 1,
      `${count} of ${resolved.length} in run ${run}`,
    );
    assert.deepEqual(fields, Object.fromEntries(Array.from({ length: count }, (_, number) => [`w${number}`, 1])));
  }
  t.diagnostic(`${runs.flat().length} resolved writes`);
});
