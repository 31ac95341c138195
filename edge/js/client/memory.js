// The client loads this module only where there is no IndexedDB.
/** @import { Change, Confirmed, Head, Storage, Write } from './types.js' */
import { demand } from './errors.js';
import { claimed, unsentOf } from './store.js';

/**
 * An in-memory database for Node.js and for tests. Only one client can use it at a time. Its contents outlive the
 * client, so the next client sees them as it would after a page reload.
 * @implements {Storage}
 */
export class MemoryStore {
  /** @type {Head | undefined} */
  #head;
  /** @type {Map<number, Write>} */
  #writes = new Map();
  /** @type {Map<string, Confirmed>} */
  #states = new Map();
  #isOpen = false;

  /** @param {string} device @param {string} [owner] */
  async open(device, owner) {
    demand(!this.#isOpen, 'the store is in use by another client; close it first', 'in-use', Error);
    this.#head = claimed(this.#head, device, owner);
    this.#isOpen = true;
  }

  #openHead() {
    demand(this.#isOpen && this.#head, 'the client is closed', 'closed', Error);
    return this.#head;
  }

  async load() {
    const [writes, states] = [[...this.#writes.values()], [...this.#states.values()]];
    return structuredClone({ head: this.#openHead(), writes, states });
  }

  /** @param {Change} change */
  async commit(change) {
    const head = this.#openHead();
    for (const write of change.added ?? []) write.seq = ++head.seq;
    const { added = [], writes, states, progress = head.progress } = structuredClone(change);
    for (const write of added) this.#writes.set(write.seq, write);
    for (const [seq, write] of writes ?? []) write ? this.#writes.set(seq, write) : this.#writes.delete(seq);
    for (const [key, state] of states ?? []) state ? this.#states.set(key, state) : this.#states.delete(key);
    head.progress = progress;
    return ++head.revision;
  }

  /** @param {boolean} force */
  async wipe(force) {
    const unsent = unsentOf([...this.#writes.values()], force);
    this.#head = undefined;
    this.#writes.clear();
    this.#states.clear();
    return unsent;
  }

  close() {
    this.#isOpen = false;
  }
}
