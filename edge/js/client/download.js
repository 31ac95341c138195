/** @import { Ledger } from './ledger.js' */
/** @import { JsonObject, Named, Session } from './types.js' */
import { patched } from './patches.js';
import { isOnTop, keyOf } from './queue.js';
import { covers, NOTHING, positions } from './tokens.js';
import { resend } from './upload.js';

/**
 * Takes a state if it has all that the present one has, or if the rest was lost with its node.
 * Otherwise the entity is behind.
 * @param {Ledger} ledger @param {Session} session @param {JsonObject} item
 */
export function takeState(ledger, session, item, finalTo = 0) {
  const { t: type, k: id, seen, time = 0, erased } = item;
  const entity = { type, id };
  const key = keyOf(entity);
  const known = ledger.states.get(key);
  if (!known && (item.gone || !ledger.filtersOf(entity).length)) return;
  positions(seen); // refuses a broken token before it is stored
  const held = session.held.get(key);
  let state = item.state;
  if (item.patch) {
    if ([known, held].some((it) => it && covers(it.seen, seen))) return;
    const base = [known, held].find((it) => it?.seen === item.base && it?.state !== undefined);
    if (!base) {
      session.held.delete(key);
      session.isThrough = false;
      return ledger.confirm(entity, { isBehind: true });
    }
    state = patched(base.state, item.patch, item.form);
  }
  if (held && held !== item && covers(held.seen, seen)) return;
  session.held.delete(key);
  const isNewer = !known || covers(seen, known.seen);
  const isAmbiguous = mayContainWrite(ledger, session, entity, seen);
  if (isAmbiguous || !(isNewer || (known.time && known.time <= finalTo)) || (item.gone && known?.isNamed)) {
    // Live states often overtake verdicts. Holding them saves fetching them again, whole.
    if (isAmbiguous && session.flying.size) session.held.set(key, { ...item, state, patch: undefined });
    return ledger.confirm(entity, { isBehind: true });
  }
  if (known?.seen === seen && !known?.isBehind && !item.gone && known?.erased === erased) return;
  ledger.confirm(
    entity,
    item.gone ? null : { seen: seen || NOTHING, time, state, erased, isBehind: ledger.isStale && known?.isBehind },
  );
  for (const write of ledger.queue.of(entity)) {
    if (!write.place) continue;
    const isIn = (isNewer && write.isIn) || covers(seen, write.place);
    if (erased !== undefined && !session.flying.has(write)) ledger.update(write, null);
    else if (isIn !== write.isIn) ledger.update(write, { isIn });
  }
}

/**
 * Tells whether a state may contain a write in an unknown place, which would then show twice.
 * @param {Ledger} ledger @param {Session} session @param {Named} entity @param {string} seen
 */
function mayContainWrite(ledger, session, entity, seen) {
  const writes = ledger.queue.of(entity).filter(isOnTop);
  const elsewhere = writes.filter((it) => it.place && !covers(seen, it.place) && !session.verified.has(it));
  for (const write of elsewhere) resend(session, write);
  return elsewhere.length > 0 || writes.some((write) => write.status === 'sending');
}
