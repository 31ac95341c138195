/** @import { Machine } from './machine.js' */
/** @import { Frame, JsonObject, Session, Write } from './types.js' */
import { own, stringify } from './json.js';
import { isBeyond, keyOf, runOf } from './queue.js';
import { covers, NOTHING } from './tokens.js';

/** The time within which a batch has to become events. */
export const BATCH_TIME = 15_000;
const NO_REASON = { rule: undefined, why: undefined };
/** @satisfies {Partial<Write>} */
export const UNSENT = {
  ...NO_REASON,
  status: 'pending',
  isIn: false,
  place: undefined,
  tried: 0,
  tries: 0,
  notBefore: 0,
};

/** Picks the next writes. Those to one entity keep their order. @param {Machine} machine @param {Session} session @param {(write: Write) => boolean} isDue */
function pick({ ledger, settings, now, room, horizon }, { welcome, verified, slow }, isDue) {
  const most = Math.min(settings.batch, welcome.limits.items, slow?.items || 500);
  let left = Math.min(room, welcome.limits.message / 4);
  const batch = [];
  const waiting = new Set();
  for (const write of ledger.queue.open()) {
    if (write.seq > horizon || verified.has(write) || waiting.has(keyOf(write)) || !isDue(write)) continue;
    const [lowest, present] = own(welcome.types, write.type) ?? [];
    if (Math.max(write.notBefore, slow?.until ?? 0) > now.steady || write.version < lowest || write.version > present) {
      waiting.add(keyOf(write));
      continue;
    }
    left -= stringify(write.command).length;
    if (batch.length >= most || (batch.length && left < 0)) break;
    batch.push(write);
  }
  return batch;
}

/** Sets aside writes whose names the cluster may have forgotten, as they could count twice. @param {Machine} machine @param {Session} session */
export function expire({ ledger, now }, session) {
  for (const write of ledger.queue.open()) {
    if (!write.tried || write.tried >= now.steady + session.lead - session.welcome.remember) continue;
    ledger.update(
      write,
      write.place
        ? { status: 'safe' }
        : { status: 'asked', rule: 'forgotten', why: 'sent too long ago to be sent again' },
    );
  }
}

/** Sends the next batch, and tells whether there was one. @param {Machine} machine @param {Session} session */
export function sendBatch(machine, session) {
  const { ledger, now } = machine;
  expire(machine, session);
  let batch = pick(machine, session, (write) => !write.place || session.lacking.has(write));
  if (!batch.length) batch = pick(machine, session, (write) => write.status !== 'safe');
  if (!batch[0]) return false;
  const run = runOf(batch[0]);
  /** @param {Write} write */
  const name = (write) => (runOf(write) === run ? +write.name.slice(run.length + 1) : write.name);
  const until = now.steady + session.lead + BATCH_TIME;
  const seen = [...new Set(batch.map((write) => write.seen))];
  const items = batch.map((write) => {
    const earlier = [];
    for (const other of ledger.queue.of(write).reverse()) {
      if (other.seq >= write.seq || !isBeyond(other, write.seen)) continue;
      earlier.push(name(other));
      if (session.flying.has(other)) break; // which names those before it
    }
    const { type: t, id: k, command: c, version: v, tried, status } = write;
    session.flying.set(write, tried);
    ledger.update(write, {
      status: status === 'pending' ? 'sending' : status,
      tried: Math.max(tried, until),
      lastTry: now.wall,
    });
    return {
      n: name(write),
      t,
      k,
      c,
      s: seen.indexOf(write.seen),
      own: earlier.reverse(),
      ...madeAt(machine, session, write),
      v,
      tried,
    };
  });
  session.batch = ++machine.counter;
  session.slow = undefined;
  machine.request({ frame: 'write', batch: session.batch, until, run, seen, items });
  return true;
}

/** Corrects the time of a write to the cluster's. @param {Machine} machine @param {Session} session @param {Write} write */
function madeAt({ now, self }, { lead }, write) {
  const present = now.steady + lead;
  const age = now.wall - write.at;
  // A browser's steady clock may stand still while the computer sleeps.
  const hasSlept = age > now.steady - write.steady + 1000;
  if (runOf(write) === self.run && !hasSlept && write.steady <= now.steady) return { at: write.steady + lead };
  return age < 0 || age > present ? { at: present, how: 'unknown' } : { at: present - age, how: 'offset' };
}

/** @param {Machine} machine @param {Session} session @param {Frame} frame */
export function takeVerdicts(machine, session, { batch, run, items, safe = [] }) {
  const open = new Map([...machine.ledger.queue.open(), ...session.flying.keys()].map((write) => [write.name, write]));
  /** @param {string | number} name */
  const find = (name) => open.get(typeof name === 'number' ? `${run}.${name}` : name);
  if (items[0]) {
    const room = machine.room * (items[0].rule === 'late-batch' ? 0.25 : 1.25);
    machine.room = Math.min(machine.settings.batchSize, Math.max(1024, room));
  }
  for (const verdict of batch === session.batch ? items : []) {
    const write = find(verdict.n);
    if (!write || !session.flying.has(write)) continue;
    machine.failures = 0;
    machine.ledger.update(write, judge(machine, session, write, verdict));
    session.flying.delete(write);
  }
  for (const write of safe.map(find)) if (write?.status === 'applied') machine.ledger.update(write, { status: 'safe' });
}

/** @param {Machine} machine @param {Session} session @param {Write} write @param {JsonObject} verdict @returns {Partial<Write>} */
function judge(machine, session, write, verdict) {
  const { is, rule, why, place = NOTHING, conflict } = verdict;
  if (is === 'renamed') return { ...UNSENT, name: machine.self.nextName() };
  if (is === 'wait' || is === 'again') return postpone(machine, session, write, verdict);
  session.verified.add(write);
  session.lacking.delete(write);
  session.isThrough = false;
  machine.result.uploaded++;
  if (is === 'none') return { ...NO_REASON, status: 'safe', isIn: true, place: undefined };
  if (is === 'refused') {
    machine.result.refused++;
    return { status: 'refused', isIn: false, place: undefined, rule, why };
  }
  if (conflict && !write.conflict) {
    machine.result.conflicts++;
    session.conflicts.push(write);
  }
  const isIn = write.isIn || covers(machine.ledger.states.get(keyOf(write))?.seen ?? NOTHING, place);
  return { status: write.status === 'safe' ? 'safe' : 'applied', isIn, place, rule, why, conflict, tries: 0 };
}

/** @param {Machine} machine @param {Session} session @param {Write} write @param {JsonObject} verdict @returns {Partial<Write>} */
function postpone(machine, session, write, { is, rule, why, after = 0 }) {
  const { ledger, now } = machine;
  const tried = rule === 'undecided' ? write.tried : session.flying.get(write);
  const status = !tried && write.status === 'sending' ? 'pending' : write.status;
  /** @type {Partial<Write>} */
  const later = { status, tried, rule, why, notBefore: now.steady + after };
  if (is === 'wait' || rule === 'late-batch') return later;
  if (rule === 'own') {
    for (const other of ledger.queue.of(write)) {
      if (other.seq >= write.seq || !isBeyond(other, write.seen)) continue;
      if (other.status === 'safe') ledger.update(other, { status: 'applied' });
      resend(session, other);
    }
    return later;
  }
  const tries = write.tries + 1;
  if (tries >= machine.settings.maxTries) return { ...later, status: 'asked', place: undefined };
  return { ...later, tries, notBefore: now.steady + Math.max(after, machine.backoff(tries)) };
}

/** @param {Session} session @param {Write} write */
export function resend(session, write) {
  session.verified.delete(write);
  session.lacking.add(write);
}
