/** @import { Change, Contents, Head, Json, Storage, Write } from '../client/types.js' */
/** @import { Driver, Parameter, SqliteOptions, SyncDatabase } from './types.js' */
import { demand, demandNoMore } from '../client/errors.js';
import { claimed, isPurged, unsentOf } from '../client/store.js';
import { fromText, toText } from './codec.js';
import { Connection } from './connection.js';
import { contentOf, readFiles, writeFiles } from './files.js';

const FORMAT = 1;
const TABLES = {
  converge_head: 'format INTEGER PRIMARY KEY, value TEXT NOT NULL',
  converge_queue: 'key INTEGER PRIMARY KEY, value TEXT NOT NULL',
  converge_states: 'key TEXT PRIMARY KEY, value TEXT NOT NULL',
  converge_files: 'key TEXT PRIMARY KEY, value TEXT NOT NULL, content TEXT',
  converge_pieces: 'hash TEXT NOT NULL, number INTEGER NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY (hash, number)',
};

/** @param {Iterable<[Parameter, Json]>} rows @returns {[Parameter, string | null][]} */
const encoded = (rows) => Array.from(rows, ([key, row]) => [key, row ? toText(row) : null]);

/**
 * A device's database in SQLite, for Node.js, Electron and React Native. It locks its file, so only one client uses it
 * at a time, and closes the connection when that client closes.
 * @implements {Storage}
 */
export class SqliteStore {
  /** @readonly */
  refusesLazy = true;
  /** @type {Promise<void> | undefined} */
  whenClosed;
  #connection;
  #isStrict;
  #isTaken = false;

  /**
   * @param {SyncDatabase | Driver} database a `DatabaseSync` of `node:sqlite`, or a driver for another library
   * @param {SqliteOptions} options
   */
  constructor(database, { durability = 'strict', ...others } = {}) {
    const methods = 'prepare' in Object(database) ? ['prepare', 'close'] : ['run', 'all', 'close'];
    const isDatabase = methods.every((name) => typeof Object(database)[name] === 'function');
    demand(isDatabase, 'SqliteStore needs a DatabaseSync of node:sqlite, or a driver with run, all and close');
    demand(durability === 'strict' || durability === 'relaxed', "durability must be 'strict' or 'relaxed'");
    demandNoMore(others);
    this.#connection = new Connection(database);
    this.#isStrict = durability === 'strict';
  }

  /** @param {string} device @param {string} [owner] */
  async open(device, owner) {
    const connection = this.#connection;
    demand(!this.#isTaken, 'the store is in use by another client; close it first', 'in-use', Error);
    this.#isTaken = true;
    try {
      await connection.inTurn(async () => {
        await this.#configure();
        await this.#restrict();
        await connection.transact(() => this.#claim(device, owner));
      });
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async #configure() {
    const pragmas = [
      // Another connection keeps its lock until it closes, so waiting is pointless.
      'busy_timeout = 0',
      'locking_mode = EXCLUSIVE',
      'journal_mode = WAL',
      // Erased entities and those of a user who has signed out must not stay in free pages.
      'secure_delete = ON',
      `synchronous = ${this.#isStrict ? 'FULL' : 'NORMAL'}`,
      // On Apple's systems, an ordinary fsync does not reach the disk.
      `fullfsync = ${this.#isStrict ? 'ON' : 'OFF'}`,
    ];
    // The first four return their new value.
    for (const [at, pragma] of pragmas.entries()) await this.#connection[at < 4 ? 'all' : 'run'](`PRAGMA ${pragma}`);
  }

  /** Closes the files to other users on Node.js. The directory is the application's, and a phone's is private. */
  async #restrict() {
    const fs = globalThis.process?.getBuiltinModule?.('node:fs');
    const [{ file }] = fs ? await this.#connection.all('PRAGMA database_list') : [{}];
    for (const path of file ? [file, `${file}-wal`] : []) {
      // SQLite gives a new log the mode of its database. Some volumes have fixed modes.
      await fs.promises.chmod(path, 0o600).catch(() => {});
    }
  }

  /** @param {string} device @param {string} [owner] */
  async #claim(device, owner) {
    for (const [table, columns] of Object.entries(TABLES))
      await this.#connection.run(`CREATE TABLE IF NOT EXISTS ${table} (${columns})`);
    const head = await this.#storedHead();
    await this.#connection.run('CREATE INDEX IF NOT EXISTS converge_contents ON converge_files (content)');
    const next = claimed(head, device, owner);
    if (next !== head) await this.#putHead(next);
  }

  /** @returns {Promise<Head | undefined>} */
  async #storedHead() {
    const [row] = await this.#connection.all('SELECT format, value FROM converge_head');
    const why = `the SQLite database has format ${row?.format}, but this client reads ${FORMAT}; upgrade @converge/edge`;
    demand(!row || row.format === FORMAT, why, 'unsupported', Error);
    return row && fromText(row.value);
  }

  async #head() {
    const head = await this.#storedHead();
    demand(head, 'the user has signed out', 'closed', Error);
    return head;
  }

  /** @param {Head} head */
  #putHead(head) {
    return this.#connection.run('REPLACE INTO converge_head VALUES (?, ?)', FORMAT, toText(head));
  }

  /** @param {string} table */
  async #values(table) {
    return (await this.#connection.all(`SELECT value FROM ${table} ORDER BY key`)).map(({ value }) => fromText(value));
  }

  /** @param {string} [term] @param {number} [revision] @returns {Promise<Contents>} */
  load(term, revision) {
    return this.#connection.inTurn(async () => {
      const head = await this.#head();
      if (term) await this.#putHead({ ...head, term });
      if (head.revision === revision) return { head, writes: [], states: [] };
      return { head, writes: await this.#values('converge_queue'), states: await this.#values('converge_states') };
    });
  }

  /** @param {Change} change @param {string} [term] */
  commit(change, term) {
    const connection = this.#connection;
    return connection.inTurn(() => connection.transact(() => this.#apply(change, term)));
  }

  /** @param {Change} change @param {string} [term] */
  async #apply({ added = [], writes = new Map(), states = new Map(), progress, files, purged }, term) {
    const connection = this.#connection;
    const head = await this.#head();
    demand(!term || term === head.term, 'another client is the leader', 'superseded', Error);
    for (const write of added) write.seq = ++head.seq;
    await connection.put('converge_queue', encoded(added.map((write) => [write.seq, write])));
    await connection.put('converge_queue', encoded(writes));
    await connection.put('converge_states', encoded(states));
    if (files) await writeFiles(connection, files);
    if (purged?.length) {
      const keys = new Set(purged);
      const gone = (await readFiles(connection, '')).filter((entry) => isPurged(keys, entry));
      await writeFiles(connection, new Map(gone.map(([key]) => [key, null])));
    }
    await this.#putHead({ ...head, revision: head.revision + 1, progress: progress ?? head.progress });
    return head.revision + 1;
  }

  /** @param {string} prefix */
  files(prefix) {
    return this.#connection.inTurn(() => readFiles(this.#connection, prefix));
  }

  /** @param {Uint8Array} bytes */
  contentOf(bytes) {
    return contentOf(bytes);
  }

  /** @param {boolean} force @returns {Promise<Write[]>} */
  wipe(force) {
    const connection = this.#connection;
    return connection.inTurn(() =>
      connection.transact(async () => {
        const unsent = unsentOf(await this.#values('converge_queue'), force);
        for (const table of Object.keys(TABLES)) await connection.run(`DELETE FROM ${table}`);
        return unsent;
      }),
    );
  }

  /** Resolves when the file is free for another client. */
  close() {
    this.#isTaken = false;
    this.whenClosed = this.#connection.close();
    return this.whenClosed;
  }
}
