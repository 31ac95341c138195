/** @import { Store } from './store.js' */
/** @import { Change, Command, Events, Identity, Json, Named, Options, Status, TabMessage, Write } from './types.js' */
import { Election } from './election.js';
import { parse, stringify } from './json.js';
import { Leader, moment } from './leader.js';
import { Mirror } from './mirror.js';
import { modelsOf } from './models.js';
import { newWrite } from './queue.js';

const GAP_TIME = 250;
const TAKEOVER_TIME = 2000;
const RESTART_TIME = 3000;
const MAX_COMMAND = 1_000_000;

/** Returns 48 random bits in base 36. */
export const randomName = () =>
  crypto
    .getRandomValues(new Uint16Array(3))
    .reduce((sum, part) => sum * 65536 + part, 0)
    .toString(36);

/** One tab of a device. Each stores its own writes, so none is lost with the leader, and broadcasts its commits. */
export class Tab {
  /** @type {Leader | undefined} */
  leader;
  closed = new AbortController();
  /** @type {Map<string, [Named, Json]>} this tab's presence by member, to tell a new leader */
  members = new Map();
  #events = new EventTarget();
  /** @type {Map<string, { call: TabMessage, resolve(value: Json): void, reject(error: Error): void }>} */
  #calls = new Map();
  /** @type {Set<string>} */
  #changed = new Set();
  /** @type {Write[]} */
  #added = [];
  saved = Promise.resolve();
  #store;
  #channel;
  #election;

  /** @param {Store} store @param {Options} options */
  constructor(store, options) {
    const name = `converge:${store.database.name}`;
    const run = randomName();
    let number = 0;
    this.options = options;
    /** @type {Status} */
    this.status = { phase: options.paused ? 'paused' : 'connecting', isHidden: true };
    /** @type {Identity} */
    this.self = {
      device: '',
      run,
      client: options.client ?? 'converge-edge-js',
      can: ['gzip', 'patch'],
      models: modelsOf(options),
      nextName: () => `${run}.${++number}`,
    };
    this.mirror = new Mirror(this.self.models, (type) => this.#touch(type));
    this.#store = store;
    this.#election = new Election(name, (signal) => this.#lead(signal));
    this.#channel = new BroadcastChannel(name);
    this.#channel.onmessage = ({ data }) => this.#hear(data);
    store.database.onversionchange = store.database.onclose = () => this.close('the database was deleted or upgraded');
  }

  async start() {
    this.self.device = (await this.#load()).head.device;
    const listeners = {
      online: () => this.leader?.step((machine) => machine.wake(true)),
      offline: () => this.leader?.step((machine) => machine.session && machine.connect()),
      visibilitychange: () => (this.leader ? this.leader.step() : this.#considerTakeover()),
      pagehide: () => this.#depart(),
      pageshow: (/** @type {Json} */ event) => event.persisted && this.#election.stand(true),
    };
    for (const [name, listener] of Object.entries(listeners))
      addEventListener(name, listener, { signal: this.closed.signal });
    this.#election.stand();
    this.tell('status');
    this.#considerTakeover();
  }

  /** @param {string} [term] */
  async #load(term) {
    const contents = await this.#store.load(term);
    this.mirror.reset(contents);
    this.leader?.step();
    return contents;
  }

  /** @param {AbortSignal} signal */
  async #lead(signal) {
    try {
      const term = randomName();
      const contents = await this.#load(term);
      if (signal.aborted) return;
      await new Promise((resolve, reject) => {
        signal.onabort = () => resolve(this.#resign());
        this.leader = new Leader(this, term, contents, reject);
        this.#post({ kind: 'elected' });
      });
    } catch (failure) {
      if (signal.aborted) return;
      // The machine may be ahead of the database, so the next term starts from what is stored.
      const error = String(failure);
      this.#resign();
      this.#post({ kind: 'failed', error });
      this.announce('status', { phase: this.status.phase === 'paused' ? 'paused' : 'offline', error });
      await new Promise((resolve) => setTimeout(resolve, RESTART_TIME));
    }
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

  /** Shows a write at once and resolves when it is stored. Writes that wait share a transaction. @param {Named} entity @param {Command} given */
  write({ type, id }, given) {
    this.closed.signal.throwIfAborted();
    const text = stringify(given, false, 16); // leaves levels for the frames around it
    if (new TextEncoder().encode(text).length > MAX_COMMAND)
      throw new RangeError(`a command has at most ${MAX_COMMAND} bytes`);
    const { seen } = this.mirror.view({ type, id });
    const { version = 1 } = this.mirror.model(type);
    const write = newWrite({ type, id, name: this.self.nextName(), command: parse(text), seen, version }, moment());
    this.mirror.stage(write);
    if (this.#added.push(write) === 1)
      this.saved = this.saved.catch(() => {}).then(() => this.#save(this.#added.splice(0)));
    return this.saved.then(() => write);
  }

  /** @param {Write[]} added */
  async #save(added) {
    try {
      await this.commit({ added });
    } catch (error) {
      for (const write of added) this.mirror.unstage(write);
      throw error;
    }
  }

  /** @param {Change} change @param {string} [term] */
  async commit(change, term) {
    this.#post({ kind: 'commit', revision: await this.#store.commit(change, term), change });
  }

  /** Asks the leader, in whichever tab it is or will be. @param {keyof Leader['calls']} method @param {Json[]} args @returns {Promise<Json>} */
  call(method, ...args) {
    return new Promise((resolve, reject) => {
      this.closed.signal.throwIfAborted();
      /** @type {TabMessage} */
      const call = { kind: 'call', id: randomName(), method, args };
      this.#calls.set(call.id, { call, resolve, reject });
      this.#post(call);
    });
  }

  /** Calls without waiting; that fails only once the client is closed. @param {keyof Leader['calls']} method @param {Json[]} args */
  tell(method, ...args) {
    this.call(method, ...args).catch(() => {});
  }

  /** @param {TabMessage} message */
  #post(message) {
    if (this.closed.signal.aborted) return;
    this.#channel.postMessage(message);
    this.#hear(message);
  }

  /** @param {TabMessage} message */
  async #hear(message) {
    const { leader, mirror } = this;
    if (message.kind === 'commit') {
      mirror.take(message.revision, message.change);
      leader?.step();
      // A tab may die between its commit and its broadcast.
      if (mirror.hasGap)
        setTimeout(() => mirror.revision < message.revision && !this.closed.signal.aborted && this.#load(), GAP_TIME);
    } else if (message.kind === 'elected') {
      for (const { call } of this.#calls.values()) this.#post(call);
      for (const [member, presence] of this.members) this.tell('presence', member, ...presence);
    } else if (message.kind === 'failed') {
      for (const [id, { call, reject }] of this.#calls) {
        const waitsForNode = call.kind === 'call' && (call.method === 'sync' || call.method === 'read');
        if (waitsForNode && this.#calls.delete(id)) reject(new Error(message.error));
      }
    } else if (message.kind === 'call' && leader) {
      const value = await /** @type {Json} */ (leader.calls)[message.method](...message.args);
      if (!leader.isStopped) this.#post({ kind: 'result', id: message.id, value });
    } else if (message.kind === 'result') {
      this.#calls.get(message.id)?.resolve(message.value);
      this.#calls.delete(message.id);
    } else if (message.kind === 'event') {
      if (message.name === 'status') {
        this.status = message.detail;
        this.#considerTakeover();
      }
      this.emit(message.name, message.detail);
    }
  }

  /** @param {string} type */
  #touch(type) {
    if (!this.#changed.size) {
      queueMicrotask(() => {
        const types = this.#changed;
        this.#changed = new Set();
        this.emit('change', types);
      });
    }
    this.#changed.add(type);
  }

  /** Emits an event in all tabs. @template {keyof Events} N @param {N} name @param {Events[N]} detail */
  announce(name, detail) {
    this.#post({ kind: 'event', name, detail });
  }

  /** @template {keyof Events} N @param {N} name @param {Events[N]} detail */
  emit(name, detail) {
    this.#events.dispatchEvent(new CustomEvent(name, { detail }));
  }

  /** @template {keyof Events} N @param {N} name @param {(detail: Events[N]) => void} listener */
  on(name, listener) {
    /** @param {Json} event */
    const handler = (event) => listener(event.detail);
    this.#events.addEventListener(name, handler);
    return () => this.#events.removeEventListener(name, handler);
  }

  #depart() {
    for (const [member, [room]] of this.members) this.tell('presence', member, room);
    this.#election.withdraw();
  }

  /** @param {string} error */
  close(error) {
    this.#depart();
    this.closed.abort(new Error(error));
    this.#channel.close();
    this.#store.database.close();
    for (const { reject } of this.#calls.values()) reject(this.closed.signal.reason);
    this.status = { phase: 'stopped', error };
    this.emit('status', this.status);
  }
}
