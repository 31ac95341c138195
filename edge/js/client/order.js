// The writes that have to keep their order, and those that stand or fall with an earlier one.
/** @import { Machine } from './machine.js' */
/** @import { Session, Write } from './types.js' */
import { isGoverned } from './groups.js';
import { offers } from './handshake.js';
import { isEqual } from './json.js';
import { keyOf, lacksVerdict, resend } from './queue.js';

/** Tells whether a write is to a type that grants groups, or is a parent. @param {Session} session @param {Write} write */
const grants = (session, { type }) => offers(session, `grants:${type}`);

/**
 * Has the writes that another gateway has applied sent before the later ones that they may permit. A gateway up to 0.5.0 that
 * lacks a parent or a membership would refuse those.
 * @param {Machine} machine @param {Session} session
 */
export function resendPermissions({ ledger }, session) {
  /** @type {Map<string, Set<string>>} by id */
  const laterTypes = new Map();
  for (const write of isGoverned(session) ? ledger.queue.open().reverse() : []) {
    const types = laterTypes.get(write.id) ?? new Set();
    if (!write.place) laterTypes.set(write.id, types.add(write.type));
    else if (write.status !== 'applied' || session.verified.has(write)) continue;
    else if (grants(session, write) || types.size > +types.has(write.type)) resend(session, write);
  }
}

/**
 * The writes that cannot be sent now, and that later ones must not overtake. Writes to one entity keep their order.
 * Under access rules, so do writes with the same id, which `like` may connect, and a write that grants groups keeps its
 * order with all others.
 */
export class Waiting {
  /** The entities whose writes hold up no other entity. */
  #isolated = new Set();
  #ids = new Set();
  #hasGrant = false;
  #session;

  /** @param {Session} session */
  constructor(session) {
    this.#session = session;
  }

  /** @param {Write} write */
  has(write) {
    const ids = this.#ids;
    return (
      this.#isolated.has(keyOf(write)) ||
      this.#hasGrant ||
      ids.has(write.id) ||
      (ids.size && grants(this.#session, write))
    );
  }

  /**
   * A write that waits for an upgrade or for the application may do so for days, so it holds up only its own entity.
   * @param {Write[]} parts a write, or those of a batch @param {Write} [cause] the write that they wait for
   */
  add(parts, cause) {
    const isolated = this.#isolated;
    const isIndefinite = [...parts, cause].some((it) => it && (it.status === 'asked' || isolated.has(keyOf(it))));
    for (const write of parts) {
      if (isIndefinite || write.rule === 'schema' || !isGoverned(this.#session)) isolated.add(keyOf(write));
      else {
        this.#ids.add(write.id);
        this.#hasGrant ||= grants(this.#session, write);
      }
    }
  }
}

/**
 * Returns the earlier write whose verdict a write waits for. Refuses the write if that one is refused.
 * @param {Machine} machine @param {Write} write @param {Write} [dropped] a write that counts as refused
 */
export function awaitedBy(machine, write, dropped) {
  const { queue } = machine.ledger;
  const { needs, creation } = write;
  // A write that was merged into a later one has that one's verdict.
  const earlier = [
    needs && queue.find(needs, (it) => it.seq >= needs.seq),
    creation && queue.find(write, (it) => it.creation === creation),
  ].flatMap((it) => (it && it.seq < write.seq && !write.lastTry ? it : []));
  const failed = earlier.find((it) => it === dropped || it.status === 'refused');
  if (failed) {
    machine.result.refused++;
    machine.setAside(
      write,
      'refused',
      'needs',
      `the write depends on write ${failed.seq}, which was refused or dropped`,
    );
  }
  return failed ?? earlier.find((it) => lacksVerdict(it) || it.status === 'asked');
}

/**
 * Tells whether a write may move to the place of a later one, past the writes between them.
 * @param {Machine} machine @param {Write} first @param {Write} second
 */
export function mayMerge({ ledger: { progress, queue }, self }, first, second) {
  const mayHaveRules = progress.access || (self.hasToken && !progress.lastSync);
  for (let seq = first.seq + 1; seq < second.seq; seq++) if (mayHaveRules || queue.get(seq)?.needs) return false;
  return (
    !first.draft &&
    first.basis === second.basis &&
    first.priority === second.priority &&
    isEqual(first.needs, second.needs)
  );
}
