/** @import { Tab } from './tab.js' */
/** @import { Contents, Effect, Filter, Frame, Json, Named, Status, SyncResult } from './types.js' */
import { isEqual } from './json.js';
import { Link } from './link.js';
import { DEFAULTS, Machine } from './machine.js';
import { keyOf } from './queue.js';

export const moment = () => ({ wall: Date.now(), steady: Math.round(performance.now()), chance: Math.random() });

/** The shell around the machine, in the one tab that syncs. */
export class Leader {
  /** @type {Link | undefined} */
  #link;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #steps = Promise.resolve();
  #isStopped = false;
  /** @type {Set<{ round: number, resolve(result: SyncResult): void }>} */
  #syncs = new Set();
  /** @type {Map<number, { frame: Frame, resolve(answer: Json): void }>} */
  #reads = new Map();
  /** @type {Map<string, Frame>} presence by member; of several in one room the latest counts */
  #members = new Map();
  #tab;
  #term;
  #machine;
  #seq;
  #onFailure;

  /** @param {Tab} tab @param {string} term @param {Contents} contents @param {(error: Error) => void} onFailure */
  constructor(tab, term, contents, onFailure) {
    this.#tab = tab;
    this.#term = term;
    this.#onFailure = onFailure;
    this.#seq = contents.head.seq;
    this.#machine = new Machine(tab.self, { ...DEFAULTS, ...tab.options.settings }, contents, moment());
    this.step((machine) => tab.status.phase === 'paused' && machine.end('paused', 'paused'));
  }

  /** The requests of all tabs. Each may come again after a change of leader. */
  calls = {
    status: () => this.#tab.announce('status', this.#status()),
    /** @param {'want' | 'leave'} method @param {Filter} filter */
    filter: (method, filter) => this.step((machine) => machine.filter(method, filter)),
    /** @param {number} seq @param {boolean} isRetry */
    settle: (seq, isRetry) => this.step((machine) => machine.settle(seq, isRetry)),
    pause: () => this.step((machine) => machine.end('paused', 'paused')),
    resume: () => this.step((machine) => machine.isAtRest && machine.connect()),
    sync: () =>
      new Promise((resolve) =>
        this.step((machine) => {
          if (machine.isAtRest) return resolve({ ...machine.result, error: machine.error });
          this.#syncs.add({ round: machine.round, resolve });
          machine.wake(true);
        }),
      ),
    /** @param {Named} entity @param {string} level @param {string} [after] */
    read: ({ type, id }, level, after) =>
      new Promise((resolve) =>
        this.step((machine) => {
          if (machine.isAtRest) return resolve({ problem: { detail: machine.error } });
          const frame = { frame: 'read', ask: ++machine.counter, t: type, k: id, level, after };
          this.#reads.set(frame.ask, { frame, resolve });
          machine.session ? machine.send(frame) : machine.wake(true);
        }),
      ),
    /** @param {string} member @param {Named} room @param {Json} state */
    presence: (member, { type, id }, state) =>
      this.step((machine) => {
        const frame = { frame: 'presence', t: type, k: id, state };
        this.#members.delete(member);
        if (state !== undefined) this.#members.set(member, frame);
        if (machine.session)
          machine.send([...this.#members.values()].findLast(({ t, k }) => t === type && k === id) ?? frame);
      }),
  };

  /** Runs one input after all earlier ones. Its changes are stored before anything is sent. @param {(machine: Machine) => unknown} [input] */
  step(input) {
    this.#steps = this.#steps
      .then(() => this.#run(input))
      .catch((error) => {
        this.stop();
        this.#onFailure(error);
      });
    return this.#steps;
  }

  /** @param {(machine: Machine) => unknown} [input] */
  async #run(input) {
    if (this.#isStopped) return;
    const machine = this.#machine;
    const { queue } = this.#tab.mirror;
    const now = moment();
    // After a sleep of the computer, the session's idea of the cluster's time is wrong.
    const hasSlept = Math.abs(now.wall - machine.now.wall - (now.steady - machine.now.steady)) > 5000;
    machine.now = now;
    if (hasSlept && machine.session) machine.connect();
    for (let write = queue.get(this.#seq + 1); write; write = queue.get(++this.#seq + 1)) machine.add({ ...write });
    input?.(machine);
    const change = machine.ledger.takeChange();
    if (change) await this.#tab.commit(change, this.#term);
    for (const effect of machine.effects.splice(0)) if (!this.#isStopped) await this.#perform(effect);
    if (this.#isStopped) return;
    clearTimeout(this.#timer);
    if (!machine.isAtRest)
      this.#timer = setTimeout(() => this.step(() => machine.wake()), machine.due - performance.now());
    if (!isEqual(this.#status(), this.#tab.status)) this.calls.status();
  }

  /** @returns {Status} */
  #status() {
    const { phase, error, session } = this.#machine;
    return {
      phase,
      error,
      node: session?.welcome.node,
      session: session?.welcome.sync,
      types: session && Object.keys(session.welcome.types),
      transport: session && (this.#link?.socket ? 'websocket' : 'http'),
      isHidden: globalThis.document?.hidden,
    };
  }

  /** @param {Effect} effect */
  async #perform(effect) {
    switch (effect.kind) {
      case 'open':
        return this.#open(effect.link, effect.gateway);
      case 'send':
        return this.#link?.send(effect.frame);
      case 'close':
        this.#link?.close();
        for (const { resolve } of this.#reads.values()) resolve({ problem: { detail: this.#machine.error } });
        this.#reads.clear();
        return this.#tab.announce('peers', { peers: [] });
      case 'welcome':
        for (const { frame } of this.#reads.values()) await this.#link?.send(frame);
        for (const frame of this.#members.values()) await this.#link?.send(frame);
        return;
      case 'answer':
        this.#reads.get(effect.frame.ask)?.resolve(effect.frame);
        return this.#reads.delete(effect.frame.ask);
      case 'peers':
        return this.#tab.announce('peers', {
          room: keyOf({ type: effect.frame.t, id: effect.frame.k }),
          peers: effect.frame.peers,
        });
      case 'conflicts':
        for (const write of effect.writes) this.#tab.emit('conflict', write);
        this.step((machine) => machine.resolved());
        return;
      case 'synced':
        for (const sync of this.#syncs) {
          if ((effect.result.error || effect.round > sync.round) && this.#syncs.delete(sync))
            sync.resolve(effect.result);
        }
    }
  }

  /** @param {number} link @param {number} gateway */
  #open(link, gateway) {
    const { options } = this.#tab;
    const gateways = options.gateways ?? [location.origin];
    /** @param {(machine: Machine) => void} input */
    const ifCurrent = (input) => this.step((machine) => machine.link === link && input(machine));
    this.#link?.close();
    this.#link = new Link(String(gateways[gateway % gateways.length]), options, {
      opened: () => ifCurrent((machine) => machine.opened()),
      received: (frames) => ifCurrent((machine) => machine.receive(frames)),
      lost: (why, after) => ifCurrent((machine) => machine.fail(why, after)),
      traffic: (traffic) => this.#tab.announce('traffic', traffic),
    });
  }

  get isStopped() {
    return this.#isStopped;
  }

  stop() {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#link?.close();
  }
}
