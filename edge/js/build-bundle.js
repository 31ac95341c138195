// Builds the modules that nodes serve at /client/. With --check, only verifies that they are up to date.
//
// index.js contains its static imports, because one file compresses better than its parts and takes one request. The
// other modules import those parts from index.js, so that a page never loads a second copy of one.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { build } from 'esbuild';

const SOURCE = fileURLToPath(new URL('client', import.meta.url));
const TARGET = fileURLToPath(new URL('bundle', import.meta.url));
const ENTRY = 'index.js';

/** Builds one module. `external` returns the path to import at run time, or nothing to include the import. */
async function compile(input, external) {
  const resolve = (request) => {
    const path = request.kind === 'entry-point' ? undefined : external(request);
    return path ? { path, external: true } : undefined;
  };
  const { outputFiles, metafile } = await build({
    ...input,
    absWorkingDir: SOURCE,
    bundle: true,
    format: 'esm',
    charset: 'utf8',
    // Identifiers stay, so that stack traces remain readable.
    minifySyntax: true,
    minifyWhitespace: true,
    metafile: true,
    write: false,
    plugins: [{ name: 'external', setup: (plugin) => plugin.onResolve({ filter: /^\.\// }, resolve) }],
  });
  return { text: outputFiles[0].text, inputs: Object.keys(metafile.inputs) };
}

const ifDynamic = ({ kind, path }) => (kind === 'dynamic-import' ? path : undefined);
const parts = (await compile({ entryPoints: [`./${ENTRY}`] }, ifDynamic)).inputs;
const exported = new Set([ENTRY]);
const modules = {};

function fromEntry({ path }) {
  if (!parts.includes(basename(path))) return path;
  exported.add(basename(path));
  return `./${ENTRY}`;
}

for (const name of readdirSync(SOURCE).filter((it) => it.endsWith('.js') && !parts.includes(it))) {
  modules[name] = (await compile({ entryPoints: [`./${name}`] }, fromEntry)).text;
}
const contents = [...exported]
  .sort()
  .map((name) => `export * from './${name}';`)
  .join('\n');
modules[ENTRY] = (await compile({ stdin: { contents, resolveDir: SOURCE } }, ifDynamic)).text;

if (process.argv.includes('--check')) {
  const committed = readdirSync(TARGET).map((name) => [name, readFileSync(join(TARGET, name), 'utf8')]);
  if (!isDeepStrictEqual(Object.fromEntries(committed), modules)) {
    console.error('edge/js/bundle is outdated; run "npm run bundle" and commit the result.');
    process.exitCode = 1;
  }
} else {
  rmSync(TARGET, { recursive: true, force: true });
  mkdirSync(TARGET);
  for (const [name, text] of Object.entries(modules)) writeFileSync(join(TARGET, name), text);
}
