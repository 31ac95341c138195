// The first page, with the cluster beside its data or one entity or key; and the page of such a subject alone.

/** @import { Params } from './route.js' */
/** @import { Cluster } from './types.js' */
import { Fragment, h } from 'preact';
import { useCluster } from './cluster.js';
import { Copies, useCopies } from './copies.js';
import { count } from './format.js';
import { Findings } from './health-page.js';
import { History } from './history.js';
import { ClusterMap } from './map.js';
import { Overview } from './overview.js';
import { Picker } from './picker.js';
import { ReadersPanel } from './readers.js';
import { href, paramsOf, subjectOf } from './route.js';
import { Schedules } from './schedules.js';
import { startTour, Tour } from './tour.js';
import { button, icon, pageHead, problem } from './ui.js';

/** Follows the entity or key of an address. A key that exists has its own type, whichever the address names. @param {Params} params */
function useSubject(params) {
  const { self, types } = useCluster();
  const named = subjectOf(params);
  const isUnknown = named?.kind === 'entity' && !types.entities.includes(named.type);
  const copies = useCopies(isUnknown ? undefined : named);
  if (isUnknown)
    return {
      copies,
      error: `${self} has no entity type “${named.type}”. Choose a type on the Data page, or reload if it is new.`,
    };
  const found = copies.flatMap(({ type }) => type ?? []);
  const subject = named && found[0] && !found.includes(named.type) ? { ...named, type: found[0] } : named;
  return { subject, copies };
}

/** @param {Cluster} cluster */
function headline({ nodes, findings, worker }) {
  const [worst] = findings;
  if (worst) {
    const more = findings.length > 1 ? `, and ${count(findings.length - 1, 'more issue')}` : '';
    return h('a', { class: `headline ${worst.tone}`, href: href('health') }, worst.title + more);
  }
  return nodes.every(({ status }) => status)
    ? h('span', { class: 'headline good' }, `${count(nodes.length, worker ? 'region' : 'node')}, no issues`)
    : 'Loading node status…';
}

/** @param {{params: Params}} props */
export function ClusterPage({ params }) {
  const cluster = useCluster();
  const { subject, copies, error } = useSubject(params);
  const key = JSON.stringify(subject);
  const hasTour = cluster.mayCut && cluster.types.entities.includes('cart') && cluster.nodes.length > 1;
  return h(
    Fragment,
    null,
    pageHead(
      'Cluster',
      headline(cluster),
      !params.tour &&
        h(
          'div',
          { class: 'row actions' },
          h(Picker, { types: cluster.types, page: '', action: 'Watch', subject }),
          hasTour && button([icon('play'), 'Take the two-minute tour'], true, startTour, 'primary'),
        ),
    ),
    problem(error),
    hasTour && subject && params.tour && h(Tour, { key: subject.id, position: Number(params.tour), subject, copies }),
    h(
      'div',
      { class: 'overview' },
      h(ClusterMap, null),
      subject
        ? h(Copies, {
            key,
            subject,
            copies,
            title: `${subject.type} “${subject.id}”`,
            askedType: params.type,
            isReadOnly: Boolean(params.tour),
          })
        : h(Overview, null),
    ),
    !subject && cluster.findings.length > 0 && h(Findings, null),
    !subject && cluster.maySeeSchedules && h(Schedules, null),
    subject?.kind === 'entity' && h(History, { key, subject, params }),
  );
}

/** @param {{params: Params}} props */
export function SubjectPage({ params }) {
  const { subject, copies, error } = useSubject(params);
  if (!subject)
    return h(
      Fragment,
      null,
      pageHead('Nothing to show', !error && 'The URL does not specify an entity or key.'),
      problem(error),
    );
  const state = h(Copies, { subject, copies, askedType: params.type, title: 'State on each node' });
  return h(
    Fragment,
    { key: JSON.stringify(subject) },
    pageHead(
      subject.id,
      `${subject.kind === 'key' ? 'Store key' : 'Entity'} of type ${subject.type}`,
      h('a', { class: 'button', href: href('', paramsOf(subject)) }, 'Open in cluster view'),
    ),
    subject.kind === 'entity' ? h(History, { subject, params }, state, h(ReadersPanel, { subject })) : state,
  );
}
