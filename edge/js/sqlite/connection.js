/** @import { CodedError, Json } from '../client/types.js' */
/** @import { Driver, Parameter, SyncDatabase } from './types.js' */
import { failure } from '../client/errors.js';

/** An asynchronous driver pays for each statement. Old versions of SQLite take at most 999 parameters. */
const ROWS_PER_STATEMENT = 100;

/** @param {SyncDatabase} database @returns {Driver} */
function driverOf(database) {
  /** @type {Map<string, ReturnType<SyncDatabase['prepare']>>} */
  const statements = new Map();
  /** @param {string} sql */
  const prepared = (sql) => {
    const statement = statements.get(sql) ?? database.prepare(sql);
    statements.set(sql, statement);
    return statement;
  };
  return {
    run: (sql, parameters) => prepared(sql).run(...parameters),
    all: (sql, parameters) => prepared(sql).all(...parameters),
    close: () => database.close(),
  };
}

/** Each driver has codes of its own, but all pass on the messages of SQLite. @param {Json} cause @returns {CodedError} */
function translated(cause) {
  const message = String(cause?.message ?? cause);
  const error = /database is locked/.test(message)
    ? failure('in-use', 'the SQLite database is in use by another client or program; close that first')
    : failure(/disk is full/.test(message) ? 'storage-full' : 'storage-failed', `SQLite: ${message}`);
  return Object.assign(error, { cause });
}

/** Runs the tasks of a store one at a time, in the order of their calls. */
export class Connection {
  /** @type {Promise<unknown>} */
  #last = Promise.resolve();
  /** @type {Promise<void> | undefined} */
  #closing;
  #driver;

  /** @param {Driver | SyncDatabase} database */
  constructor(database) {
    this.#driver = 'prepare' in database ? driverOf(database) : database;
  }

  /** @template T @param {() => Promise<T>} task @returns {Promise<T>} */
  inTurn(task) {
    if (this.#closing) return Promise.reject(failure('closed', 'the SqliteStore is closed; create a new one'));
    const result = this.#last.then(task);
    this.#last = result.catch(() => {});
    return result;
  }

  /** Runs a task atomically. Call this within a turn. @template T @param {() => Promise<T>} task */
  async transact(task) {
    await this.run('BEGIN IMMEDIATE');
    try {
      const result = await task();
      await this.run('COMMIT');
      return result;
    } catch (error) {
      // After some errors, such as a full disk, SQLite has rolled back already.
      await this.run('ROLLBACK').catch(() => {});
      throw error;
    }
  }

  /** @param {string} sql @param {Parameter[]} parameters */
  async run(sql, ...parameters) {
    try {
      await this.#driver.run(sql, parameters);
    } catch (error) {
      throw translated(error);
    }
  }

  /** @param {string} sql @param {Parameter[]} parameters @returns {Promise<Json[]>} */
  async all(sql, ...parameters) {
    try {
      return await this.#driver.all(sql, parameters);
    } catch (error) {
      throw translated(error);
    }
  }

  /**
   * Changes a table whose columns are `key` and `value`.
   * @param {string} table @param {[Parameter, string | null][]} rows a value of null deletes its row
   */
  async put(table, rows) {
    for (let start = 0; start < rows.length; start += ROWS_PER_STATEMENT) {
      const some = rows.slice(start, start + ROWS_PER_STATEMENT);
      const kept = some.filter(([, value]) => value !== null);
      const gone = some.filter(([, value]) => value === null).map(([key]) => key);
      if (kept.length) await this.run(`REPLACE INTO ${table} VALUES ${kept.map(() => '(?, ?)')}`, ...kept.flat());
      if (gone.length) await this.run(`DELETE FROM ${table} WHERE key IN (${gone.map(() => '?')})`, ...gone);
    }
  }

  /** Closes the database after the tasks that were given so far. Their commits hold even if closing fails. */
  close() {
    this.#closing ??= this.inTurn(async () => void (await this.#driver.close())).catch(() => {});
    return this.#closing;
  }
}
