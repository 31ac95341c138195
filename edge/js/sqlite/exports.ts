// The types of the entry point `./sqlite`.
export * from './index.js';
export type { Driver, SqliteOptions, SyncDatabase } from './types.js';
