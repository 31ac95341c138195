// Verifies that the committed build matches the sources. It is committed so that the example runs without Node.js.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { build } from 'vite';

/** @param {string} directory */
const contentsOf = (directory) =>
  Object.fromEntries(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]));

const outDir = mkdtempSync(join(tmpdir(), 'work-orders-'));
try {
  await build({ root: import.meta.dirname, logLevel: 'error', build: { outDir, emptyOutDir: true } });
  if (!isDeepStrictEqual(contentsOf(outDir), contentsOf(join(import.meta.dirname, 'dist')))) {
    console.error('examples/work-orders/dist is outdated; run "npm run bundle" and commit the result.');
    process.exitCode = 1;
  }
} finally {
  rmSync(outDir, { recursive: true });
}
