// Attachments in SQLite. The client lists all rows often, so their content is stored apart, and read only on demand.
/** @import { Content, Json } from '../client/types.js' */
/** @import { Connection } from './connection.js' */
import { demand } from '../client/errors.js';
import { fromKey, fromText, toKey, toText } from './codec.js';

/** SQLite reads a whole BLOB to return a part of it, so an upload would read its file once for each request. */
const PIECE = 256 << 10;

/** Content in memory. React Native cannot make a `Blob` from bytes. @param {Uint8Array} bytes @returns {Content} */
export const contentOf = (bytes) => ({
  size: bytes.length,
  slice: (start, end) => contentOf(bytes.subarray(start, end)),
  arrayBuffer: async () => new Uint8Array(bytes).buffer,
});

/** A range of a stored file. @implements {Content} */
class StoredContent {
  #hash;
  #start;

  /** @param {Connection} connection @param {string} hash @param {number} start @param {number} size */
  constructor(connection, hash, start, size) {
    this.connection = connection;
    this.size = size;
    this.#hash = hash;
    this.#start = start;
  }

  /** @param {number} start @param {number} end */
  slice(start, end) {
    const size = Math.max(0, Math.min(end, this.size) - start);
    return new StoredContent(this.connection, this.#hash, this.#start + start, size);
  }

  arrayBuffer() {
    return this.connection.inTurn(() => this.read());
  }

  /** Call this within a turn. */
  async read() {
    const result = new Uint8Array(this.size);
    for (let done = 0; done < this.size;) {
      const at = this.#start + done;
      const sql = 'SELECT bytes FROM converge_pieces WHERE hash = ? AND number = ?';
      const [piece] = await this.connection.all(sql, this.#hash, Math.floor(at / PIECE));
      const bytes = piece?.bytes.subarray(at % PIECE, (at % PIECE) + this.size - done);
      demand(bytes?.length, `file ${this.#hash} is no longer on this device; request it again`, 'file-missing', Error);
      result.set(bytes, done);
      done += bytes.length;
    }
    return result.buffer;
  }
}

/** @param {Connection} connection @param {string} prefix @returns {Promise<[string, Json][]>} */
export async function readFiles(connection, prefix) {
  const sql = 'SELECT key, value FROM converge_files WHERE key >= ? AND key < ?';
  /** @type {[string, Json][]} */
  const rows = [];
  for (const { key, value } of await connection.all(sql, toKey(prefix), `${toKey(prefix)}\u{10ffff}`)) {
    const row = fromText(value);
    if (row.blob) row.blob = new StoredContent(connection, row.hash, 0, row.blob.size);
    rows.push([fromKey(key), row]);
  }
  return rows.sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Stores and deletes rows. Rows with the same hash share their content. @param {Connection} connection @param {Map<string, Json>} rows */
export async function writeFiles(connection, rows) {
  /** @type {Set<string>} */
  const replaced = new Set();
  for (const [key, row] of rows) {
    const [old] = await connection.all('SELECT content FROM converge_files WHERE key = ?', toKey(key));
    if (old?.content) replaced.add(old.content);
    if (!row) {
      await connection.run('DELETE FROM converge_files WHERE key = ?', toKey(key));
      continue;
    }
    const { blob, hash } = row;
    if (blob) await writeContent(connection, hash, blob);
    const value = toText({ ...row, blob: blob && { size: blob.size } });
    await connection.run('REPLACE INTO converge_files VALUES (?, ?, ?)', toKey(key), value, blob ? hash : null);
  }
  for (const hash of replaced) {
    const users = await connection.all('SELECT 1 FROM converge_files WHERE content = ? LIMIT 1', hash);
    if (!users.length) await connection.run('DELETE FROM converge_pieces WHERE hash = ?', hash);
  }
}

/** @param {Connection} connection @param {string} hash @param {Content} content */
async function writeContent(connection, hash, content) {
  if ((await connection.all('SELECT 1 FROM converge_pieces WHERE hash = ? LIMIT 1', hash)).length) return;
  const isOwn = content instanceof StoredContent && content.connection === connection;
  const bytes = new Uint8Array(await (isOwn ? content.read() : content.arrayBuffer()));
  for (let start = 0; start < bytes.length; start += PIECE) {
    const piece = bytes.slice(start, start + PIECE);
    await connection.run('INSERT INTO converge_pieces VALUES (?, ?, ?)', hash, start / PIECE, piece);
  }
}
