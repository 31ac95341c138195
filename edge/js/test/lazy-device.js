// Devices with a lazy type, on an implementation of IndexedDB for Node.js.
/** @import { TestContext } from 'node:test' */
/** @import { LazyStore } from '../client/lazy-store.js' */
/** @import { JsonObject, Options, Query, View } from '../client/types.js' */
import 'fake-indexeddb/auto';
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { EdgeClient } from '../client/index.js';
import { MemoryDevice } from '../client/memory.js';
import { LIMIT } from './node.js';
import { PAUSED, tabOf } from './query-history.js';

const BY_DUE = { job: [['fields.state', 'fields.due']] };
/** @type {Query} */
export const LIST = { type: 'job', where: { 'fields.state': 'open' }, orderBy: 'fields.due', limit: 3 };

/** Returns a function that opens tabs of one new device. @param {TestContext} t */
export function newDevice(t) {
  const { locks, BroadcastChannel } = new MemoryDevice().options();
  const name = randomUUID();
  return async (/** @type {Options} */ options = {}) => {
    const shared = { ...PAUSED, name, locks, BroadcastChannel, lazy: ['job'], indexes: BY_DUE };
    const client = await EdgeClient.open({ ...shared, ...options });
    t.after(() => client.close());
    // Only the leader answers, once it has brought the indexes up to date.
    if (!options.locks) await client.pause();
    return client;
  };
}

/** @param {() => unknown} look @param {unknown} expected */
export async function eventually(look, expected) {
  for (const end = Date.now() + LIMIT; !isDeepStrictEqual(look(), expected) && Date.now() < end;) await setImmediate();
  assert.deepEqual(look(), expected);
}

/** @param {number} length @returns {[string, JsonObject][]} */
export const jobs = (length) => Array.from({ length }, (_, n) => [`${n}`, { state: n % 2 ? 'open' : 'done', due: n }]);
/** @param {View[]} rows */
export const idsOf = (rows) => rows.map(({ id }) => id).join(' ');

/** Queries until a preloaded type is answered without the disk. @param {TestContext} t @param {EdgeClient} client */
export async function preloaded(t, client, type = 'job') {
  const { mock } = t.mock.method(/** @type {LazyStore} */ (tabOf(client).store), 'query');
  for (const end = Date.now() + LIMIT; Date.now() < end;) {
    mock.resetCalls();
    await client.find({ type, limit: 1 });
    if (!mock.callCount()) return mock.restore();
  }
  assert.fail(`${type} was not preloaded`);
}
