// One event in words: what it says, what its author had seen, and what became of it.

/** @import { Cluster, EntityEvent, Tone } from './types.js' */
import { h } from 'preact';
import { areConcurrent, hasSeen, nameOf } from './causality.js';
import { useCluster } from './cluster.js';
import { summaryOf } from './documents.js';
import { count, list, moment, shortened } from './format.js';
import { badge, NodeName } from './ui.js';
import { Value } from './value.js';

const MOST_LISTED = 4;

/** @type {Record<string, Tone>} */
const TONES = { applied: 'good', discarded: 'plain', replaced: 'info', escalated: 'bad' };

/**
 * Replaces the ids of replicas in a resolver's reason by the names that stand everywhere else.
 * @type {(cluster: Cluster, reason: string) => string}
 */
export const readable = ({ nodes }, reason) =>
  nodes
    .flatMap(({ status }) =>
      status?.partitions
        ? status.partitions.flatMap(({ members = [] }) => members.map(({ id, node }) => ({ id, replica: node })))
        : (status?.replicas?.members ?? []),
    )
    .reduce((text, { id, replica }) => text.replaceAll(`${id}:`, `${replica}:`), reason);

/** @param {Pick<EntityEvent, 'time' | 'by'>} event */
export const originOf = ({ time, by }) => moment(new Date(Number.parseInt(time, 10))) + (by ? ` by ${by}` : '');

/** @param {EntityEvent} event */
export const fateOf = ({ decision, loss }) =>
  loss ? `${loss.isPartial ? 'partly ' : ''}overwritten by ${list(loss.by)}` : decision;

/** @param {EntityEvent} event */
export const decisionBadge = (event) => badge(event.loss ? 'warn' : (TONES[event.decision] ?? 'plain'), fateOf(event));

/**
 * Explains an event's fate: its own decision, and then that of the event that has overwritten it.
 * @type {(cluster: Cluster, event: EntityEvent) => string}
 */
export const reasonOf = (cluster, { reason, loss }) =>
  [
    reason && readable(cluster, reason),
    loss?.fields.length && `Overwritten: ${shortened(list(loss.fields), 200)}`,
    loss?.reason && `Reason of ${loss.by[0]}: ${readable(cluster, loss.reason)}`,
  ]
    .filter(Boolean)
    .join('. ');

/** @param {EntityEvent} event */
export const finalityOf = (event) => (event.final ? 'final' : 'tentative');

/** @param {EntityEvent[]} events */
const eventList = (events) =>
  events
    .slice(-MOST_LISTED)
    .map((event) => h('p', null, h(NodeName, { name: nameOf(event.dot) }), ` ${summaryOf(event).join(' ')}`));

/**
 * The knowledge of an event's author, spelled out as far as the events are at hand.
 * @param {{event: EntityEvent, events: EntityEvent[]}} props
 */
export function Knowledge({ event, events }) {
  const seen = events.filter((other) => hasSeen(event, other));
  const unseen = events.filter((other) => areConcurrent(event, other));
  const ranges = [
    ...Object.entries(event.dependencies).map(([replica, last]) => ({ replica, first: 1, last })),
    ...(event.alsoSeen ?? []),
  ];
  const total = ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);
  const names = list(ranges.map(({ replica, first, last }) => `${replica}:${first}${last > first ? `–${last}` : ''}`));
  return h(
    'dl',
    { class: 'knowledge' },
    h('dt', null, 'Causal history'),
    h(
      'dd',
      { class: 'seen' },
      total === 0 && 'None',
      eventList(seen),
      total > Math.min(seen.length, MOST_LISTED) &&
        h('p', { class: 'muted' }, `${count(total, 'event')} in total: ${shortened(names, 200)}`),
    ),
    unseen.length > 0 && [
      h('dt', null, 'Concurrent with'),
      h(
        'dd',
        { class: 'unseen' },
        eventList(unseen),
        unseen.length > MOST_LISTED && h('p', { class: 'muted' }, `and ${unseen.length - MOST_LISTED} more`),
      ),
    ],
  );
}

/** @param {{event: EntityEvent, events: EntityEvent[]}} props */
export function EventDetails({ event, events }) {
  const cluster = useCluster();
  return h(
    'div',
    { class: 'event-details stack tight' },
    h(
      'div',
      { class: 'row' },
      h('h3', null, h(NodeName, { name: nameOf(event.dot) })),
      decisionBadge(event),
      badge('plain', finalityOf(event)),
      h('span', { class: 'muted small' }, originOf(event)),
    ),
    (event.reason || event.loss) && h('p', null, reasonOf(cluster, event)),
    event.duplicateOf && h('p', null, `Duplicate of ${nameOf(event.duplicateOf)}.`),
    h(Value, {
      value: event.replacement === undefined ? event.event : { written: event.event, replacement: event.replacement },
    }),
    h(Knowledge, { event, events }),
  );
}
