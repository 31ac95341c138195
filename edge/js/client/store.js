/** @import { Change, Contents, Head, Options, Storage, Write } from './types.js' */
import { demand } from './errors.js';

const STORES = ['sync_metadata', 'sync_queue', 'local_data'];

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
const result = (request) =>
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
  const unsent = writes.filter(({ status }) => status !== 'safe');
  demand(force || !unsent.length, `${unsent.length} writes are unsent; sync or drop them first`, 'unsent', Error);
  return unsent;
}

/** The IndexedDB database that all tabs of a device share. @implements {Storage} */
export class Store {
  /** @type {IDBDatabase | undefined} */
  #database;

  /** @param {string} name @param {Options['durability']} durability */
  constructor(name, durability = 'relaxed') {
    this.name = name;
    this.durability = durability;
  }

  /** @param {string} device @param {string | undefined} owner @param {() => void} onClose */
  async open(device, owner, onClose) {
    const request = indexedDB.open(this.name, 1);
    request.onupgradeneeded = () => STORES.map((store) => request.result.createObjectStore(store));
    this.#database = await result(request);
    this.#database.onversionchange = this.#database.onclose = onClose;
    await this.#transact('readwrite', (head, metadata) => {
      const next = claimed(head, device, owner);
      if (next !== head) metadata.put(next, 'head');
    });
  }

  /** @template T @param {IDBTransactionMode} mode @param {(head: Head, ...stores: IDBObjectStore[]) => T | Promise<T>} work */
  async #transact(mode, work) {
    const transaction = /** @type {IDBDatabase} */ (this.#database).transaction(STORES, mode, {
      durability: this.durability,
    });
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

  /** @param {string} [term] @returns {Promise<Contents>} */
  load(term) {
    return this.#transact(term ? 'readwrite' : 'readonly', async (head, metadata, queue, data) => {
      demand(head, 'the user has signed out', 'closed', Error);
      if (term) metadata.put({ ...head, term }, 'head');
      return { head, writes: await result(queue.getAll()), states: await result(data.getAll()) };
    });
  }

  /** @param {Change} change @param {string} [term] */
  commit({ added = [], writes, states, progress }, term) {
    return this.#transact('readwrite', (head, metadata, queue, data) => {
      demand(head, 'the user has signed out', 'closed', Error);
      demand(!term || term === head.term, 'another tab is the leader', 'superseded', Error);
      for (const write of added) queue.put(Object.assign(write, { seq: ++head.seq }), head.seq);
      for (const [seq, write] of writes ?? []) write ? queue.put(write, seq) : queue.delete(seq);
      for (const [key, state] of states ?? []) state ? data.put(state, key) : data.delete(key);
      head.revision++;
      metadata.put({ ...head, progress: progress ?? head.progress }, 'head');
      return head.revision;
    });
  }

  /** @param {boolean} force */
  async wipe(force) {
    // One transaction, so that another tab's write is either reported here or rejected there.
    const unsent = await this.#transact('readwrite', async (_, metadata, queue, data) => {
      const writes = unsentOf(await result(queue.getAll()), force);
      for (const store of [metadata, queue, data]) store.clear();
      return writes;
    });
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
