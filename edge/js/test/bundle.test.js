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

test('the bundle renames no property that is public, stored or sent', async () => {
  const { SHORT_NAMES } = await import(new URL('../internal-names.js', BUNDLE).href);
  /** @param {string} name */
  const source = (name) => read(`../client/${name}`).replace(/\/\*.*?\*\//gs, '');
  const internal = /^export \w+ (Session|Identity|Moment|Effect|Piece|Locks) .*?(\n\n|^})/gms;
  const declared = ['types.ts', 'typed.ts', 'files-types.ts', 'frames.js'].map((it) =>
    source(it).replace(internal, ''),
  );
  const fields = new Set(declared.join('').match(/\w+(?=\??:)/g));
  assert.ok(fields.has('checkpoint') && fields.has('upTo') && !fields.has('isThrough'));
  for (const [name, short] of Object.entries(SHORT_NAMES)) assert.ok(short && !fields.has(name), name);
});

test('the bundle renames no export of a module that is loaded on demand, which is read as a property', async () => {
  const { SHORT_NAMES } = await import(new URL('../internal-names.js', BUNDLE).href);
  const paths = names.flatMap((name) => [...read(name).matchAll(/import\(["`]([^"`]*)/g)].map(([, path]) => `${path}`));
  assert.ok(paths.includes('./increments.js'));
  for (const path of paths) {
    for (const key of Object.keys(await import(new URL(path, BUNDLE).href))) assert.ok(!(key in SHORT_NAMES), key);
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
