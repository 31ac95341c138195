/** @import { EdgeClient } from '../client/index.js' */
/** @import { Tab } from '../client/tab.js' */
/** @import { CodedError, Json, Write } from '../client/types.js' */
/** @import { Chunks } from './chunks.js' */
/** @typedef {{ name: string, listener(detail: Json): void, isOnce?: boolean }} Listener */
import { Awareness } from 'y-protocols/awareness';
import * as Y from 'yjs';
import { demand, demandNoMore, failure, guarded } from '../client/errors.js';
import { isWithheld } from '../client/ledger.js';
import { hasFailed, isOnTop, keyOf } from '../client/queue.js';
import { randomName, tabs } from '../client/tab.js';
import { chunksOf, commandsFor, completedBy, encode, isDue, isSnapshot, newId, ydoc } from './chunks.js';
import { apply, build, exceeds, holdsDeleted, partsOf } from './documents.js';
import { share } from './presence.js';
import { unplacedText } from './recovery.js';

/**
 * @typedef {object} YjsOptions
 * @property {Uint8Array} [initial] An update with the initial content, which must be identical on all devices. It is
 * shown at once, and stored with the first edit.
 * @property {boolean} [readOnly] Stores nothing, not even the repairs of formatting that Yjs makes by itself.
 */

/**
 * @typedef {object} YjsEvents
 * @property {{ doc: Y.Doc, rejected: Y.Doc, writes: Write[] }} reset The provider has replaced `doc` and `awareness`,
 * because `rejected`, the previous document, has content that was refused or removed. `writes` are the failed ones.
 * @property {CodedError} error An edit was not stored, a chunk was skipped, or an awareness state was not shared.
 * @property {boolean} synced The property `synced` has changed.
 * @property {boolean} sync Another name for `synced`, as in y-websocket.
 * @property {{ status: 'connecting' | 'connected' | 'disconnected' }} status The connection to a node has changed.
 */

const EVENTS = ['reset', 'error', 'synced', 'sync', 'status'];
/** The bytes that fit into the 8 MiB of Base64 to which nodes limit a document. */
const MAX_CONTENT = 6 << 20;

/** @param {Write} write */
const isUpdate = ({ command }) => command.command === 'add' && !isSnapshot(command.id);
/** @param {Write[]} writes */
const updatesOf = (writes) => writes.filter(isUpdate).map(({ command }) => command);

/** Syncs a Yjs document with an entity of the type `ydoc`, through the client's queue, so that it also works offline. */
export class YjsProvider {
  #client;
  #tab;
  #entity;
  #doc;
  #awareness;
  #author;
  #isReadOnly;
  #initial;
  #isInitialStored = false;
  /** @type {Set<string>} the chunks that the document has, or that were skipped */
  #applied = new Set();
  /** @type {unknown} the confirmed state at the last refresh */
  #state;
  /** @type {Chunks} the complete chunks of that state */
  #confirmed = new Map();
  /** @type {{ confirmed: Chunks, sent: string[] }} the chunks whose disappearance may mean that content was removed */
  #relied = { confirmed: this.#confirmed, sent: [] };
  /** @type {Set<string>} */
  #skipped = new Set();
  /** @type {Set<Listener>} */
  #listeners = new Set();
  /** Allows one automatic compaction for each edit, so that a failing one is not repeated forever. */
  #mayCompact = false;
  #hasEdited = false;
  #isSynced = false;
  #connection = '';
  #isScheduled = false;
  #isInDoubt = false;
  #isDestroyed = false;
  #detach = () => {};
  #stops;

  /**
   * Applies what the device has of the entity to `doc`, and keeps both in sync until `destroy` is called. Content that
   * `doc` has and the device lacks is stored as an edit.
   * @param {Pick<EdgeClient, 'entity' | 'on' | 'drop'> & Partial<Pick<EdgeClient, 'verdict'>>} client opened with `types: { ydoc }`
   * @param {string} id @param {Y.Doc} doc @param {YjsOptions} options
   */
  constructor(client, id, doc, { initial, readOnly = false, ...others } = {}) {
    const tab = tabs.get(client);
    demand(tab, 'YjsProvider requires an EdgeClient from the same package');
    demand(tab.mirror.models.get('ydoc') === ydoc, 'open the client with the option types: { ydoc }', 'unknown-type');
    demand(doc instanceof Y.Doc, 'YjsProvider requires a Y.Doc; check that only one copy of yjs is installed');
    demand(
      initial === undefined || initial instanceof Uint8Array,
      'initial must be an update from encodeStateAsUpdate',
    );
    demandNoMore(others);
    this.#client = client;
    this.#tab = /** @type {Tab} */ (tab);
    this.#entity = client.entity('ydoc', id);
    this.#doc = doc;
    this.#author = randomName(tab.platform);
    this.#isReadOnly = readOnly;
    this.#initial = initial ? encode({ version: 1, update: initial }) : '';
    if (doc.store.clients.size) this.#storeDifference();
    apply(doc, partsOf(this.#initial), this);
    this.#awareness = this.#attach();
    this.#stops = [
      tab.hold(this.#entity.name),
      client.on('change', (types) => types.has('ydoc') && this.#schedule()),
      client.on('status', () => this.#schedule()),
    ];
    this.#refresh();
    // For the listeners that are added right after the constructor.
    this.#schedule();
  }

  /** True from when the document has caught up with a node until the connection ends. */
  get synced() {
    return this.#isSynced && !this.#isDestroyed;
  }

  /** The document. A `reset` replaces it. */
  get doc() {
    return this.#doc;
  }

  /** The cursors and other transient states of the editors. A `reset` replaces it. */
  get awareness() {
    return this.#awareness;
  }

  /** True if the device has received the entity, or knows that it does not exist. */
  get isLoaded() {
    return this.#tab.mirror.isKnown(this.#entity.name, false);
  }

  /**
   * Registers a listener, and returns a function that removes it. Errors without a listener are logged.
   * @template {keyof YjsEvents} N @param {N} name @param {(detail: YjsEvents[N]) => void} listener @returns {() => void}
   */
  on(name, listener) {
    return this.#listen({ name, listener });
  }

  /**
   * Registers a listener for the next event only.
   * @template {keyof YjsEvents} N @param {N} name @param {(detail: YjsEvents[N]) => void} listener @returns {() => void}
   */
  once(name, listener) {
    return this.#listen({ name, listener, isOnce: true });
  }

  /** Removes a listener. @template {keyof YjsEvents} N @param {N} name @param {(detail: YjsEvents[N]) => void} listener */
  off(name, listener) {
    for (const it of this.#listeners) if (it.name === name && it.listener === listener) this.#listeners.delete(it);
  }

  /** @param {Listener} entry */
  #listen(entry) {
    demand(EVENTS.includes(entry.name), `unknown event '${entry.name}'; use one of ${EVENTS.join(', ')}`);
    this.#listeners.add(entry);
    return () => {
      this.#listeners.delete(entry);
    };
  }

  /**
   * Returns a copy of the document that includes the failed writes in the queue, or undefined if there are none. Unlike
   * a `reset`, this also covers writes that failed while no provider was open. Words whose surrounding content is
   * gone are in the copy's `getText('recovered')`.
   */
  rejected() {
    const writes = this.#writes();
    if (!writes.filter(isUpdate).some(hasFailed)) return;
    const unconfirmed = writes.filter((write) => !write.isIn);
    const { doc, failed } = build(this.#chunks(unconfirmed));
    const own = completedBy(this.#entity.view().value, updatesOf(unconfirmed));
    for (const id of failed.keys()) own.delete(id);
    const text = unplacedText(doc, own);
    if (text) doc.getText('recovered').insert(0, text);
    return doc;
  }

  /**
   * Replaces the confirmed chunks with a snapshot, which omits deleted content. Resolves when that write is stored.
   * Providers do this by themselves as a document grows.
   */
  async compact() {
    demand(!this.#isReadOnly, 'a read-only provider cannot compact');
    const { doc, valid } = this.#merge([]);
    if (valid.size) await this.#replace(valid, doc);
  }

  /** Merges the confirmed chunks with those of some writes. @param {Write[]} writes */
  #merge(writes) {
    const valid = chunksOf(
      this.#entity.view().value,
      writes.map(({ command }) => command),
    );
    const { doc, failed } = build(valid, { gc: this.#doc.gc, gcFilter: this.#doc.gcFilter });
    // A chunk that this version cannot read may be valid for a later one.
    for (const id of failed.keys()) valid.delete(id);
    return { doc, valid };
  }

  /** @param {Chunks} chunks @param {Y.Doc} doc */
  #replace(chunks, doc) {
    const bytes = encode({ version: 2, update: Y.encodeStateAsUpdateV2(doc) });
    return this.#add(newId(this.#author, true), bytes, [...chunks.keys()]);
  }

  /** Removes deleted content from the state. This covers unsent edits, because no provider may be open once they are sent. */
  async #purge() {
    const unsent = this.#writes().filter((write) => isOnTop(write) && write.command.command === 'add');
    let { doc, valid } = this.#merge(unsent);
    // Nodes allow snapshots more room, which must not let in an edit that they refuse for its size.
    if (unsent.length && Y.encodeStateAsUpdateV2(doc).length > MAX_CONTENT) ({ doc, valid } = this.#merge([]));
    if (!holdsDeleted(valid, doc)) return;
    for (const write of await this.#replace(valid, doc))
      this.#client
        .verdict?.(write)
        .then((it) => (hasFailed(it) ? this.#client.drop(it) : undefined))
        .catch(() => {});
  }

  /**
   * Stops syncing the document and leaves the room. Stored edits are still sent. After an edit, a snapshot follows them
   * if the state holds deleted content.
   */
  destroy() {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    if (this.#hasEdited && this.#doc.gc && !this.#tab.closed.signal.aborted)
      this.#purge().catch((error) => this.#report(error));
    this.#detach();
    for (const stop of this.#stops) stop();
  }

  #attach() {
    const doc = this.#doc;
    const awareness = new Awareness(doc);
    const leave = share(awareness, this.#entity, (error) => this.#report(error), this.#isReadOnly);
    /** @param {Uint8Array} update @param {unknown} origin */
    const store = (update, origin) => origin !== this && this.#store(update);
    const destroy = () => this.destroy();
    doc.on('update', store);
    doc.on('destroy', destroy);
    this.#detach = () => {
      doc.off('update', store);
      doc.off('destroy', destroy);
      leave();
    };
    return awareness;
  }

  #storeDifference() {
    const known = build(this.#chunks(this.#writes().filter(isOnTop))).doc;
    const difference = Y.encodeStateAsUpdate(this.#doc, Y.encodeStateVector(known));
    if (exceeds(this.#doc, known)) this.#store(difference);
  }

  #lacksInitial() {
    if (this.#isInitialStored || !this.#initial) return false;
    return exceeds(build(new Map([['', this.#initial]])).doc, this.#merge([]).doc);
  }

  /** @param {Uint8Array} update */
  #store(update) {
    if (this.#isReadOnly) return;
    const id = newId(this.#author, false);
    const bytes = (this.#lacksInitial() ? this.#initial : '') + encode({ version: 1, update });
    this.#isInitialStored = this.#mayCompact = this.#hasEdited = true;
    this.#applied.add(id);
    this.#add(id, bytes).catch((error) => {
      this.#report(error);
      this.#isInDoubt = true;
      this.#schedule();
    });
  }

  /** @param {string} id @param {string} bytes @param {string[]} replaces */
  async #add(id, bytes, replaces = []) {
    const commands = commandsFor(id, bytes, replaces, this.#tab.mirror.progress.largest);
    return Promise.all(commands.map((command) => this.#entity.write(command)));
  }

  /** Defers the work, because the client also reports changes from within the document's own transactions. */
  #schedule() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#isScheduled = false;
      if (!this.#isDestroyed) guarded(() => this.#refresh());
      if (!this.#isDestroyed) this.#announce();
    });
  }

  #announce() {
    const {
      mirror,
      status: { phase, session },
    } = this.#tab;
    const status = session
      ? 'connected'
      : ['offline', 'paused', 'stopped'].includes(phase)
        ? 'disconnected'
        : 'connecting';
    const isCurrent = phase === 'idle' && !mirror.states.get(keyOf(this.#entity.name))?.isBehind;
    const [connection, wasSynced] = [this.#connection, this.#isSynced];
    this.#connection = status;
    this.#isSynced = !!session && (wasSynced || (isCurrent && this.isLoaded));
    if (status !== connection) this.#emit('status', { status });
    if (this.#isSynced === wasSynced) return;
    this.#emit('synced', this.#isSynced);
    this.#emit('sync', this.#isSynced);
  }

  #refresh() {
    const { mirror, status } = this.#tab;
    const { name } = this.#entity;
    const writes = mirror.queue.of(name);
    const onTop = writes.filter(isOnTop);
    const state = this.#entity.view().value;
    // A keystroke causes several refreshes. Only the one that brings a state goes through all chunks.
    const isNew = state !== this.#state;
    if (isNew) this.#confirmed = chunksOf(state);
    this.#state = state;
    const confirmed = this.#confirmed;
    const pending = completedBy(state, updatesOf(onTop));
    const isDamaged = !this.#applyNew(isNew ? [...confirmed, ...pending] : pending, onTop);

    const failed = writes.filter(hasFailed);
    // A state that is being loaded again says nothing about what the nodes have.
    if (this.isLoaded || isWithheld(mirror.states.get(keyOf(name))) || status.isSignedOut) {
      const { confirmed: earlier, sent } = this.#relied;
      const relied = earlier === confirmed ? sent : [...earlier.keys(), ...sent];
      this.#isInDoubt ||= relied.some((id) => !confirmed.has(id) && !pending.has(id));
      // An unsent write disappears when it is joined with the next.
      const unsent = new Set(onTop.filter((it) => it.status === 'pending' && !it.rule).map((it) => it.command.id));
      this.#relied = { confirmed, sent: [...pending.keys()].filter((id) => !unsent.has(id)) };
    }
    if (isDamaged || this.#isInDoubt || updatesOf(failed).some(({ id }) => this.#applied.has(id))) this.#verify();

    // A failed snapshot has no edits that the user could want back.
    for (const write of failed) if (isSnapshot(write.command.id ?? '')) this.#client.drop(write).catch(() => {});
    if (isNew && this.#mayCompact) this.#compactIfDue();
  }

  /**
   * Applies the chunks that the document lacks, and tells whether that succeeded.
   * @param {Iterable<[string, string]>} chunks @param {Write[]} onTop
   */
  #applyNew(chunks, onTop) {
    const parts = [];
    for (const [id, chunk] of chunks) {
      if (this.#applied.has(id)) continue;
      this.#applied.add(id);
      try {
        parts.push(partsOf(chunk));
      } catch (error) {
        this.#skip(id, error);
      }
    }
    try {
      apply(this.#doc, parts.flat(), this);
      return true;
    } catch (error) {
      // Only a scratch document tells a bad chunk from an exception of the application's observers.
      const isChunkBad = [...build(this.#chunks(onTop)).failed.keys()].some((id) => !this.#skipped.has(id));
      if (!isChunkBad) this.#report(error);
      return !isChunkBad;
    }
  }

  /** Resets the document if it has more than the chunks that remain. Usually a snapshot has just replaced the others. */
  #verify() {
    const writes = this.#writes();
    const chunks = this.#chunks(writes.filter(isOnTop));
    const scratch = build(chunks);
    const isDamaged = [...scratch.failed.keys()].some((id) => !this.#skipped.has(id));
    for (const [id, error] of scratch.failed) this.#skip(id, error);
    this.#isInDoubt = false;
    if (!isDamaged && !exceeds(this.#doc, scratch.doc)) {
      this.#applied = new Set([...this.#applied].filter((id) => chunks.has(id)));
      return;
    }
    // Yjs cannot take an update back, and would hide all later ones of the same client id from everybody else.
    const rejected = this.#doc;
    const { guid, gc, gcFilter, meta } = rejected;
    this.#detach();
    this.#doc = build(chunks, { guid, gc, gcFilter, meta }).doc;
    this.#awareness = this.#attach();
    this.#applied = new Set(chunks.keys());
    this.#isInitialStored = false;
    this.#emit('reset', { doc: this.#doc, rejected, writes: writes.filter(isUpdate).filter(hasFailed) });
  }

  #compactIfDue() {
    const readable = [...this.#confirmed].filter(([id]) => !this.#skipped.has(id));
    if (!isDue(readable, this.#author) || !this.#writes().filter(isOnTop).every(isUpdate)) return;
    this.#mayCompact = false;
    this.compact().catch((error) => this.#report(error));
  }

  /** Returns the entity's writes, including those that are not stored yet. */
  #writes() {
    return this.#tab.mirror.writes().filter((write) => keyOf(write) === keyOf(this.#entity.name));
  }

  /** Returns the initial content, the confirmed chunks, and those of some writes. @param {Write[]} writes @returns {Chunks} */
  #chunks(writes) {
    return new Map([['', this.#initial], ...chunksOf(this.#entity.view().value, updatesOf(writes))]);
  }

  /** @param {string} id @param {unknown} cause */
  #skip(id, cause) {
    if (this.#skipped.has(id)) return;
    this.#skipped.add(id);
    const message = `the chunk '${id}' of ydoc '${this.#entity.name.id}' is not a valid Yjs update, and was skipped`;
    this.#report(Object.assign(failure('unreadable', message), { cause }));
  }

  /** Reports later, so that a listener that is added right after the constructor misses nothing. @param {unknown} error */
  #report(error) {
    queueMicrotask(() => this.#emit('error', /** @type {CodedError} */ (error)) || console.error(error));
  }

  /** Tells whether the event had a listener. @template {keyof YjsEvents} N @param {N} name @param {YjsEvents[N]} detail */
  #emit(name, detail) {
    const entries = [...this.#listeners].filter((entry) => entry.name === name);
    for (const entry of entries) if (entry.isOnce) this.#listeners.delete(entry);
    for (const { listener } of entries) guarded(() => listener(detail));
    return entries.length > 0;
  }
}
