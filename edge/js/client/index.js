/** @import { Events, Filter, Json, JsonObject, Options, Query, SyncResult, View, Write } from './types.js' */
import { Entity, SharedDocument, SharedList, SharedText, SharedValue } from './entities.js';
import { deviceName, filter } from './frames.js';
import { parse, stringify } from './json.js';
import { DEFAULTS } from './machine.js';
import { select } from './query.js';
import { lacksVerdict } from './queue.js';
import { Store } from './store.js';
import { randomName, Tab } from './tab.js';

/** A device in a browser. Methods that take a listener return a function that removes it. */
export class EdgeClient {
  #tab;

  /** Opens the local database and starts to sync. Does not wait for a network. @param {Options} options */
  static async open(options = {}) {
    if (!globalThis.navigator?.locks || !globalThis.indexedDB) {
      throw new Error('Converge needs IndexedDB and Web Locks, which browsers offer over HTTPS and on localhost');
    }
    const { name = 'converge', device = `web-${randomName()}`, gateways, settings = {} } = options;
    if (gateways && !(gateways.length && gateways.every((address) => /^https?:\/\/./.test(address)))) {
      throw new TypeError('gateways are one or more addresses such as https://node-1:8551');
    }
    for (const [key, value] of Object.entries(settings)) {
      const least = ['debounce', 'poll', 'keepSynced'].includes(key) ? 0 : 1;
      const isValid = key === 'jitter' ? value >= 0 && value < 1 : value === (value | 0) && value >= least;
      if (!(key in DEFAULTS && isValid))
        throw new RangeError(`the setting ${key}: ${value} is unknown or out of range`);
    }
    const tab = new Tab(await Store.open(name, deviceName(device, 'device'), options.durability), options);
    await tab.start();
    return new EdgeClient(tab);
  }

  /** @private @param {Tab} tab */
  constructor(tab) {
    this.#tab = tab;
    this.device = tab.self.device;
    this.run = tab.self.run;
  }

  /** @template [T=Json] @param {string} type @param {string} id @returns {Entity<T>} */
  entity(type, id) {
    return new Entity(this.#tab, type, id);
  }

  /** @template {JsonObject} [F=JsonObject] @param {string} type @param {string} id @returns {SharedDocument<F>} */
  document(type, id) {
    return new SharedDocument(this.#tab, type, id);
  }

  /** @param {string} id */
  value(id) {
    return new SharedValue(this.#tab, 'value', id);
  }

  /** @param {string} id */
  text(id) {
    return new SharedText(this.#tab, 'text', id);
  }

  /** @template [E=Json] @param {string} id @returns {SharedList<E>} */
  list(id) {
    return new SharedList(this.#tab, 'list', id);
  }

  /** Keeps these entities on the device, also after a restart. @param {Filter} wanted */
  want(wanted) {
    return this.#filter('want', wanted);
  }

  /** Undoes `want`, and deletes the states that nothing else needs. @param {Filter} wanted */
  leave(wanted) {
    return this.#filter('leave', wanted);
  }

  /** @param {string} method @param {Filter} given */
  async #filter(method, { type, ids, prefix = ids ? undefined : '', where }) {
    this.#tab.mirror.model(type);
    for (const id of ids ?? []) this.entity(type, id);
    if (ids && where) throw new TypeError("'where' goes with a prefix, not with ids");
    if (ids?.length !== 0)
      await this.#tab.call('filter', method, parse(stringify(filter({ type, ids, prefix, where }))));
  }

  /** Searches the entities on the device. @param {Query} query */
  query(query) {
    return select(this.#tab.mirror.all(query.type), query);
  }

  /** Calls back with the result of a query, now and whenever it changes. @param {Query} query @param {(views: View[]) => void} listener */
  watch(query, listener) {
    let last = this.query(query);
    listener([...last]);
    return this.on('change', (types) => {
      const views = types.has(query.type) ? this.query(query) : last;
      if (views.length === last.length && views.every((view, index) => view === last[index])) return;
      last = views;
      listener([...views]);
    });
  }

  /** @template {keyof Events} N @param {N} name @param {(detail: Events[N]) => void} listener */
  on(name, listener) {
    return this.#tab.on(name, listener);
  }

  get status() {
    return { ...this.#tab.status, isLeader: !!this.#tab.leader, lastSync: this.#tab.mirror.lastSync };
  }

  /** Returns the stored writes of all tabs, oldest first. @returns {Readonly<Write>[]} */
  queue() {
    return this.#tab.mirror.queue.all();
  }

  /** Waits until a node has applied or refused a write, or the one it was joined with. @param {Write} write @returns {Promise<Write>} */
  verdict(write) {
    return new Promise((resolve) => {
      const check = () => {
        const now = this.#tab.mirror.queue.of(write).find(({ seq }) => seq >= write.seq);
        if (!now || lacksVerdict(now)) return;
        stop();
        resolve(now);
      };
      const stop = this.on('change', check);
      check();
    });
  }

  /** Sends a refused write again. @param {Write} write */
  async retry(write) {
    await this.#tab.call('settle', write.seq, true);
  }

  /** Forgets a refused write. @param {Write} write */
  async drop(write) {
    await this.#tab.call('settle', write.seq, false);
  }

  /** Settles the conflict of a write. @param {Write} write @param {string | JsonObject} choose `as-it-is`, a side, or a command in place of all sides */
  decide(write, choose) {
    if (!write.conflict) throw new TypeError('this write has no open conflict');
    return this.#tab.write(write, { command: '~decide', conflict: write.conflict, choose });
  }

  /** Syncs now. The result has `error` if that did not get through. @returns {Promise<SyncResult>} */
  async sync() {
    await Promise.allSettled([this.#tab.saved]);
    return this.#tab.call('sync');
  }

  /** Stops syncing in all tabs; writes are queued. */
  async pause() {
    await this.#tab.call('pause');
  }

  async resume() {
    await this.#tab.call('resume');
  }

  async close() {
    await Promise.allSettled([this.#tab.saved]);
    this.#tab.close('the client is closed');
  }
}
