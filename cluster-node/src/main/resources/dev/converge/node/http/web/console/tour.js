// The guided tour. Each step acts on the real cluster, and the next waits until the nodes show its effect.

/** @import { Cluster, Copy, Subject } from './types.js' */
import { h } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { ask, pathOf } from './api.js';
import { cut, heal, uncut, useCluster } from './cluster.js';
import { eventsIn } from './copies.js';
import { outliers } from './json.js';
import { useAction } from './live.js';
import { amend, href } from './route.js';
import { button, problem } from './ui.js';

/**
 * @typedef {object} Step
 * @property {string} title
 * @property {string} text
 * @property {string} look the id of the panel that the text is about
 * @property {boolean} ready whether the nodes show what the text says
 * @property {string} label of the button
 * @property {() => unknown} act
 */

/** Starts with a new cart, so that the tour can be taken again. */
export function startTour() {
  location.hash = href('', { type: 'cart', id: `tour-${Math.random().toString(36).slice(2, 7)}`, tour: '1' });
}

/** @type {(cluster: Cluster, subject: Subject, copies: Copy[]) => {steps: Step[], rejoin: () => Promise<unknown>}} */
function script(cluster, subject, copies) {
  const near = cluster.self;
  const names = cluster.nodes.map(({ name }) => name);
  const far = names.findLast((name) => name !== near) ?? near;
  const rest = names.filter((name) => name !== far);
  /** @type {(node: string, body: object) => Promise<unknown>} */
  const write = (node, body) => ask('POST', cluster.at(node, pathOf(subject)), { body });
  /** @type {(nodes: string[], events: number) => boolean} */
  const have = (nodes, events) => copies.every((copy) => !nodes.includes(copy.node) || eventsIn(copy) >= events);
  const agree = !outliers(copies.map(({ version }) => version)).includes(true);
  const rejoin = () => Promise.all(rest.map((peer) => uncut(cluster, far, peer)));
  const steps = [
    {
      title: 'Every node takes writes',
      text: 'Each node has its own copy of this shopping cart. None is the leader, and none asks another before it answers.',
      look: 'copies',
      ready: names.length > 1 && copies.every(({ known }) => known),
      label: `Add 2 tea at ${near}`,
      act: () => heal(cluster, cluster.links).then(() => write(near, { command: 'add', item: 'tea', quantity: 2 })),
    },
    {
      title: 'The write has spread',
      text: `${near} stored the event and passed it on, so all copies have 2 tea. Now break the network.`,
      look: 'copies',
      ready: have(names, 1),
      label: `Cut ${far} off`,
      act: () => cut(cluster, far, rest),
    },
    {
      title: `${far} is alone`,
      text: 'A database with a leader would refuse writes on this side. This node goes on: let a customer empty the cart there.',
      look: 'map',
      ready: cluster.links.every(({ a, b, state }) => state === 'cut' || (a !== far && b !== far)),
      label: `Remove the tea at ${far}`,
      act: () => write(far, { command: 'remove', item: 'tea' }),
    },
    {
      title: 'The copies differ',
      text: `Only ${far} knows of the removal. Meanwhile, on the other side of the cut, somebody wants more tea.`,
      look: 'copies',
      ready: have([far], 2),
      label: `Add 5 tea at ${near}`,
      act: () => write(near, { command: 'add', item: 'tea', quantity: 5 }),
    },
    {
      title: '7 tea here, none there',
      text: 'Both writes are stored and confirmed, and neither side knows of the other. How much tea will there be when they meet?',
      look: 'copies',
      ready: have(rest, 2),
      label: 'Heal the network',
      act: () => Promise.all([rejoin(), heal(cluster, cluster.links)]),
    },
    {
      title: '5 tea, everywhere',
      text: 'The nodes exchanged what they had missed, and each came to the same cart by itself. No write was lost.',
      look: 'copies',
      ready: have(names, 3) && agree,
      label: 'Show me why',
      act: () => amend({ event: `${cluster.nodes[names.indexOf(far)]?.status?.replica}:1` }),
    },
    {
      title: 'A removal takes only what it has seen',
      text: 'An arrow leads from the first 2 tea to the removal, so they are gone. None leads from the 5: that write was concurrent, and stays. Next, try a checkout on one side of a cut and an add on the other.',
      look: 'history',
      ready: true,
      label: 'Finish',
      act: () => amend({ event: undefined }),
    },
  ];
  return { steps, rejoin };
}

/** @param {{position: number, subject: Subject, copies: Copy[]}} props counts steps from 1 */
export function Tour({ position, subject, copies }) {
  const { steps, rejoin } = script(useCluster(), subject, copies);
  const { run, busy, error } = useAction();
  const bar = useRef(/** @type {HTMLElement | null} */ (null));
  const step = steps[position - 1];
  useEffect(() => bar.current?.querySelector('button')?.focus({ preventScroll: true }), []);
  useEffect(
    () => document.getElementById(step?.look ?? '')?.scrollIntoView({ block: 'nearest' }),
    [position, step?.ready],
  );
  if (!step) return null;

  const close = () => {
    amend({ tour: undefined });
    document.querySelector('main')?.focus({ preventScroll: true });
  };
  const next = async () => {
    await step.act();
    if (position < steps.length) amend({ tour: String(position + 1) });
    else close();
  };
  return h(
    'section',
    { id: 'tour', ref: bar, 'aria-label': 'Tour', style: { '--progress': position / steps.length } },
    h(
      'div',
      { 'aria-live': 'polite', 'aria-atomic': true },
      h(
        'h2',
        null,
        h('span', { class: 'step' }, `Step ${position} of ${steps.length} `),
        step.ready ? step.title : 'Waiting for the nodes…',
      ),
      h('p', null, step.ready ? step.text : 'The tour goes on as soon as all nodes show the effect of the last step.'),
      problem(error),
    ),
    h(
      'div',
      { class: 'row' },
      button(step.label, step.ready && !busy, () => run(next), 'primary'),
      position < steps.length && button('Leave', !busy, () => run(() => rejoin().finally(close)), 'quiet'),
    ),
  );
}
