/** @import { Files } from './files.js' */
/** @import { CopyRow, FileRow } from './files-types.js' */
/** @import { FileWorker } from './files-worker.js' */
/** @import { LazyStore } from './lazy-store.js' */
/** @import { Tab } from './tab.js' */
/** @import { Confirmed, Filter, Named } from './types.js' */
import { referencesOf, rowKeyOf } from './files-refs.js';
import { isEqual } from './json.js';
import { matches } from './query.js';
import { keyOf } from './queue.js';
import { backoffOf } from './settings.js';

const PAGE = 500;

/** Returns the files of a state if a filter covers it. @param {Confirmed} known @param {Filter[]} filters */
function wantedOf({ type, id, state }, filters) {
  /** @param {Filter} it */
  const covers = (it) =>
    it.type === type && (it.ids ? it.ids.includes(id) : id.startsWith(it.prefix ?? '') && matches(state, it.where));
  const sizes = referencesOf(state);
  return sizes.size && filters.some(covers) ? sizes : undefined;
}

/** @param {[string, FileRow][]} rows */
const bytesOf = (rows) => rows.reduce((sum, [, { isUnsent, blob }]) => sum + (isUnsent ? 0 : blob.size), 0);

/**
 * Returns the keys of the files to delete: unreferenced ones, and the least recently used beyond the limit. Unsent
 * files are never among them, and do not count.
 * @param {[string, FileRow][]} rows @param {number} limit @param {(row: FileRow) => boolean} isNeeded
 */
export function filesToEvict(rows, limit, isNeeded) {
  let kept = 0;
  return rows
    .filter(([, row]) => !row.isUnsent)
    .sort(([, a], [, b]) => b.used - a.used)
    .filter(([, row]) => {
      const stays = isNeeded(row) && kept + row.blob.size <= limit;
      if (stays) kept += row.blob.size;
      return !stays;
    })
    .map(([key]) => key);
}

/** Bounds the downloaded files, and fetches those of `want({ files: true })` while there is room. */
export class FileCache {
  /** @type {Map<string, { tries: number, notBefore: number }>} failed downloads, by the key of their row */
  #failures = new Map();
  /** @type {Map<string, Named & { seen: string, sizes?: Map<string, number> }>} the wanted files of lazy entities */
  #onDisk = new Map();
  /** @type {Filter[]} */
  #filters = [];
  #tab;
  #files;
  #worker;

  /** @param {Tab} tab @param {Files} files @param {FileWorker} worker */
  constructor(tab, files, worker) {
    this.#tab = tab;
    this.#files = files;
    this.#worker = worker;
  }

  /**
   * Returns the time until a failed download is due again.
   * @param {[string, FileRow][]} rows @param {Filter[]} filters @param {[string, CopyRow][]} copies
   */
  async run(rows, filters, copies) {
    const files = this.#files;
    /** @param {FileRow} row */
    const isNeeded = (row) => files.isReferenced(row) !== false || copies.some(([, { hash }]) => hash === row.hash);
    const evicted = new Set(filesToEvict(rows, files.limit, isNeeded));
    if (evicted.size) await this.#worker.change(new Map([...evicted].map((key) => [key, null])));
    const kept = rows.filter(([key]) => !evicted.has(key));
    // A download in advance evicts nothing; otherwise a subscription larger than the cache would never end.
    let room = files.limit - bytesOf(kept);
    let next = Infinity;
    const missing = await this.#wanted(filters);
    for (const [key] of kept) missing.delete(key);
    for (const key of this.#failures.keys()) if (!missing.has(key)) this.#failures.delete(key);
    for (const [key, { entity, hash, size }] of missing) {
      if (!this.#worker.isOnline()) break;
      if (size > room) continue;
      const failed = this.#failures.get(key) ?? { tries: 0, notBefore: 0 };
      if (failed.notBefore <= performance.now()) {
        const blob = await files.download(entity, hash, size).catch(() => undefined);
        const row = blob && (await files.cache(entity, hash, blob));
        if (row) {
          this.#worker.remember(key, row);
          room -= size;
          continue;
        }
        failed.notBefore = performance.now() + backoffOf(this.#tab.settings, ++failed.tries, Math.random());
        this.#failures.set(key, failed);
      }
      next = Math.min(next, failed.notBefore);
    }
    return next - performance.now();
  }

  /** @param {Filter[]} filters */
  async #wanted(filters) {
    /** @type {Map<string, { entity: Named, hash: string, size: number }>} */
    const wanted = new Map();
    /** @param {Named} known @param {Map<string, number> | undefined} sizes */
    const add = ({ type, id }, sizes) => {
      const entity = { type, id };
      for (const [hash, size] of sizes ?? []) wanted.set(rowKeyOf(entity, hash), { entity, hash, size });
    };
    if (!isEqual(filters, this.#filters)) this.#onDisk.clear();
    this.#filters = filters;
    if (!filters.length) return wanted;
    for (const known of this.#tab.mirror.states.values()) add(known, wantedOf(known, filters));
    await this.#readLazyStates(filters);
    for (const known of this.#onDisk.values()) add(known, known.sizes);
    return wanted;
  }

  /** Reads the states of lazy types that are only on disk and have changed. @param {Filter[]} filters */
  async #readLazyStates(filters) {
    const { leader, mirror, store } = this.#tab;
    if (!leader || !mirror.lazy) return;
    for (const [key, known] of this.#onDisk)
      if (leader.states.get(key)?.seen !== known.seen || !mirror.lazy.lacks(known)) this.#onDisk.delete(key);
    const unread = [...leader.states]
      .filter(([key, { type }]) => !this.#onDisk.has(key) && filters.some((it) => it.type === type))
      .flatMap(([, known]) => (mirror.lazy?.lacks(known) ? [known] : []));
    for (let start = 0; start < unread.length; start += PAGE) {
      const { states } = await /** @type {LazyStore} */ (store).read(unread.slice(start, start + PAGE));
      for (const known of states) {
        if (!known) continue;
        const { type, id, seen } = known;
        this.#onDisk.set(keyOf(known), { type, id, seen, sizes: wantedOf(known, filters) });
      }
    }
  }
}
