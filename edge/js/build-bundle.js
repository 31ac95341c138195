// Builds the modules that nodes serve at /client/. With --check, only verifies that they are up to date. With --size,
// only prints their compressed sizes.
//
// index.js contains its static imports, because one file compresses better than its parts and takes one request. The
// other modules import what they need of those parts from index.js, so that a page never loads a second copy of one.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { minifySync } from 'vite';

const SOURCE = fileURLToPath(new URL('client', import.meta.url));
const TARGET = fileURLToPath(new URL('bundle', import.meta.url));
const ENTRY = 'index.js';
/** Lists all modules for service workers. It is a classic script, so that `importScripts` can load it. */
const LIST = 'modules.js';
/** The most bytes, compressed, that an application without optional features loads. */
const BUDGET = JSON.parse(readFileSync(new URL('budget.json', import.meta.url), 'utf8')).entryBytes;
const PART = /(?:\{([^{}]*)\}from)?"part:([^"]+)"/g;

/** Builds one module. `external` returns the path to import at run time, or nothing to include the import. */
async function compile(input, external) {
  const resolve = (request) => {
    const path = request.kind === 'entry-point' ? undefined : external(request);
    return path ? { path, external: true } : undefined;
  };
  const { outputFiles, metafile } = await build({
    absWorkingDir: SOURCE,
    bundle: true,
    format: 'esm',
    charset: 'utf8',
    // The names of public methods and properties stay. The npm package has the sources, for debugging.
    minify: true,
    metafile: true,
    write: false,
    ...input,
    plugins: [{ name: 'external', setup: (plugin) => plugin.onResolve({ filter: /^\.\// }, resolve) }],
  });
  return { text: outputFiles[0].text, inputs: Object.keys(metafile.inputs) };
}

const { inputs: parts } = await compile({ entryPoints: [`./${ENTRY}`] }, ({ kind, path }) =>
  kind === 'dynamic-import' ? path : undefined,
);

/** Keeps dynamic imports. One of a part would load that part's source beside its copy in index.js. */
function ifDynamic({ kind, path, importer }) {
  if (kind !== 'dynamic-import') return undefined;
  if (parts.includes(basename(path))) throw new Error(`${importer} loads ${path}, which ${ENTRY} already contains`);
  return path;
}

const markPart = (request) =>
  ifDynamic(request) ?? (parts.includes(basename(request.path)) ? `part:${basename(request.path)}` : request.path);

const modules = {};
/** The provisional name under which index.js exports each function or class of its parts. */
const shared = new Map();
function aliasOf(name, part) {
  const key = `${name} ${part}`;
  if (!shared.has(key)) shared.set(key, `_part${shared.size}`);
  return shared.get(key);
}

const optional = readdirSync(SOURCE).filter((name) => name.endsWith('.js') && !parts.includes(name));
for (const name of optional.sort()) {
  const { text } = await compile({ entryPoints: [`./${name}`] }, markPart);
  if (/\*(?:as \S+ )?from"part:/.test(text)) throw new Error(`${name} must import the parts of ${ENTRY} by name`);
  modules[name] = text.replace(PART, (_, names, part) => {
    const imports = (names ? names.split(',') : []).map((it) => {
      const [exported, , local = exported] = it.split(' ');
      return `${aliasOf(exported, part)} as ${local}`;
    });
    return `${names === undefined ? '' : `{${imports}}from`}"./${ENTRY}"`;
  });
}
const exports = [...shared].map(([key, alias]) => `export { ${key.replace(' ', ` as ${alias} } from './`)}';`);
const contents = [`export * from './${ENTRY}';`, ...exports].join('\n');
const { text } = await compile({ stdin: { contents, resolveDir: SOURCE } }, ifDynamic);
// Vite's minifier chooses names that compress better than those of esbuild.
const { code, errors } = minifySync(ENTRY, text, { module: true, compress: { target: 'es2022' } });
if (errors.length) throw new Error(errors[0].message);
// The parts are exported under their minified names, which costs fewer bytes than the aliases.
const locals = new Map([...code.matchAll(/([\w$]+) as (_part\d+)/g)].map(([, local, alias]) => [alias, local]));
for (const name in modules) modules[name] = modules[name].replace(/_part\d+/g, (alias) => locals.get(alias));
modules[ENTRY] = code.replace(/(,[\w$]+ as _part\d+)+/, `,${[...new Set(locals.values())].sort()}`);
modules[LIST] = `globalThis.convergeModules=${JSON.stringify([...Object.keys(modules), LIST].sort())};\n`;

const sizeOf = (name) => gzipSync(modules[name]).length;
if (sizeOf(ENTRY) > BUDGET) {
  console.error(`${ENTRY} has ${sizeOf(ENTRY)} compressed bytes, more than ${BUDGET}; load features with import().`);
  process.exitCode = 1;
}

if (process.argv.includes('--size')) {
  for (const name of Object.keys(modules).sort()) console.log(`${sizeOf(name)}\t${name}`);
} else if (process.argv.includes('--check')) {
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
