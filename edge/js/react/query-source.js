/** @import { EdgeClient } from '../client/index.js' */
/** @import { CodedError, Query, Row } from '../client/types.js' */
/** @import { Source } from './source.js' */
/** @typedef {{ rows: readonly Row[], isComplete: boolean }} Result */
import { planOf } from '../client/query.js';
import { tabs } from '../client/tab.js';
import { lingering } from './source.js';

/** @type {Result} */
const NO_RESULT = Object.freeze({ rows: Object.freeze([]), isComplete: false });

/** @param {Result} last @param {Result['rows']} rows @param {boolean} isComplete */
const stable = (last, rows, isComplete) =>
  rows === last.rows && isComplete === last.isComplete ? last : { rows, isComplete };

/**
 * @param {EdgeClient} client @param {Query | undefined} query
 * @param {Result['rows']} [known] the first rows of the result, to show until a lazy type has been read
 * @returns {Source<Result>}
 */
export function querySource(client, query, known) {
  if (!query) return { subscribe: () => () => {}, read: () => NO_RESULT };
  /** @type {Result} */
  let last;
  try {
    last = { rows: client.query(query), isComplete: client.isComplete(query) };
  } catch (error) {
    if (/** @type {CodedError} */ (error).code !== 'lazy-type') throw error;
    return lazySource(client, query, known);
  }
  return {
    // The watch keeps the result up to date incrementally; the event also covers `isComplete`.
    subscribe: (notify) => lingering(client.watch(query, notify), client.on('change', notify)),
    read() {
      last = stable(last, client.query(query), client.isComplete(query));
      return last;
    },
  };
}

/**
 * The rows of a lazy type come from the disk, after the first load has ended. Until they have caught up, the result
 * must not claim to be complete.
 * @param {EdgeClient} client @param {Query} query @param {Result['rows']} [known] @returns {Source<Result>}
 */
function lazySource(client, query, known) {
  let last = known?.length ? { rows: known.slice(0, query.limit), isComplete: false } : NO_RESULT;
  let hasCaughtUp = client.isComplete(query);
  let rows = /** @type {Row[] | undefined} */ (tabs.get(client)?.mirror.lazy?.peek(planOf(query)));
  if (rows) last = { rows, isComplete: hasCaughtUp };
  return {
    subscribe(notify) {
      const check = async () => {
        if (!client.isComplete(query)) hasCaughtUp = false;
        else if (!hasCaughtUp && rows) {
          // A failed read is tried again at the next change.
          const found = await client.find(query).catch(() => undefined);
          hasCaughtUp ||= found?.length === rows.length && client.isComplete(query);
        }
        last = rows ? stable(last, rows, hasCaughtUp) : last;
        notify();
      };
      const stop = client.watch(query, (found) => {
        rows = found;
        check();
      });
      return lingering(stop, client.on('change', check));
    },
    read: () => last,
  };
}
