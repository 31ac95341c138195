/** @import { Change, Channel, CodedError, FileUpload, Identity, Json, Named, Options, Status, Storage, TabEvents, TabMessage, Unsent } from './types.js' */
import { Election } from './election.js';
import { failure, storageFailure } from './errors.js';
import { Emitter, once } from './events.js';
import { isEqual, stringify } from './json.js';
import { Leader } from './leader.js';
import { Mirror } from './mirror.js';
import { modelsOf } from './models.js';
import { newAborter, platformOf, WEB } from './platform.js';
import { checkPriority } from './priorities.js';
import { keyOf } from './queue.js';
import { backoffOf, settingsOf } from './settings.js';
import { Writer } from './writer.js';

const GAP_TIME = 250;
const TAKEOVER_TIME = 2000;

/** Returns 48 random bits in base 36. */
export const randomName = (platform = WEB) =>
  platform
    .getRandomValues(new Uint16Array(3))
    .reduce((sum, part) => sum * 65536 + part, 0)
    .toString(36);

/** @type {WeakMap<object, Tab>} the tab of each client, for the optional modules */
export const tabs = new WeakMap();

/** One tab of a device. Each stores its own writes, so none is lost with the leader, and broadcasts its commits. */
export class Tab extends Emitter {
  /** @type {Leader | undefined} */
  leader;
  closed = newAborter();
  writer = new Writer(this);
  /** @type {Unsent} */
  unsent = { writes: 0, files: 0, failed: 0, total: 0 };
  /** @type {FileUpload[]} */
  #uploads = [];
  /** The terms in a row that a failure of the database has ended. */
  failures = 0;
  /** @type {Map<string, [Named, Json]>} this tab's presence by member, to tell a new leader */
  members = new Map();
  /** @type {Map<string, { entity: Named, watcher: string, count: number }>} the watched entities by key, likewise */
  held = new Map();
  /** @type {Map<string, { call: TabMessage, resolve(value: Json): void, reject(error: Error): void }>} */
  #calls = new Map();
  /** @type {Set<string>} */
  #changed = new Set();
  /** Ends the pause after a failure of the database. */
  #retry = () => {};
  /** @type {Channel | undefined} */
  #channel;
  /** True until another tab is heard. Each sends a message when it opens, and answers `elected`. */
  #isAlone = true;
  /** @type {TabMessage | undefined} the last commit that was not broadcast */
  #withheld;
  #election;

  /** @param {Storage} store @param {Options} options */
  constructor(store, options) {
    super();
    this.platform = platformOf(options);
    const run = randomName(this.platform);
    let number = 0;
    Object.values(options.priorities ?? {}).forEach(checkPriority);
    this.store = store;
    this.options = options;
    this.settings = settingsOf(options.settings);
    /** @type {Status} */
    this.status = { phase: options.paused ? 'paused' : 'connecting', isHidden: true };
    /** @type {Identity} */
    this.self = {
      device: '',
      run,
      client: options.client ?? 'converge-edge-js',
      can: ['batches', 'delta', 'groups', 'gzip', 'held', 'history', 'lost', 'patch', 'problems', 'push'],
      models: modelsOf(options),
      keepUsed: options.keepUsed,
      nextName: () => `${run}.${++number}`,
    };
    this.mirror = new Mirror(this.self.models, (type) => this.#touch(type));
    const name = store.name === undefined ? undefined : `converge:${store.name}`;
    this.#election = new Election(name, (signal) => this.#lead(signal), options.locks);
  }

  /** @param {string} device the name for a new database */
  async start(device) {
    await this.store.open(device, this.options.user, (event) =>
      event?.newVersion === null
        ? this.signedOut(event.reason)
        : this.close(event?.reason ?? 'the database was deleted or upgraded'),
    );
    if (this.#election.name) {
      this.#channel = new (this.options.BroadcastChannel ?? BroadcastChannel)(this.#election.name);
      this.#channel.onmessage = ({ data }) => {
        // If the other tab has missed more than this commit, it notices the gap and loads the database again.
        if (this.#withheld) this.#channel?.postMessage(this.#withheld);
        this.#withheld = undefined;
        this.#isAlone = false;
        this.#hear(data);
      };
      this.#post({ kind: 'opened' });
    }
    this.self.device = (await this.load()).device;
    const listeners = {
      online: () => this.leader?.step((machine) => machine.wake(true)),
      offline: () => this.leader?.step((machine) => machine.session && machine.connect()),
      visibilitychange: () => (this.leader ? this.leader.step() : this.#considerTakeover()),
      pagehide: () => this.#depart(),
      pageshow: (/** @type {Json} */ event) => event.persisted && this.#election.stand(true),
    };
    for (const [name, listener] of Object.entries(listeners))
      globalThis.addEventListener?.(name, listener, { signal: this.closed.signal });
    const stopWaking = this.platform.onWake?.(() => this.leader?.step((it) => it.isAtRest || it.connect()));
    if (stopWaking) this.closed.signal.addEventListener('abort', () => stopWaking());
    this.on('files', () => this.leader && this.files().then((it) => it.lead(), Boolean));
    const recount = () => this.uploads().catch(Boolean);
    this.on('files', recount);
    this.on('file', ({ status }) => /safe|dropped/.test(status) && recount());
    await recount();
    // A browser remembers a failed import, so the module has to load before the device goes offline.
    if (this.options.files) await this.files().catch(() => {});
    this.#election.stand();
    this.tell('status');
    this.#considerTakeover();
  }

  /** Brings the mirror up to date with the database. @param {string} [term] */
  async load(term) {
    const contents = await this.store.load(term, this.mirror.revision);
    this.mirror.reset(contents);
    this.leader?.step();
    return contents.head;
  }

  /** Reads the unsent files, and counts them in the status. */
  async uploads() {
    const rows = (await this.store.files?.('')) ?? [];
    this.#uploads = rows.flatMap(([, { type, id, hash, isUnsent }]) => (isUnsent ? { type, id, hash } : []));
    this.#count();
    return [...this.#uploads];
  }

  #count() {
    const { queue } = this.mirror;
    const failed = queue.failed.size;
    const writes = queue.unsent.size + this.mirror.unsaved().length - failed;
    const named = this.#uploads[0] ? stringify([...queue.failed].map((seq) => queue.get(seq)?.command)) : '';
    const files = this.#uploads.filter(({ hash }) => !named.includes(hash)).length;
    const unsent = { writes, files, failed, total: writes + files + failed };
    if (isEqual(unsent, this.unsent)) return;
    this.unsent = unsent;
    this.#emitStatus();
  }

  #emitStatus() {
    this.emit('status', { ...this.status, unsent: this.unsent });
  }

  files() {
    return import('./files.js').then((it) => it.filesOf(this));
  }

  /** @param {AbortSignal} signal */
  async #lead(signal) {
    try {
      const term = randomName(this.platform);
      const { mirror } = this;
      const head = await this.load(term);
      // Tabs may have added writes since, which the leader takes from the mirror later.
      const writes = mirror.queue.all().filter(({ seq }) => seq <= head.seq);
      const states = (await mirror.lazy?.lead(term, signal)) ?? [...mirror.states.values()];
      if (signal.aborted) return;
      await new Promise((resolve, reject) => {
        signal.onabort = () => resolve(this.#resign());
        this.leader = new Leader(this, term, { head, writes, states }, reject);
        this.store.files?.('').then((rows) => rows.length && this.emit('files', undefined), Boolean);
        this.#post({ kind: 'elected' });
      });
    } catch (thrown) {
      if (signal.aborted) return;
      // The machine may be ahead of the database, so the next term starts from what is stored.
      this.#resign();
      await this.#pause(storageFailure(thrown), signal);
    }
  }

  /** Reports a failure of the database, and waits with back-off. @param {CodedError} problem @param {AbortSignal} signal */
  #pause({ code, name, message }, signal) {
    const error = `${name}: ${message}`;
    if (code === 'superseded') return;
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, backoffOf(this.settings, ++this.failures, Math.random()));
      this.#retry = signal.onabort = () => resolve(clearTimeout(timer));
      this.#post({ kind: 'failed', code, error });
      const { phase, isCriticalOnly } = this.status;
      const status = { code, error, ...(isCriticalOnly && { isCriticalOnly }) };
      this.announce('status', { phase: phase === 'paused' ? phase : 'offline', ...status });
    });
  }

  #resign() {
    this.leader?.stop();
    this.leader = undefined;
  }

  /** Browsers throttle and freeze background tabs, so a visible one takes over from these. */
  #considerTakeover() {
    const isDue = () =>
      this.status.isHidden && !this.leader && globalThis.document?.hidden === false && !this.closed.signal.aborted;
    if (isDue()) setTimeout(() => isDue() && this.#election.stand(true), TAKEOVER_TIME);
  }

  /** @param {Change} change @param {string} [term] */
  async commit(change, term) {
    const { lazy } = this.mirror;
    if (lazy) await lazy.prepare(change);
    const hasCopies = this.#noteCopies(change);
    const revision = await this.store.commit(change, term);
    this.#post({ kind: 'commit', revision, change: { ...change, files: undefined } });
    lazy?.shed(change);
    if (hasCopies) this.announce('files', undefined);
  }

  /**
   * Adds a row for each new reference that comes without its file, so that the leader supplies the content. This does
   * not use the module for files, which may fail to load offline.
   * @param {Change} change
   */
  #noteCopies(change) {
    let hasCopies = false;
    for (const { type, id, command, at } of (this.store.files && change.added) || []) {
      const key = keyOf({ type, id });
      for (const [, hash = ''] of stringify(command).matchAll(/"\$file(?:":"|:)([0-9a-f]{64})/g)) {
        if (change.files?.has(`${key}\0${hash}`) || stringify(this.mirror.states.get(key)?.state ?? 0).includes(hash))
          continue;
        change.files = (change.files ?? new Map()).set(`${key}\0?${hash}`, {
          type,
          id,
          hash,
          isUnsent: true,
          used: at,
        });
        hasCopies = true;
      }
    }
    return hasCopies;
  }

  /** Keeps an entity up to date until the returned function is called. @param {Named} entity */
  hold(entity) {
    const key = keyOf(entity);
    const held = this.held.get(key) ?? { entity, watcher: randomName(this.platform), count: 0 };
    this.held.set(key, held);
    if (!held.count++) this.#tellWatcher(held.watcher, entity);
    this.mirror.lazy?.prefetch(entity);
    return once(() => {
      if (!--held.count && this.held.delete(key)) this.#post({ kind: 'unwatch', watcher: held.watcher });
    });
  }

  /** @param {string} watcher @param {Named} entity */
  #tellWatcher(watcher, { type, id }) {
    this.tell('filter', 'want', { type, ids: [id] }, watcher);
  }

  /** Asks the leader, in whichever tab it is or will be. @param {keyof Leader['calls']} method @param {Json[]} args @returns {Promise<Json>} */
  call(method, ...args) {
    return new Promise((resolve, reject) => {
      this.closed.signal.throwIfAborted();
      /** @type {TabMessage} */
      const call = { kind: 'call', id: randomName(this.platform), method, args };
      this.#calls.set(call.id, { call, resolve, reject });
      this.#post(call);
    });
  }

  /** Tells the present leader something that the next one will be told again. @param {keyof Leader['calls']} method @param {Json[]} args */
  tell(method, ...args) {
    this.#post({ kind: 'call', id: '', method, args });
  }

  /** @param {TabMessage} message */
  #post(message) {
    if (this.closed.signal.aborted) return;
    // A broadcast copies whole states even if nobody listens.
    if (!this.#isAlone || !this.leader || message.kind === 'elected') this.#channel?.postMessage(message);
    else if (message.kind === 'commit') this.#withheld = message;
    this.#hear(message);
  }

  /** @param {TabMessage} message */
  async #hear(message) {
    const { leader, mirror } = this;
    if (message.kind === 'commit') {
      mirror.take(message.revision, message.change);
      leader?.step();
      this.emit('commit', message);
      // A tab may die between its commit and its broadcast.
      if (mirror.hasGap) setTimeout(() => mirror.revision < message.revision && this.load().catch(() => {}), GAP_TIME);
    } else if (message.kind === 'contents') {
      mirror.reset(message.contents);
    } else if (message.kind === 'elected') {
      for (const { watcher, entity } of this.held.values()) this.#tellWatcher(watcher, entity);
      for (const { call } of this.#calls.values()) this.#post(call);
      for (const [member, presence] of this.members) this.tell('presence', member, ...presence);
      this.tell('status');
    } else if (message.kind === 'failed') {
      this.#rejectCalls(failure(message.code ?? 'storage-failed', message.error));
    } else if (message.kind === 'unwatch') {
      leader?.unwatch(message.watcher);
    } else if (message.kind === 'call') {
      if (!leader) return message.id && this.#retry();
      const value = await /** @type {Json} */ (leader.calls)[message.method](...message.args);
      if (message.id && !leader.isStopped) this.#post({ kind: 'result', id: message.id, value });
    } else if (message.kind === 'result') {
      const call = this.#calls.get(message.id);
      message.code ? call?.reject(failure(message.code, message.error ?? '')) : call?.resolve(message.value);
      this.#calls.delete(message.id);
    } else if (message.kind === 'event') {
      if (message.name === 'status') {
        this.status = message.detail;
        this.#considerTakeover();
        this.#emitStatus();
      } else this.emit(message.name, message.detail);
    }
  }

  /** @param {Error} error */
  #rejectCalls(error) {
    for (const { reject } of this.#calls.values()) reject(error);
    this.#calls.clear();
  }

  /** @param {string} type */
  #touch(type) {
    if (!this.#changed.size) queueMicrotask(() => this.emitChanges());
    this.#changed.add(type);
  }

  emitChanges() {
    const types = this.#changed;
    this.#changed = new Set();
    this.#count();
    if (types.delete('')) this.emit('groups', undefined);
    if (types.size) this.emit('change', types);
  }

  /** Emits an event in all tabs. @template {keyof TabEvents} N @param {N} name @param {TabEvents[N]} detail */
  announce(name, detail) {
    this.#post({ kind: 'event', name, detail });
  }

  #depart() {
    for (const [member, [room]] of this.members) this.tell('presence', member, room);
    for (const { watcher } of this.held.values()) this.#post({ kind: 'unwatch', watcher });
    this.#election.withdraw();
  }

  /** Closes the tab and empties its views, after this tab or another one has deleted the database. */
  signedOut(reason = 'the user has signed out') {
    // No read or broadcast that is still in flight has a later revision, so none brings data back.
    const head = { device: '', revision: Infinity, seq: Infinity, progress: { areas: [], lastSync: 0 } };
    this.mirror.reset({ head, writes: [], states: [] });
    this.#uploads = [];
    this.close(reason, { isSignedOut: true });
    this.emit('peers', { peers: [] });
  }

  /** @param {string} error @param {Partial<Status>} [details] */
  close(error, details) {
    if (this.closed.signal.aborted) return;
    this.#depart();
    this.status = { phase: 'stopped', code: 'closed', error, ...details };
    this.closed.abort(failure('closed', error));
    this.#channel?.close();
    this.store.close();
    this.#rejectCalls(this.closed.signal.reason);
    this.#emitStatus();
  }
}
