// Which writes go first.
/** @import { Machine } from './machine.js' */
/** @import { Priority, Session, Write } from './types.js' */
import { demand } from './errors.js';
import { Waiting } from './order.js';

/** A write's rank is the index of its priority. */
const PRIORITIES = ['critical', 'high', 'normal', 'low'];
export const CRITICAL = 0;
/** @param {Write} write */
export const ownRank = (write) => PRIORITIES.indexOf(write.priority ?? 'normal');

/** @param {Priority} priority */
export function checkPriority(priority) {
  demand(PRIORITIES.includes(priority), `a priority must be one of ${PRIORITIES.join(', ')}, not '${priority}'`);
  return priority;
}

/**
 * Ranks the open writes. An earlier write takes the rank of a later one that must not overtake it, or that needs it.
 * @param {Machine} machine @param {Session} session @returns {{ ranks: number[], of(write: Write): number }}
 */
export function ranksOf({ ledger: { queue } }, session) {
  /** @type {Set<number>} */
  const used = new Set();
  for (const write of queue.eachOpen()) used.add(ownRank(write));
  const ranks = [...used].sort();
  if (ranks.length < 2) return { ranks, of: ownRank };
  const later = PRIORITIES.map(() => new Waiting(session));
  /** @type {Map<Write, number>} */
  const raised = new Map();
  /** @param {Write} write */
  const of = (write) => Math.min(raised.get(write) ?? Infinity, ownRank(write));
  for (const write of queue.open().reverse()) {
    const parts = queue.partsOf(write);
    const rank = Math.min(...parts.map(of), ...ranks.filter((it) => parts.some((part) => later[it]?.has(part))));
    later[rank]?.add(parts);
    const { needs } = write;
    const needed = needs && write.status !== 'safe' && queue.find(needs, (it) => it.seq >= needs.seq);
    for (const it of needed ? [...parts, needed] : parts) raised.set(it, Math.min(rank, of(it)));
  }
  return { ranks, of };
}
