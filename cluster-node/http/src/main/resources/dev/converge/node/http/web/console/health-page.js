// For operators: what needs attention, and how far each node and link is.

/** @import { ClusterNode, Finding, Link, PartitionSummary, Tone } from './types.js' */
import { Fragment, h } from 'preact';
import { useCluster } from './cluster.js';
import { count, duration, list, number } from './format.js';
import { conditionOf } from './map.js';
import { partitionsOf } from './partitions.js';
import { badge, empty, icon, manualLink, NodeName, pageHead, panel, subjectLink, table } from './ui.js';

/** @type {Record<Link['state'], Tone>} */
const LINK_TONES = { up: 'good', cut: 'warn', down: 'bad', unknown: 'plain' };
const NONE = '–';

/** @param {Finding} finding */
const item = ({ tone, title, detail, manual, subject }) =>
  h(
    'li',
    { key: title },
    badge(tone, tone === 'bad' ? 'error' : 'warning'),
    h('div', null, h('h3', null, subject ? subjectLink(subject, title) : title), h('p', { class: 'muted' }, detail)),
    manualLink(manual, 'What to do'),
  );

export function Findings() {
  const { findings, nodes } = useCluster();
  const calm = nodes.every(({ status }) => status)
    ? h(
        'p',
        { class: 'notice good' },
        icon('check'),
        ' No issues. All nodes are responding, and none reports a failed link, damaged data or a conflict.',
      )
    : empty('Loading node status…');
  return panel(
    'findings',
    'Needs attention',
    null,
    findings.length > 0 ? h('ul', { class: 'findings' }, findings.map(item)) : calm,
  );
}

/** @type {(node: ClusterNode, links: Link[], nodes: ClusterNode[]) => import('preact').ComponentChildren[]} */
function nodeCells(node, links, nodes) {
  const { name, status } = node;
  const replicas = status?.replicas;
  const lag = replicas?.finalityLagMillis;
  return [
    h(NodeName, { name: status?.replica ?? name }),
    badge(...conditionOf(node, links, nodes)),
    replicas ? `${replicas.phase}, epoch ${replicas.epoch}` : NONE,
    lag ? duration(lag) : NONE,
    lag ? list(replicas.heldBackBy) : NONE,
    status ? number(Object.values(status.held).reduce((sum, rows) => sum + rows, 0)) : NONE,
    status ? number(status.keys) : NONE,
  ];
}

/** @param {Link} link */
const linkCells = ({ a, b, state, roundTripMillis, waiting }) => [
  h('strong', null, `${a} – ${b}`),
  badge(LINK_TONES[state], state),
  state === 'up' && roundTripMillis !== null ? duration(roundTripMillis) : NONE,
  list(waiting.map(({ to, rows }) => `${count(rows, 'row')} for ${to}`)) || NONE,
];

/** @param {PartitionSummary} summary */
const partitionCells = ({ partition, troubles, epoch, members, finalityLagMillis, heldBackBy, rows }) => [
  h('strong', null, String(partition)),
  troubles.length === 0
    ? badge('good', 'active')
    : troubles.map(({ node, tone, state, reason }) =>
        h('div', { key: node }, badge(tone, state), ` on ${node}`, reason && h('p', { class: 'muted small' }, reason)),
      ),
  members.length > 0 ? `${list(members)}, epoch ${epoch}` : NONE,
  finalityLagMillis ? duration(finalityLagMillis) : NONE,
  list(heldBackBy) || NONE,
  number(rows),
];

export function HealthPage() {
  const { nodes, links, worker } = useCluster();
  const kind = worker ? 'Region' : 'Node';
  const partitions = partitionsOf(nodes);
  return h(
    Fragment,
    null,
    pageHead('Health', `Alarms, replication lag and link status, as reported by each ${kind.toLowerCase()}.`),
    h(Findings, null),
    panel(
      'nodes',
      `${kind}s`,
      manualLink('monitoring.html#the-web-console', 'Column definitions'),
      table(
        [kind, 'Status', 'Phase', 'Finality lag', 'Waiting for', 'Log rows', 'Keys'],
        nodes.map((node) => ({ key: node.name, cells: nodeCells(node, links, nodes) })),
      ),
    ),
    links.length > 0 &&
      panel(
        'links',
        'Links',
        null,
        table(
          ['Link', 'State', 'Round trip', 'Backlog'],
          links.map((link) => ({ key: `${link.a} ${link.b}`, cells: linkCells(link) })),
        ),
      ),
    partitions.length > 0 &&
      panel(
        'partitions',
        'Partitions',
        null,
        table(
          ['Partition', 'Status', 'Members', 'Finality lag', 'Waiting for', 'Log rows'],
          partitions.map((summary) => ({ key: String(summary.partition), cells: partitionCells(summary) })),
        ),
      ),
  );
}
