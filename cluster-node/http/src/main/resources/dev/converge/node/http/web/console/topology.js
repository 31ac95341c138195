// The links of a cluster, from what each node says of its peers.

/** @import { ClusterNode, Link } from './types.js' */

/** @type {(from: ClusterNode, to: ClusterNode) => import('./types.js').Peer | undefined} */
const peer = (from, to) => from.status?.peers.find(({ node }) => node === to.name);

/** @type {(from: ClusterNode, to: ClusterNode) => Link['waiting']} */
function waiting(from, to) {
  if (!from.status) return [];
  const { held, replica } = from.status;
  // Rows that are unconfirmed on this link may have arrived through a third node.
  const lacking = (held[replica] ?? 0) - (to.status?.held[replica] ?? 0);
  const rows = Math.min(peer(from, to)?.rowsBehind ?? 0, lacking);
  return rows > 0 ? [{ from: from.name, to: to.name, rows }] : [];
}

/** @type {(a: ClusterNode, b: ClusterNode) => Link} */
function link(a, b) {
  const cutBy = [a, b]
    .filter((end) => end.status?.cutOff.includes(end === a ? b.name : a.name))
    .map(({ name }) => name);
  const ends = [peer(a, b), peer(b, a)].filter((end) => end !== undefined);
  const observed = ends.length === 0 ? 'unknown' : ends.every(({ up }) => up) ? 'up' : 'down';
  return {
    a: a.name,
    b: b.name,
    state: cutBy.length > 0 ? 'cut' : observed,
    cutBy,
    waiting: [...waiting(a, b), ...waiting(b, a)],
    roundTripMillis: ends.find((end) => end.roundTripMillis !== null)?.roundTripMillis ?? null,
  };
}

/** @param {ClusterNode[]} nodes */
export const linksOf = (nodes) => nodes.flatMap((a, index) => nodes.slice(index + 1).map((b) => link(a, b)));

/** @type {(node: string, links: Link[]) => number} */
export const rowsBehind = (node, links) =>
  links.flatMap((one) => one.waiting).reduce((sum, { to, rows }) => sum + (to === node ? rows : 0), 0);
