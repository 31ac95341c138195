export type Parameter = string | number | Uint8Array | null;

/** A connection to SQLite. The store makes one call at a time, and each may return a promise. */
export interface Driver {
  /** Runs a statement that returns no rows. Parameters are positional. */
  run(sql: string, parameters: Parameter[]): unknown;
  /** Returns the rows of a statement as objects, with each BLOB as a `Uint8Array`. */
  all(sql: string, parameters: Parameter[]): unknown[] | Promise<unknown[]>;
  close(): unknown;
}

/** The part of a `DatabaseSync` of `node:sqlite` that the store uses. `better-sqlite3` has the same. */
export interface SyncDatabase {
  prepare(sql: string): { run(...parameters: Parameter[]): unknown; all(...parameters: Parameter[]): unknown[] };
  close(): unknown;
}

export interface SqliteOptions {
  /** With the default, `strict`, writes survive a power failure. With `relaxed`, they survive a crash of the process. */
  durability?: 'relaxed' | 'strict';
}
