/** @import { Ledger } from './ledger.js' */
/** @import { Confirmed, JsonObject, Named, Problem, Session, Write } from './types.js' */
import { isGoverned, takeGone } from './groups.js';
import { isEqual } from './json.js';
import { isProvisional, UNLOADED } from './ledger.js';
import { patched } from './patches.js';
import { matches } from './query.js';
import { isBeyond, isOnTop, keyOf, lacksVerdict, resend } from './queue.js';
import { covers, NOTHING, positions } from './tokens.js';

/** Returns the state that a received one has to cover. The token of a provisional state does not identify its content. @param {Ledger} ledger @param {string} key */
function comparable({ states }, key) {
  const known = states.get(key);
  return known && isProvisional(known) ? { ...known, seen: NOTHING, state: undefined } : known;
}

/** Returns the state to which a patch applies. @param {JsonObject} item @param {(Confirmed | JsonObject | undefined)[]} states */
const baseOf = (item, ...states) => states.find((it) => it?.seen === item.base && it?.state !== undefined);

/**
 * Tells whether the device needs a state that a batch may have changed, and cannot take it. It then takes none of them.
 * @param {Ledger} ledger @param {Session} session @param {JsonObject} item
 */
export function blocks(ledger, session, item, finalTo = 0) {
  const entity = { type: item.t, id: item.k };
  const key = keyOf(entity);
  const known = comparable(ledger, key);
  if (!item.together || !(item.patch || 'state' in item) || session.deferred.get(key)) return false;
  if (!known) return item.patch && ledger.filtersOf(entity).length;
  try {
    return (
      !covers(known.seen, item.seen) &&
      (mayContainWrite(ledger, session, entity, item.seen) ||
        (item.patch && !baseOf(item, known, session.held.get(key))) ||
        !(covers(item.seen, known.seen) || (known.time && known.time <= finalTo)))
    );
  } catch {
    return false; // `takeItem` reports the broken token
  }
}

/** Takes a state, or sets its entity aside. @param {Ledger} ledger @param {Session} session @param {JsonObject} item */
export function takeItem(ledger, session, item, finalTo = 0) {
  const entity = { type: item.t, id: item.k };
  if (!ledger.states.has(keyOf(entity)) && (item.gone || !ledger.filtersOf(entity).length)) return;
  try {
    if (item.problem) takeProblem(ledger, session, entity, item.problem);
    else if (item.gone && isGoverned(session)) takeGone(ledger, session, entity, item.seen, finalTo);
    else takeState(ledger, session, entity, item, finalTo);
  } catch (error) {
    takeProblem(ledger, session, entity, { code: 'unreadable', detail: /** @type {Error} */ (error).message });
  }
}

/**
 * Stops asking for an entity until the next regular sync. A denied one loses its state, and waits for a new `welcome`.
 * @param {Ledger} ledger @param {Session} session @param {Named} entity @param {Problem} problem
 */
export function takeProblem(ledger, session, entity, problem) {
  const isRefusal = problem.code === 'not-allowed';
  session.held.delete(keyOf(entity));
  session.deferred.set(keyOf(entity), isRefusal);
  ledger.confirm(entity, { ...(isRefusal && UNLOADED), isBehind: true, problem });
  // No state will ever show that it contains these writes.
  for (const write of isRefusal ? ledger.queue.of(entity) : []) if (write.place) ledger.update(write, { isIn: true });
}

/**
 * Takes a state if it has all that the present one has, or if the rest was lost with its node.
 * Otherwise the entity is behind.
 * @param {Ledger} ledger @param {Session} session @param {Named} entity @param {JsonObject} item @param {number} finalTo
 */
function takeState(ledger, session, entity, item, finalTo) {
  const { seen, time = 0, erased, groups } = item;
  const key = keyOf(entity);
  // The answer to a request from before the last `hello` may bring what that has denied.
  if (session.deferred.get(key)) return;
  const known = comparable(ledger, key);
  positions(seen); // refuses a broken token before it is stored
  const held = session.held.get(key);
  let state = item.state;
  // The gateway repeats a state that the device has: that still ends being behind, and may change its groups.
  if (item.patch && known && known.seen === seen && !held) {
    const isBehind = staysBehind(ledger, session, entity, seen);
    if (!known.isBehind === !isBehind && isEqual(known.groups, groups)) return;
    return ledger.confirm(entity, { groups, isBehind, problem: undefined });
  }
  if (held && held.seen === seen) held.groups = groups;
  if (item.patch) {
    if ([known, held].some((it) => it && covers(it.seen, seen))) return;
    const base = baseOf(item, known, held);
    if (!base) {
      session.held.delete(key);
      session.isThrough = false;
      return skip(ledger, session, entity, seen);
    }
    state = patched(base.state, item.patch, item.form);
  }
  if (held && held !== item && covers(held.seen, seen)) return;
  session.held.delete(key);
  const isNewer = !known || covers(seen, known.seen);
  const isAmbiguous = mayContainWrite(ledger, session, entity, seen);
  if (isAmbiguous || !(isNewer || (known.time && known.time <= finalTo)) || (item.gone && known?.isNamed)) {
    // Live states often overtake verdicts. Holding them saves fetching them again, whole.
    if (isAmbiguous && session.flying.size && !item.together)
      session.held.set(key, { ...item, state, patch: undefined });
    return skip(ledger, session, entity, seen);
  }
  if (
    ledger.progress.isPaging &&
    state !== undefined &&
    !item.together &&
    mayContainCopy(ledger, session, entity, seen)
  ) {
    session.isThrough = false;
    return skip(ledger, session, entity, seen);
  }
  // The gateway still sends by id what the device has released since its last `hello`.
  const isWanted = known?.isNamed || ledger.filtersOf(entity).some((filter) => matches(state, filter.where));
  const isGone = item.gone || (!isWanted && erased === undefined);
  const isKnown = known?.seen === seen && known?.erased === erased && isEqual(known?.state, state);
  if (isKnown && !known?.isBehind && !isGone && isEqual(known?.groups, groups)) return;
  if (erased !== undefined || isGone) session.skipped.delete(key);
  const isBehind = staysBehind(ledger, session, entity, seen);
  const fields = { seen: seen || NOTHING, time, state, erased, isBehind, problem: undefined };
  // Without access rules, no state is stored with their fields.
  const access = (groups || known?.groups || known?.isGone) && { groups, isGone: undefined };
  ledger.confirm(entity, isGone ? null : { ...fields, ...access });
  for (const write of ledger.queue.of(entity)) {
    const isIn = !!write.place && ((isNewer && write.isIn && !isProvisional(known)) || covers(seen, write.place));
    if (erased !== undefined && !lacksVerdict(write) && !session.flying.has(write)) ledger.purge(write);
    else if (write.place && isIn !== write.isIn) ledger.update(write, { isIn });
  }
}

/** Notes a state that the device could not take. @param {Ledger} ledger @param {Session} session @param {Named} entity @param {string} seen */
function skip(ledger, { skipped }, entity, seen) {
  if (!covers(skipped.get(keyOf(entity)) ?? NOTHING, seen)) skipped.set(keyOf(entity), seen);
  ledger.confirm(entity, { isBehind: true });
}

/**
 * Responses can overtake each other, so a late one must not hide that a newer state was skipped.
 * @param {Ledger} ledger @param {Session} session @param {Named} entity @param {string} seen
 */
function staysBehind(ledger, { skipped }, entity, seen) {
  if (!covers(seen, skipped.get(keyOf(entity)) ?? NOTHING)) return true;
  skipped.delete(keyOf(entity));
  return ledger.staysBehind(entity);
}

/** Selects the writes that the next state need not contain. @param {Ledger} ledger @param {Named} entity @returns {(write: Write) => boolean} */
const unconfirmedIn = (ledger, entity) => (isProvisional(ledger.states.get(keyOf(entity))) ? Boolean : isOnTop);

/**
 * Tells whether a state may contain a write in an unknown place, which would then show twice.
 * @param {Ledger} ledger @param {Session} session @param {Named} entity @param {string} seen
 */
function mayContainWrite(ledger, session, entity, seen) {
  const writes = ledger.queue.of(entity).filter(unconfirmedIn(ledger, entity));
  const elsewhere = writes.filter((it) => it.place && !covers(seen, it.place) && !session.verified.has(it));
  for (const write of elsewhere) {
    if (write.isIn) ledger.update(write, { status: 'applied' });
    resend(session, write);
  }
  return elsewhere.length > 0 || writes.some((write) => write.status === 'sending');
}

/**
 * A list may have a state from its start at another gateway, with only that one's copy of a write that was sent twice.
 * @param {Ledger} ledger @param {Session} session @param {Named} entity @param {string} seen
 */
function mayContainCopy(ledger, session, entity, seen) {
  const isUnconfirmed = unconfirmedIn(ledger, entity);
  return !!ledger.queue.find(entity, (it) => session.repeated.has(it) && isUnconfirmed(it) && isBeyond(it, seen));
}
