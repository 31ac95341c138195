// The release tests of `SqliteStore`, the Yjs provider and a hub, which `BrowserRelease` in multinode-tests runs:
//   node release-sqlite.js write|open NODE_URL RELEASED_PACKAGE DATA_FOLDER
/** @import { AddressInfo } from 'node:net' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { WebSocket } from 'ws';
import * as Y from 'yjs';
import { eventually } from './node.js';
import { assertCounted, assertSold, atNode, drain, sell, snapshot, writeAll } from './release-writes.js';

const CURRENT = fileURLToPath(new URL('..', import.meta.url));
const [step = '', node = '', releasedFolder = '', data = ''] = process.argv.slice(2);
const snapshotFile = join(data, 'snapshot.json');

/** Returns the exports of a package. @param {string} folder @returns {Promise<Json>} */
async function load(folder) {
  const files = ['client/index.js', 'site/hub.js', 'site/terminal.js', 'sqlite/index.js', 'yjs/index.js'];
  return Object.assign({}, ...(await Promise.all(files.map((it) => import(pathToFileURL(join(folder, it)).href)))));
}

symlinkSync(join(CURRENT, '../../node_modules'), join(releasedFolder, 'node_modules')); // for the optional peers
const [released, current] = [await load(releasedFolder), await load(CURRENT)];
unlinkSync(join(releasedFolder, 'node_modules'));

/** Opens a paused client. @param {Json} api @param {string} device @param {(store: Json) => object} options @returns {Promise<EdgeClient>} */
function open(api, device, options = (store) => ({ store, files: true, types: { ydoc: api.ydoc } })) {
  const store = new api.SqliteStore(new DatabaseSync(join(data, `${device}.db`)));
  return api.EdgeClient.open({ ...options(store), device, documents: ['profile'], gateways: [node], paused: true });
}

/** Opens a hub of one package and a terminal of another. @param {Json} api @param {Json} other @param {string} device */
async function openSite(api, other, device) {
  const hub = await open(api, device, api.hub);
  const server = createServer();
  api.serveTerminals(hub, { server, authenticate: () => true, heartbeat: 120_000 });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `ws://127.0.0.1:${/** @type {AddressInfo} */ (server.address()).port}`;
  const till = await other.EdgeClient.open({
    ...other.terminal(url, { token: 'till', WebSocket }),
    documents: ['profile'],
  });
  return { hub, till, url };
}

/** Sends the same write each time, as a terminal that missed the acknowledgment does. @param {string} url */
const resend = (url) => send(url, 'k', { type: 'counter', id: 'site/resent', command: { command: 'increment' } });

/** Sends a terminal's first write. @param {string} url @param {string} letter @param {object} fields */
async function send(url, letter, fields) {
  const socket = new WebSocket(url);
  const write = { n: 1, seen: 'AQA', version: 1, ...fields };
  const hello = { kind: 'hello', protocol: [1, 2], token: 'till', key: letter.repeat(16), revision: -1 };
  await once(socket, 'open');
  socket.send(JSON.stringify(hello));
  for await (const [message] of on(socket, 'message')) {
    const { kind, error, results } = JSON.parse(message);
    assert.notEqual(kind, 'problem', error);
    if (kind === 'ready') socket.send(JSON.stringify({ kind: 'write', groups: [[write]] }));
    if (kind === 'stored') return results;
  }
}

/** @param {Json} api @param {EdgeClient} client @returns {Y.Text} */
const richText = (api, client) => new api.YjsProvider(client, 'phone', new Y.Doc()).doc.getText();

/** @type {Record<string, () => Promise<void>>} */
const steps = {
  // Each device makes its writes twice, and sends only the first round.
  async write() {
    mkdirSync(data);
    const phone = await open(released, 'phone');
    const { hub, till, url } = await openSite(released, released, 'site');
    await hub.want({ type: 'counter', prefix: 'site/' });
    const text = richText(released, phone);
    for (const word of ['sent ', 'unsent']) {
      for (const client of [phone, hub]) {
        assert.deepEqual(await drain(client), []);
        await client.pause();
      }
      text.insert(text.length, word);
      await writeAll(phone, 'phone');
      await sell(phone, 'phone');
      await sell(till, 'site');
    }
    const file = await phone.document('profile', 'phone').attach('photos', new Blob(['photo']));
    const receipt = await resend(url);
    // The second terminal has missed the first one's write, so the hub stores its `basis`.
    const raced = { type: 'profile', id: 'raced' };
    for (const by of ['a', 'b'])
      await send(url, by, { ...raced, command: { command: 'patch', fields: { by } }, basis: 0, creates: true });
    writeFileSync(
      snapshotFile,
      JSON.stringify({ at: Date.now(), file, receipt, raced, phone: snapshot(phone), hub: snapshot(hub) }),
    );
    for (const client of [phone, till, hub]) await client.close();
  },
  async open() {
    const then = JSON.parse(readFileSync(snapshotFile, 'utf8'));
    // As for the nodes, at most an hour has passed. Otherwise the hub would delete its receipts after 30 days.
    const { now } = Date;
    const offset = Math.min(0, then.at + 3_600_000 - now());
    Date.now = () => now() + offset;

    const phone = await open(current, 'phone');
    assert.deepEqual(JSON.parse(JSON.stringify(snapshot(phone))), then.phone);
    const offline = richText(current, phone);
    await eventually(() => offline.toString(), 'sent unsent');
    offline.insert(offline.length, ' new');
    assert.deepEqual(await drain(phone), []);
    await assertCounted('phone', 2);
    await assertSold('phone', 2);
    const file = `${node}/v1/entities/profile/phone/files/${then.file.$file}`;
    await eventually(async () => (await fetch(file)).text(), 'photo');
    const reader = await open(released, 'reader');
    await reader.resume();
    const synced = richText(released, reader);
    await eventually(() => synced.toString(), 'sent unsent new');

    const site = await openSite(current, released, 'site');
    assert.deepEqual(await resend(site.url), then.receipt);
    assert.deepEqual(snapshot(site.hub), then.hub);
    for (const { hub, till } of [site, await openSite(released, current, 'other-site')]) {
      await sell(till, 'site');
      assert.deepEqual(await drain(hub), []);
    }
    await assertSold('site', 4);
    // Hubs have protocol 2 from release 5 on.
    if (then.raced) {
      const { events } = await (await fetch(`${node}/v1/entities/profile/raced/history`)).json();
      assert.deepEqual(
        events.map((/** @type {Json} */ { concurrentWith }) => concurrentWith.length),
        [0, 1],
      );
    }
    assert.equal((await atNode('counter', 'site/resent')).value, 1);
    await eventually(() => site.till.entity('counter', 'site/sold').view().value.value, 4);
  },
};
await (steps[step] ?? assert.fail(`unknown step '${step}'`))();
process.exit(0);
