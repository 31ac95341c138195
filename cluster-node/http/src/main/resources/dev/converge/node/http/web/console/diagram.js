// A page of a history as a space-time diagram (Lamport, 1978): a lane for each replica, a column for each event.

/** @import { EntityEvent } from './types.js' */
import { h } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { causesOf, concurrentSpans, hasSeen, nameOf } from './causality.js';
import { useCluster } from './cluster.js';
import { summaryOf } from './documents.js';
import { fateOf, finalityOf } from './event.js';
import { colourOf, NodeName } from './ui.js';

// In pixels.
const COLUMN = { phone: 80, least: 112, most: 220 };
const LANE = 76;
const TOP = 44;
const BOTTOM = 58;
const CLEARANCE = 14;

/** @type {Record<string, number>} */
const MOVES = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity };

/** @type {Record<string, string>} */
const GLYPHS = { discarded: '×', escalated: '!', replaced: '~', overwritten: '↓' };

/** @typedef {{x: number, y: number}} Point */

/**
 * Draws an arrow. It follows the lane of its cause and changes lanes between the last two columns, clear of the labels.
 * @type {(from: Point, to: Point, column: number, isBlocked: boolean) => string}
 */
function arrowPath(from, to, column, isBlocked) {
  const end = to.x - CLEARANCE;
  const turn = to.x - column + CLEARANCE;
  const middle = to.x - column / 2;
  // It passes above other events of that lane, which would else seem to be its cause.
  const y = isBlocked ? from.y - 20 : from.y;
  return `M${from.x} ${from.y}L${from.x + CLEARANCE} ${y}H${turn}C${middle + 8} ${y} ${middle - 16} ${to.y} ${end - 8} ${to.y}H${end}m-6 -4.5 6 4.5 -6 4.5`;
}

/** @type {(decision: string, finality: string) => import('preact').ComponentChild} */
const mark = (decision, finality) =>
  h('span', { class: `mark ${decision} ${finality}`, 'data-glyph': GLYPHS[decision], 'aria-hidden': true });

export const Legend = () =>
  h(
    'ul',
    { class: 'legend row small muted', 'aria-label': 'Legend' },
    h('li', null, mark('applied', 'final'), 'final'),
    h('li', null, mark('applied', 'tentative'), 'tentative: may still be reordered'),
    Object.keys(GLYPHS).map((decision) => h('li', null, mark(decision, 'final'), decision)),
    h('li', null, '→ happened before'),
  );

/** @param {{events: EntityEvent[], selected: EntityEvent, choose: (event: EntityEvent) => void}} props */
export function Diagram({ events, selected, choose }) {
  const cluster = useCluster();
  const scroller = useRef(/** @type {HTMLDivElement | null} */ (null));
  const [width, setWidth] = useState(0);
  const least = Math.max(COLUMN.phone, Math.min(COLUMN.least, width / 4));
  const column = Math.floor(Math.max(least, Math.min(COLUMN.most, width / events.length)));
  const lanes = [
    ...new Set([...cluster.nodes.map(({ name }) => name), ...events.map(({ dot }) => dot.replica).sort()]),
  ];
  const size = {
    '--column': `${column}px`,
    width: `${events.length * column}px`,
    height: `${TOP + (lanes.length - 1) * LANE + BOTTOM}px`,
  };
  /** @param {string} replica */
  const laneY = (replica) => TOP + lanes.indexOf(replica) * LANE;
  /** @param {EntityEvent} event */
  const pointOf = (event) => ({ x: (events.indexOf(event) + 0.5) * column, y: laneY(event.dot.replica) });

  useLayoutEffect(() => {
    const observer = new ResizeObserver(() =>
      requestAnimationFrame(() => setWidth(scroller.current?.clientWidth ?? 0)),
    );
    if (scroller.current) observer.observe(scroller.current);
    return () => observer.disconnect();
  }, []);

  useLayoutEffect(() => {
    const view = scroller.current;
    if (!view) return;
    const { x } = pointOf(selected);
    view.scrollLeft = Math.min(x - column / 2, Math.max(view.scrollLeft, x + 1.5 * column - view.clientWidth));
  }, [nameOf(selected.dot), width]);

  /** @param {KeyboardEvent} key */
  const move = (key) => {
    const step = MOVES[key.key];
    if (!step || key.altKey) return;
    key.preventDefault();
    const position = Math.max(0, Math.min(events.length - 1, events.indexOf(selected) + step));
    scroller.current?.querySelectorAll('button')[position]?.focus();
  };

  /** @type {(cause: EntityEvent, event: EntityEvent) => import('preact').ComponentChild} */
  const arrow = (cause, event) => {
    const passed = events.slice(events.indexOf(cause) + 1, events.indexOf(event));
    return h('path', {
      class: event === selected || hasSeen(selected, event) ? 'arrow past' : 'arrow',
      'data-from': nameOf(cause.dot),
      'data-to': nameOf(event.dot),
      d: arrowPath(
        pointOf(cause),
        pointOf(event),
        column,
        passed.some(({ dot }) => dot.replica === cause.dot.replica),
      ),
    });
  };

  /** @param {EntityEvent} event */
  const dot = (event) => {
    const name = nameOf(event.dot);
    const { x, y } = pointOf(event);
    const [kind, values] = summaryOf(event);
    return h(
      'button',
      {
        key: name,
        type: 'button',
        class: 'dot',
        'data-dot': name,
        style: { left: `${x}px`, top: `${y}px`, ...colourOf(cluster, name) },
        tabIndex: event === selected ? 0 : -1,
        'aria-current': event === selected,
        onFocus: () => choose(event),
        onClick: () => choose(event), // Safari gives a clicked button no focus.
        onKeyDown: move,
      },
      mark(event.loss ? 'overwritten' : event.decision, finalityOf(event)),
      h('strong', null, kind),
      h('span', { class: 'muted' }, values),
      h('span', { class: 'visually-hidden' }, `${name}, ${fateOf(event)}, ${finalityOf(event)}`),
    );
  };

  return h(
    'div',
    { class: 'diagram', role: 'group', 'aria-label': 'Space-time diagram. Use the arrow keys to move between events.' },
    h(
      'div',
      { class: 'lane-names', style: { paddingTop: `${TOP - LANE / 2}px`, gridAutoRows: `${LANE}px` } },
      lanes.map((name) => h(NodeName, { key: name, name })),
    ),
    h(
      'div',
      { class: 'scroller', ref: scroller },
      h(
        'div',
        { class: 'canvas', style: size },
        concurrentSpans(events).map(({ first, last }) =>
          h(
            'div',
            {
              class: 'span',
              style: { left: `${first * column + 2}px`, width: `${(last - first + 1) * column - 4}px` },
            },
            h('span', null, 'concurrent'),
          ),
        ),
        h(
          'svg',
          { 'aria-hidden': true },
          lanes.map((name) =>
            h('line', {
              class: 'lane',
              x1: 0,
              x2: '100%',
              y1: laneY(name),
              y2: laneY(name),
              style: colourOf(cluster, name),
            }),
          ),
          events.flatMap((event) => causesOf(event, events).map((cause) => arrow(cause, event))),
        ),
        events.map(dot),
      ),
    ),
  );
}
