/** @import { Change, Confirmed, Head, Json, OnClose, Options, Storage, Write } from './types.js' */
import { demand } from './errors.js';
import { MemoryLocks, newChannelClass } from './memory-tabs.js';
import { claimed, isPurged, unsentOf } from './store.js';

class Database {
  /** @type {Head | undefined} */
  head;
  /** @type {Map<number, Write>} */
  writes = new Map();
  /** @type {Map<string, Confirmed>} */
  states = new Map();
  /** @type {Map<string, Json>} */
  files = new Map();
  /** @type {Map<MemoryStore, OnClose | undefined>} the open stores, each with the function that closes its client */
  users = new Map();
}

/** @type {WeakMap<MemoryStore, Database>} */
const databases = new WeakMap();

/**
 * An in-memory database for tests, and for clients that may lose their unsent writes. Only one client can use it at a time. Its contents outlive the
 * client, so the next client sees them as it would after a page reload.
 * @implements {Storage}
 */
export class MemoryStore {
  /** @type {string | undefined} set only for the tabs of a `MemoryDevice` */
  name;

  constructor() {
    databases.set(this, new Database());
  }

  get #database() {
    return /** @type {Database} */ (databases.get(this));
  }

  /** @param {string} device @param {string} [owner] @param {OnClose} [onClose] */
  async open(device, owner, onClose) {
    const database = this.#database;
    demand(!database.users.has(this), 'the store is in use by another client; close it first', 'in-use', Error);
    database.head = claimed(database.head, device, owner);
    database.users.set(this, onClose);
  }

  #openHead() {
    const { users, head } = this.#database;
    demand(users.has(this) && head, 'the client is closed', 'closed', Error);
    return head;
  }

  /** @param {string} [term] @param {number} [revision] */
  async load(term, revision) {
    const head = this.#openHead();
    if (term) head.term = term;
    const { writes, states } = head.revision === revision ? new Database() : this.#database;
    return structuredClone({ head, writes: [...writes.values()], states: [...states.values()] });
  }

  /** @param {Change} change @param {string} [term] */
  async commit(change, term) {
    const head = this.#openHead();
    const database = this.#database;
    demand(!term || term === head.term, 'another tab is the leader', 'superseded', Error);
    for (const write of change.added ?? []) write.seq = ++head.seq;
    const { added = [], writes, states, files, purged, progress = head.progress } = structuredClone(change);
    for (const write of added) database.writes.set(write.seq, write);
    apply(database.writes, writes);
    apply(database.states, states);
    apply(database.files, files);
    const keys = new Set(purged);
    for (const entry of purged ? database.files : []) if (isPurged(keys, entry)) database.files.delete(entry[0]);
    head.progress = progress;
    return ++head.revision;
  }

  /** @param {string} prefix */
  async files(prefix) {
    this.#openHead();
    const rows = [...this.#database.files].filter(([key]) => key.startsWith(prefix));
    return structuredClone(rows.sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** @param {boolean} force */
  async wipe(force) {
    const database = this.#database;
    const unsent = unsentOf([...database.writes.values()], force);
    database.head = undefined;
    for (const table of [database.writes, database.states, database.files]) table.clear();
    for (const [store, onClose] of database.users) if (store !== this) onClose?.({ newVersion: null });
    return unsent;
  }

  close() {
    this.#database.users.delete(this);
  }
}

/** @template K, V @param {Map<K, V>} table @param {Map<K, V | null>} [rows] */
function apply(table, rows) {
  for (const [key, row] of rows ?? []) row ? table.set(key, row) : table.delete(key);
}

/** A browser profile in memory, for tests of several tabs: its clients share a database and elect a leader. */
export class MemoryDevice {
  #database = new Database();
  #locks = new MemoryLocks();
  #Channel = newChannelClass();

  /**
   * Returns the options of `EdgeClient.open` for one more tab.
   * @returns {Required<Pick<Options, 'store' | 'locks' | 'BroadcastChannel'>>}
   */
  options() {
    const store = Object.assign(new MemoryStore(), { name: 'memory' });
    databases.set(store, this.#database);
    return { store, locks: this.#locks, BroadcastChannel: this.#Channel };
  }
}
