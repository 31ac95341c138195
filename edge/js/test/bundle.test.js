// The modules that nodes serve, as they are committed.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';

const BUNDLE = new URL('../bundle/', import.meta.url);
const names = readdirSync(BUNDLE).sort();
/** @param {string} name */
const read = (name) => readFileSync(new URL(name, BUNDLE), 'utf8');

test('modules.js lists every module, and none imports another file', () => {
  assert.deepEqual([...runInNewContext(`${read('modules.js')} convergeModules`)], names);
  const imported = names.flatMap((name) => [...read(name).matchAll(/(?:from|import\(?)["`]([^"`]*\.js)["`]/g)]);
  assert.ok(imported.some(([, path]) => path === './recovery.js'));
  for (const [, path] of imported) assert.ok(names.includes(String(path).replace('./', '')), path);
});

test('every module finds its imports, and has the exports of its source', async () => {
  for (const name of names.filter((it) => it !== 'modules.js')) {
    const built = await import(new URL(name, BUNDLE).href);
    const source = await import(new URL(`../client/${name}`, import.meta.url).href);
    for (const key of Object.keys(source)) assert.ok(key in built, `${name} lacks ${key}`);
  }
});

test('the client loads its optional modules, which share its classes', async () => {
  const { EdgeClient } = await import(new URL('index.js', BUNDLE).href);
  const { MemoryStore } = await import(new URL('memory.js', BUNDLE).href);
  const schema = {
    '~standard': { version: 1, vendor: 'test', validate: (/** @type {unknown} */ value) => ({ value }) },
  };
  const options = { documents: { job: schema }, indexes: { job: [['fields.n']] }, files: true };
  const client = await EdgeClient.open({
    gateways: ['http://unused.invalid'],
    paused: true,
    store: new MemoryStore(),
    ...options,
  });
  const job = client.document('job', 'a');
  await job.patch({ n: 1 });
  const photo = await job.attach('photos', new Blob(['bytes']));
  assert.equal(await (await job.file(photo)).text(), 'bytes');
  assert.equal(client.count({ type: 'job', where: { 'fields.n': 1 } }), 1);
  await client.close();
});
