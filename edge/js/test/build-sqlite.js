// Compiles the addon of better-sqlite3 from the sources in its package, unless it is there already.
//
// `npm ci --ignore-scripts` leaves the addon out. The package's own script downloads it from GitHub, or else takes
// minutes to build it with optimization, which tests do not need. This takes a C and a C++ compiler, and the headers
// that come with Node.js.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

const PACKAGE = dirname(createRequire(import.meta.url).resolve('better-sqlite3/package.json'));
const ADDON = join(PACKAGE, 'build/Release/better_sqlite3.node');

if (!existsSync(ADDON)) {
  mkdirSync(dirname(ADDON), { recursive: true });
  // Tests may start at the same time, so each builds in a directory of its own.
  const cwd = mkdtempSync(`${ADDON}-`);
  /** @param {string} compiler @param {string[]} options */
  const run = (compiler, ...options) => promisify(execFile)(compiler, ['-O0', '-w', '-fPIC', ...options], { cwd });
  const defines = readFileSync(join(PACKAGE, 'deps/defines.gypi'), 'utf8').match(/(?<=')(HAVE|SQLITE)_[^']+/g) ?? [];
  const sqlite = join(PACKAGE, 'deps/sqlite3');
  const includes = [sqlite, join(process.execPath, '../../include/node')].map((it) => `-I${it}`);
  const linking = process.platform === 'darwin' ? '-Wl,-undefined,dynamic_lookup' : '-Wl,-Bsymbolic';
  try {
    await Promise.all([
      run('cc', '-c', ...defines.map((it) => `-D${it}`), join(sqlite, 'sqlite3.c')),
      run('c++', '-c', '-std=c++20', '-fno-rtti', ...includes, join(PACKAGE, 'src/better_sqlite3.cpp')),
    ]);
    await run('c++', '-shared', linking, 'sqlite3.o', 'better_sqlite3.o', '-o', 'addon');
    renameSync(join(cwd, 'addon'), ADDON);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
