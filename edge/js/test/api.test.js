// Programs written for the client of 0.7.0 keep working: the package loses no entry point, export, member or type.
import './phone/resolve.js';
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { after, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';

const CURRENT = fileURLToPath(new URL('..', import.meta.url));
const ROOT = join(CURRENT, '../..');
const RELEASED = join(ROOT, 'multinode-tests/src/test/resources/release/a7f59282/client.tgz');

// The options and results that applications handle. The other types of `types.ts` belong to the protocol machine.
const INPUTS = 'Command Edit Filter Model Options Query Settings'.split(' ');
const SQLITE_INPUTS = 'Driver SqliteOptions SyncDatabase'.split(' ');
const OUTPUTS = 'Events OpenedView Status SyncResult View Write'.split(' ');

/** Lists the entry points, exports and class members of a package. @param {string} folder */
async function surface(folder) {
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const names = Object.keys(exports);
  // The handles that `EdgeClient` returns are API, although no entry point exports their classes.
  for (const [entry, { default: file }] of [
    ...Object.entries(exports),
    ['handles', { default: 'client/entities.js' }],
  ]) {
    for (const [name, value] of Object.entries(file ? await import(pathToFileURL(join(folder, file)).href) : {})) {
      names.push(`${entry} ${name}`);
      for (const member of Object.getOwnPropertyNames(value)) names.push(`${entry} ${name}.${member}`);
      for (let type = value.prototype; type && type !== Object.prototype; type = Object.getPrototypeOf(type))
        for (const member of Object.getOwnPropertyNames(type)) names.push(`${entry} ${name}#${member}`);
    }
  }
  return names;
}

/** Returns TypeScript that compiles only if the current types have all that the released ones had. @param {string} folder */
function typeChecks(folder) {
  const { exports } = JSON.parse(readFileSync(join(folder, 'package/package.json'), 'utf8'));
  return [
    `import type * as Old from './package/${exports['./types'].types.replace('.d.ts', '.js')}';`,
    `import type * as New from ${JSON.stringify(join(CURRENT, 'client/types.js'))};`,
    'type Fits<A extends B, B> = A;',
    ...SQLITE_INPUTS.map((name) => {
      const [old, current] = ['./package/target', CURRENT].map((root) => JSON.stringify(`${root}/sqlite/types.js`));
      return `export type Accepts${name} = Fits<import(${old}).${name}, import(${current}).${name}>;`;
    }),
    ...[...INPUTS, ...OUTPUTS].map((name) => `export type Keys${name} = Fits<keyof Old.${name}, keyof New.${name}>;`),
    // Applications give some of the settings, so new ones break nothing.
    ...INPUTS.map((name) => {
      const wrap = name === 'Settings' ? 'Partial' : 'NonNullable';
      return `export type Accepts${name} = Fits<${wrap}<Old.${name}>, ${wrap}<New.${name}>>;`;
    }),
  ].join('\n');
}

/** Lists the types that a file exports by name. @param {string} file */
function exportedTypes(file) {
  return [...readFileSync(file, 'utf8').matchAll(/^export type \{([^}]*)\}/gm)].flatMap(
    ([, names]) => names?.match(/\w+/g) ?? [],
  );
}

const folder = mkdtempSync(join(tmpdir(), 'converge-api-'));
after(() => rmSync(folder, { recursive: true }));
execFileSync('tar', ['-xzf', RELEASED, '-C', folder]);
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules')); // for the optional peers

test('the client has every export and member of 0.7.0', async () => {
  const current = new Set(await surface(CURRENT));
  const released = await surface(join(folder, 'package'));
  assert.ok(released.includes('. EdgeClient#sync'));
  assert.deepEqual(
    released.filter((name) => !current.has(name)),
    [],
  );
});

for (const [entry, sample] of Object.entries({ client: 'FileRef', sqlite: 'Driver' })) {
  const declarations = join(folder, `package/target/${entry}/exports.d.ts`);

  test(`the entry point in ${entry}/ exports every type of 0.7.0`, () => {
    const released = exportedTypes(declarations);
    const current = exportedTypes(join(CURRENT, entry, 'exports.ts'));
    assert.ok(released.includes(sample));
    assert.deepEqual(
      released.filter((name) => !current.includes(name)),
      [],
    );
  });
}

test("the client's types have every property of 0.7.0, and accept its options", () => {
  writeFileSync(join(folder, 'check.mts'), typeChecks(folder));
  const compilerOptions = { strict: true, noEmit: true, module: 'preserve', target: 'es2022', types: [] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['check.mts'] }));
  const { status, stdout } = spawnSync(join(ROOT, 'node_modules/.bin/tsc'), ['-p', folder], { encoding: 'utf8' });
  assert.equal(status, 0, stdout);
});

test('a database with a lost write opens in this client and in that of 0.7.0, which takes it for a safe one', async () => {
  const counts = [];
  for (const root of [CURRENT, join(folder, 'package')]) {
    /** @param {string} path */
    const load = (path) => import(pathToFileURL(join(root, path)).href);
    const [{ EdgeClient }, { SqliteStore }] = [await load('client/index.js'), await load('sqlite/index.js')];
    const database = new DatabaseSync(':memory:');
    for (const name of ['format-1', 'lost-writes'])
      database.exec(readFileSync(new URL(`sqlite-${name}.sql`, import.meta.url), 'utf8'));
    const options = { gateways: ['http://unused.invalid'], documents: ['job'], paused: true };
    const client = await EdgeClient.open({ ...options, store: new SqliteStore(database) });
    const [, , lost, hidden] = client.queue();
    assert.deepEqual([lost.status, hidden.status, client.count({ type: 'job' })], ['safe', 'safe', 1]);
    counts.push([client.status.unsent?.failed, client.draft?.(lost).fields.title]);
    await client.close();
  }
  assert.deepEqual(counts, [
    [1, 'Pump'],
    [undefined, undefined],
  ]);
});
