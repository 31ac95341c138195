// The device's part of access rules: it stores each state's groups, and deletes what the user may no longer read.
/** @import { Ledger } from './ledger.js' */
/** @import { Access, Confirmed, Filter, Frame, JsonObject, Named, Session } from './types.js' */
import { isEqual } from './json.js';
import { hasPrefixOf, isProvisional, UNLOADED } from './ledger.js';
import { isLeftOver, keyOf } from './queue.js';
import { covers } from './tokens.js';

/** The most ids in `got.holds`. */
export const MAX_HOLDS = 1000;
/** A gateway does not tell a foreign entity from one that does not exist, so it counts as loaded and empty. */
const GONE = { ...UNLOADED, state: null, isGone: true, problem: undefined };

/** Tells whether access rules apply to the session's user. @param {Session} session */
export const isGoverned = ({ welcome }) => welcome.can.includes('groups');

/** Computes 32-bit FNV-1a over UTF-16 units. @param {string} text */
export function hash(text) {
  let sum = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) sum = Math.imul(sum ^ text.charCodeAt(at), 0x01000193);
  return sum >>> 0;
}

/** Deletes a state, and the completed writes, which hold its contents too. @param {Ledger} ledger @param {Named} entity @param {boolean} [isBehind] */
function remove(ledger, entity, isBehind) {
  for (const write of ledger.queue.of(entity)) if (isLeftOver(write) && !ledger.losses?.isOffered) ledger.purge(write);
  ledger.confirm(entity, { ...GONE, isBehind });
}

/**
 * Stores the user's groups, and deletes the states that are in none of them.
 * @param {Ledger} ledger @param {Access} access
 * @param {JsonObject[]} items of the same frame; an entity that only changes its group keeps its state and files
 */
export function takeAccess(ledger, access, items = []) {
  const mine = new Set(access.groups);
  /** @type {Map<string, string[] | undefined>} */
  const sent = new Map(items.map(({ t, k, groups }) => [keyOf({ type: t, id: k }), groups]));
  ledger.advance({ access });
  for (const [key, known] of ledger.states) {
    if (!known.time) continue;
    const groups = sent.get(key) ?? known.groups?.filter((group) => mine.has(group));
    if (!groups?.length) remove(ledger, known, known.isBehind);
    else if (!isEqual(groups, known.groups)) ledger.confirm(known, { groups });
  }
}

/**
 * Deletes a state that the user may not read, unless it is newer than what the gateway has judged. Events up to
 * `finalTo` that the gateway lacks were lost with their node.
 * @param {Ledger} ledger @param {Session} session @param {Named} entity @param {string} seen the gateway's position
 * @param {number} finalTo
 */
export function takeGone(ledger, session, entity, seen, finalTo) {
  const key = keyOf(entity);
  if (
    [ledger.states.get(key), session.held.get(key)].some(
      (it) => it && !isProvisional(it) && it.time > finalTo && !covers(seen, it.seen),
    )
  )
    return ledger.confirm(entity, { isBehind: true });
  session.held.delete(key);
  session.skipped.delete(key);
  remove(ledger, entity, ledger.staysBehind(entity));
  for (const write of ledger.queue.of(entity)) {
    if (!write.place || write.isIn) continue;
    if (covers(seen, write.place)) ledger.update(write, { isIn: true });
    else ledger.confirm(entity, { isBehind: true });
  }
}

/**
 * Returns the states of each filter and group whose ids do not add up to the gateway's sum.
 * @param {Map<string, Confirmed>} states @param {Filter[]} want @param {{ group: string, filter?: number, sum?: number }[]} sums
 */
export function suspectsOf(states, want, sums) {
  const theirs = new Map(sums.map(({ group, filter = 0, sum = 0 }) => [`${filter}|${group}`, sum]));
  const all = [...states.values()];
  /** @type {Set<Named>} */
  const suspects = new Set();
  for (const [index, filter] of want.entries()) {
    const named =
      filter.ids?.flatMap((id) => states.get(keyOf({ type: filter.type, id })) ?? []) ??
      all.filter((known) => hasPrefixOf(filter, known));
    /** @type {Map<string, number>} */
    const mine = new Map();
    const written = named.filter((known) => known.time);
    for (const known of written) {
      for (const group of known.groups ?? []) mine.set(group, ((mine.get(group) ?? 0) + hash(keyOf(known))) >>> 0);
    }
    for (const known of written) {
      if (known.groups?.some((group) => mine.get(group) !== (theirs.get(`${index}|${group}`) ?? 0)))
        suspects.add(known);
    }
  }
  return [...suspects].map(({ type, id }) => ({ type, id }));
}

/**
 * Notes what still has to be asked after the last page of a response, and tells whether there is anything.
 * @param {Ledger} ledger @param {Session} session @param {Frame} changes @param {boolean} isAsked false for a long poll
 */
export function review(ledger, session, { sums }, isAsked) {
  if (isAsked) session.suspects.splice(0, MAX_HOLDS);
  if (sums) session.suspects = suspectsOf(ledger.states, session.welcome.want ?? [], sums);
  // No state ever comes for an entity that its author may not read. Asking only now keeps patches for all others.
  const unconfirmed = ledger.queue
    .open()
    .filter((write) => isAsked && write.place && !write.isIn && !session.queried.has(write));
  for (const write of unconfirmed) {
    session.queried.add(write);
    ledger.confirm(write, { isBehind: true });
  }
  return session.suspects.length + unconfirmed.length > 0;
}
