// The first page, with the cluster beside its data or one entity or key; and the page of such a subject alone.

/** @import { Params } from './route.js' */
/** @import { Cluster, Subject } from './types.js' */
import { Fragment, h } from 'preact';
import { useCluster } from './cluster.js';
import { Copies, useCopies } from './copies.js';
import { count } from './format.js';
import { Findings } from './health-page.js';
import { History } from './history.js';
import { ClusterMap } from './map.js';
import { Overview } from './overview.js';
import { ReadersPanel } from './readers.js';
import { href, paramsOf, subjectOf } from './route.js';
import { startTour, Tour } from './tour.js';
import { button, icon, pageHead, submits } from './ui.js';

/** @param {{subject?: Subject}} props */
function Picker({ subject }) {
  const { types } = useCluster();
  const watch = submits(({ type: choice = '', id = '' }) => {
    const [kind, type = ''] = choice.split('/');
    location.hash = href('', paramsOf({ kind: kind === 'key' ? 'key' : 'entity', type, id }));
  });
  /** @type {(label: string, kind: string, names: string[]) => import('preact').ComponentChild} */
  const group = (label, kind, names) =>
    h(
      'optgroup',
      { label },
      names.map((type) =>
        h('option', { value: `${kind}/${type}`, selected: subject?.kind === kind && subject.type === type }, type),
      ),
    );
  return h(
    'form',
    { class: 'picker', onSubmit: watch },
    h(
      'select',
      { name: 'type', 'aria-label': 'Type to watch' },
      group('Entities', 'entity', types.entities),
      group('Store', 'key', types.store),
    ),
    h('input', {
      name: 'id',
      'aria-label': 'ID or key to watch',
      placeholder: 'ID or key',
      required: true,
      autocomplete: 'off',
      autocapitalize: 'off',
    }),
    h('button', { type: 'submit' }, 'Watch'),
  );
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
  const subject = subjectOf(params);
  const copies = useCopies(subject);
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
          h(Picker, { subject }),
          hasTour && button([icon('play'), 'Take the two-minute tour'], true, startTour, 'primary'),
        ),
    ),
    hasTour && subject && params.tour && h(Tour, { position: Number(params.tour), subject, copies }),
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
            isReadOnly: Boolean(params.tour),
          })
        : h(Overview, null),
    ),
    !subject && cluster.findings.length > 0 && h(Findings, null),
    subject?.kind === 'entity' && h(History, { key, subject, params }),
  );
}

/** @param {{params: Params}} props */
export function SubjectPage({ params }) {
  const subject = subjectOf(params);
  const copies = useCopies(subject);
  if (!subject) return pageHead('Nothing to show', 'The URL does not specify an entity or key.');
  const state = h(Copies, { subject, copies, title: 'State on each node' });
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
