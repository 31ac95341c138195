/** @import { Events, Filter, Json, JsonObject, Options, Query, Row, SetAside, SyncResult, Write } from './types.js' */
/** @import { FileUpload } from './types.js' */
/** @import { Batch, DocumentsOf, Opened, Schemas } from './typed.js' */
import { writeBatch } from './batch.js';
import { Entity, SharedDocument, SharedList, SharedText, SharedValue } from './entities.js';
import { demand, demandNoMore, failure, guarded, storageFailure } from './errors.js';
import { once } from './events.js';
import { deviceName, filter } from './frames.js';
import { isEqual, isObject, plain, stringify } from './json.js';
import { moment } from './leader.js';
import { includes, planOf } from './query.js';
import { commandOf, isOnTop, lacksVerdict, newWrite } from './queue.js';
import { isSameList, Snapshots } from './snapshots.js';
import { Store } from './store.js';
import { randomName, Tab, tabs } from './tab.js';

export { Entity, SharedDocument, SharedList, SharedText, SharedValue } from './entities.js';

/** @param {Options} options */
async function storeOf({ name = 'converge', store, durability, lazy, locks }) {
  if (store) return store;
  demand(
    globalThis.location ?? globalThis.indexedDB,
    'store is required outside a browser; pass a SqliteStore, or in tests a MemoryStore',
  );
  const why = 'IndexedDB and Web Locks are required; use HTTPS or localhost';
  demand((locks ?? globalThis.navigator?.locks) && globalThis.indexedDB, why, 'unsupported', Error);
  return new (lazy?.length ? (await import('./lazy.js')).LazyStore : Store)(name, durability);
}

/** Returns the part that explains the outcome of a batch, or else one that had an effect. @param {Write[]} parts */
const decisiveOf = (parts) =>
  parts.find((it) => it.conflict || !/^(batch|no-effect|)$/.test(it.rule ?? '')) ?? parts.find((it) => it.place);

/**
 * An offline-first client for browsers, Node.js and React Native.
 * Methods that accept a listener return a function that removes it.
 */
export class EdgeClient {
  #tab;
  #snapshots = new Snapshots();
  /** @type {Events['status'] & { setAside: SetAside[], isLeader: boolean, lastSync: number } | undefined} */
  #status;

  /**
   * Opens the local database and starts syncing. Does not wait for a connection.
   * @template [Documents=never] the fields of each document type, for a typed client
   * @overload
   * @param {Options & { documents?: [Documents] extends [never] ? string[] : NoInfer<keyof Documents>[] }} [options]
   * @returns {Promise<Opened<Documents>>}
   */
  /**
   * Opens a client that validates documents with a Standard Schema for each type, and infers their types from it.
   * @template {Schemas} S
   * @overload
   * @param {Omit<Options, 'documents'> & { documents: S }} options
   * @returns {Promise<Opened<DocumentsOf<S>>>}
   */
  /** @param {Json} given @returns {Promise<unknown>} */
  static async open(given = {}) {
    const schemas = isObject(given.documents) && given.documents;
    /** @type {Options} */
    const options = schemas ? { ...given, documents: Object.keys(schemas) } : given;
    const hasCrypto = options.platform ?? globalThis.crypto;
    demand(hasCrypto, 'Web Crypto is missing; in React Native, pass the options of expo()', 'unsupported', Error);
    const { device = `web-${randomName(options.platform)}`, gateways, transport } = options;
    const areAddresses = gateways?.length && gateways.every((address) => /^https?:\/\/./.test(address));
    demand(
      gateways ? areAddresses : globalThis.location,
      'gateways must be one or more URLs such as https://node-1:8551',
    );
    const hasSockets = options.WebSocket ?? globalThis.WebSocket;
    demand(transport !== 'websocket' || hasSockets, 'WebSocket is not supported', 'unsupported', Error);
    deviceName(device, 'device');
    const tab = new Tab(await storeOf(options), options);
    if (schemas) (await import('./schemas.js')).addSchemas(tab.mirror, schemas);
    if (options.indexes) (await import('./indexes.js')).addIndexes(tab.mirror, options.indexes);
    if (options.finality) (await import('./finality.js')).addFinality(tab.mirror);
    if (options.lazy?.length) (await import('./lazy.js')).addLazyTypes(tab);
    await tab.start(device).catch((thrown) => {
      const error = storageFailure(thrown);
      // A store that another client uses is not this one's to close.
      if (error.code !== 'in-use') tab.close(error.message);
      throw error;
    });
    return new EdgeClient(tab);
  }

  /** @private @param {Tab} tab */
  constructor(tab) {
    this.#tab = tab;
    tabs.set(this, tab);
    this.device = tab.self.device;
    this.run = tab.self.run;
  }

  /**
   * Returns a handle to an entity of any type.
   * @template [T=Json] @param {string} type @param {string} id @returns {Entity<T>}
   */
  entity(type, id) {
    return new Entity(this.#tab, type, id);
  }

  /**
   * Returns a handle to a document.
   * @template {JsonObject} [F=JsonObject] @param {string} type @param {string} id @returns {SharedDocument<F>}
   */
  document(type, id) {
    return new SharedDocument(this.#tab, type, id);
  }

  /** Returns a handle to a CRDT value, such as a counter or a set. @param {string} id */
  value(id) {
    return new SharedValue(this.#tab, 'value', id);
  }

  /** Returns a handle to a collaborative text. @param {string} id */
  text(id) {
    return new SharedText(this.#tab, 'text', id);
  }

  /** Returns a handle to a collaborative list. @template [E=Json] @param {string} id @returns {SharedList<E>} */
  list(id) {
    return new SharedList(this.#tab, 'list', id);
  }

  /**
   * Writes to up to 100 entities, with one command each, so that all commands take effect or none. `build` gives them to
   * the handles of its argument, and may be asynchronous. Resolves when the batch is stored, with its first part, which
   * stands for the batch in `verdict`, `retry`, `drop` and `after`. If a command is invalid, rejects and writes nothing.
   * @param {(batch: Batch) => unknown} build @returns {Promise<Write>}
   */
  batch(build) {
    return writeBatch(this, this.#tab, build);
  }

  /**
   * Subscribes to the entities that match a filter. The subscription persists across restarts.
   * @param {Filter} wanted
   */
  want(wanted) {
    return this.#filter('want', wanted);
  }

  /**
   * Cancels a subscription created with `want`. Local states are deleted once no watcher, write or other filter needs
   * them.
   * @param {Filter} wanted
   */
  leave(wanted) {
    return this.#filter('leave', wanted);
  }

  /** @param {string} method @param {Filter} given */
  async #filter(method, { type, ids, prefix = ids ? undefined : '', where, files }) {
    this.#tab.mirror.model(type);
    for (const id of ids ?? []) this.entity(type, id);
    demand(!(ids && where), "'where' must be omitted with ids");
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
      'a device must have at most 2,000 filters with 1,000 values',
      'too-large',
      RangeError,
    );
    if (ids?.length !== 0) await this.#call('filter', method, wanted);
    if (files || (method === 'leave' && (await this.#tab.store.files?.('\0'))?.length))
      await (await this.#tab.files()).want(wanted, method === 'want');
  }

  /** Asks the leader once it knows of this tab's earlier writes. @type {Tab['call']} */
  #call = async (method, ...args) => {
    await Promise.allSettled([this.#tab.writer.saved]);
    return this.#tab.call(method, ...args);
  };

  /**
   * Runs a query against the local entities. Returns the same array instance until the result changes.
   * @template [F=never] @param {Query} query @returns {Row<F>[]}
   */
  query(query) {
    const plan = planOf(query);
    return /** @type {Row<F>[]} */ (this.#snapshots.stable(plan.key, this.#table(plan.type).query(plan)));
  }

  /** Counts the local entities that match a query, ignoring `offset` and `limit`. @param {Query} query */
  count(query) {
    return this.#table(query.type).count(planOf(query));
  }

  /** @param {string} type */
  #table(type) {
    demand(!this.#tab.options.lazy?.includes(type), `type '${type}' is lazy; use find or findCount`, 'lazy-type');
    return this.#tab.mirror.table(type);
  }

  /**
   * Runs a query asynchronously. Unlike `query`, this also works for lazy types.
   * @template [F=never] @param {Query} query @returns {Promise<Row<F>[]>}
   */
  async find(query) {
    return /** @type {Promise<Row<F>[]>} */ (this.#source(query.type).query(planOf(query)));
  }

  /** Counts asynchronously. Unlike `count`, this also works for lazy types. @param {Query} query */
  async findCount(query) {
    return this.#source(query.type).count(planOf(query));
  }

  /** @param {string} type */
  #source(type) {
    const { mirror } = this.#tab;
    return mirror.lazy?.has(type) ? mirror.lazy : mirror.table(type);
  }

  /**
   * Tells whether a subscription that includes all matches of a query has loaded, for all of the user's groups. Until
   * then, an empty result does not mean that nothing matches. A `change` event follows each change of the answer.
   * @param {Query} query
   */
  isComplete(query) {
    const plan = planOf(query);
    return this.#tab.mirror.hasListed((filter) => includes(filter, plan));
  }

  /**
   * Calls the listener with the result of a query, immediately and whenever the result changes. For a lazy type,
   * the calls are asynchronous.
   * @template [F=never] @param {Query} query @param {(views: Row<F>[]) => void} listener @returns {() => void}
   */
  watch(query, listener) {
    const { mirror } = this.#tab;
    const plan = planOf(query);
    /** @param {unknown[]} rows */
    const report = (rows) => guarded(() => listener(/** @type {Row<F>[]} */ ([...rows])));
    if (mirror.lazy?.has(plan.type)) return mirror.lazy.watch(plan, report);
    const table = mirror.table(plan.type);
    const release = table.hold(plan);
    let last = table.query(plan);
    const stop = this.on('change', (types) => {
      const rows = types.has(plan.type) ? table.query(plan) : last;
      if (rows === last || isSameList(rows, last)) return;
      last = rows;
      report(rows);
    });
    report(last);
    return once(() => {
      stop();
      release();
    });
  }

  /**
   * Registers a listener for a client event.
   * @template {keyof Events} N @param {N} name @param {(detail: Events[N]) => void} listener @returns {() => void}
   */
  on(name, listener) {
    return this.#tab.on(name, /** @type {(detail: Json) => void} */ (listener));
  }

  /** The sync status. Returns the same object instance until the status changes. */
  get status() {
    const { status, unsent, leader, mirror } = this.#tab;
    const now = { setAside: [], ...status, unsent, isLeader: !!leader, lastSync: mirror.progress.lastSync };
    if (!this.#status || !isEqual(now, this.#status)) this.#status = now;
    return this.#status;
  }

  /**
   * The user's groups as of the last sync, sorted. Empty before the first sync, and without access rules. A `groups`
   * event follows each change; until then, this is the same array instance.
   * @returns {readonly string[]}
   */
  get groups() {
    return this.#snapshots.stable('groups', [...(this.#tab.mirror.progress.access?.groups ?? [])]);
  }

  /** Returns the stored writes of all tabs, oldest first. @returns {Readonly<Write>[]} */
  queue() {
    return this.#snapshots.stable('', this.#tab.mirror.queue.all());
  }

  /**
   * Returns the value of a failed write's entity as its author last saw it, even if the user may no longer read it.
   * @param {Write} write @returns {Json | undefined}
   */
  draft(write) {
    return this.#tab.mirror.queue.of(write, write.seq).find(({ draft }) => draft)?.draft?.[write.type];
  }

  /**
   * Waits until a node has applied or refused a write, or the write into which it was merged. Rejects if the client
   * stops or is closed first, or if the write is removed from the queue. For a batch, resolves with the part that was
   * refused or that lost to a concurrent write, if there is one.
   * @param {Write} write @returns {Promise<Write>}
   */
  verdict(write) {
    const { mirror } = this.#tab;
    return new Promise((resolve, reject) => {
      const check = () => {
        const { phase, code = 'closed', error = '' } = this.#tab.status;
        const now = mirror.queue.of(write, write.seq)[0];
        if (now && !lacksVerdict(now)) resolve(decisiveOf(mirror.queue.partsOf(now)) ?? now);
        else if (phase === 'stopped') reject(failure(code, error));
        else if (!now && mirror.seq >= write.seq) reject(failure('not-queued', 'the write is not in the queue'));
        else return;
        for (const stop of stops) stop();
      };
      const stops = [this.on('change', check), this.on('status', check)];
      check();
    });
  }

  /**
   * Retries a failed write or batch. If it was held with a creation that the application has since made anew, a copy is queued
   * behind that one instead. A lost write is likewise replaced by a copy, which is based on the present state.
   * @param {Write} write
   */
  async retry({ seq }) {
    const { mirror, writer } = this.#tab;
    await Promise.allSettled([writer.saved]);
    const given = mirror.queue.get(seq);
    const parts = given ? mirror.queue.partsOf(given) : [];
    const isReplaced =
      parts.length === (given?.batch?.size ?? 1) &&
      parts.some(
        (held) =>
          held.rule === 'needs' &&
          held.creation &&
          mirror.queue.find(
            held,
            (it) => it.seq > seq && isOnTop(it) && !!it.creation && it.creation !== held.creation,
          ),
      );
    const copied = parts.filter((it) => isReplaced || it.isLost);
    if (copied[0]) await writer.writeAll(copied.map((entity) => ({ entity, command: commandOf(entity) })));
    await this.#call('settle', seq, !copied[0]);
  }

  /**
   * Removes a write or batch from the queue if it has failed or was lost, or if the nodes do not support its schema version.
   * Rejects with `waiting` for any other write without a verdict.
   * @param {Write} write
   */
  async drop(write) {
    const queued = this.#tab.mirror.queue.get(write.seq);
    const isOpen = queued && lacksVerdict(write) && lacksVerdict(queued) && queued.rule !== 'schema';
    const why = `write ${write.seq} cannot be dropped before its verdict: ${queued?.why ?? 'sync first'}`;
    demand(!isOpen, why, 'waiting', Error);
    await this.#call('settle', write.seq, false);
  }

  /**
   * Resolves the conflict of a write.
   * @param {Write} write
   * @param {string | JsonObject} choose `as-it-is`, the name of a side, or a command that replaces all sides
   */
  decide(write, choose) {
    demand(write.conflict, 'the write has no open conflict');
    return this.#tab.writer.write(write, { command: '~decide', conflict: write.conflict, choose });
  }

  /**
   * Syncs all subscriptions and writes that were made before this call. If the sync fails, the result has `code` and
   * `error` set.
   * @returns {Promise<SyncResult>}
   */
  sync() {
    return this.#call('sync').catch((error) => {
      if (error.code === 'closed') throw error;
      return { uploaded: 0, downloaded: 0, conflicts: 0, refused: 0, code: error.code, error: error.message };
    });
  }

  /** Pauses syncing in all tabs. Writes are queued until `resume` is called. */
  async pause() {
    await this.#tab.call('pause');
  }

  async resume() {
    await this.#tab.call('resume');
  }

  /**
   * Restricts uploads in all tabs to critical writes, for a link that is slow or expensive, or lifts the restriction.
   * Other writes and attachments stay queued, and states still arrive.
   * @param {boolean} isOn
   */
  async criticalOnly(isOn) {
    await this.#tab.call('criticalOnly', !!isOn);
  }

  /**
   * Resumes syncing after a `wrong-user` error, and sends the queued writes as the new user. Use this when the same
   * person has a JWT with another subject.
   */
  async acceptNewUser() {
    await this.#tab.call('resume', true);
  }

  /** Lists the files that a majority of the nodes does not have yet. @returns {Promise<FileUpload[]>} */
  async uploads() {
    this.#tab.closed.signal.throwIfAborted();
    await Promise.allSettled([this.#tab.writer.saved]);
    return this.#tab.uploads().catch((error) => Promise.reject(storageFailure(error)));
  }

  /**
   * Abandons an upload and deletes the device's copy of the file. Its reference stays; `detach` removes both.
   * @param {FileUpload} upload
   */
  async dropUpload(upload) {
    await (await this.#tab.files()).drop(upload).catch((error) => Promise.reject(storageFailure(error)));
  }

  /**
   * Deletes the database, and closes and empties the clients in all tabs. While a write has not reached the status
   * `safe`, or is lost, or a file is unsent, rejects with `unsent` and deletes nothing. `discardUnsent` gives those up, and returns
   * the writes, and one with the command `~file` for each unsent file whose reference was safe.
   * @param {{ discardUnsent?: boolean }} options @returns {Promise<Write[]>}
   */
  async signOut({ discardUnsent = false, ...others } = {}) {
    const tab = this.#tab;
    demandNoMore(others);
    await Promise.allSettled([tab.writer.saved]);
    tab.closed.signal.throwIfAborted();
    const files = await this.uploads();
    demand(discardUnsent || !files.length, 'files are unsent; sync first, or pass discardUnsent', 'unsent', Error);
    const unsent = await tab.store.wipe(discardUnsent).catch((error) => Promise.reject(storageFailure(error)));
    tab.signedOut();
    await tab.store.whenClosed;
    for (const { type, id, hash } of files) {
      if (unsent.some((write) => write.type === type && write.id === id && stringify(write.command).includes(hash)))
        continue;
      unsent.push(
        newWrite({ type, id, name: '', seen: '', version: 1, command: { command: '~file', $file: hash } }, moment()),
      );
    }
    return unsent;
  }

  async close() {
    this.#tab.store.beforeClose?.();
    await Promise.allSettled([this.#tab.writer.saved]);
    this.#tab.close('the client is closed');
    await this.#tab.store.whenClosed;
  }
}
