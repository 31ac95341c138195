// The newest entries of the change feed, which can only be read forwards.

/** @import { FeedPage, FeedTail, Version } from './types.js' */

const KEPT = 8;
const MOST_ROWS_TO_SCAN = 100_000;

/**
 * Tells whether the feed and the counts may be read unasked. A node's first read of the feed scans its whole journal.
 * @type {(held: Version) => boolean}
 */
export const isCheapToScan = (held) => Object.values(held).reduce((sum, rows) => sum + rows, 0) <= MOST_ROWS_TO_SCAN;

/** @type {FeedTail} */
export const EMPTY_TAIL = { from: 'end', entries: [], hasGap: false };

/**
 * Adds a page. If more is waiting, the tail skips to the end, so that following a busy cluster costs one page a time.
 * @type {(tail: FeedTail, page: FeedPage) => FeedTail}
 */
export function extended(tail, { events, next, end }) {
  const erasures = events.filter(({ decision }) => decision === 'erased');
  const entries = [...events.toReversed(), ...tail.entries]
    .slice(0, KEPT)
    .filter((it) => it.decision === 'erased' || !erasures.some(({ type, id }) => type === it.type && id === it.id));
  return { from: end ? next : 'end', entries, hasGap: events.length > 0 ? !end : tail.hasGap };
}
