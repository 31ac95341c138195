// Gives a terminal's write the causal context that it had at the terminal, so that nodes detect conflicts within a site.
/** @import { Tab } from '../client/tab.js' */
/** @import { Named, Write } from '../client/types.js' */
import { hasMissed, isOnTop, keyOf, runOf } from '../client/queue.js';

/** Yields the writes to an entity, latest first. @param {Tab} tab @param {Named} entity */
function* writesTo({ mirror }, entity) {
  const key = keyOf(entity);
  for (const write of mirror.unsaved().reverse()) if (keyOf(write) === key) yield write;
  yield* mirror.queue.before({ ...entity, seq: Infinity });
}

/**
 * Returns the fields of a write that has missed others of the site, or undefined if it has missed none. To nodes, a name
 * implies the lower numbers of its run, so the write takes a run in which it has missed nothing.
 * @param {Tab} tab @param {Named} entity @param {{ via: string, basis: number }} made
 * @param {boolean} creates whether the terminal took the write for the creation of a document
 * @returns {Pick<Write, 'name' | 'basis' | 'creation'> | undefined}
 */
export function concurrencyOf(tab, entity, made, creates) {
  // A write that the terminal saw may since have been joined with one that it missed.
  if (tab.mirror.model(entity.type).coalesce) return;
  const missedRuns = new Set();
  /** @type {Write | undefined} a write of the same terminal, whose run this one continues */
  let previous;
  for (const other of writesTo(tab, entity)) {
    if (other.seq && other.seq <= made.basis) break;
    if (hasMissed(made, other)) missedRuns.add(runOf(other));
    else if (runOf(other).startsWith(tab.self.run) && !missedRuns.has(runOf(other))) {
      previous = other;
      break;
    }
  }
  if (!missedRuns.size && previous?.basis === undefined) return;
  let run = previous ? runOf(previous) : tab.self.run;
  for (let count = 1; missedRuns.has(run); count++) run = tab.self.run + count.toString(36);
  const name = tab.self.nextName().replace(tab.self.run, run);
  return { name, basis: made.basis, creation: creates ? name : lastSeen(tab, entity, made)?.creation };
}

/** @param {Tab} tab @param {Named} entity @param {Pick<Write, 'via' | 'basis'>} made */
function lastSeen(tab, entity, made) {
  for (const other of writesTo(tab, entity)) if (!hasMissed(made, other) && isOnTop(other)) return other;
}
