// The npm package as an application sees it.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const SOURCE = fileURLToPath(new URL('..', import.meta.url));
const { exports, files, peerDependenciesMeta } = JSON.parse(readFileSync(join(SOURCE, 'package.json'), 'utf8'));

/** @param {string[]} options */
function tsc(...options) {
  const { status, stdout } = spawnSync(join(SOURCE, '../../node_modules/.bin/tsc'), options, { encoding: 'utf8' });
  assert.equal(status, 0, stdout);
}

test('the declarations type hooks and editors from the declared documents', () => {
  // Inside the repository, so that the application finds the development dependencies.
  mkdirSync(join(SOURCE, 'target'), { recursive: true });
  const app = mkdtempSync(join(SOURCE, 'target/app-'));
  after(() => rmSync(app, { recursive: true }));
  const installed = join(app, 'node_modules/@converge/edge');
  tsc('-p', join(SOURCE, 'tsconfig.package.json'), '--outDir', join(installed, 'target'));
  for (const { types } of Object.values(exports)) assert.ok(existsSync(join(installed, types)), types);

  cpSync(join(SOURCE, 'package.json'), join(installed, 'package.json'));
  cpSync(join(SOURCE, 'test/consumer.tsx'), join(app, 'consumer.tsx'));
  const compilerOptions = {
    strict: true,
    noEmit: true,
    module: 'nodenext',
    target: 'es2023',
    jsx: 'react-jsx',
    types: [],
  };
  writeFileSync(join(app, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(app, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['consumer.tsx'] }));
  tsc('-p', app);
});

test('each entry point is packed with its imports, and only the bindings need their optional peers', async () => {
  /** @type {Record<string, string[]>} */
  const needed = {};
  for (const [name, { default: file }] of Object.entries(exports)) {
    if (!file) continue;
    const { metafile } = await build({
      entryPoints: [file],
      absWorkingDir: SOURCE,
      bundle: true,
      format: 'esm',
      packages: 'external',
      metafile: true,
      write: false,
    });
    for (const input of Object.keys(metafile.inputs))
      assert.ok(files.includes(input.replace(/[^/]+\.js$/, '*.js')), input);
    const imports = Object.values(metafile.outputs).flatMap((output) => output.imports.map(({ path }) => path));
    if (imports.length) needed[name] = [...new Set(imports)].sort();
  }
  assert.deepEqual(needed, {
    './codemirror': ['@codemirror/state', '@codemirror/view'],
    './expo': ['expo-crypto', 'expo-network', 'expo-sqlite', 'fflate', 'react-native'],
    './hub': ['ws'],
    './react': ['react'],
    './yjs': ['y-protocols/awareness', 'yjs'],
  });
  for (const peer of Object.values(needed).flat())
    assert.deepEqual(peerDependenciesMeta[peer.replace('/awareness', '')], { optional: true });
});
