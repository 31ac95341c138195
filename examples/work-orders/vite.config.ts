import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { defineConfig, type Plugin } from 'vite';

const WORKER = 'service-worker.js';
const here = (path: string) => join(import.meta.dirname, path);

/** Gives the service worker the files of the build. Any change to them changes the worker, so browsers update it. */
const precache: Plugin = {
  name: 'precache',
  enforce: 'post',
  generateBundle(_, bundle) {
    const worker = bundle[WORKER];
    if (worker?.type !== 'chunk') throw new Error(`the build has no ${WORKER}`);
    const outputs = Object.values(bundle).filter(({ fileName }) => fileName !== WORKER && !fileName.endsWith('.txt'));
    outputs.sort((a, b) => (a.fileName < b.fileName ? -1 : 1));
    const hash = createHash('sha256');
    for (const output of outputs) hash.update(output.type === 'chunk' ? output.code : output.source);
    const build = { version: hash.digest('hex').slice(0, 16), files: outputs.map(({ fileName }) => `/${fileName}`) };
    worker.code = `const BUILD=${JSON.stringify(build)};\n${worker.code}`;
  },
};

export default defineConfig({
  plugins: [precache],
  // Outside this repository, install the package @converge/edge instead.
  resolve: {
    alias: {
      '@converge/edge/codemirror': here('../../edge/js/codemirror/index.js'),
      '@converge/edge/react': here('../../edge/js/react/index.js'),
      '@converge/edge': here('../../edge/js/client/index.js'),
    },
  },
  server: { strictPort: true, proxy: { '/demo': 'http://127.0.0.1:8600' } },
  build: {
    // The first versions with light-dark().
    cssTarget: ['chrome123', 'firefox120', 'safari17.5'],
    license: { fileName: 'licenses.txt' },
    rolldownOptions: {
      input: { app: here('index.html'), 'service-worker': here('src/service-worker.ts') },
      // The build is committed. Stable names and separate chunks for libraries keep its diffs small.
      output: {
        entryFileNames: '[name].js',
        chunkFileNames: '[name].js',
        assetFileNames: '[name][extname]',
        codeSplitting: {
          groups: [
            { name: 'react', test: /node_modules[\\/](react|react-dom|scheduler)[\\/]/ },
            { name: 'codemirror', test: /node_modules[\\/]@codemirror[\\/]/ },
          ],
        },
      },
    },
  },
});
