// SQLite for tests: better-sqlite3, and files that are deleted when the process exits.
/** @import { Json } from '../client/types.js' */
/** @import { SqliteOptions } from '../sqlite/types.js' */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SqliteStore } from '../sqlite/index.js';

/** @type {new (file: string, options?: object) => Json} */
export const Database = createRequire(import.meta.url)('better-sqlite3');

/** @type {string | undefined} */
let folder;
process.on('exit', () => folder && rmSync(folder, { recursive: true, force: true }));

/** Returns the path of a database that does not exist yet. */
export function newFile() {
  folder ??= mkdtempSync(join(tmpdir(), 'converge-sqlite-'));
  return join(folder, `${randomUUID()}.db`);
}

/** @param {SqliteOptions} options by default without the cost of fsync */
export const openSqlite = (file = newFile(), options = { durability: 'relaxed' }) =>
  new SqliteStore(new Database(file), options);
