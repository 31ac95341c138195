/** @import { Machine } from './machine.js' */
/** @import { Frame, JsonObject, Session, Write } from './types.js' */

import { isDenied, isProvisional } from './ledger.js';
import { isBeyond, keyOf, resend, UNSENT } from './queue.js';
import { covers, NOTHING } from './tokens.js';

/** @param {Machine} machine @param {Session} session @param {Frame} frame */
export function takeVerdicts(machine, session, { batch, run, items, safe = [] }) {
  const open = new Map([...session.flying.keys()].map((write) => [write.name, write]));
  /** @param {string | number} given */
  const find = (given) => {
    const name = typeof given === 'number' ? `${run}.${given}` : given;
    return open.get(name) ?? machine.ledger.queue.appliedAs(name);
  };
  if (items[0]) {
    const room = machine.room * (items[0].rule === 'late-batch' ? 0.25 : 1.25);
    machine.room = Math.min(machine.settings.batchSize, Math.max(1024, room));
  }
  for (const verdict of batch === session.batch ? items : []) {
    const write = find(verdict.n);
    if (!write || !session.flying.has(write)) continue;
    machine.failures = 0;
    machine.suspects.delete(write);
    if (['wait', 'again', 'renamed'].includes(verdict.is))
      postpone(machine, session, write, verdict, items.length === (write.batch?.size ?? 1));
    else judge(machine, session, write, verdict);
    session.flying.delete(write);
  }
  for (const write of safe.map(find)) {
    if (write && session.flying.has(write)) session.early.add(write);
    if (write?.status === 'applied') machine.ledger.update(write, { status: 'safe' });
  }
}

/** @param {Machine} machine @param {Session} session @param {Write} write @param {JsonObject} verdict */
function judge(machine, session, write, { is, rule, code, why, errors, place = NOTHING, conflict }) {
  const { ledger, result } = machine;
  session.verified.add(write);
  if (session.flying.get(write)) session.repeated.add(write);
  session.lacking.delete(write);
  session.isThrough = false;
  machine.postponed.delete(write);
  result.uploaded++;
  if (is === 'none') {
    ledger.update(write, { status: 'safe', isIn: true, place: undefined, rule: rule ?? 'no-effect', why });
  } else if (is === 'refused') {
    result.refused++;
    if (errors) ledger.update(write, { errors });
    if (code) ledger.update(write, { refusalCode: code });
    machine.setAside(write, 'refused', rule, why);
    if (rule === 'erased') ledger.purge(write);
  } else {
    if (conflict && !write.conflict) {
      result.conflicts++;
      session.conflicts.push(write);
    }
    const known = ledger.states.get(keyOf(write));
    // A write that the cluster had lost stays in the provisional state that shows it.
    const isIn =
      (write.isIn && !!(write.place || isProvisional(known))) ||
      isDenied(known) ||
      covers(known?.seen ?? NOTHING, place);
    const status = write.status === 'safe' || session.early.has(write) ? 'safe' : 'applied';
    ledger.update(write, { status, isIn, place, rule, why, conflict, tries: 0 });
  }
}

/**
 * Sends a write again: after the gateway's pause, or at once the first time and with back-off from then on.
 * @param {Machine} machine @param {Session} session @param {Write} write @param {JsonObject} verdict @param {boolean} wasAlone
 */
function postpone(machine, session, write, { is, rule, why, after = 0 }, wasAlone) {
  const { ledger, now, postponed } = machine;
  const times = postponed.get(write) ?? 0;
  postponed.set(write, times + 1);
  if (write.place) session.backlog = undefined; // it may count as missing again
  const notBefore = now.steady + (after || (times && machine.backoff(times)));
  if (is === 'renamed') {
    const name = machine.self.nextName();
    ledger.renameCreation(write, name);
    return ledger.update(write, { ...UNSENT, name, notBefore });
  }
  const tried = rule === 'undecided' ? write.tried : session.flying.get(write);
  const status = !tried && write.status === 'sending' ? 'pending' : write.status;
  ledger.update(write, { status, tried, rule, why, notBefore });
  if (rule === 'held') session.passed.set(write, machine.round);
  else if (rule === 'late-batch') {
    if (times && wasAlone) countFailure(machine, write, 'too-slow', why);
  } else if (rule === 'own') {
    for (const other of ledger.queue.of(write)) {
      if (other.seq >= write.seq || !isBeyond(other, write.seen)) continue;
      if (other.status === 'safe') ledger.update(other, { status: 'applied' });
      resend(session, other);
    }
  } else if (is === 'again') countFailure(machine, write, rule, why);
}

/** Delays a write, and sets it aside at its last try. @param {Machine} machine @param {Write} write @param {string} rule @param {string} why */
function countFailure(machine, write, rule, why) {
  const tries = write.tries + 1;
  const notBefore = Math.max(write.notBefore, machine.now.steady + machine.backoff(tries));
  machine.ledger.update(write, { tries, notBefore });
  if (tries >= machine.settings.maxTries) machine.setAside(write, 'asked', rule, why);
}

/** Finds the write for which a whole message was refused, by sending its writes and batches one by one. @param {Machine} machine @param {Session} session @param {string} code @param {string} why */
export function blame(machine, { flying }, code, why) {
  for (const write of flying.keys()) {
    machine.suspects.add(write);
    if (flying.size === (write.batch?.size ?? 1)) countFailure(machine, write, code, why);
  }
}
