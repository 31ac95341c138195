// The browser's part of the release tests, which `BrowserRelease` in multinode-tests runs:
//   node release.js write|open|tour NODE_URL CLIENT_FOLDER PROFILE SNAPSHOT
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Json, Options } from '../client/types.js' */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { launch } from './chromium.js';
import { eventually } from './node.js';
import { assertCounted, assertSold, atNode, drain, sell, snapshot, writeAll } from './release-writes.js';

// IndexedDB belongs to an origin, so the page has a fixed one. Its requests are answered from files.
const ORIGIN = 'http://app.localhost';
const [step = '', node = '', folder = '', profile = '', snapshotFile = ''] = process.argv.slice(2);

const { browser, kill } = await launch(profile);
const context = browser.contexts()[0] ?? assert.fail('Chromium has no default context');
// Chromium does not know that a page from files is local. Older versions lack this permission, and need none.
await context.grantPermissions(['local-network-access'], { origin: ORIGIN }).catch(() => {});
await context.route(`${ORIGIN}/**`, (route) => {
  const file = basename(route.request().url());
  return file.endsWith('.js')
    ? route.fulfill({ path: join(folder, file) })
    : route.fulfill({ contentType: 'text/html', body: '' });
});
const page = await context.newPage();
await page.goto(`${ORIGIN}/page`);

/** @param {Options} options */
function open(options) {
  return page.evaluateHandle(
    async ({ path, given }) => /** @type {EdgeClient} */ (await (await import(path)).EdgeClient.open(given)),
    { path: '/index.js', given: /** @type {object} */ ({ documents: ['profile'], gateways: [node], ...options }) },
  );
}

/** Creates a profile at the node, and asserts that the client's filter brings it. @param {Awaited<ReturnType<typeof open>>} client @param {string} id */
async function assertArrives(client, id) {
  await atNode('profile', id, { command: 'patch', fields: { from: 'node' } });
  await client.evaluate(
    (it, id) =>
      new Promise((resolve) => it.watch({ type: 'profile', prefix: id }, (views) => views.length && resolve(true))),
    id,
  );
}

/** Syncs writes, receives a change, and gets a refusal. @param {Options} options @param {string} id */
async function tour(options, id) {
  const client = await open(options);
  await client.evaluate((it, id) => it.want({ type: 'profile', prefix: `${id}/` }), id);
  await client.evaluate(writeAll, id);
  assert.deepEqual(await client.evaluate(drain), []);
  await assertCounted(id, 1);
  await assertArrives(client, `${id}/first`);
  await client.evaluate((it) => it.pause());
  await client.evaluate((it, id) => it.entity('cart', id).write({ command: 'add', item: 'tea' }), id);
  await atNode('cart', id, { command: 'checkout' });
  assert.match(String(await client.evaluate(drain)), /checked out/);
  return client;
}

/** A second database, with what release 3 added: attachments and a lazy type. @type {Options} */
const CAMERA = { name: 'camera', files: true, lazy: ['profile'], indexes: { profile: [['fields.shot']] } };

/** Writes a profile with a file. Runs in the page. @param {EdgeClient} it @param {number} shot */
async function shoot(it, shot) {
  const profile = it.document('profile', `shots/${shot}`);
  await profile.patch({ shot });
  return profile.attach('photos', new Blob([`photo ${shot}`]));
}

/** Waits until the node has a file of `shoot`. @param {{ $file: string }} ref @param {number} shot */
function uploaded(ref, shot) {
  const url = `${node}/v1/entities/profile/shots%2F${shot}/files/${ref.$file}`;
  return eventually(async () => (await fetch(url)).text(), `photo ${shot}`);
}

/** Leaves a file that was uploaded and one that is unsent, and returns their references. */
async function writeCamera() {
  const client = await open({ ...CAMERA, device: 'browser-camera', durability: 'strict' });
  const sent = await client.evaluate(shoot, 1);
  await uploaded(sent, 1);
  assert.deepEqual(await client.evaluate(drain), []);
  await client.evaluate((it) => it.pause());
  const unsent = await client.evaluate(shoot, 2);
  await client.evaluate((it) => it.close());
  return [sent, unsent];
}

/** Asserts that both files are there offline, and that the unsent one is sent. @param {Json[]} refs */
async function openCamera(refs) {
  const client = await open({ ...CAMERA, paused: true });
  const shots = await client.evaluate(async (it) => {
    const rows = await it.find({ type: 'profile', orderBy: 'fields.shot' });
    const read = async (/** @type {Json} */ { id, value }) => {
      const [ref] = value.fields.photos;
      return [ref, await (await it.document('profile', id).file(ref)).text()];
    };
    return Promise.all(rows.map(read));
  });
  assert.deepEqual(shots, [
    [refs[0], 'photo 1'],
    [refs[1], 'photo 2'],
  ]);
  assert.deepEqual(await client.evaluate(drain), []);
  await uploaded(refs[1], 2);
  assert.deepEqual((await atNode('profile', 'shots/2')).fields, { shot: 2, photos: [refs[1]] });
}

/** A third database, with what release 4 added: batches, dependent writes and finality. @type {Options} */
const SHOP = { name: 'shop', finality: true };

/** Leaves a sale that is final and one that is unsent, and returns the snapshot. */
async function writeShop() {
  const client = await open({ ...SHOP, device: 'browser-shop', durability: 'strict' });
  await client.evaluate((it) => it.want({ type: 'counter', prefix: 'shop/' }));
  await client.evaluate(sell, 'shop');
  assert.deepEqual(await client.evaluate(drain), []);
  await eventually(() => client.evaluate((it) => it.entity('counter', 'shop/orders').view().isFinal), true);
  await client.evaluate((it) => it.pause());
  await client.evaluate(sell, 'shop');
  const shop = await client.evaluate(snapshot);
  await client.evaluate((it) => it.close());
  return shop;
}

/** @param {Json} expected the snapshot of `writeShop` */
async function openShop(expected) {
  const client = await open({ ...SHOP, paused: true });
  assert.deepEqual(await client.evaluate(snapshot), expected);
  assert.deepEqual(await client.evaluate(drain), []);
  await assertSold('shop', 2);
}

/** @type {Record<string, () => Promise<void>>} */
const steps = {
  async write() {
    const client = await tour({ device: 'kiosk', durability: 'strict' }, 'kiosk');
    await client.evaluate((it) => it.pause());
    await client.evaluate(writeAll, 'kiosk');
    const kiosk = await client.evaluate(snapshot);
    await client.evaluate((it) => it.close());
    writeFileSync(
      snapshotFile,
      `${JSON.stringify({ ...kiosk, camera: await writeCamera(), shop: await writeShop() }, null, 1)}\n`,
    );
  },
  async open() {
    const client = await open({ paused: true });
    const found = JSON.stringify(await client.evaluate(snapshot));
    const { camera, shop, ...kiosk } = JSON.parse(readFileSync(snapshotFile, 'utf8'));
    assert.deepEqual(JSON.parse(found), kiosk);
    assert.deepEqual(await client.evaluate(drain), []);
    await assertCounted('kiosk', 2);
    await assertArrives(client, 'kiosk/second');
    if (camera) await openCamera(camera); // release 2 has none
    if (shop) await openShop(shop); // from release 4
  },
  async tour() {
    await tour({ name: 'socket', transport: 'websocket' }, 'socket');
    await tour({ name: 'http', transport: 'http' }, 'http');
  },
};
await (steps[step] ?? assert.fail(`unknown step '${step}'`))();
await kill();
process.exit(0);
