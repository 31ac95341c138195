// The picture of the cluster: nodes on a ring, their links, and a button to cut or heal each.

/** @import { ClusterNode, Link, Tone } from './types.js' */
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { cut, heal, useCluster } from './cluster.js';
import { CAUSES, suspensionOf } from './findings.js';
import { count, duration } from './format.js';
import { useAction } from './live.js';
import { rowsBehind } from './topology.js';
import { badge, button, colourOf, field, NodeName, panel, problem, select } from './ui.js';

/** With more nodes the links cross, and their buttons stand in a list below the picture. */
const MOST_WITH_BUTTONS = 3;
/** More nodes would overlap on a ring, and stand in two arcs. */
const MOST_ON_A_RING = 6;

/**
 * Places a node, in percent of the picture.
 * @type {(position: number, total: number) => {x: number, y: number}}
 */
function place(position, total) {
  if (total <= 2) return { x: total === 1 ? 50 : 100 * position, y: 50 };
  if (total === 3) return position === 0 ? { x: 50, y: 0 } : { x: 100 * (position - 1), y: 100 };
  if (total > MOST_ON_A_RING) {
    const height = Math.floor(position / 2) / (Math.ceil(total / 2) - 1);
    const inset = 20 * (2 * height - 1) ** 2;
    return { x: position % 2 === 0 ? inset : 100 - inset, y: 100 * height };
  }
  const angle = (2 * Math.PI * position) / total;
  return { x: 50 - 50 * Math.sin(angle), y: 50 - 50 * Math.cos(angle) };
}

/** @type {(node: ClusterNode, links: Link[], nodes: ClusterNode[]) => [Tone, string]} */
export function conditionOf({ name, status, error, isDenied }, links, nodes) {
  if (isDenied) return ['warn', 'no access'];
  const phase = status?.replicas?.phase ?? '';
  if (['copying', 'returning', 'recovering'].includes(phase)) return ['warn', phase];
  if (suspensionOf(name, nodes)) return [status ? 'warn' : 'bad', 'suspended'];
  if (!status) return error ? ['bad', 'no response'] : ['plain', 'unknown'];
  if (status.worker && status.notReady) return ['warn', `${status.worker} not ready`];
  if (status.notReady) return [status.notReady in CAUSES ? 'bad' : 'warn', status.notReady.replace('-', ' ')];
  if (status.replicas?.refusesWrites) return ['bad', 'rejects commands'];
  if (status.alarms.some(({ kind }) => kind === 'worker-unreachable')) return ['bad', 'worker unreachable'];
  if (!status.ready) return ['warn', 'not ready'];
  const rows = rowsBehind(name, links);
  return rows > 0 ? ['warn', `${count(rows, 'row')} behind`] : ['good', 'ready'];
}

/** @param {Link} link */
const captionOf = ({ state, roundTripMillis }) =>
  state === 'up' && roundTripMillis !== null ? duration(roundTripMillis) : state;

export function ClusterMap() {
  const cluster = useCluster();
  const { nodes, links, mayCut } = cluster;
  const { run, busy, error } = useAction();
  const [chosen, choose] = useState(cluster.self);
  const names = nodes.map(({ name }) => name);
  const isLarge = nodes.length > MOST_WITH_BUTTONS;
  /** @param {string} name */
  const placeOf = (name) => place(names.indexOf(name), names.length);
  /** @type {(a: string, b: string) => Record<string, string>} */
  const between = (a, b) => ({
    left: `${(placeOf(a).x + placeOf(b).x) / 2}%`,
    top: `${(placeOf(a).y + placeOf(b).y) / 2}%`,
  });

  /** @param {Link} link */
  const line = ({ a, b, state }) => {
    const [from, to] = [placeOf(a), placeOf(b)];
    return h('line', {
      key: `${a} ${b}`,
      class: state,
      x1: `${from.x}%`,
      y1: `${from.y}%`,
      x2: `${to.x}%`,
      y2: `${to.y}%`,
    });
  };

  /** @param {Link} link */
  const control = (link) => {
    const { a, b, state } = link;
    const verb = state === 'cut' ? 'Heal' : 'Cut';
    const [near, far] = nodes[names.indexOf(a)]?.status ? [a, b] : [b, a];
    const toggle = () => run(() => (state === 'cut' ? heal(cluster, [link]) : cut(cluster, near, [far])));
    return h(
      'div',
      { key: `${a} ${b}`, class: `link ${state} ${isLarge ? 'row' : 'placed'}`, style: between(a, b) },
      h('span', { class: isLarge ? 'ends' : 'visually-hidden' }, `${a} – ${b} `),
      h('span', { class: 'caption' }, captionOf(link)),
      mayCut &&
        h(
          'button',
          {
            type: 'button',
            'aria-label': `${verb} link between ${a} and ${b}`,
            'aria-disabled': busy,
            onClick: toggle,
          },
          `${verb} link`,
        ),
    );
  };

  const hasCuts = links.some(({ state }) => state === 'cut');
  return panel(
    'map',
    cluster.worker ? 'Regions and links' : 'Nodes and links',
    mayCut && button('Heal all', hasCuts && !busy, () => run(() => heal(cluster, links)), 'heal-all'),
    h(
      'div',
      { class: 'map', style: { '--nodes': nodes.length } },
      h('svg', { 'aria-hidden': true }, links.map(line)),
      nodes.map((node) =>
        h(
          'div',
          {
            key: node.name,
            class: 'node placed',
            style: { ...between(node.name, node.name), ...colourOf(cluster, node.name) },
          },
          h(NodeName, { name: node.name }),
          badge(...conditionOf(node, links, nodes)),
        ),
      ),
      !isLarge && links.map(control),
    ),
    isLarge &&
      h(
        'div',
        { class: 'stack tight' },
        field('Links of', select(names, chosen, choose)),
        links.filter(({ a, b }) => a === chosen || b === chosen).map(control),
      ),
    problem(error),
  );
}
