// SQLite for tests: node:sqlite, and files that are deleted when the process exits.
/** @import { SqliteOptions } from '../sqlite/types.js' */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { SqliteStore } from '../sqlite/index.js';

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
  new SqliteStore(new DatabaseSync(file), options);
