// The runtime on which a suite runs its clients. CONVERGE_RUNTIME is `memory`, `sqlite` for node:sqlite, or `phone`
// for `@converge/edge/expo` with the globals of React Native.
/** @import { Json, Platform, Storage } from '../client/types.js' */
import assert from 'node:assert/strict';

export const RUNTIME = process.env.CONVERGE_RUNTIME ?? 'memory';
assert.match(RUNTIME, /^(memory|sqlite|phone)$/);

if (RUNTIME === 'phone') await Promise.all([import('./phone/resolve.js'), import('./phone/globals.js')]);
const phone = RUNTIME === 'phone' ? await import('../expo/index.js') : undefined;
const sqlite = RUNTIME === 'memory' ? undefined : await import('./sqlite.js');

/** @type {Platform | undefined} */
export const platform = phone?.platform;

/**
 * Returns a store in a new file, which each client opens anew, or nothing for the runtime `memory`.
 * @returns {Storage | undefined}
 */
export function newDurableStore() {
  if (!sqlite) return undefined;
  const file = sqlite.newFile();
  /** @type {Json} */
  let current;
  /** @param {string} device @param {string} [owner] */
  async function open(device, owner) {
    current = phone ? (await phone.expo(file, { durability: 'relaxed' })).store : sqlite?.openSqlite(file);
    await current.open(device, owner);
  }
  const methods = ['load', 'files', 'contentOf', 'commit', 'wipe', 'close'];
  const forwarded = methods.map((name) => [name, (/** @type {Json[]} */ ...args) => current[name](...args)]);
  return {
    ...Object.fromEntries(forwarded),
    open,
    get whenClosed() {
      return current?.whenClosed;
    },
  };
}
