// An entity's open conflicts and its history, a page at a time. The newest page is one request at any length.

/** @import { Params } from './route.js' */
/** @import { Answer, EntityEvent, HistoryPage, Subject } from './types.js' */
import { Fragment, h } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { pathOf, withQuery } from './api.js';
import { nameOf } from './causality.js';
import { useCluster } from './cluster.js';
import { OpenConflicts } from './conflict.js';
import { Diagram, Legend } from './diagram.js';
import { summaryOf } from './documents.js';
import { decisionBadge, EventDetails, finalityOf, originOf, readable, reasonOf } from './event.js';
import { count, number } from './format.js';
import { useAnswer } from './live.js';
import { withLosses } from './losses.js';
import { amend } from './route.js';
import { button, empty, NodeName, panel, problem, select, submits, table } from './ui.js';
import { Value } from './value.js';

const PAGE = 50;

/** @param {{page: HistoryPage, isPinned: boolean}} props */
function Paging({ page: { from, total, events, truncatedBefore = 0 }, isPinned }) {
  const end = from + events.length;
  // A page of large events ends early, and then only its exact neighbours leave no gap.
  const isCut = events.length < PAGE && end < total;
  const step = isCut ? events.length : PAGE;
  /** @param {number} first */
  const turnTo = (first) =>
    amend({ from: first + step >= total && !isCut ? undefined : String(Math.max(0, first)), event: undefined });
  return h(
    'div',
    { class: 'row spread paging' },
    h(
      'div',
      { class: 'row' },
      button('Oldest', from > truncatedBefore, () => turnTo(0)),
      button('Older', from > truncatedBefore, () => turnTo(from - step)),
      button('Newer', end < total, () => turnTo(end)),
      button('Newest', isPinned || isCut, () => turnTo(total - step)),
    ),
    truncatedBefore > 0 && h('p', { class: 'muted small' }, `Compacted: the first ${count(truncatedBefore, 'event')}`),
    h(
      'form',
      { class: 'row', onSubmit: submits(({ position }) => turnTo(Number(position) - step)) },
      h(
        'label',
        { class: 'row muted' },
        'Up to event',
        h('input', { name: 'position', type: 'number', min: 1, max: total, required: true }),
      ),
      h('button', { type: 'submit' }, 'Go'),
    ),
  );
}

/** @param {{events: EntityEvent[], selected: EntityEvent}} props */
function EventTable({ events, selected }) {
  const cluster = useCluster();
  return table(
    ['Event', 'Content', 'Decision', 'Finality', 'Written'],
    events.toReversed().map((event) => ({
      key: nameOf(event.dot),
      style: event === selected ? 'selected' : '',
      cells: [
        h(NodeName, { name: nameOf(event.dot) }),
        summaryOf(event).join(' '),
        [decisionBadge(event), ' ', reasonOf(cluster, event)],
        finalityOf(event),
        originOf(event),
      ],
    })),
  );
}

/** @param {{path: string, event: EntityEvent, position: number}} props */
function StateAfter({ path, event, position }) {
  /** @type {Answer<HistoryPage>} */
  const { data, error } = useAnswer(withQuery(path, { from: position, limit: 1, states: 'true' }));
  // A late event moves the later ones, so the position may belong to another event until the page is read again.
  const read = data?.events.find(({ dot }) => nameOf(dot) === nameOf(event.dot));
  return h(Fragment, null, problem(error), read && h(Value, { value: read.state }));
}

/** @param {HistoryPage} page */
const rangeOf = ({ from, total, events }) =>
  events.length === total || events.length === 0
    ? count(total, 'event')
    : `${number(from + 1)}–${number(from + events.length)} of ${count(total, 'event')}`;

/** @param {{subject: Subject, params: Params, children?: import('preact').ComponentChildren}} props */
export function History({ subject, params, children }) {
  const cluster = useCluster();
  const { self, nodes, at } = cluster;
  const node = params.at ?? self;
  const path = at(node, `${pathOf(subject)}/history`);
  const [showsState, setShowsState] = useState(false);
  /** @type {Answer<HistoryPage>} */
  const { data: page, error } = useAnswer(withQuery(path, { from: params.from ?? -PAGE, limit: PAGE }));
  const events = useMemo(() => withLosses(page?.events ?? [], (text) => readable(cluster, text)), [page]);
  const selected = events.find(({ dot }) => nameOf(dot) === params.event) ?? events.at(-1);
  // A choice pins the page, or new events would push the chosen one out, and the focus with it.
  /** @param {EntityEvent} event */
  const choose = ({ dot }) => amend({ event: nameOf(dot), from: String(page?.from) });
  return h(
    Fragment,
    null,
    h(OpenConflicts, { subject, events }),
    children,
    panel(
      'history',
      ['History ', page && h('span', { class: 'range muted' }, rangeOf(page))],
      h(
        'label',
        { class: 'row muted' },
        'As seen by',
        select(
          nodes.map(({ name }) => name),
          node,
          (name) => amend({ at: name }),
        ),
      ),
      problem(error),
      page && page.total > events.length && h(Paging, { page, isPinned: params.from !== undefined }),
      selected
        ? [
            h(
              'div',
              { class: 'history' },
              h('div', { class: 'stack tight' }, h(Diagram, { events, selected, choose }), h(Legend, null)),
              h(EventDetails, { event: selected, events }),
            ),
            h(
              'details',
              {
                class: 'past-state',
                open: showsState,
                onToggle: (/** @type {Event} */ toggle) =>
                  setShowsState(/** @type {HTMLDetailsElement} */ (toggle.currentTarget).open),
              },
              h('summary', null, `State after ${nameOf(selected.dot)}`),
              showsState &&
                h(StateAfter, { path, event: selected, position: (page?.from ?? 0) + events.indexOf(selected) }),
            ),
            h('details', null, h('summary', null, 'Show as a table'), h(EventTable, { events, selected })),
          ]
        : page &&
            empty(
              page.total === 0
                ? 'No events yet. Each event will appear here in the lane of the node that wrote it.'
                : 'The journal has no events at this offset.',
            ),
    ),
  );
}
