/** @import { Change, Contents, Head, Options } from './types.js' */

const STORES = ['sync_metadata', 'sync_queue', 'local_data'];

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
const result = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

/** The IndexedDB database that all tabs of a device share. */
export class Store {
  /** @param {string} name @param {string} device @param {Options['durability']} durability */
  static async open(name, device, durability = 'relaxed') {
    const request = indexedDB.open(name, 1);
    request.onupgradeneeded = () => {
      const [metadata] = STORES.map((store) => request.result.createObjectStore(store));
      metadata?.put({ device, revision: 0, seq: 0, progress: { areas: [], lastSync: 0 } }, 'head');
    };
    return new Store(await result(request), durability);
  }

  /** @param {IDBDatabase} database @param {Options['durability']} durability */
  constructor(database, durability) {
    this.database = database;
    this.durability = durability;
  }

  /** @template T @param {IDBTransactionMode} mode @param {(head: Head, ...stores: IDBObjectStore[]) => T | Promise<T>} work */
  async #transact(mode, work) {
    const transaction = this.database.transaction(STORES, mode, { durability: this.durability });
    const done = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error ?? new Error('the transaction was aborted'));
    });
    const worked = result(transaction.objectStore('sync_metadata').get('head')).then((head) => {
      try {
        return work(head, ...STORES.map((name) => transaction.objectStore(name)));
      } catch (error) {
        transaction.abort();
        throw error;
      }
    });
    return (await Promise.all([worked, done]))[0];
  }

  /** Reads everything. With a term, it also fences off earlier leaders. @param {string} [term] @returns {Promise<Contents>} */
  load(term) {
    return this.#transact(term ? 'readwrite' : 'readonly', async (head, metadata, queue, data) => {
      if (term) metadata.put({ ...head, term }, 'head');
      return { head, writes: await result(queue.getAll()), states: await result(data.getAll()) };
    });
  }

  /** Stores all of a change or nothing, numbers its added writes, and returns its revision. @param {Change} change @param {string} [term] */
  commit({ added = [], writes, states, progress }, term) {
    return this.#transact('readwrite', (head, metadata, queue, data) => {
      if (term && term !== head.term) throw new Error('another tab leads now');
      for (const write of added) queue.put(Object.assign(write, { seq: ++head.seq }), head.seq);
      for (const [seq, write] of writes ?? []) write ? queue.put(write, seq) : queue.delete(seq);
      for (const [key, state] of states ?? []) state ? data.put(state, key) : data.delete(key);
      head.revision++;
      metadata.put({ ...head, progress: progress ?? head.progress }, 'head');
      return head.revision;
    });
  }
}
