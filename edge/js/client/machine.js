/** @import { Code, Contents, Effect, Filter, Frame, Identity, JsonObject, Moment, Named, Phase, Session, SetAside, Settings, Write } from './types.js' */
import { blocks, takeItem } from './download.js';
import { guarded } from './errors.js';
import { isGoverned, MAX_HOLDS, review, takeAccess } from './groups.js';
import { helloOf, newSession, offers, outdated, setAsideOf, takeWelcome } from './handshake.js';
import { joinedPatch } from './joins.js';
import { byType, isProvisional, Ledger, MAX_IDS } from './ledger.js';
import { awaitedBy, mayMerge, resendPermissions } from './order.js';
import { Pages } from './pages.js';
import { FIRST_PIECE, takeHave } from './parts.js';
import { hasFailed, isOutdated, isSettled, keyOf, lacksVerdict, needsAttention, runOf, UNSENT } from './queue.js';
import { ageOf, forgetSynced } from './retention.js';
import { backoffOf } from './settings.js';
import { BATCH_TIME, expire, sendNext } from './upload.js';
import { blame, takeVerdicts } from './verdicts.js';

const DECISION_TIME = 5000;
const RESEND_UNSAFE_AFTER = 60_000;
const DIGEST_INTERVAL = 3_600_000;
/** After so many messages and milliseconds of uploads, states get a turn. */
const TURN = { uploads: 3, time: 2000 };

/** After so many blocked responses, states no longer wait for writes that need the application or an upgrade. */
const MAX_BLOCKED = 3;
const NO_RESULT = { uploaded: 0, downloaded: 0, conflicts: 0, refused: 0 };

/**
 * The device's side of the sync protocol, without clock, network or storage. A shell sets `now`, calls a method,
 * stores the ledger's change, carries out `effects`, and calls `wake` at the time `wakeAt`.
 */
export class Machine {
  /** @type {Phase} */
  phase = 'idle';
  /** @type {Effect[]} */
  effects = [];
  /** @type {Session | undefined} */
  session;
  /** @type {{ code?: Code, error?: string }} the last failure, until a gateway answers again */
  failure = {};
  /** @type {SetAside[]} */
  notSynced = [];
  result = { ...NO_RESULT };
  isCriticalOnly = false;
  /** Set by the shell. A socket can die silently, whereas each HTTP request has its own outcome. */
  hasSocket = false;
  due = 0;
  failures = 0;
  link = 0;
  counter = 0;
  round = 0;
  /** The last write that this round has to send. */
  goal = 0;
  /** The last write that it may send. Later ones wait for a page or a piece, or they would keep states from coming. */
  horizon = 0;
  /** The bytes of the next piece of a large command. */
  piece = FIRST_PIECE;
  pages = new Pages();
  /** @type {WeakSet<Write>} writes of a refused message, which go alone */
  suspects = new WeakSet();
  /** @type {WeakMap<Write, number>} how often in a row each write was told to come again */
  postponed = new WeakMap();
  /** @type {Set<Code>} the reasons for which a new session has begun without a pause since the last sync */
  #restarts = new Set();
  /** @type {typeof import('./recovery.js') | undefined} set by the shell before a `reset`, and on the effect `audit` */
  recovery;
  #gateway;
  #digestAt = 0;
  #isNew = true;
  #isWanted = false;
  #isDirty = false;
  /** True if states go before the next upload, which may fail again. */
  #hasLostPiece = false;
  /** True if the round only has to send writes, as a long poll will bring their states. */
  #isQuick = false;

  /** @param {Identity} self @param {Settings} settings @param {Contents} contents @param {Moment} now */
  constructor(self, settings, contents, now) {
    this.self = self;
    this.settings = settings;
    /** The characters of a batch: fewer after a loss, so that a thin link gets one through. */
    this.room = settings.batchSize;
    this.ledger = new Ledger(contents, self.keepUsed);
    this.now = now;
    this.#gateway = Math.floor(now.chance * 1000);
  }

  get isAtRest() {
    return this.phase === 'paused' || this.phase === 'stopped';
  }

  /** The time at which to call `wake`. */
  get wakeAt() {
    return Math.min(this.due, this.#probeDue);
  }

  /** The time at which a silent socket gets an empty message, or has failed to return it. A read may take longer. */
  get #probeDue() {
    const { session, settings } = this;
    if (session?.probedAt) return session.probedAt + (settings.answer / 2) * this.pages.slowness;
    const isWaiting = this.hasSocket && this.phase === 'idle' && session?.poll && !session.reads;
    return isWaiting ? session.heardAt + settings.answer : Infinity;
  }

  /** @param {number} failures */
  backoff(failures) {
    return backoffOf(this.settings, failures, this.now.chance);
  }

  /** Takes over a write that a tab has stored. @param {Write} write */
  add(write) {
    const { ledger } = this;
    const last = ledger.queue.findLast(write);
    ledger.need(write);
    ledger.queue.put(write);
    if (write.command.command === '~decide') {
      for (const other of ledger.queue.of(write)) {
        if (other.conflict === write.command.conflict) ledger.update(other, { conflict: undefined, why: undefined });
      }
    } else if (last?.status === 'pending' && runOf(last) === runOf(write) && this.#mayJoin(last, write)) {
      const { models, joinPatches } = this.self;
      const command = guarded(
        () => joinedPatch(joinPatches, last, write) ?? models.get(write.type)?.coalesce?.(last.command, write.command),
      );
      if (command && mayMerge(this, last, write)) {
        ledger.renameCreation(last, write.name);
        ledger.update(last, null);
        ledger.update(write, { command });
      }
    }
    this.#soon(write.priority === 'critical' ? 0 : undefined);
  }

  /** @param {boolean} isCriticalOnly */
  restrict(isCriticalOnly) {
    this.isCriticalOnly = isCriticalOnly;
    this.#soon();
  }

  /** Joining a write of this round with a later one would let `sync` end without it. @param {Write} first @param {Write} second */
  #mayJoin(first, second) {
    return !(first.batch || second.batch || (this.phase === 'syncing' && first.seq <= this.goal));
  }

  /**
   * Leaves a write to the application, with the rest of its batch. Only the first part at fault is reported.
   * @param {Write} write @param {'refused' | 'asked'} status @param {string} rule @param {string} why
   */
  setAside(write, status, rule, why) {
    const parts = this.ledger.queue.partsOf(write);
    if (write.batch && parts.some((it) => hasFailed(it) && it.rule !== 'batch')) return;
    for (const part of parts) {
      this.ledger.update(part, { status, rule: part === write ? rule : 'batch', why, isIn: false, place: undefined });
      this.session?.lacking.delete(part);
    }
    if (rule !== 'batch') this.effects.push({ kind: 'refused', write: { ...write } });
  }

  /**
   * Sends a failed write again, or drops it or one that waits for an upgrade, with the rest of its batch.
   * @param {number} seq @param {boolean} isRetry
   */
  settle(seq, isRetry) {
    const { ledger, session } = this;
    const given = ledger.queue.get(seq);
    if (!given || session?.flying.has(given)) return;
    const parts = ledger.queue.partsOf(given);
    if (!hasFailed(given) && (isRetry || !(given.rule === 'schema' || parts.some(needsAttention)))) return;
    const needsContext = parts.some(isOutdated);
    for (const write of parts) {
      for (const other of isRetry || write.isIn ? [] : ledger.queue.open()) awaitedBy(this, other, write);
      const { seen } = (needsContext && ledger.states.get(keyOf(write))) || write;
      const name = isRetry && write.status === 'refused' ? this.self.nextName() : write.name;
      ledger.renameCreation(write, name);
      ledger.update(write, isRetry ? { ...UNSENT, seen, name } : null);
      const heir = write.draft && ledger.queue.findLast(write, (it) => it.seq < write.seq && !isSettled(it));
      if (isRetry) ledger.need(write);
      else if (heir) ledger.update(heir, { draft: heir.draft ?? write.draft });
      this.postponed.delete(write);
      session?.verified.delete(write);
      if (session) session.backlog = undefined;
    }
    this.#soon();
  }

  /** @param {'want' | 'leave'} method @param {Filter} filter */
  filter(method, filter) {
    this.ledger[method](filter);
    this.#soon();
  }

  /** @param {Named} entity @param {1 | -1} change in the number of its watchers */
  watch(entity, change) {
    this.ledger.watch(entity, change);
    if (change > 0 && this.ledger.states.get(keyOf(entity))?.isBehind) this.#soon();
  }

  #soon(delay = this.settings.debounce) {
    this.#isDirty = true;
    if (this.phase === 'idle') this.due = Math.min(this.due, this.now.steady + delay);
  }

  /** Does what is due; with `isWanted`, a new round begins as soon as it can. */
  wake(isWanted = false) {
    const { ledger, session, phase } = this;
    const isDue = this.now.steady >= this.due;
    this.#isWanted ||= isWanted;
    if (session && this.now.steady >= this.#probeDue) {
      if (session.probedAt) return this.fail('timeout', 'the connection has gone silent');
      session.probedAt = this.now.steady;
      this.send();
    }
    if (this.isAtRest || !(isDue || isWanted)) return;
    if (phase === 'idle' && session) ledger.isStale || ledger.untold.size ? this.#greet(session) : this.#start(session);
    else if (phase === 'idle' || phase === 'offline') this.connect();
    else if (phase === 'resolving') this.resolved();
    else if (isDue) this.fail('timeout', `no response within ${this.settings.answer} ms`);
  }

  connect() {
    this.session = undefined;
    this.phase = 'connecting';
    this.due = this.now.steady + this.settings.answer;
    this.effects.push({ kind: 'open', link: ++this.link, gateway: this.#gateway });
  }

  opened() {
    this.phase = 'handshake';
    this.request(helloOf(this));
  }

  /** Tells the gateway of an open session what the device wants now. @param {Session} session */
  #greet(session) {
    session.poll = 0;
    this.opened();
  }

  /** @param {Frame} [frame] none for an empty message */
  send(frame) {
    if (frame?.frame === 'read' && this.session) this.session.reads++;
    this.effects.push({ kind: 'send', frame });
  }

  /** Sends a frame that has to be answered in time. Failures extend that, as the link may be slow. @param {Frame} frame */
  request(frame) {
    this.due = this.now.steady + this.settings.answer * Math.max(this.pages.slowness, Math.min(6, this.failures));
    this.send(frame);
  }

  /** Takes a failure of the transport. @param {Code} code @param {string} why */
  lost(code, why, after = 0) {
    if (code === 'too-large' && this.session) blame(this, this.session, code, why);
    // The token may just have expired, and the application have a new one.
    if (code === 'unauthenticated' && this.session) this.#restart(code, why);
    else this.fail(code, why, after);
  }

  /** Tries the next gateway after a pause. @param {Code} code @param {string} why */
  fail(code, why, after = 0) {
    if (this.session?.flying.size) this.room = Math.max(1024, this.room / 4);
    if (this.session?.asked || this.session?.probedAt) this.pages.failed(code === 'timeout');
    if (this.session?.upload?.ask) {
      this.piece = Math.max(1024, this.piece >> 2);
      this.#hasLostPiece = true;
    }
    this.end('offline', code, why);
    this.#gateway++;
    this.due = this.now.steady + Math.max(after, this.backoff(++this.failures));
  }

  /** Begins a new session: at once, unless that has not helped before. @param {Code} code @param {string} why */
  #restart(code, why) {
    if (this.#restarts.has(code)) return this.fail(code, why);
    this.#restarts.add(code);
    this.connect();
  }

  /** @param {Phase} phase @param {Code} code @param {string} error */
  end(phase, code, error) {
    this.link++;
    this.session = undefined;
    this.phase = phase;
    this.failure = { code, error };
    this.effects.push({ kind: 'close' });
    this.#report(Infinity, this.failure);
  }

  /** Ends the calls of `sync` from before a round. @param {number} round @param {Machine['failure']} failure */
  #report(round, failure) {
    this.effects.push({ kind: 'synced', round, result: { ...this.result, ...failure } });
    this.result = { ...NO_RESULT };
  }

  /** @param {Frame[]} frames */
  receive(frames) {
    const { ledger, now, link } = this;
    // A busy gateway is still working on the response, or its bytes are arriving.
    if (!frames.length && (this.phase === 'syncing' || this.phase === 'handshake'))
      this.due = Math.max(this.due, now.steady + this.settings.answer);
    const isNews = frames.some(
      (frame) => frame.items?.length || frame.safe || frame.peers || frame.more || frame.access,
    );
    for (const frame of frames) {
      const { session } = this;
      const kind = frame.frame;
      if (link !== this.link) return;
      if (kind === 'problem' && frame.code !== 'unknown-frame') return this.#problem(frame);
      if (kind === 'reset') {
        this.recovery?.takeReset(this, frame);
        return this.#restart('reset', 'cluster and device history differ');
      }
      if (kind === 'welcome' && this.phase === 'handshake') this.#welcome(frame);
      if (kind === 'mark') ledger.advance({ history: frame.history });
      if (kind === 'lost' && !ledger.losses) ledger.advance({ hasMissedLosses: true });
      if (!session) continue;
      if (kind === 'mark' && frame.now) session.lead = frame.now - now.steady;
      if (kind === 'changes') this.#changes(session, frame, isNews);
      if (kind === 'slow') session.slow = { until: now.steady + (frame.ms ?? 0), items: frame.items };
      if (kind === 'answer' && session.reads) session.reads--;
      if (kind === 'answer' && frame.item) this.#answer(session, frame);
      if (kind === 'answer' || kind === 'peers') this.effects.push({ kind, frame });
      if (kind === 'have') {
        takeHave(this, session, frame);
        this.horizon = Infinity;
      }
      if (kind === 'verdicts') {
        takeVerdicts(this, session, frame);
        for (const item of [...session.held.values()]) takeItem(ledger, session, item);
      }
    }
    if (this.session) Object.assign(this.session, { heardAt: now.steady, probedAt: 0 });
    ledger.losses?.receive(frames);
    this.#proceed();
  }

  /** @param {Frame} problem */
  #problem({ code, detail = '', after }) {
    const why = `${code}: ${detail}`;
    if (code === 'bad-frame' && this.session) blame(this, this.session, code, detail);
    if (code === 'upgrade-required' || code === 'revoked') this.end('stopped', code, why);
    else if (code === 'hello-first') this.#restart(code, why);
    else this.lost(code, why, after);
  }

  /** @param {Frame} welcome */
  #welcome(welcome) {
    const { ledger } = this;
    const detail = outdated(welcome);
    if (detail) return this.#problem({ ...welcome, code: 'upgrade-required', detail });
    const { user = welcome.user } = ledger.progress;
    if (welcome.user && welcome.user !== user) {
      const why = `the database belongs to '${user}', not '${welcome.user}'; sign out, or use another name`;
      return this.end('stopped', 'wrong-user', why);
    }
    const session = this.session && this.session.welcome.sync === welcome.sync ? this.session : newSession(welcome);
    if (session !== this.session) this.effects.push({ kind: 'welcome' });
    this.session = Object.assign(session, { welcome, lead: welcome.now - this.now.steady });
    takeWelcome(ledger, session);
    expire(this, session);
    for (const write of this.#isNew ? ledger.queue.open() : []) {
      if (write.status === 'sending') ledger.update(write, { tried: welcome.now + BATCH_TIME });
    }
    this.#isNew = false;
    this.failure = {};
    this.#start(session);
  }

  /** @param {Session} session @param {Frame} answer */
  #answer(session, { ask, item }) {
    // A state of a group that the cursor does not know of would not be removed with that group.
    const mine = this.ledger.progress.access?.groups ?? [];
    const isTracked = (item.groups ?? []).every((/** @type {string} */ group) => mine.includes(group));
    if (isTracked && ask > session.fence) takeItem(this.ledger, session, item);
    if (item.gone) item.state = this.self.models.get(item.t)?.empty;
  }

  /** @param {Session} session @param {Frame} changes @param {boolean} isNews */
  #changes(session, changes, isNews) {
    const { ledger, now } = this;
    const { ask, from, finalTo, more, access } = changes;
    const isAsked = ask === session.asked;
    const isOvertaken = ask <= session.fence;
    // The answer to a long poll must not move the checkpoint of a listing.
    const isCurrent = !ledger.isStale && !isOvertaken && (isAsked || (ask === session.poll && this.phase === 'idle'));
    // Groups are stored only together with the cursor that records them.
    /** @type {JsonObject[]} */
    const items = isOvertaken || (access && !isCurrent) ? [] : changes.items;
    // Each item is checked, because that finds the writes that this gateway lacks.
    const isBlocked =
      items.filter((item) => blocks(ledger, session, item, finalTo)).length > 0 && !this.#isStuck(session);
    const advances = isCurrent && !isBlocked;
    if (isCurrent && isGoverned(session) && (access || items.some((item) => item.gone))) session.fence = this.counter;
    if (
      isCurrent &&
      ((advances && !more) ||
        access?.groups.some((/** @type {string} */ it) => !ledger.progress.access?.groups.includes(it)))
    )
      ledger.advance({ isGrowing: more || isBlocked || undefined });
    if (isCurrent && access) {
      session.held.clear();
      takeAccess(ledger, access, items);
    }
    if (isAsked) this.pages.arrived(now.steady - session.askedAt, more || session.naming.length);
    // A download that makes progress keeps its short pauses, however often the link breaks.
    if (isAsked && more && items.length) this.failures = 0;
    if (isAsked) Object.assign(session, { asked: 0, isThrough: !more || isBlocked, uploads: 0, turnAt: now.steady });

    // The first time, the round sends what is in the way and asks again. Later it ends, and the next one backs off.
    if (isBlocked && !session.blocked++) session.isThrough = false;
    if (advances) session.blocked = 0;
    const taken = isBlocked ? items.filter((item) => !item.together) : items;
    for (const item of taken) takeItem(ledger, session, item, finalTo);
    if (this.phase === 'syncing') this.result.downloaded += taken.length;
    // A page may be of a partition that the earlier final time did not cover.
    if (advances) ledger.advance({ checkpoint: from, isPaging: more, finalTo: more ? 0 : finalTo });
    if (isAsked && more) this.horizon = Infinity;
    if (advances && isAsked && !more) {
      // What the lists have not replaced is requested by id, and thus found to be gone.
      if (ledger.unlisted().length && [...ledger.unsettled.values()].some(isProvisional)) session.isThrough = false;
      const areas = ledger.progress.areas.map((area) => ({ ...area, listings: Math.max(0, area.listings - 1) }));
      ledger.advance({ areas });
      for (const entity of session.naming) session.named.add(keyOf(entity));
      if (!session.naming.length) session.named.clear();
      session.isThrough &&= !session.naming.length && !ledger.unlisted().length;
    }
    if (advances && !more && isGoverned(session) && review(ledger, session, changes, isAsked))
      session.isThrough = false;
    if (ask !== session.poll) return;
    // The next pushed page builds on this one, so it is of no use if these states were ignored.
    if (!changes.continues || isOvertaken) session.poll = 0;
    if (this.phase !== 'idle') return;
    if (items.length && session.deferred.size) this.notSynced = setAsideOf(this, session);
    if (session.lacking.size || !session.isThrough || ledger.isStale) this.due = now.steady;
    else if (isNews || isOvertaken || now.steady >= session.pollAt + this.settings.poll / 2) this.#poll(session);
    else this.due = Math.min(this.due, now.steady + this.settings.firstBackoff);
  }

  /** Tells whether batches may be blocked by a write that waits for days. @param {Session} session */
  #isStuck({ blocked }) {
    /** @param {Write} it */
    const isHeld = (it) => it.status === 'asked' || it.rule === 'schema' || (this.isCriticalOnly && !it.lastTry);
    return blocked > MAX_BLOCKED && this.ledger.queue.all().some(isHeld);
  }

  /** @param {Session} session */
  #start(session) {
    const { ledger, now, settings } = this;
    for (const write of ledger.queue.eachOpen()) {
      if (write.status === 'applied' && ageOf(write, now) > RESEND_UNSAFE_AFTER) session.verified.delete(write);
    }
    forgetSynced(this, session);
    resendPermissions(this, session);
    session.named.clear();
    session.backlog = undefined;
    const isRegular = this.#isWanted || now.steady >= session.fullAt;
    if (isRegular) {
      session.fullAt = now.steady + settings.every;
      for (const [key, isRefusal] of session.deferred) if (!isRefusal) session.deferred.delete(key);
    }
    this.#isQuick = !isRegular && !session.blocked && offers(session, 'delta');
    this.#isWanted = this.#isDirty = false;
    this.round++;
    this.goal = ledger.queue.lastSeq;
    this.horizon = this.goal;
    this.phase = 'syncing';
    Object.assign(session, { asked: 0, isThrough: false, uploads: 0, turnAt: now.steady });
    this.#proceed();
  }

  /** Goes on once the application has been told of conflicts. */
  resolved() {
    if (this.phase === 'resolving' && this.session) this.#start(this.session);
  }

  /** Does the next thing of a round: writes, states, conflicts, the end. */
  #proceed() {
    const { session, ledger, now } = this;
    if (this.phase !== 'syncing' || !session || session.flying.size || session.asked || session.upload?.ask) return;
    this.horizon = Math.min(this.horizon, ledger.queue.lastSeq);
    const isTurnOver = session.uploads >= TURN.uploads && now.steady >= session.turnAt + TURN.time;
    if (isTurnOver || this.#hasLostPiece) session.isThrough = this.#isQuick = this.#hasLostPiece = false;
    else if (sendNext(this, session)) return void session.uploads++;
    if ((session.isThrough || ledger.isStale) && session.conflicts.length) {
      this.phase = 'resolving';
      this.due = now.steady + DECISION_TIME;
      this.effects.push({ kind: 'conflicts', writes: session.conflicts.splice(0).map((write) => ({ ...write })) });
    } else if (ledger.isStale) this.#greet(session);
    else if (session.isThrough) this.#finish(session);
    else this.#download(session);
  }

  /** @param {Session} session */
  #download(session) {
    const { ledger, now } = this;
    const lacking = ledger.behind(session.deferred).filter((it) => !session.named.has(keyOf(it)));
    const ids = lacking.slice(0, this.pages.size ? this.pages.names(MAX_IDS) : MAX_IDS);
    const behind = [...byType(ids), ...ledger.unlisted()];
    const from = ledger.progress.checkpoint;
    const holds = byType(session.suspects.slice(0, MAX_HOLDS));
    const check = ledger.losses?.checks.next(session);
    if (this.#isQuick && session.poll && !behind.length && !holds.length && !check?.length && !session.conflicts.length)
      return this.#finish(session);
    this.#isQuick = false;
    const isDue = from && !isGoverned(session) && now.steady >= this.#digestAt;
    if (isDue && !this.recovery) this.effects.push({ kind: 'audit' });
    const digest = isDue ? this.recovery?.sampleDigest(ledger, session, now.chance) : undefined;
    if (digest) this.#digestAt = now.steady + DIGEST_INTERVAL;
    const naming = ids.length < lacking.length ? ids : [];
    Object.assign(session, { asked: ++this.counter, askedAt: now.steady, naming });
    this.request({ frame: 'got', ask: session.asked, from, behind, room: this.pages.size, digest, holds, check });
  }

  /** @param {Session} session */
  #finish(session) {
    const { ledger, now, settings } = this;
    this.failures = 0;
    this.#restarts.clear();
    this.pages.synced();
    this.phase = 'idle';
    this.notSynced = setAsideOf(this, session);
    this.due = now.steady + (this.#isWanted ? 0 : settings.every);
    session.isThrough = session.hasSynced = true;
    session.backlog = undefined;
    ledger.advance({ lastSync: now.wall });
    if (this.#isDirty || ledger.untold.size) this.#soon();
    const open = ledger.queue.open();
    for (const write of open) {
      const notBefore = Math.max(write.notBefore, session.slow?.until ?? 0);
      // A round passes a held write, even if it outlasts that write's pause.
      if (notBefore > now.steady || session.passed.get(write) === this.round) this.due = Math.min(this.due, notBefore);
    }
    const stuck = open.find((write) => write.seq <= this.goal && lacksVerdict(write));
    const cause = this.isCriticalOnly ? 'only critical writes are sent' : 'the gateway is busy';
    let error = stuck && `a write to ${stuck.type} '${stuck.id}' is waiting: ${stuck.why ?? cause}`;
    if (session.blocked) {
      error ??= 'a batch is waiting: the gateway is behind the device';
      this.due = Math.min(this.due, now.steady + this.backoff(session.blocked - 1));
    }
    this.#report(this.round, { code: error && 'waiting', error });
    this.#poll(session);
  }

  /** @param {Session} session */
  #poll(session) {
    const { poll, answer } = this.settings;
    if (!poll || session.blocked || (session.poll && this.now.steady < session.pollAt + poll + answer)) return;
    Object.assign(session, { poll: ++this.counter, pollAt: this.now.steady });
    this.send({
      frame: 'got',
      ask: session.poll,
      from: this.ledger.progress.checkpoint,
      delay: poll,
      room: this.pages.size,
    });
  }
}
