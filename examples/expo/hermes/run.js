// Runs a test file of the client in Hermes, after React Native's Babel preset. SEED and SEEDS vary the simulation.
//
//   node hermes/run.js vectors.test.js
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import babel from '@babel/core';
import { build } from 'esbuild';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const EDGE = join(HERE, '../../../edge');
const BINARIES = { linux: 'linux64-bin', darwin: 'osx-bin' };
const [name] = process.argv.slice(2);
const { SEED, SEEDS } = process.env;

const vectors = readdirSync(join(EDGE, 'vectors')).map((it) => [it, readFileSync(join(EDGE, 'vectors', it), 'utf8')]);
const contents = `import { runTests } from './node.js';
  import './globals.js';
  import ${JSON.stringify(join(EDGE, 'js/test', name))};
  runTests();`;
const { outputFiles } = await build({
  stdin: { contents, resolveDir: HERE },
  bundle: true,
  write: false,
  ignoreAnnotations: true,
  alias: {
    'node:assert/strict': join(HERE, 'assert.js'),
    ...Object.fromEntries(
      ['crypto', 'fs', 'test', 'timers/promises'].map((it) => [`node:${it}`, join(HERE, 'node.js')]),
    ),
  },
  define: {
    'import.meta.url': '""',
    'process.env': JSON.stringify({ SEED, SEEDS }),
    VECTORS: JSON.stringify(Object.fromEntries(vectors)),
  },
});
const { code } = babel.transformSync(outputFiles[0].text, {
  filename: join(HERE, name),
  configFile: false,
  compact: false,
  presets: [['@react-native/babel-preset', { unstable_transformProfile: 'default', enableBabelRuntime: false }]],
  cwd: HERE,
});
const script = join(HERE, '../target', name);
mkdirSync(join(script, '..'), { recursive: true });
writeFileSync(script, code);
const hermes = join(HERE, '../node_modules/hermes-engine-cli', BINARIES[process.platform], 'hermes');
execFileSync(hermes, ['-w', '-O', script], { stdio: 'inherit' });
