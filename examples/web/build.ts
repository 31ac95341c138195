// The Vite configuration of the web examples.
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import type { Plugin, UserConfig } from 'vite';

const WORKER = 'service-worker.js';
const here = (path: string) => join(import.meta.dirname, path);

/** Gives the service worker the files of the build. Any change to them changes the worker, so browsers update it. */
const precache = (name: string): Plugin => ({
  name: 'precache',
  enforce: 'post',
  generateBundle(_, bundle) {
    const worker = bundle[WORKER];
    if (worker?.type !== 'chunk') throw new Error(`the build has no ${WORKER}`);
    const outputs = Object.values(bundle).filter(({ fileName }) => fileName !== WORKER && !fileName.endsWith('.txt'));
    outputs.sort((a, b) => (a.fileName < b.fileName ? -1 : 1));
    const hash = createHash('sha256');
    for (const output of outputs) hash.update(output.type === 'chunk' ? output.code : output.source);
    const files = outputs.map(({ fileName }) => `/${fileName}`);
    const build = { name, version: hash.digest('hex').slice(0, 16), files };
    worker.code = `const BUILD=${JSON.stringify(build)};\n${worker.code}`;
  },
});

/**
 * @param root the application's directory
 * @param port the port of its demo server, to which the development server forwards the sign-in
 * @param libraries the chunks for its libraries besides React, each with a pattern for their paths
 */
export const configOf = (root: string, port: number, libraries: Record<string, RegExp>): UserConfig => ({
  plugins: [precache(basename(root))],
  // Outside this repository, install the package @converge/edge instead.
  resolve: {
    alias: {
      '@converge/edge/codemirror': here('../../edge/js/codemirror/index.js'),
      '@converge/edge/rank': here('../../edge/js/client/rank.js'),
      '@converge/edge/react': here('../../edge/js/react/index.js'),
      '@converge/edge/yjs': here('../../edge/js/yjs/index.js'),
      '@converge/edge': here('../../edge/js/client/index.js'),
    },
  },
  server: { strictPort: true, proxy: { '/demo': `http://127.0.0.1:${port}` } },
  build: {
    // The first versions with light-dark().
    cssTarget: ['chrome123', 'firefox120', 'safari17.5'],
    license: { fileName: 'licenses.txt' },
    rolldownOptions: {
      input: { app: join(root, 'index.html'), 'service-worker': here('service-worker.ts') },
      // The build is committed. Stable names and separate chunks for libraries keep its diffs small.
      output: {
        entryFileNames: '[name].js',
        chunkFileNames: '[name].js',
        assetFileNames: '[name][extname]',
        codeSplitting: {
          groups: [
            { name: 'react', test: /node_modules[\\/](react|react-dom|scheduler)[\\/]/ },
            ...Object.entries(libraries).map(([name, test]) => ({ name, test })),
          ],
        },
      },
    },
  },
});
