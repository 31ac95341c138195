// Verifies that the committed builds match the sources. They are committed so that the examples run without Node.js.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { build } from 'vite';

/** @param {string} directory */
const contentsOf = (directory) =>
  Object.fromEntries(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]));

for (const name of ['boards', 'work-orders']) {
  const root = join(import.meta.dirname, '..', name);
  const outDir = mkdtempSync(join(tmpdir(), `${name}-`));
  try {
    await build({ root, logLevel: 'error', build: { outDir, emptyOutDir: true } });
    if (!isDeepStrictEqual(contentsOf(outDir), contentsOf(join(root, 'dist')))) {
      console.error(`examples/${name}/dist is outdated; run "npm run bundle" and commit the result.`);
      process.exitCode = 1;
    }
  } finally {
    rmSync(outDir, { recursive: true });
  }
}
