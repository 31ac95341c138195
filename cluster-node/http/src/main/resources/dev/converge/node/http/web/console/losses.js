// Finds the writes that have lost a conflict. They were applied before the winner, so their own decisions do not say it.

/** @import { EntityEvent, Loss } from './types.js' */
import { areConcurrent, nameOf } from './causality.js';
import { changesOf, writeOf } from './documents.js';
import { isObject } from './json.js';

/** How the built-in resolvers name the loser in the winner's reason. */
const LOSER = /(?:wins over(?: the deletion)?|overriding the concurrent \w+|priority \S+ over \S+ of) ([\w.~-]+:\d+)/g;
/** The name that `changesOf` gives to an edit that builds on the present value. */
const CUMULATIVE = / \(\w+\)$/;

/** @param {EntityEvent} event */
const effectOf = ({ event, replacement }) => writeOf(replacement ?? event);

/** @param {EntityEvent} event */
const hasEffect = ({ decision }) => decision === 'applied' || decision === 'replaced';

/**
 * Returns the JSON to which an event sets a field of a document, or nothing if it leaves the field alone.
 * @type {(event: EntityEvent, field: string) => string | undefined}
 */
function assignedBy(event, field) {
  const effect = effectOf(event);
  const changes = changesOf(effect) ?? {};
  const path = field.replace(CUMULATIVE, '').split('.');
  const depth = path.findIndex((_, last) => Object.hasOwn(changes, path.slice(0, last + 1).join('.'))) + 1;
  if (depth === 0)
    return isObject(effect) && (effect.event === 'written' || effect.event === 'deleted') ? 'null' : undefined;
  const value = path
    .slice(depth)
    .reduce((parent, name) => (isObject(parent) ? parent[name] : undefined), changes[path.slice(0, depth).join('.')]);
  return JSON.stringify(value ?? null);
}

/**
 * Returns how an event has lost against the later ones of its page, if it has.
 * @param {EntityEvent} event
 * @param {EntityEvent[]} later in the total order
 * @param {(text: string) => string} readable replaces the ids of replicas by their names
 * @returns {Loss | undefined}
 */
function lossOf(event, later, readable) {
  const name = nameOf(event.dot);
  const changes = changesOf(effectOf(event));
  if (!changes) {
    const winner = later.find(({ reason }) =>
      [...readable(reason ?? '').matchAll(LOSER)].some(([, it]) => it === name),
    );
    return winner && { by: [nameOf(winner.dot)], fields: [], isPartial: false, reason: winner.reason };
  }
  /** A manual decision has seen the sides between which it chooses. @param {EntityEvent} other */
  const competes = (other) =>
    areConcurrent(event, other) ||
    (isObject(other.event) && Array.isArray(other.event.sides) && other.event.sides.map(readable).includes(name));
  // A whole version also contains the fields that its author did not change.
  const isWhole = isObject(event.event) && event.event.event === 'written';
  const lost = Object.entries(changes).flatMap(([field, value]) => {
    const winner = later.find((other) => assignedBy(other, field) !== undefined);
    return winner && competes(winner) && assignedBy(winner, field) !== JSON.stringify(value) ? { field, winner } : [];
  });
  return (
    lost[0] && {
      by: [...new Set(lost.map(({ winner }) => nameOf(winner.dot)))],
      fields: lost.map(({ field }) => field),
      isPartial: !isWhole && lost.length < Object.keys(changes).length,
      reason: lost[0].winner.reason,
    }
  );
}

/**
 * Gives the events of a page their losses.
 * @type {(events: EntityEvent[], readable: (text: string) => string) => EntityEvent[]}
 */
export const withLosses = (events, readable) =>
  events.map((event, position) =>
    hasEffect(event)
      ? { ...event, loss: lossOf(event, events.slice(position + 1).filter(hasEffect), readable) }
      : event,
  );
