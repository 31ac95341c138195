// The partitions of a cluster, each summarized over the nodes that report it.

/** @import { ClusterNode, Partition, PartitionSummary } from './types.js' */

/** @type {(report: Partition & { node: string }) => PartitionSummary['troubles']} */
function troublesOf({ node, open, reason, phase = 'not responding' }) {
  if (!open) return [{ node, tone: 'bad', state: 'closed', reason }];
  return phase === 'active' ? [] : [{ node, tone: 'warn', state: phase }];
}

/**
 * Summarizes each partition by its newest epoch and its worst lag. The list is empty with a single partition.
 * @type {(nodes: ClusterNode[]) => PartitionSummary[]}
 */
export function partitionsOf(nodes) {
  const all = nodes.flatMap(({ name, status }) => (status?.partitions ?? []).map((one) => ({ ...one, node: name })));
  return [...new Set(all.map(({ partition }) => partition))].map((partition) => {
    const reports = all.filter((report) => report.partition === partition);
    const epoch = Math.max(...reports.map((report) => report.epoch ?? -1));
    const lag = Math.max(...reports.map((report) => report.finalityLagMillis ?? 0));
    return {
      partition,
      troubles: reports.flatMap(troublesOf),
      epoch,
      members: reports.find((report) => report.epoch === epoch)?.members?.map(({ node }) => node) ?? [],
      finalityLagMillis: lag,
      heldBackBy: reports.find((report) => report.finalityLagMillis === lag)?.heldBackBy ?? [],
      rows: Math.max(...reports.map((report) => report.rows ?? 0)),
    };
  });
}
