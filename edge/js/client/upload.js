/** @import { Machine } from './machine.js' */
/** @import { Session, Write } from './types.js' */
import { backlogOf } from './backlog.js';
import { versionProblem } from './handshake.js';
import { stringify } from './json.js';
import { awaitedBy, Waiting } from './order.js';
import { LARGE_COMMAND, sendPiece } from './parts.js';
import { CRITICAL } from './priorities.js';
import { beyond, hasFailed, hasMissed, keyOf, numberOf, runOf } from './queue.js';
import { covers } from './tokens.js';

/** The time within which a batch has to become events. */
export const BATCH_TIME = 15_000;

/** Returns the length of a command, or sets aside one that an older client stored and no node reads. @param {Machine} machine @param {Write} write */
function lengthOf(machine, write) {
  try {
    return stringify(write.command).length;
  } catch (error) {
    machine.setAside(write, 'refused', 'unreadable', /** @type {Error} */ (error).message);
    return 0;
  }
}

/**
 * Picks the next writes, and a large one that needs its pieces first.
 * @param {Machine} machine @param {Session} session @param {Iterable<Write>} due
 * @param {(write: Write) => boolean} isLater selects the writes that leave this message to more urgent ones
 */
function pick(machine, session, due, isLater, horizon = machine.horizon) {
  const { ledger, settings, now, suspects } = machine;
  const { welcome, slow, upload } = session;
  const most = Math.min(settings.batch, welcome.limits.items, slow?.items || 500);
  let left = Math.min(machine.room, welcome.limits.message / 4);
  let large;
  /** @type {Write[]} */
  const batch = [];
  const waiting = new Waiting(session);
  let end = 0;
  for (const write of due) {
    if (write.seq > horizon) break;
    if (write.seq < end) continue;
    // The parts of a batch go or wait together, even those that are done.
    const parts = ledger.queue.partsOf(write);
    for (const part of parts) end = part.seq + 1;
    const cause = parts.map((part) => awaitedBy(machine, part)).find(Boolean);
    // The gateway keeps later writes in order with the entities whose writes it holds back.
    const first = cause && !write.batch && keyOf(cause) === keyOf(write) ? cause : write;
    if (hasFailed(write) || session.passed.get(first) === machine.round) continue;
    const why = parts.map((part) => versionProblem(session, part)).find(Boolean);
    for (const part of parts) if (why && why !== part.why) ledger.update(part, { rule: 'schema', why });
    const isEarly = parts.some((it) => Math.max(it.rule === 'held' ? 0 : it.notBefore, slow?.until ?? 0) > now.steady);
    if (why || cause || isEarly || isLater(write) || parts.some((it) => waiting.has(it))) {
      waiting.add(parts, cause);
      continue;
    }
    const length = parts.reduce((sum, part) => sum + lengthOf(machine, part), 0);
    if (hasFailed(write)) continue;
    if (length < LARGE_COMMAND || write.batch) left -= length;
    else if (!(upload?.write === write && upload.isWhole)) {
      // Later ones wait for the next round, or a stream of them would never let this one end.
      if (write.seq <= machine.goal) large ??= write;
      waiting.add(parts);
      continue;
    }
    if (batch.length && (batch.length + parts.length > most || left < 0 || suspects.has(write))) break;
    batch.push(...parts);
    if (suspects.has(write)) break;
  }
  return { batch, large };
}

/**
 * Picks from the most urgent rank that has something to send.
 * @param {Machine} machine @param {Session} session @param {import('./backlog.js').Test} isDue
 * @returns {{ batch: Write[], large?: Write } | undefined}
 */
function pickByRank(machine, session, isDue) {
  const backlog = backlogOf(machine, session);
  const { ranks, of } = backlog.ranking;
  // A write that was sent before is never held back: it needs its verdict, and may need to be stored again.
  /** @param {number} rank */
  const after = (rank) => (/** @type {Write} */ it) =>
    of(it) > (machine.isCriticalOnly && !it.lastTry ? CRITICAL : rank);
  for (const rank of ranks) {
    const next = pick(machine, session, backlog.upTo(rank, isDue), after(rank));
    if (!next.batch.length && !next.large) continue;
    // New critical writes interrupt an upload. They do not prolong one, or a stream of them would keep states from coming.
    const urgent =
      ranks[0] === CRITICAL ? pick(machine, session, backlog.upTo(CRITICAL, isDue), after(CRITICAL), Infinity) : next;
    return urgent.batch.length ? urgent : next;
  }
}

/** Sets aside writes whose names the cluster may have forgotten, as they could count twice. @param {Machine} machine @param {Session} session */
export function expire(machine, session) {
  const { ledger, now } = machine;
  const { queue } = ledger;
  const oldest = now.steady + session.lead - session.welcome.remember;
  if (queue.earliestTry >= oldest) return;
  queue.earliestTry = Infinity;
  for (const write of queue.eachOpen()) {
    queue.earliestTry = Math.min(queue.earliestTry, write.tried || Infinity);
    if (!write.tried || write.tried >= oldest) continue;
    if (write.place) ledger.update(write, { status: 'safe' });
    else machine.setAside(write, 'asked', 'forgotten', 'sent too long ago to retry');
  }
}

/** A held write must return to its place in the order, or later ones would keep it held. @param {Write} write @param {Session} session */
const isMissing = (write, session) => !write.place || write.rule === 'held' || session.lacking.has(write);
/** @param {Write} write */
const isUnsafe = (write) => write.status !== 'safe';

/** Sends the next batch or piece, and tells whether there was one. @param {Machine} machine @param {Session} session */
export function sendNext(machine, session) {
  expire(machine, session);
  const { batch, large } = pickByRank(machine, session, isMissing) ??
    pickByRank(machine, session, isUnsafe) ?? { batch: [] };
  if (batch[0]) sendBatch(machine, session, batch, runOf(batch[0]));
  else if (large) sendPiece(machine, session, large);
  return !!(batch[0] ?? large);
}

/** @param {Machine} machine @param {Session} session @param {Write[]} batch @param {string} run */
function sendBatch(machine, session, batch, run) {
  const { ledger, now } = machine;
  /** @param {Write} write */
  const name = (write) => (runOf(write) === run ? numberOf(write) : write.name);
  const until = now.steady + session.lead + BATCH_TIME;
  const seen = [...new Set(batch.map((write) => write.seen))];
  const items = batch.map((write) => {
    const own = madeOn(machine, session, write).map(name);
    const { type: t, id: k, command: c, version: v, tried, status } = write;
    const isInParts = session.upload?.write === write;
    if (isInParts) session.upload = undefined;
    session.flying.set(write, tried);
    ledger.update(write, {
      status: status === 'pending' ? 'sending' : status,
      tried: Math.max(tried, until),
      lastTry: now.wall,
    });
    const s = seen.indexOf(write.seen);
    return { n: name(write), t, k, c, s, own, ...madeAt(machine, session, write), v, tried, isInParts };
  });
  session.batch = ++machine.counter;
  // The gateway forgets all held writes when one comes again.
  if (batch.some((write) => session.passed.has(write))) session.passed.clear();
  session.early.clear();
  session.slow = undefined;
  const access = ledger.progress.access?.token;
  machine.request({ frame: 'write', batch: session.batch, until, run, seen, items, access });
}

/** Returns the earlier writes on which a write was made and which its token does not cover. @param {Machine} machine @param {Session} session @param {Write} write */
function madeOn({ ledger }, session, write) {
  // A name stands for the lower numbers of its run too.
  /** @type {Map<string, Write>} */
  const earlier = new Map();
  const isBeyond = beyond(write.seen);
  let inherited = 0;
  for (const other of ledger.queue.before(write)) {
    if (other.seq <= inherited) break;
    const named = earlier.size && earlier.get(runOf(other));
    if ((named && numberOf(named) > numberOf(other)) || hasMissed(write, other) || !isBeyond(other)) continue;
    earlier.set(runOf(other), other);
    // That one names those that it saw, unless its token covers more, as after a reset.
    if (session.flying.has(other) && covers(write.seen, other.seen))
      inherited = Math.max(inherited, other.basis ?? other.seq);
  }
  return [...earlier.values()].reverse();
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
