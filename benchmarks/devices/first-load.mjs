// The first load of documents into an empty IndexedDB, by Converge and by PouchDB in turns, in one Chromium and each behind
// a proxy that counts bytes. Needs `npm ci` in the root, `npm install` here, and `./converge local --nodes 1`.
//
//   node first-load.mjs [NODE [DOCUMENTS [ROUNDS]]]
//
// A time runs from opening the database until all documents are stored and have been read by the application.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from '../../edge/js/test/chromium.js';
import { startProxy } from '../../edge/js/test/proxy.js';

const require = createRequire(import.meta.url);
const [node = 'http://127.0.0.1:8551', count = 10_000, rounds = 3] = process.argv.slice(2);
const prefix = `${Date.now().toString(36)}/`;
const documents = Array.from({ length: count }, (_, n) => ({
  id: prefix + n,
  fields: { title: `Inspection ${((n * 2654435761) % 2 ** 32).toString(36)}`, floor: n % 40, open: n % 3 === 0 },
}));

const Pouch = require('pouchdb').plugin(require('pouchdb-adapter-memory')).defaults({ adapter: 'memory' });
const server = require('express-pouchdb')(Pouch, { mode: 'minimumForPouchDB' }).listen(0, '127.0.0.1');
await once(server, 'listening');
const pouch = `http://127.0.0.1:${server.address().port}`;

async function send(method, url, body) {
  const answer = await fetch(url, {
    method,
    body: JSON.stringify(body),
    headers: { 'Content-Type': 'application/json' },
  });
  assert.ok(answer.ok, await answer.text());
}

await send('PUT', `${pouch}/db`, {});
for (let at = 0; at < count; at += 200) {
  const some = documents.slice(at, at + 200);
  await send('POST', `${pouch}/db/_bulk_docs`, { docs: some.map(({ id, fields }) => ({ _id: id, ...fields })) });
  await send('POST', `${node}/v1/entities/profile`, {
    commands: some.map(({ id, fields }) => ({ id, body: { command: 'patch', fields } })),
  });
}

async function byConverge(prefix) {
  const { EdgeClient } = await import('/client/index.js');
  const client = await EdgeClient.open({ documents: ['profile'] });
  await client.want({ type: 'profile', prefix });
  await client.sync();
  return client.query({ type: 'profile' }).length;
}

async function byPouch(batch) {
  const local = new PouchDB('local');
  await local.replicate.from(`${location.origin}/db`, { batch_size: batch });
  return (await local.allDocs({ include_docs: true })).rows.length;
}

const profile = mkdtempSync(join(tmpdir(), 'first-load-'));
const { browser, kill } = await launch(profile);
console.log('client,round,milliseconds,bytes');
for (let round = 1; round <= rounds; round++) {
  for (const [name, address, load, argument] of [
    ['Converge', node, byConverge, prefix],
    ['PouchDB', pouch, byPouch, 100],
    ['PouchDB with batches of 1000', pouch, byPouch, 1000],
  ]) {
    const proxy = await startProxy(address); // a new port, so a new origin without data
    const page = await browser.contexts()[0].newPage();
    await page.goto(proxy.origin + (address === node ? '/client/index.js' : '/db'));
    if (address === node) await page.evaluate('import("/client/index.js").then(() => {})');
    else await page.addScriptTag({ path: require.resolve('pouchdb/dist/pouchdb.min.js') });
    proxy.bytes = 0;
    const began = performance.now();
    assert.equal(await page.evaluate(load, argument), documents.length);
    console.log([name, round, Math.round(performance.now() - began), proxy.bytes].join());
    await page.close();
  }
}
await kill();
rmSync(profile, { recursive: true, maxRetries: 10 });
process.exit();
