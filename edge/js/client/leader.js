/** @import { Tab } from './tab.js' */
/** @import { Contents, Effect, Filter, Frame, Json, Named, Status, SyncResult } from './types.js' */
import { isEqual } from './json.js';
import { Link } from './link.js';
import { Machine } from './machine.js';
import { keyOf, workingCopy } from './queue.js';
import { Reports } from './reports.js';

const MODULE_TIME = 3000;

export const moment = () => ({ wall: Date.now(), steady: Math.round(performance.now()), chance: Math.random() });

/** @param {Frame} it a frame or one of its items @returns {boolean} */
const isDenial = (it) => it.denied || (it.problem?.code ?? it.rule) === 'not-allowed' || it.items?.some?.(isDenial);

/** The shell around the machine, in the one tab that syncs. */
export class Leader {
  /** @type {Link | undefined} */
  #link;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #steps = Promise.resolve();
  #isStopped = false;
  #reports = new Reports();
  /** @type {Set<{ round: number, resolve(result: SyncResult): void }>} */
  #syncs = new Set();
  /** @type {Map<number, { frame: Frame, resolve(answer: Json): void }>} */
  #reads = new Map();
  /** @type {Map<string, Frame>} presence by member, the latest last */
  #members = new Map();
  /** @type {Map<string, Named>} the entities of all tabs' watchers */
  #watchers = new Map();
  /** @type {Promise<unknown> | undefined} */
  #losses;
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
    this.#machine = new Machine(
      { ...tab.self, joinPatches: tab.options.joinPatches, hasToken: !!tab.options.token },
      tab.settings,
      contents,
      moment(),
    );
    this.#machine.isCriticalOnly = !!tab.status.isCriticalOnly;
    if (tab.status.phase === 'paused') this.#machine.end('paused', 'paused', 'paused');
    this.step();
  }

  /** The requests of all tabs. Each may come again after a change of leader. */
  calls = {
    status: () => this.#tab.announce('status', this.#status()),
    /**
     * A watcher comes as a `want` of one id, so that a leading tab with an older client understands it too.
     * @param {'want' | 'leave'} method @param {Filter} filter @param {string} [watcher]
     */
    filter: (method, filter, watcher) =>
      this.step((machine) =>
        watcher
          ? this.#watch(watcher, { type: filter.type, id: String(filter.ids?.[0]) })
          : machine.filter(method, filter),
      ),
    /** @param {number} seq @param {boolean} isRetry */
    settle: (seq, isRetry) => this.step((machine) => machine.settle(seq, isRetry)),
    pause: () => this.step((machine) => machine.end('paused', 'paused', 'paused')),
    /** @param {boolean} isOn */
    criticalOnly: (isOn) => this.step((machine) => machine.restrict(isOn)),
    resume: (acceptsNewUser = false) =>
      this.step((machine) => {
        if (acceptsNewUser && machine.failure.code === 'wrong-user')
          machine.ledger.advance({ user: undefined, subject: undefined });
        if (machine.isAtRest) machine.connect();
      }),
    sync: () =>
      new Promise((resolve) =>
        this.step((machine) => {
          if (machine.isAtRest) return resolve({ ...machine.result, ...machine.failure });
          this.#syncs.add({ round: machine.round, resolve });
          machine.wake(true);
        }),
      ),
    /** @param {Named} entity @param {string} level @param {string} [after] */
    read: ({ type, id }, level, after) =>
      new Promise((resolve) =>
        this.step((machine) => {
          if (machine.isAtRest) return resolve(this.#noAnswer());
          // A gateway that does not know the flag responds without it, and would refuse a new level.
          const how = level === 'linearizable' ? { linearizable: true } : { level, after };
          const frame = { frame: 'read', ask: ++machine.counter, t: type, k: id, ...how };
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
        if (machine.session) machine.send(this.#presenceIn(frame));
      }),
  };

  /** A device has one place in a room. Its latest member takes it, but a passive one yields. @param {Frame} frame */
  #presenceIn(frame) {
    const members = [...this.#members.values()].filter(({ t, k }) => t === frame.t && k === frame.k);
    return members.findLast(({ state }) => !state?.['~passive']) ?? members.at(-1) ?? frame;
  }

  /** The sync's copies of the confirmed states. It replaces them, and never modifies one. */
  get states() {
    return this.#machine.ledger.states;
  }

  #noAnswer() {
    const { code, error } = this.#machine.failure;
    return { problem: { code, detail: error } };
  }

  /** @param {string} watcher @param {Named} entity */
  #watch(watcher, entity) {
    if (this.#watchers.has(watcher)) return;
    this.#watchers.set(watcher, entity);
    this.#machine.watch(entity, 1);
  }

  /** @param {string} watcher */
  unwatch(watcher) {
    this.step((machine) => {
      const entity = this.#watchers.get(watcher);
      if (entity && this.#watchers.delete(watcher)) machine.watch(entity, -1);
    });
  }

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
    // A phone suspends the application, and may run its overdue timers before it reports the return.
    const wasSuspended = this.#tab.platform.onWake && !machine.isAtRest && now.steady - machine.due > 5000;
    if ((hasSlept && machine.session) || wasSuspended) machine.connect();
    for (let write = queue.get(this.#seq + 1); write; write = queue.get(++this.#seq + 1))
      machine.add(workingCopy(write));
    input?.(machine);
    if (machine.ledger.losses) await machine.ledger.losses.prepare();
    const change = machine.ledger.takeChange();
    if (change) await this.#tab.commit(change, this.#term);
    if (change?.files) this.#tab.announce('files', undefined);
    const removed = machine.ledger.removed.splice(0);
    if (removed.length) this.#tab.announce('removed', removed);
    // Before the effects, so that the status is current when `sync` resolves.
    if (!this.#isStopped && !isEqual(this.#status(), this.#tab.status)) this.calls.status();
    for (const effect of machine.effects.splice(0)) if (!this.#isStopped) await this.#perform(effect);
    if (this.#isStopped) return;
    this.#reports.track(machine);
    clearTimeout(this.#timer);
    if (!machine.isAtRest)
      this.#timer = setTimeout(() => this.step(() => machine.wake()), Math.max(0, machine.wakeAt - performance.now()));
  }

  /** @returns {Status} */
  #status() {
    const { phase, failure, session, notSynced, ledger, isCriticalOnly } = this.#machine;
    return {
      phase,
      ...failure,
      setAside: notSynced,
      user: ledger.progress.user,
      node: session?.welcome.node,
      session: session?.welcome.sync,
      types: session && Object.keys(session.welcome.types),
      transport: session && (this.#link?.socket ? 'websocket' : 'http'),
      isHidden: globalThis.document?.hidden,
      ...(isCriticalOnly && { isCriticalOnly }),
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
        for (const { resolve } of this.#reads.values()) resolve(this.#noAnswer());
        this.#reads.clear();
        return this.#tab.announce('peers', { peers: [] });
      case 'welcome':
        if (this.#machine.session) this.#machine.session.reads = this.#reads.size;
        for (const { frame } of this.#reads.values()) await this.#link?.send(frame);
        for (const frame of this.#members.values()) await this.#link?.send(this.#presenceIn(frame));
        return;
      case 'audit':
        return void this.#loadRecovery();
      case 'answer':
        this.#reads.get(effect.frame.ask)?.resolve(effect.frame);
        return this.#reads.delete(effect.frame.ask);
      case 'peers':
        return this.#tab.announce('peers', {
          room: keyOf({ type: effect.frame.t, id: effect.frame.k }),
          peers: effect.frame.peers,
          code: effect.frame.denied && 'not-allowed',
        });
      case 'refused':
        return this.#tab.announce('refused', effect.write);
      case 'conflicts':
        for (const write of effect.writes) this.#tab.emit('conflict', write);
        this.step((machine) => machine.resolved());
        return;
      case 'synced':
        if (effect.result.code !== 'paused')
          this.#tab.emit('report', this.#reports.take(this.#machine, { ...effect.result }));
        if (effect.round < Infinity) this.#tab.failures = 0;
        for (const sync of this.#syncs) {
          if (effect.round > sync.round && this.#syncs.delete(sync)) sync.resolve(effect.result);
        }
    }
  }

  /** After a failure the gateway repeats its `reset`, and a later sync sends the digest. */
  async #loadRecovery() {
    this.#machine.recovery ??= await import('./recovery.js').catch(() => undefined);
  }

  /** The sync waits only briefly, because the application's server may be unreachable although a gateway is not. */
  #loadLosses() {
    this.#losses ??= new Promise((done) => {
      const timer = setTimeout(done, MODULE_TIME);
      import('./losses.js')
        .then(({ Losses }) => (this.#machine.ledger.losses = new Losses(this.#machine, this.#tab)), Boolean)
        .then(() => done(clearTimeout(timer)));
    });
    return this.#losses;
  }

  /** @param {number} link @param {number} gateway */
  #open(link, gateway) {
    const { options } = this.#tab;
    const gateways = options.gateways ?? [location.origin];
    /** @param {(machine: Machine) => void} input */
    const ifCurrent = (input) => this.step((machine) => machine.link === link && input(machine));
    this.#link?.close();
    this.#link = new Link(String(gateways[gateway % gateways.length]), options, {
      opened: () =>
        ifCurrent((machine) => {
          machine.hasSocket = !!this.#link?.socket;
          machine.opened();
        }),
      received: async (frames) => {
        if (this.#machine.ledger.queue.lastSeq) await this.#loadLosses();
        if (frames.some(({ frame }) => frame === 'reset')) await this.#loadRecovery();
        const { token } = options;
        const renewal =
          typeof token === 'function' && frames.some(isDenial) && (await import('./renewal.js').catch(() => undefined));
        ifCurrent((machine) =>
          machine.receive(renewal ? renewal.review(this, machine, token, this.#link?.token, frames) : frames),
        );
      },
      lost: (code, why, after) => ifCurrent((machine) => machine.lost(code, why, after)),
      traffic: (traffic) => {
        this.#reports.count(traffic);
        this.#tab.announce('traffic', traffic);
      },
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
