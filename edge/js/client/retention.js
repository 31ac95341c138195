// How long a device keeps the writes that have been synced. It sends them again if the cluster is restored without them.
/** @import { Machine } from './machine.js' */
/** @import { Moment, Session, Write } from './types.js' */
import { isDenied, isWithheld } from './ledger.js';
import { isSettled, keyOf } from './queue.js';

/** Returns the time since a write was last sent. @param {Write} write @param {Moment} now */
export const ageOf = (write, now) => Math.abs(now.wall - write.lastTry);

/** Forgets the synced writes that are old, and those of entities that the user may not read. @param {Machine} machine @param {Session} session */
export function forgetSynced({ ledger, now, settings }, session) {
  const busy = new Set(ledger.queue.open().map(keyOf));
  const { losses } = ledger;
  /** @param {Write} it */
  const isOld = (it) =>
    isSettled(it) && !it.conflict && ageOf(it, now) > settings.keepSynced && !busy.has(keyOf(it)) && !losses?.keeps(it);
  for (const [key, writes] of ledger.queue.byEntity()) {
    const known = ledger.states.get(key);
    // An entity that is being edited has thousands of writes, and keeps them all.
    if (busy.has(key) && !isWithheld(known)) continue;
    for (const write of writes.filter(isSettled)) {
      // A restore may need the whole batch again, so its parts leave together.
      if (isOld(write) && ledger.queue.partsOf(write).every(isOld)) ledger.update(write, null);
      else if (isDenied(known) || (known?.isGone && write.isIn && !losses?.isOffered)) ledger.purge(write);
      else continue;
      session.verified.delete(write);
    }
  }
}
