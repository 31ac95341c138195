/** @import { Stored } from './lazy-reader.js' */
/** @import { Change, Confirmed, Head, Named } from './types.js' */
/** @typedef {Record<string, string[][]>} Definitions the paths of each index of each lazy type */
/** @typedef {{ definitions: Definitions, terms: (string | undefined)[] }} Catalog */
import { demand } from './errors.js';
import { keysBy } from './index-keys.js';
import { isEqual, own } from './json.js';
import { INDEX, PAGE, Reader, storedKey } from './lazy-reader.js';
import { keyOf } from './queue.js';
import { result, Store } from './store.js';

const CATALOG = 'indexes';

/** @param {Stored} stored @returns {Confirmed} */
const withoutKeys = ({ keys: _, ...known }) => known;

/** @param {IDBObjectStore} data @param {Named} after */
async function readPage(data, after) {
  const range = IDBKeyRange.bound(keyOf(after), `${after.type}}`, true, true);
  return (await result(data.getAll(range, PAGE))).map(withoutKeys);
}

/**
 * A database whose lazy types are read on demand, through one multi-entry index over all their keys.
 *
 * Only the leader stores states, so its options define the indexes. The catalog records these definitions and the
 * terms in which all keys match them. After a term of a tab with other options, queries scan until a leader has
 * rewritten the keys.
 */
export class LazyStore extends Store {
  /** @type {Map<string, unknown>} has the keys of the lazy entities that the tab keeps in memory */
  residents = new Map();
  /** @type {Definitions} */
  #definitions = {};
  /** @type {Map<string, ReturnType<typeof keysBy>[]>} */
  #keysOf = new Map();
  /** True if the keys matched this tab's definitions when its term began. */
  #areKeysCurrent = false;
  /** @type {IDBDatabase | undefined} */
  #database;

  /** @param {Definitions} definitions */
  define(definitions) {
    this.#definitions = definitions;
    this.#keysOf = new Map(Object.entries(definitions).map(([type, indexes]) => [type, indexes.map(keysBy)]));
  }

  async connect() {
    this.#database = await this.#connectWithIndex();
    return this.#database;
  }

  async #connectWithIndex() {
    const database = await super.connect();
    if (database.transaction('local_data').objectStore('local_data').indexNames.contains(INDEX)) return database;
    database.close();
    const request = indexedDB.open(this.name, database.version + 1);
    request.onupgradeneeded = () =>
      request.transaction?.objectStore('local_data').createIndex(INDEX, 'keys', { multiEntry: true });
    return result(request);
  }

  /** @param {string} [term] @param {number} [revision] */
  async load(term, revision) {
    if (!term) return super.load(term, revision);
    // The new term is recorded first, so that queries keep their indexes during a change of leader.
    const previous = await this.transact('readwrite', async (head, metadata) => {
      if (!isEqual(definitionsOf(head, await result(metadata.get(CATALOG))), this.#definitions)) return undefined;
      metadata.put({ definitions: this.#definitions, terms: [head.term, term] }, CATALOG);
      return head;
    });
    const contents = await super.load(term, revision);
    this.#areKeysCurrent = !!previous && previous.term === contents.head.term;
    return contents;
  }

  /** Reads the states of other types, and of lazy entities that are resident. @param {IDBObjectStore} data */
  async readStates(data) {
    const starts = [...this.#keysOf.keys()].map((type) => `${type}|`).sort();
    // In the order of keys, '}' follows the separator '|'.
    const gaps = ['', ...starts.map((start) => `${start.slice(0, -1)}}`)].map((from, at) =>
      IDBKeyRange.bound(from, starts[at] ?? [], false, true),
    );
    const ranges = [...gaps, ...this.residents.keys()];
    return (await Promise.all(ranges.map((range) => result(data.getAll(range))))).flat().map(withoutKeys);
  }

  /**
   * The leader drops the contents of lazy states, so a row without `state` keeps the stored one. Such rows are
   * completed in place, for the tabs that receive the change.
   * @param {IDBObjectStore} data @param {Change['states']} states
   */
  async writeStates(data, states = new Map()) {
    const write = async (/** @type {[string, Confirmed | null]} */ [key, given]) => {
      if (!given) return data.delete(key);
      if ('state' in given || !this.#keysOf.has(given.type)) return data.put(this.#withKeys(given), key);
      const known = { ...given, state: (await result(data.get(key)))?.state };
      states.set(key, known);
      return data.put(this.#withKeys(known), key);
    };
    await Promise.all([...states].map(write));
  }

  /** @param {Confirmed} known @returns {Stored} */
  #withKeys(known) {
    const { type, id, state: value, time } = known;
    const indexes = this.#keysOf.get(type);
    if (!indexes || !time || !value || value.deleted) return known;
    const keys = indexes.flatMap((keysOf, index) => keysOf({ id, value }).map((key) => storedKey(type, index, key)));
    return { ...known, keys };
  }

  /** Returns the stored states of entities, and the revision that they belong to. @param {Named[]} entities */
  read(entities) {
    return this.transact('readonly', async (head, _metadata, _queue, data) => {
      demand(head, 'the user has signed out', 'closed', Error);
      const rows = await Promise.all(entities.map((entity) => result(data.get(keyOf(entity)))));
      return { revision: head.revision, states: rows.map((row) => (row ? withoutKeys(row) : undefined)) };
    });
  }

  /** Returns the next states of a type, and the id to continue after if there may be more. @param {string} type @param {string} after */
  page(type, after) {
    return this.transact('readonly', async (head, _metadata, _queue, data) => {
      demand(head, 'the user has signed out', 'closed', Error);
      const states = await readPage(data, { type, id: after });
      return { revision: head.revision, states, last: states[PAGE - 1]?.id };
    });
  }

  /**
   * Passes all states of lazy types to a new leader, and rewrites their keys if these are outdated.
   * @param {string} term @param {AbortSignal} signal @param {(known: Confirmed) => void} take
   */
  async survey(term, signal, take) {
    const rebuilds = !this.#areKeysCurrent;
    /** @template T @param {(metadata: IDBObjectStore, data: IDBObjectStore) => T | Promise<T>} work */
    const asLeader = (work) =>
      this.transact(rebuilds ? 'readwrite' : 'readonly', (head, metadata, _, data) => {
        demand(head?.term === term && !signal.aborted, 'another tab is the leader', 'superseded', Error);
        return work(metadata, data);
      });
    if (rebuilds) await asLeader((metadata) => metadata.delete(CATALOG));
    for (const type of this.#keysOf.keys()) {
      /** @type {Named | undefined} */
      let last = { type, id: '' };
      while (last) {
        const after = last;
        /** @type {Confirmed[]} */
        const page = await asLeader(async (_, data) => {
          const states = await readPage(data, after);
          if (rebuilds) for (const known of states) data.put(this.#withKeys(known), keyOf(known));
          return states;
        });
        for (const known of page) take(known);
        last = page[PAGE - 1];
      }
    }
    if (rebuilds) await asLeader((it) => it.put({ definitions: this.#definitions, terms: [term] }, CATALOG));
  }

  /**
   * Runs a query in one transaction. To save round trips, it starts with this tab's indexes while the catalog is read,
   * and runs again if the stored keys turn out to be others. Also returns the revision that it has read.
   * @template T @param {string} type @param {(reader: Reader) => Promise<T>} work
   */
  async query(type, work) {
    const transaction = /** @type {IDBDatabase} */ (this.#database).transaction(['sync_metadata', 'local_data']);
    const [metadata, data] = [transaction.objectStore('sync_metadata'), transaction.objectStore('local_data')];
    const assumed = own(this.#definitions, type);
    const [head, catalog, found] = await Promise.all([
      result(metadata.get('head')),
      result(metadata.get(CATALOG)),
      work(new Reader(data, type, assumed)),
    ]);
    demand(head, 'the user has signed out', 'closed', Error);
    const usable = own(definitionsOf(head, catalog), type) ?? [];
    return {
      revision: /** @type {number} */ (head.revision),
      found: isEqual(usable, assumed) ? found : await work(new Reader(data, type, usable)),
    };
  }
}

/** Returns the definitions that the stored keys match, if any. @param {Head | undefined} head @param {Catalog} [catalog] */
const definitionsOf = (head, catalog) => (head && catalog?.terms.includes(head.term) ? catalog.definitions : undefined);
