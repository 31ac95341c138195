// The workers of the region that serves this page, the host of each partition, and the other regions.

/** @import { Answer, Region, RegionLink, RegionPartition, RegionWorker } from './types.js' */
import { Fragment, h } from 'preact';
import { useCluster } from './cluster.js';
import { count, duration, moment, number } from './format.js';
import { useAnswer } from './live.js';
import { finalDate, linkCondition, partitionCondition, ranges, workerCondition } from './region.js';
import { badge, empty, manualLink, NodeName, pageHead, panel, problem, table } from './ui.js';

const NONE = '–';

/** @param {number} bytes */
const mebibytes = (bytes) => number(Math.round(bytes / 2 ** 20));

/** @type {(worker: RegionWorker, self: string) => import('preact').ComponentChildren[]} */
const workerCells = (worker, self) => [
  [h('strong', null, worker.worker), worker.worker === self && h('span', { class: 'muted' }, ' (serves this page)')],
  badge(...workerCondition(worker)),
  ranges(worker.partitions) || NONE,
  worker.http ?? NONE,
  worker.remote ?? NONE,
  worker.reachable && worker.heapMaxBytes
    ? `${mebibytes(worker.heapUsedBytes ?? 0)} of ${mebibytes(worker.heapMaxBytes)} MiB`
    : NONE,
];

/** @param {RegionPartition} partition */
function partitionCells(partition) {
  const { host, reason, finalTime, finalityLagMillis, rows } = partition;
  const final = finalDate(finalTime);
  return [
    h('strong', null, String(partition.partition)),
    [badge(...partitionCondition(partition)), reason && h('p', { class: 'muted small' }, reason)],
    host ?? NONE,
    finalityLagMillis ? duration(finalityLagMillis) : NONE,
    final ? moment(final) : NONE,
    rows === undefined ? NONE : number(rows),
  ];
}

/** @type {(link: RegionLink, total: number) => import('preact').ComponentChildren[]} */
const linkCells = (link, total) => [
  h(NodeName, { name: link.region }),
  badge(...linkCondition(link, total)),
  `${link.linkedPartitions} of ${total}`,
  link.rowsBehind > 0 ? count(link.rowsBehind, 'row') : NONE,
];

/** @param {Region} region */
const panels = ({ self, workers, partitions, regions }) => [
  panel(
    'workers',
    'Workers',
    manualLink('regions.html', 'About regions'),
    workers.length === 0
      ? empty(`${self} has not joined its region yet.`)
      : table(
          ['Worker', 'Status', 'Partitions', 'HTTP address', 'Remote address', 'Heap'],
          workers.map((worker) => ({ key: worker.worker, cells: workerCells(worker, self) })),
        ),
  ),
  panel(
    'regions',
    'Other regions',
    null,
    regions.length === 0
      ? empty('No partition reports another region.')
      : table(
          ['Region', 'Link', 'Linked partitions', 'Backlog'],
          regions.map((link) => ({ key: link.region, cells: linkCells(link, partitions.length) })),
        ),
  ),
  panel(
    'hosts',
    'Partitions',
    null,
    table(
      ['Partition', 'Status', 'Host', 'Finality lag', 'Final up to', 'Log rows'],
      partitions.map((partition) => ({ key: String(partition.partition), cells: partitionCells(partition) })),
    ),
  ),
];

/** @param {Region} region */
function summary({ workers, partitions }) {
  const hosted = partitions.filter(({ host }) => host !== null).length;
  return `${count(workers.length, 'worker')}, hosting ${hosted} of ${count(partitions.length, 'partition')}`;
}

export function RegionPage() {
  const { self, worker } = useCluster();
  /** @type {Answer<Region>} */
  const { data, error } = useAnswer(worker ? '/v1/region' : '');
  if (!worker) return pageHead('No region', `${self} is not a worker of a region.`);
  return h(
    Fragment,
    null,
    pageHead(`Region ${self}`, data ? summary(data) : 'Loading the workers…'),
    problem(error),
    data && panels(data),
  );
}
