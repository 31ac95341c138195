/** @import { Change, Confirmed, Contents, Head, Json, OnClose, Options, Storage, Write } from './types.js' */
import { demand } from './errors.js';
import { isSettled } from './queue.js';

const STORES = ['sync_metadata', 'sync_queue', 'local_data'];

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
export const result = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

/** Returns the head of a database that a user may open. @param {Head | undefined} head @param {string} device @param {string} [owner] @returns {Head} */
export function claimed(head, device, owner) {
  if (!head) return { device, owner, revision: 0, seq: 0, progress: { areas: [], lastSync: 0 } };
  if (!owner || owner === head.owner) return head;
  demand(!head.owner, `the database belongs to '${head.owner}'; sign out, or use another name`, 'wrong-user', Error);
  return { ...head, owner };
}

/** Refuses to wipe writes that only this device may have, and returns them. @param {Write[]} writes @param {boolean} force */
export function unsentOf(writes, force) {
  const unsent = writes.filter((write) => !isSettled(write));
  demand(
    force || !unsent.length,
    `${unsent.length} writes are unsent; sync first, or pass discardUnsent`,
    'unsent',
    Error,
  );
  return unsent;
}

/** Tells whether a file's row goes with its entity's state. A file that no node has yet stays. @param {Set<string>} purged @param {[string, Json]} entry */
export const isPurged = (purged, [key, row]) => purged.has(key.slice(0, key.indexOf('\0'))) && !row.isUnsent;

/**
 * Reads the rows of files. They share a store with the head, so attachments need no new version of the database, which
 * would close other tabs and lock out older clients.
 * @param {IDBObjectStore} metadata @returns {Promise<[string, Json][]>}
 */
async function readFiles(metadata, prefix = '') {
  const range = IDBKeyRange.bound(['file', prefix], ['file', `${prefix}\uffff`]);
  const [keys, rows] = await Promise.all([result(metadata.getAllKeys(range)), result(metadata.getAll(range))]);
  return keys.map((key, at) => [/** @type {[string, string]} */ (key)[1], rows[at]]);
}

/** The IndexedDB database that all tabs of a device share. @implements {Storage} */
export class Store {
  /** @type {IDBDatabase | undefined} */
  #database;

  /** @param {string} name @param {Options['durability']} [durability] */
  constructor(name, durability = 'strict') {
    this.name = name;
    this.durability = durability;
  }

  /** @param {string} device @param {string | undefined} owner @param {OnClose} onClose */
  async open(device, owner, onClose) {
    // Otherwise the browser may evict the queue. It may ask its user, so nothing waits for the answer.
    globalThis.navigator?.storage?.persist?.().catch(() => {});
    this.#database = await this.connect();
    this.#database.onversionchange = this.#database.onclose = onClose;
    await this.transact('readwrite', (head, metadata) => {
      const next = claimed(head, device, owner);
      if (next !== head) metadata.put(next, 'head');
    });
  }

  /** Accepts any version of the database: later ones only add indexes for lazy types. */
  connect() {
    const request = indexedDB.open(this.name);
    request.onupgradeneeded = () => STORES.map((store) => request.result.createObjectStore(store));
    return result(request);
  }

  /** @param {IDBObjectStore} data @param {Write[]} _writes @returns {Promise<Confirmed[]>} */
  readStates(data, _writes) {
    return result(data.getAll());
  }

  /** @param {IDBObjectStore} data @param {Change['states']} states @param {IDBObjectStore} _metadata @returns {Promise<unknown> | void} */
  writeStates(data, states, _metadata) {
    for (const [key, state] of states ?? []) state ? data.put(state, key) : data.delete(key);
  }

  /**
   * @template T @param {IDBTransactionMode} mode @param {(head: Head, ...stores: IDBObjectStore[]) => T | Promise<T>} work
   * @param {unknown} [isOnlyCopy] whether it stores what cannot be downloaded again, and so needs a flush
   */
  async transact(mode, work, isOnlyCopy) {
    const transaction = /** @type {IDBDatabase} */ (this.#database).transaction(STORES, mode, {
      durability: isOnlyCopy ? this.durability : 'relaxed',
    });
    const done = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error ?? new Error('the transaction was aborted'));
    });
    const worked = result(transaction.objectStore('sync_metadata').get('head')).then(async (head) => {
      try {
        return await work(head, ...STORES.map((name) => transaction.objectStore(name)));
      } catch (error) {
        try {
          transaction.abort();
        } catch {
          // It has ended already, and the first error says why.
        }
        throw error;
      }
    });
    return (await Promise.all([worked, done]))[0];
  }

  /** @param {string} [term] @param {number} [revision] @returns {Promise<Contents>} */
  load(term, revision) {
    return this.transact(term ? 'readwrite' : 'readonly', async (head, metadata, queue, data) => {
      demand(head, 'the user has signed out', 'closed', Error);
      if (term) metadata.put({ ...head, term }, 'head');
      if (head.revision === revision) return { head, writes: [], states: [] };
      const writes = await result(queue.getAll());
      return { head, writes, states: await this.readStates(data, writes) };
    });
  }

  /** @param {Change} change @param {string} [term] */
  commit({ added = [], writes, states, progress, files, purged }, term) {
    return this.transact(
      'readwrite',
      async (head, metadata, queue, data) => {
        demand(head, 'the user has signed out', 'closed', Error);
        demand(!term || term === head.term, 'another tab is the leader', 'superseded', Error);
        for (const write of added) queue.put(Object.assign(write, { seq: ++head.seq }), head.seq);
        for (const [seq, write] of writes ?? []) write ? queue.put(write, seq) : queue.delete(seq);
        for (const [key, row] of files ?? []) row ? metadata.put(row, ['file', key]) : metadata.delete(['file', key]);
        head.revision++;
        metadata.put({ ...head, progress: progress ?? head.progress }, 'head');
        await this.writeStates(data, states, metadata);
        const keys = new Set(purged);
        for (const entry of purged ? await readFiles(metadata) : []) {
          if (isPurged(keys, entry)) metadata.delete(['file', entry[0]]);
        }
        return head.revision;
      },
      added.length || writes?.size || files?.size,
    );
  }

  /** @param {string} prefix */
  files(prefix) {
    return this.transact('readonly', (_, metadata) => readFiles(metadata, prefix));
  }

  /** @param {boolean} force */
  async wipe(force) {
    // One transaction, so that another tab's write is either reported here or rejected there.
    const unsent = await this.transact(
      'readwrite',
      async (_, metadata, queue, data) => {
        const writes = unsentOf(await result(queue.getAll()), force);
        for (const store of [metadata, queue, data]) store.clear();
        return writes;
      },
      true,
    );
    // This closes all tabs. A frozen one may delay the deletion, but the database is empty already.
    await new Promise((done) =>
      Object.assign(indexedDB.deleteDatabase(this.name), { onsuccess: done, onblocked: done, onerror: done }),
    );
    return unsent;
  }

  close() {
    this.#database?.close();
  }
}
