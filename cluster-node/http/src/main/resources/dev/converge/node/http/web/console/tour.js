// The guided tour. Each step acts on the real cluster, and the next waits until the nodes show its effect.

/** @import { Answer, Cluster, Copy, EntityEvent, HistoryPage, Subject } from './types.js' */
import { h } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { ask, pathOf } from './api.js';
import { areConcurrent } from './causality.js';
import { cut, heal, uncut, useCluster } from './cluster.js';
import { eventsIn } from './copies.js';
import { outliers } from './json.js';
import { useAction, useAnswer } from './live.js';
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
 * @property {boolean} [isDetour] whether the tour stays at its position after the action
 */

/** The positions of the steps during which a node is isolated. */
const ISOLATED = 3;
const DIVERGED = 4;
const BOTH_WRITTEN = 5;

/** Starts with a new cart, so that the tour can be taken again. */
export function startTour() {
  location.hash = href('', { type: 'cart', id: `tour-${Math.random().toString(36).slice(2, 7)}`, tour: '1' });
}

/** @param {Cluster} cluster @param {Subject} subject @param {Copy[]} copies @param {EntityEvent[]} events those of the serving node */
function script(cluster, subject, copies, events) {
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
  const farLinks = cluster.links.filter(({ a, b }) => a === far || b === far);
  const isIsolated = farLinks.every(({ state }) => state === 'cut');
  const [, second, third] = events;
  const hasConflict = Boolean(second && third && areConcurrent(second, third));
  // The removal has reached the other side before the addition that should have missed it.
  const isSpoiled = third ? !hasConflict : Boolean(second && second.dot.replica !== events[0]?.dot.replica);
  /** @type {Step[]} */
  const steps = [
    {
      title: 'Every node accepts writes',
      text: 'Each node has its own replica of this shopping cart. There is no leader: a node responds without contacting the others.',
      look: 'copies',
      ready: names.length > 1 && copies.every(({ known }) => known),
      label: `Add 2 tea on ${near}`,
      act: () => heal(cluster, cluster.links).then(() => write(near, { command: 'add', item: 'tea', quantity: 2 })),
    },
    {
      title: 'The write has replicated',
      text: `${near} stored and replicated the event, so all replicas have 2 tea. Now create a network partition.`,
      look: 'copies',
      ready: have(names, 1),
      label: `Isolate ${far}`,
      act: () => cut(cluster, far, rest),
    },
    {
      title: `${far} is isolated`,
      text: 'A leader-based database would reject writes on this side of the partition. This node stays available, so a customer can empty the cart there.',
      look: 'map',
      ready: isIsolated,
      label: `Remove the tea on ${far}`,
      act: () => write(far, { command: 'remove', item: 'tea' }),
    },
    {
      title: 'The replicas have diverged',
      text: `Only ${far} has seen the removal. Meanwhile, a client on the other side of the partition adds more tea.`,
      look: 'copies',
      ready: have([far], 2) && isIsolated,
      label: `Add 5 tea on ${near}`,
      act: () => write(near, { command: 'add', item: 'tea', quantity: 5 }),
    },
    {
      title: '7 tea on one side, none on the other',
      text: 'Both writes are committed and acknowledged, but neither side has seen the other. What will the cart contain when the partition heals?',
      look: 'copies',
      ready: have(rest, 2) && Boolean(second) && isIsolated,
      label: 'Heal the network',
      act: () => Promise.all([rejoin(), heal(cluster, cluster.links)]),
    },
    {
      title: 'All nodes converge on 5 tea',
      text: 'The nodes exchanged missing events, and each computed the same state independently. No write was lost.',
      look: 'copies',
      ready: have(names, 3) && agree && hasConflict,
      label: 'Show me why',
      act: () => amend({ event: `${cluster.nodes[names.indexOf(far)]?.status?.replica}:1` }),
    },
    {
      title: 'A removal affects only the additions it has seen',
      text: 'The arrow shows that the first 2 tea were added before the removal, so they are removed. Adding 5 was concurrent with the removal, so those remain. Next, try a checkout on one side of a partition and an add on the other.',
      look: 'history',
      ready: true,
      label: 'Finish',
      act: () => amend({ event: undefined }),
    },
  ];
  const detour = { look: 'map', ready: true, isDetour: true };
  /** Returns what to show at a position, also if the user has healed the links. @type {(position: number) => Step | undefined} */
  const stepAt = (position) => {
    if (position >= DIVERGED && isSpoiled)
      return {
        ...detour,
        title: 'The network was healed too early',
        text: `${near} received the removal before more tea was added, so the writes are not concurrent, and there is no conflict to show.`,
        label: 'Start again',
        act: startTour,
      };
    if (position === ISOLATED && !isIsolated)
      return {
        ...detour,
        title: `Waiting until ${far} is isolated`,
        text: 'This step needs a network partition. If you have healed the links, cut them again.',
        label: `Isolate ${far}`,
        act: () => cut(cluster, far, rest),
      };
    return steps[position - 1];
  };
  return { stepAt, length: steps.length, hasConflict, rejoin };
}

/** Calls the latest function when its component or the page goes away, and tells whether the component has. @param {() => void} leave */
function useLeaving(leave) {
  const state = useRef({ leave, hasLeft: false }).current;
  state.leave = leave;
  useEffect(() => {
    const hide = () => state.leave();
    addEventListener('pagehide', hide);
    return () => {
      removeEventListener('pagehide', hide);
      state.hasLeft = true;
      state.leave();
    };
  }, []);
  return () => state.hasLeft;
}

/** @param {{position: number, subject: Subject, copies: Copy[]}} props counts steps from 1 */
export function Tour({ position: reached, subject, copies }) {
  const cluster = useCluster();
  /** @type {Answer<HistoryPage>} */
  const { data } = useAnswer(`/v1${pathOf(subject)}/history`);
  const { stepAt, length, hasConflict, rejoin } = script(cluster, subject, copies, data?.events ?? []);
  // The serving node has both writes only after the healing, whoever has done it.
  const position = reached === BOTH_WRITTEN && hasConflict ? reached + 1 : reached;
  // If this fails, the map still shows the links that are cut.
  const hasLeft = useLeaving(() => position >= ISOLATED && position <= BOTH_WRITTEN && rejoin().catch(() => {}));
  const { run, busy, error } = useAction();
  const bar = useRef(/** @type {HTMLElement | null} */ (null));
  const step = stepAt(position);
  useEffect(() => bar.current?.querySelector('button')?.focus({ preventScroll: true }), []);
  useEffect(
    () => document.getElementById(step?.look ?? '')?.scrollIntoView({ block: 'nearest' }),
    [position, step?.ready],
  );
  if (!step) return null;

  const obstacle = position < ISOLATED || position > BOTH_WRITTEN ? cluster.findings[0] : undefined;
  const close = () => {
    amend({ tour: undefined });
    document.querySelector('main')?.focus({ preventScroll: true });
  };
  const next = async () => {
    await step.act();
    if (hasLeft()) await rejoin();
    else if (step.isDetour) return;
    else if (position < length) amend({ tour: String(position + 1) });
    else close();
  };
  return h(
    'section',
    { id: 'tour', ref: bar, 'aria-label': 'Tour', style: { '--progress': position / length } },
    h(
      'div',
      { 'aria-live': 'polite', 'aria-atomic': true },
      h(
        'h2',
        null,
        h('span', { class: 'step' }, `Step ${position} of ${length} `),
        step.ready ? step.title : 'Waiting for the nodes…',
      ),
      h(
        'p',
        null,
        step.ready
          ? step.text
          : `The tour continues when all nodes show the result of the last step.${obstacle ? ` ${obstacle.title}.` : ''}`,
      ),
      problem(error),
    ),
    h(
      'div',
      { class: 'row' },
      button(step.label, step.ready && !busy, () => run(next), 'primary'),
      position < length && button('Exit tour', !busy, () => run(() => rejoin().finally(close)), 'quiet'),
    ),
  );
}
