// The cluster as all views see it, and the cutting and healing of its links.

/** @import { Answer, Cluster, Link, Status, Visit } from './types.js' */
import { createContext } from 'preact';
import { useContext, useRef, useState } from 'preact/hooks';
import { ask } from './api.js';
import { EMPTY_TAIL, isCheapToScan } from './feed-tail.js';
import { findingsOf, ofFinality } from './findings.js';
import { useAnswer, useAnswers } from './live.js';
import { linksOf } from './topology.js';

export const ClusterContext = createContext(/** @type {Cluster} */ ({}));
export const useCluster = () => useContext(ClusterContext);

/** @type {(visit: Visit) => Cluster} */
export function useLiveCluster({ session, index, types }) {
  const self = index.node;
  /** @type {Cluster['at']} */
  const at = (node, path) => (node === self ? `/v1${path}` : `/v1/nodes/${encodeURIComponent(node)}${path}`);
  /** @type {Answer<Status>} */
  const own = useAnswer('/v1/status');
  const names = (own.data?.nodes ?? [self]).toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  /** @type {Answer<Status>[]} */
  const others = useAnswers(names.map((name) => (name === self || own.error ? '' : at(name, '/status'))));
  const nodes = names.map((name, position) => {
    const { data, error, isDenied } = (name === self ? own : others[position]) ?? {};
    return error ? { name, error, isDenied } : { name, status: data };
  });
  const links = linksOf(nodes);
  const now = Date.now();
  const laggingSince = useRef(Infinity);
  laggingSince.current = ofFinality(nodes).next().done ? Infinity : Math.min(laggingSince.current, now);
  const feed = useRef(EMPTY_TAIL);
  const [wantsScans, setWantsScans] = useState(false);
  const isSmall = own.data && isCheapToScan(own.data.held);
  const hasFaults = index.routes.includes('POST /v1/faults/partition');
  const isScoped = session.keys !== undefined;
  return {
    self,
    worker: index.worker,
    at,
    nodes,
    links,
    types,
    findings: findingsOf(nodes, links, now, laggingSince.current),
    hasDevices: index.routes.includes('GET /v1/devices') && !isScoped,
    hasNotes: index.routes.some((route) => route.startsWith('GET /notes')),
    feed,
    mayScan: wantsScans || isSmall,
    allowScans: () => setWantsScans(true),
    mayRevoke: session.role === 'operate' && !isScoped,
    maySeeReaders: Boolean(own.data?.accessRules) && session.role === 'operate' && !isScoped,
    maySeeSchedules: index.routes.includes('GET /v1/schedules') && session.role === 'operate' && !isScoped,
    mayWrite: session.role !== 'read',
    mayCut: hasFaults && session.role === 'operate' && !isScoped,
  };
}

/** @type {(cluster: Cluster, node: string, from: string[]) => Promise<unknown>} */
export const cut = ({ at }, node, from) => ask('POST', at(node, '/faults/partition'), { body: { from } });

/** @type {(cluster: Cluster, node: string, peer: string) => Promise<unknown>} */
export const uncut = ({ at }, node, peer) => ask('DELETE', at(node, `/faults/partition/${encodeURIComponent(peer)}`));

/**
 * Heals links at each end that has cut them.
 * @type {(cluster: Cluster, links: Link[]) => Promise<unknown>}
 */
export const heal = (cluster, links) =>
  Promise.all(links.flatMap(({ a, b, cutBy }) => cutBy.map((end) => uncut(cluster, end, end === a ? b : a))));
