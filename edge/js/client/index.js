/** @import { Events, Filter, Json, JsonObject, Options, Query, Row, SetAside, Status, SyncResult, Write } from './types.js' */
/** @import { Opened } from './typed.js' */
import { Entity, SharedDocument, SharedList, SharedText, SharedValue } from './entities.js';
import { demand, demandNoMore, failure, guarded, storageFailure } from './errors.js';
import { deviceName, filter } from './frames.js';
import { isEqual, plain } from './json.js';
import { select } from './query.js';
import { lacksVerdict } from './queue.js';
import { isSameList, Snapshots } from './snapshots.js';
import { Store } from './store.js';
import { randomName, Tab } from './tab.js';

export { Entity, SharedDocument, SharedList, SharedText, SharedValue } from './entities.js';

/** @param {Options} options */
async function storeOf({ name = 'converge', store, durability }) {
  if (store) return store;
  if (!globalThis.location && !globalThis.indexedDB) return new (await import('./memory.js')).MemoryStore();
  const why = 'Converge needs IndexedDB and Web Locks, which browsers offer over HTTPS and on localhost';
  demand(globalThis.navigator?.locks && globalThis.indexedDB, why, 'unsupported', Error);
  return new Store(name, durability);
}

/** A device in a browser or on Node.js. Methods that take a listener return a function that removes it. */
export class EdgeClient {
  #tab;
  #snapshots = new Snapshots();
  /** @type {Status & { setAside: SetAside[], isLeader: boolean, lastSync: number } | undefined} */
  #status;

  /**
   * Opens the local database and starts to sync. Does not wait for a network.
   * @template [Documents=never] the fields of each document type, for a typed client
   * @param {Options & { documents?: [Documents] extends [never] ? string[] : NoInfer<keyof Documents>[] }} options
   * @returns {Promise<Opened<Documents>>}
   */
  static async open(options = {}) {
    const { device = `web-${randomName()}`, gateways, transport } = options;
    const areAddresses = gateways?.length && gateways.every((address) => /^https?:\/\/./.test(address));
    demand(
      gateways ? areAddresses : globalThis.location,
      'gateways are one or more addresses such as https://node-1:8551',
    );
    demand(transport !== 'websocket' || globalThis.WebSocket, 'this runtime has no WebSocket', 'unsupported', Error);
    deviceName(device, 'device');
    const tab = new Tab(await storeOf(options), options);
    await tab.start(device).catch((thrown) => {
      const error = storageFailure(thrown);
      // A store that another client uses is not this one's to close.
      if (error.code !== 'in-use') tab.close(error.message);
      throw error;
    });
    return /** @type {Opened<Documents>} */ (new EdgeClient(tab));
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

  /** Undoes `want`, and deletes the states once no watcher, write or other filter needs them. @param {Filter} wanted */
  leave(wanted) {
    return this.#filter('leave', wanted);
  }

  /** @param {string} method @param {Filter} given */
  async #filter(method, { type, ids, prefix = ids ? undefined : '', where }) {
    this.#tab.mirror.model(type);
    for (const id of ids ?? []) this.entity(type, id);
    demand(!(ids && where), "'where' goes with a prefix, not with ids");
    for (const path in where) demand(where[path] !== undefined, `'where' has no value for ${path}`);
    const wanted = filter(plain({ type, ids, prefix, where }));
    // Nodes refuse the whole `hello` beyond these limits.
    const all = [
      wanted,
      ...this.#tab.mirror.progress.areas.flatMap((it) => (isEqual(it.filter, wanted) ? [] : it.filter)),
    ];
    const fits = all.length <= 2000 && all.flatMap((it) => Object.values(it.where ?? {}).flat()).length <= 1000;
    demand(
      fits || ids || method === 'leave',
      'a device has at most 2,000 filters with 1,000 values',
      'too-large',
      RangeError,
    );
    if (ids?.length !== 0) await this.#call('filter', method, wanted);
  }

  /** Asks the leader once it knows of this tab's earlier writes. @type {Tab['call']} */
  #call = async (method, ...args) => {
    await Promise.allSettled([this.#tab.writer.saved]);
    return this.#tab.call(method, ...args);
  };

  /** Searches the entities on the device. Returns the same array until the result changes. @template [F=never] @param {Query} query @returns {Row<F>[]} */
  query(query) {
    const key = JSON.stringify(query, (_, value) => (typeof value === 'bigint' ? `${value}n` : value));
    return /** @type {Row<F>[]} */ (this.#snapshots.stable(key, select(this.#tab.mirror.all(query.type), query)));
  }

  /** Calls back with the result of a query, now and whenever it changes. @template [F=never] @param {Query} query @param {(views: Row<F>[]) => void} listener */
  watch(query, listener) {
    const run = () => /** @type {Row<F>[]} */ (select(this.#tab.mirror.all(query.type), query));
    let last = run();
    const stop = this.on('change', (types) => {
      const views = types.has(query.type) ? run() : last;
      if (isSameList(views, last)) return;
      last = views;
      listener([...views]);
    });
    guarded(() => listener([...last]));
    return stop;
  }

  /** @template {keyof Events} N @param {N} name @param {(detail: Events[N]) => void} listener @returns {() => void} */
  on(name, listener) {
    return this.#tab.on(name, /** @type {(detail: Json) => void} */ (listener));
  }

  /** Is the same object until something changes. */
  get status() {
    const { status, leader, mirror } = this.#tab;
    const now = { setAside: [], ...status, isLeader: !!leader, lastSync: mirror.progress.lastSync };
    if (!this.#status || !isEqual(now, this.#status)) this.#status = now;
    return this.#status;
  }

  /** Returns the stored writes of all tabs, oldest first. @returns {Readonly<Write>[]} */
  queue() {
    return this.#snapshots.stable('', this.#tab.mirror.queue.all());
  }

  /**
   * Waits until a node has applied or refused a write, or the one it was joined with. Rejects if the client stops or
   * is closed first, or the write leaves the queue.
   * @param {Write} write @returns {Promise<Write>}
   */
  verdict(write) {
    const { mirror } = this.#tab;
    return new Promise((resolve, reject) => {
      const check = () => {
        const { phase, code = 'closed', error = '' } = this.#tab.status;
        const now = mirror.queue.of(write).find(({ seq }) => seq >= write.seq);
        if (now && !lacksVerdict(now)) resolve(now);
        else if (phase === 'stopped') reject(failure(code, error));
        else if (!now && mirror.seq >= write.seq) reject(failure('not-queued', 'the write has left the queue'));
        else return;
        for (const stop of stops) stop();
      };
      const stops = [this.on('change', check), this.on('status', check)];
      check();
    });
  }

  /** Sends a refused write again. @param {Write} write */
  async retry(write) {
    await this.#call('settle', write.seq, true);
  }

  /** Forgets a refused write, or one whose type the nodes do not read. @param {Write} write */
  async drop(write) {
    await this.#call('settle', write.seq, false);
  }

  /** Settles the conflict of a write. @param {Write} write @param {string | JsonObject} choose `as-it-is`, a side, or a command in place of all sides */
  decide(write, choose) {
    demand(write.conflict, 'this write has no open conflict');
    return this.#tab.writer.write(write, { command: '~decide', conflict: write.conflict, choose });
  }

  /** Syncs all that was wanted or written before. The result has `code` and `error` if that did not get through. @returns {Promise<SyncResult>} */
  sync() {
    return this.#call('sync').catch((error) => {
      if (error.code === 'closed') throw error;
      return { uploaded: 0, downloaded: 0, conflicts: 0, refused: 0, code: error.code, error: error.message };
    });
  }

  /** Stops syncing in all tabs; writes are queued. */
  async pause() {
    await this.#tab.call('pause');
  }

  async resume() {
    await this.#tab.call('resume');
  }

  /** Goes on after `wrong-user`, and sends the queue in the new name. For a token that was replaced by one of another name. */
  async acceptNewUser() {
    await this.#tab.call('resume', true);
  }

  /**
   * Deletes the database and closes the clients of all tabs. Returns the writes that were not safe, and are lost.
   * With `ifSent`, rejects with `unsent` and deletes nothing if there are any.
   * @param {{ ifSent?: boolean }} options @returns {Promise<Write[]>}
   */
  async signOut({ ifSent, ...others } = {}) {
    const tab = this.#tab;
    demandNoMore(others);
    await Promise.allSettled([tab.writer.saved]);
    tab.closed.signal.throwIfAborted();
    const unsent = await tab.store.wipe(!ifSent).catch((error) => Promise.reject(storageFailure(error)));
    tab.close('the user has signed out');
    return unsent;
  }

  async close() {
    await Promise.allSettled([this.#tab.writer.saved]);
    this.#tab.close('the client is closed');
  }
}
