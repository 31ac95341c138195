// Causal relations within a page of a history. Its events are in the total order, which extends the causal one.

/** @import { Causal, Dot } from './types.js' */

/** @param {Dot} dot */
export const nameOf = ({ replica, seq }) => `${replica}:${seq}`;

/** @type {(event: Causal, other: Causal) => boolean} */
export const hasSeen = ({ dependencies, alsoSeen = [] }, { dot }) =>
  dot.seq <= (dependencies[dot.replica] ?? 0) ||
  alsoSeen.some(({ replica, first, last }) => replica === dot.replica && first <= dot.seq && dot.seq <= last);

/** @type {(a: Causal, b: Causal) => boolean} */
export const areConcurrent = (a, b) => nameOf(a.dot) !== nameOf(b.dot) && !hasSeen(a, b) && !hasSeen(b, a);

/**
 * Finds the direct causes of an event: those that it had seen, and that no other of these had seen.
 * @type {<E extends Causal>(event: Causal, events: E[]) => E[]}
 */
export function causesOf(event, events) {
  const seen = events.filter((other) => hasSeen(event, other));
  return seen.filter((cause) => !seen.some((other) => hasSeen(other, cause)));
}

/**
 * Finds the stretches from where the history parts to where it is one again, as indexes.
 * @param {Causal[]} events
 */
export function concurrentSpans(events) {
  /** @type {{first: number, last: number}[]} */
  const spans = [];
  events.forEach((event, first) => {
    const last = events.findLastIndex((other) => areConcurrent(event, other));
    const open = spans.at(-1);
    if (open && first <= open.last) open.last = Math.max(open.last, last);
    else if (last > first) spans.push({ first, last });
  });
  return spans;
}
