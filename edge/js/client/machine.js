/** @import { Contents, Effect, Filter, Frame, Identity, Moment, Phase, Session, Settings, Write } from './types.js' */
import { takeState } from './download.js';
import { Ledger } from './ledger.js';
import { hasFailed, isDone, keyOf, lacksVerdict, runOf } from './queue.js';
import { BATCH_TIME, expire, sendBatch, takeVerdicts, UNSENT } from './upload.js';

/** @type {Settings} */
export const DEFAULTS = {
  firstBackoff: 1000,
  longestBackoff: 30_000,
  jitter: 0.25,
  every: 30_000,
  debounce: 50,
  poll: 25_000,
  answer: 10_000,
  batch: 100,
  batchSize: 1 << 18,
  maxTries: 5,
  keepSynced: 3_600_000,
};
const DECISION_TIME = 5000;
const RESEND_UNSAFE_AFTER = 60_000;
const NO_RESULT = { uploaded: 0, downloaded: 0, conflicts: 0, refused: 0 };

/**
 * The device's side of the sync protocol, without clock, network or storage. A shell sets `now`, calls a method,
 * stores the ledger's change, carries out `effects`, and calls `wake` at the time `due`.
 */
export class Machine {
  /** @type {Phase} */
  phase = 'idle';
  /** @type {Effect[]} */
  effects = [];
  /** @type {Session | undefined} */
  session;
  /** @type {string | undefined} */
  error;
  result = { ...NO_RESULT };
  due = 0;
  failures = 0;
  link = 0;
  counter = 0;
  round = 0;
  /** The last write of this round. Later ones wait for the next, or steady writing would keep states from coming. */
  horizon = 0;
  #gateway;
  #isNew = true;
  #isWanted = false;

  /** @param {Identity} self @param {Settings} settings @param {Contents} contents @param {Moment} now */
  constructor(self, settings, contents, now) {
    this.self = self;
    this.settings = settings;
    /** The characters of a batch: fewer after a loss, so that a thin link gets one through. */
    this.room = settings.batchSize;
    this.ledger = new Ledger(contents);
    this.now = now;
    this.#gateway = Math.floor(now.chance * 1000);
  }

  get isAtRest() {
    return this.phase === 'paused' || this.phase === 'stopped';
  }

  /** @param {number} failures */
  backoff(failures) {
    const { firstBackoff, longestBackoff, jitter } = this.settings;
    return Math.round(
      Math.min(firstBackoff * 2 ** (failures - 1), longestBackoff) * (1 + jitter * (2 * this.now.chance - 1)),
    );
  }

  /** Takes over a write that a tab has stored. @param {Write} write */
  add(write) {
    const { ledger } = this;
    const last = ledger.queue.of(write).at(-1);
    ledger.need(write);
    ledger.queue.put(write);
    if (write.command.command === '~decide') {
      for (const other of ledger.queue.of(write)) {
        if (other.conflict === write.command.conflict) ledger.update(other, { conflict: undefined, why: undefined });
      }
    } else if (last?.status === 'pending' && runOf(last) === runOf(write)) {
      const command = this.self.models.get(write.type)?.coalesce?.(last.command, write.command);
      if (command) {
        ledger.update(last, null);
        ledger.update(write, { command });
      }
    }
    this.#soon();
  }

  /** Sends a failed write again, or drops it. @param {number} seq @param {boolean} isRetry */
  settle(seq, isRetry) {
    const write = this.ledger.queue.get(seq);
    if (!write || !hasFailed(write)) return;
    // With its old context a write from beyond the offline horizon would be held again.
    const { seen } = (write.rule === 'stale-context' && this.ledger.states.get(keyOf(write))) || write;
    this.ledger.update(
      write,
      isRetry ? { ...UNSENT, seen, name: write.status === 'refused' ? this.self.nextName() : write.name } : null,
    );
    if (isRetry) this.ledger.need(write);
    this.session?.verified.delete(write);
    this.#soon();
  }

  /** @param {'want' | 'leave'} method @param {Filter} filter */
  filter(method, filter) {
    this.ledger[method](filter);
    this.#soon();
  }

  #soon() {
    if (this.phase === 'idle') this.due = Math.min(this.due, this.now.steady + this.settings.debounce);
  }

  /** Does what is due; with `isWanted`, a new round begins as soon as it can. */
  wake(isWanted = false) {
    const isDue = this.now.steady >= this.due;
    this.#isWanted ||= isWanted;
    if (this.isAtRest || !(isDue || isWanted)) return;
    if (this.phase === 'idle' && this.session && !this.ledger.isStale) this.#start(this.session);
    else if (this.phase === 'idle' || this.phase === 'offline') this.connect();
    else if (this.phase === 'resolving') this.resolved();
    else if (isDue) this.fail(`no answer within ${this.settings.answer} ms`);
  }

  connect() {
    this.session = undefined;
    this.phase = 'connecting';
    this.due = this.now.steady + this.settings.answer;
    this.effects.push({ kind: 'open', link: ++this.link, gateway: this.#gateway });
  }

  opened() {
    const { ledger, now } = this;
    const { device, run, client, can, models } = this.self;
    const pending = ledger.queue.open().filter(lacksVerdict);
    this.phase = 'handshake';
    ledger.isStale = false;
    this.request({
      frame: 'hello',
      protocol: [1, 1],
      device,
      run,
      client,
      can,
      types: Object.fromEntries([...models].map(([name, model]) => [name, model.version ?? 1])),
      want: ledger.wanted(),
      now: now.wall,
      lastSync: ledger.progress.lastSync,
      pending: pending.length,
      oldest: pending.reduce((age, write) => Math.max(age, now.wall - write.at), 0),
    });
  }

  /** @param {Frame} frame */
  send(frame) {
    this.effects.push({ kind: 'send', frame });
  }

  /** Sends a frame that has to be answered in time. Failures extend that, as the link may be slow. @param {Frame} frame */
  request(frame) {
    this.due = this.now.steady + this.settings.answer * Math.min(6, Math.max(1, this.failures));
    this.send(frame);
  }

  /** Tries the next gateway after a pause. @param {string} why */
  fail(why, after = 0) {
    if (this.session?.flying.size) this.room = Math.max(1024, this.room / 4);
    this.end('offline', why);
    this.#gateway++;
    this.due = this.now.steady + Math.max(after, this.backoff(++this.failures));
  }

  /** @param {Phase} phase @param {string} error */
  end(phase, error) {
    this.link++;
    this.session = undefined;
    this.phase = phase;
    this.error = error;
    this.effects.push({ kind: 'close' });
    this.#report();
  }

  #report() {
    this.effects.push({ kind: 'synced', round: this.round, result: { ...this.result, error: this.error } });
    this.result = { ...NO_RESULT };
  }

  /** @param {Frame[]} frames */
  receive(frames) {
    // A busy gateway is still working on the answer.
    if (!frames.length && (this.phase === 'syncing' || this.phase === 'handshake'))
      this.due = Math.max(this.due, this.now.steady + this.settings.answer);
    const isNews = frames.some((frame) => frame.items?.length || frame.safe || frame.peers || frame.more);
    for (const frame of frames) {
      const { session } = this;
      const kind = frame.frame;
      if (kind === 'problem' && frame.code !== 'unknown-frame') return this.#problem(frame);
      if (kind === 'welcome' && this.phase === 'handshake') this.#welcome(frame);
      if (!session) continue;
      if (kind === 'changes') this.#changes(session, frame, isNews);
      if (kind === 'slow') session.slow = { until: this.now.steady + (frame.ms ?? 0), items: frame.items };
      if (kind === 'answer' && frame.item) takeState(this.ledger, session, frame.item);
      if (kind === 'answer' || kind === 'peers') this.effects.push({ kind, frame });
      if (kind === 'verdicts') {
        takeVerdicts(this, session, frame);
        for (const item of [...session.held.values()]) takeState(this.ledger, session, item);
      }
    }
    this.#proceed();
  }

  /** @param {Frame} problem */
  #problem({ code, detail = '', after }) {
    if (code === 'upgrade-required' || code === 'revoked') this.end('stopped', `${code}: ${detail}`);
    else if (code !== 'hello-first' || this.failures) this.fail(`${code}: ${detail}`, after);
    else {
      this.failures = 1;
      this.connect();
    }
  }

  /** @param {Frame} welcome */
  #welcome(welcome) {
    this.session = {
      welcome,
      lead: welcome.now - this.now.steady,
      verified: new Set(),
      lacking: new Set(),
      flying: new Map(),
      held: new Map(),
      conflicts: [],
      batch: 0,
      asked: 0,
      poll: 0,
      pollAt: 0,
      isThrough: false,
    };
    expire(this, this.session);
    for (const write of this.#isNew ? this.ledger.queue.open() : []) {
      if (write.status === 'sending') this.ledger.update(write, { tried: welcome.now + BATCH_TIME });
    }
    this.#isNew = false;
    this.error = undefined;
    this.effects.push({ kind: 'welcome' });
    this.#start(this.session);
  }

  /** @param {Session} session @param {Frame} changes @param {boolean} isNews */
  #changes(session, { ask, items, from, finalTo, more }, isNews) {
    const { ledger, now } = this;
    const isAsked = ask === session.asked;
    // The answer to a long poll must not move the checkpoint of a listing.
    const advances = !ledger.isStale && (isAsked || (ask === session.poll && this.phase === 'idle'));
    if (isAsked) Object.assign(session, { asked: 0, isThrough: !more });
    for (const item of items) takeState(ledger, session, item, finalTo);
    if (this.phase === 'syncing') this.result.downloaded += items.length;
    if (advances) ledger.advance({ checkpoint: from, isPaging: more });
    if (advances && isAsked && !more) {
      const areas = ledger.progress.areas.map((area) => ({ ...area, listings: Math.max(0, area.listings - 1) }));
      ledger.advance({ areas });
      session.isThrough &&= !areas.some((area) => area.listings);
    }
    if (ask !== session.poll) return;
    session.poll = 0;
    if (this.phase !== 'idle') return;
    if (session.lacking.size || !session.isThrough || ledger.isStale) this.due = now.steady;
    else if (isNews || now.steady >= session.pollAt + this.settings.poll / 2) this.#poll(session);
    else this.due = Math.min(this.due, now.steady + this.settings.firstBackoff);
  }

  /** @param {Session} session */
  #start(session) {
    for (const write of this.ledger.queue.open()) {
      if (write.status === 'applied' && Math.abs(this.now.wall - write.lastTry) > RESEND_UNSAFE_AFTER)
        session.verified.delete(write);
    }
    this.round++;
    this.horizon = this.ledger.queue.all().at(-1)?.seq ?? 0;
    this.#isWanted = false;
    this.phase = 'syncing';
    Object.assign(session, { asked: 0, isThrough: false });
    this.#proceed();
  }

  /** Goes on once the application has been told of conflicts. */
  resolved() {
    if (this.phase === 'resolving' && this.session) this.#start(this.session);
  }

  /** Does the next thing of a round: writes, states, conflicts, the end. */
  #proceed() {
    const { session, ledger } = this;
    if (this.phase !== 'syncing' || !session || session.flying.size || session.asked || sendBatch(this, session))
      return;
    if ((session.isThrough || ledger.isStale) && session.conflicts.length) {
      this.phase = 'resolving';
      this.due = this.now.steady + DECISION_TIME;
      this.effects.push({ kind: 'conflicts', writes: session.conflicts.splice(0).map((write) => ({ ...write })) });
    } else if (ledger.isStale) this.connect();
    else if (session.isThrough) this.#finish(session);
    else {
      session.asked = ++this.counter;
      this.request({ frame: 'got', ask: session.asked, from: ledger.progress.checkpoint, behind: ledger.behind() });
    }
  }

  /** @param {Session} session */
  #finish(session) {
    const { ledger, now, settings } = this;
    this.failures = 0;
    this.phase = 'idle';
    this.due = now.steady + (this.#isWanted ? 0 : settings.every);
    ledger.advance({ lastSync: now.wall });
    for (const write of ledger.queue.all()) {
      if (write.seq > this.horizon) this.#soon();
      const notBefore = Math.max(write.notBefore, session.slow?.until ?? 0);
      if (!isDone(write) && notBefore > now.steady) this.due = Math.min(this.due, notBefore);
      const isOld =
        write.status === 'safe' && !write.conflict && Math.abs(now.wall - write.lastTry) > settings.keepSynced;
      if (isOld && ledger.queue.of(write).every(isDone)) {
        ledger.update(write, null);
        session.verified.delete(write);
      }
    }
    this.#report();
    this.#poll(session);
  }

  /** @param {Session} session */
  #poll(session) {
    const { poll, answer } = this.settings;
    if (!poll || (session.poll && this.now.steady < session.pollAt + poll + answer)) return;
    Object.assign(session, { poll: ++this.counter, pollAt: this.now.steady });
    this.send({ frame: 'got', ask: session.poll, from: this.ledger.progress.checkpoint, delay: poll });
  }
}
