// What the node holds and what has been written lately, for the first page and the tabs of the types.

/** @import { FeedEntry, FeedPage } from './types.js' */
import { h } from 'preact';
import { ask, withQuery } from './api.js';
import { useCluster } from './cluster.js';
import { summaryOf } from './documents.js';
import { originOf } from './event.js';
import { EMPTY_TAIL, extended } from './feed-tail.js';
import { number } from './format.js';
import { usePolled } from './live.js';
import { href } from './route.js';
import { badge, empty, NodeName, panel, subjectLink, table } from './ui.js';

const COUNT_INTERVAL_MILLIS = 10_000;
const FEED_INTERVAL_MILLIS = 2000;
const FEED_PAGE = 500;
const GONE = 410;
/** Leaving out deleted documents takes a read of each, which is too slow to repeat for a large type. */
const MOST_STATES_COUNTED = 2000;

/**
 * Follows the number of entities of each type; undefined for a type that could not be counted. A count reads all ids,
 * and a caller's scans share one queue, so the types are counted one after the other.
 */
export function useCounts() {
  const { types, mayScan = false } = useCluster();
  /** @param {AbortSignal} signal */
  const read = async (signal) => {
    /** @type {Map<string, number | undefined>} */
    const counts = new Map();
    for (const type of types.entities) {
      /** @type {(states?: string) => Promise<number | undefined>} */
      const counted = async (states) => {
        const path = withQuery(`/v1/entities/${encodeURIComponent(type)}`, { count: 'true', states });
        return (await ask('GET', path, { signal }).catch(() => undefined))?.count;
      };
      const ids = await counted();
      counts.set(type, ids && ids <= MOST_STATES_COUNTED ? await counted('true') : ids);
    }
    return counts;
  };
  return usePolled(read, COUNT_INTERVAL_MILLIS, mayScan).data;
}

/** Offers the reads that are too expensive to start unasked on a large node. */
function ScanOffer() {
  const { self, allowScans } = useCluster();
  return panel(
    'counts',
    `Data on ${self}`,
    h('a', { href: href('data') }, 'Browse'),
    h('p', { class: 'muted small' }, 'This node has a large journal. Counts and recent writes require a scan of it.'),
    h('p', null, h('button', { type: 'button', onClick: allowScans }, 'Show counts and recent writes')),
  );
}

function Counts() {
  const { self, nodes } = useCluster();
  const counts = useCounts();
  const keys = nodes.find(({ name }) => name === self)?.status?.keys;
  /** @type {(label: string, total: number | undefined, type?: string) => import('preact').ComponentChild} */
  const tile = (label, total, type) =>
    total !== 0 &&
    h(
      'li',
      { key: type ?? '' },
      h('a', { href: href('data', { type }) }, h('strong', null, total === undefined ? '?' : number(total)), label),
    );
  const tiles = [...(counts ?? [])].map(([type, total]) => tile(type, total, type));
  if (counts) tiles.push(tile(keys === 1 ? 'store key' : 'store keys', keys));
  return panel(
    'counts',
    `Data on ${self}`,
    h('a', { href: href('data') }, 'Browse'),
    tiles.some(Boolean) ? h('ul', { class: 'counts' }, tiles) : empty(counts ? 'No data yet.' : 'Counting…'),
  );
}

/** @param {FeedEntry} entry */
const writeCells = (entry) => [
  subjectLink({ kind: 'entity', type: entry.type, id: entry.id }, `${entry.type} ${entry.id}`),
  [
    entry.event !== null && `${summaryOf(entry).join(' ')} `,
    entry.decision !== 'applied' && badge('plain', entry.decision),
  ],
  h(NodeName, { name: entry.dot.replica }),
  originOf(entry),
];

function RecentWrites() {
  const { feed, mayScan = false } = useCluster();
  /** @param {AbortSignal} signal */
  const read = async (signal) => {
    try {
      /** @type {FeedPage} */
      const page = await ask('GET', withQuery('/v1/feed', { from: feed.current.from, limit: FEED_PAGE }), { signal });
      if (!signal.aborted) feed.current = extended(feed.current, page);
    } catch (failure) {
      if (!(failure instanceof Error && failure.cause === GONE)) throw failure;
      feed.current = EMPTY_TAIL;
    }
    return feed.current;
  };
  const { data, error } = usePolled(read, FEED_INTERVAL_MILLIS, mayScan);
  const { entries, hasGap } = feed.current;
  return panel(
    'recent',
    'Recent writes',
    data &&
      h(
        'p',
        { class: 'muted small' },
        'Final events of entities since you opened this page. Store writes are not listed.',
      ),
    error && h('p', { class: 'notice warn' }, error),
    hasGap && h('p', { class: 'muted small' }, 'There were too many writes to follow, so later ones were skipped.'),
    entries.length > 0
      ? table(
          ['Entity', 'Event', 'Node', 'Written'],
          entries.map((entry) => ({ key: entry.cursor, cells: writeCells(entry) })),
        )
      : !error && empty(data ? 'None yet.' : 'Loading…'),
  );
}

export function Overview() {
  const { mayScan, nodes, self } = useCluster();
  if (nodes.some(({ name, isDenied }) => name === self && isDenied))
    return panel(
      'counts',
      `Data on ${self}`,
      h('a', { href: href('data') }, 'Browse'),
      empty('This token cannot show counts and recent writes.'),
    );
  if (mayScan === false) return h(ScanOffer, null);
  return h('div', { class: 'stack' }, h(Counts, null), h(RecentWrites, null));
}
