// One entity or key at all nodes, side by side where they differ, with a button to write at each.

/** @import { ComponentChildren } from 'preact' */
/** @import { Answer, Copy, Entity, Keys, Subject, Tone } from './types.js' */
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { ask, messageOf, pathOf, withQuery } from './api.js';
import { useCluster } from './cluster.js';
import { useCommand } from './command.js';
import { contentOf, isDeleted } from './documents.js';
import { count } from './format.js';
import { outliers } from './json.js';
import { refresh, useAnswers } from './live.js';
import { detailsOf, statusOf } from './states.js';
import { badge, colourOf, NodeName, panel, problem, submits } from './ui.js';
import { useFields } from './value.js';

/** @type {(subject: Subject | undefined) => Copy[]} */
export function useCopies(subject) {
  const { nodes, at } = useCluster();
  // A key is the first in the list of its own prefix; its absence is no error there.
  const path =
    subject?.kind === 'key'
      ? withQuery('/data', { prefix: subject.id, limit: 1, values: 'true' })
      : subject && withQuery(pathOf(subject), { read: 'local' });
  /** @type {Answer<Entity | Keys>[]} */
  const answers = useAnswers(nodes.map(({ name, status }) => (path && status ? at(name, path) : '')));
  return nodes.map(({ name: node, error: silence, isDenied: isClosed }, position) => {
    const { data, error = silence, isDenied = isClosed, isRejected } = answers[position] ?? {};
    if (error || !data) return { node, known: false, error, isDenied, isRejected };
    if ('state' in data) return { node, known: true, value: data.state, version: data.version, final: data.final };
    const entry = data.keys.find(({ key }) => key === subject?.id);
    return {
      node,
      known: !entry?.problem,
      isRejected: Boolean(entry?.problem),
      error: entry?.problem?.detail,
      type: entry?.type,
      value: entry?.value,
    };
  });
}

/** @param {Copy} copy */
export const eventsIn = ({ version = {} }) => Object.values(version).reduce((sum, events) => sum + events, 0);

/** @type {(copies: Copy[]) => [Tone, string]} */
function verdictOn(copies) {
  const known = copies.filter((copy) => copy.known);
  if (outliers(known.map(({ value }) => value)).includes(true)) return ['warn', 'The nodes differ'];
  if (known.length < copies.length) return ['plain', `${known.length} of ${count(copies.length, 'node')} compared`];
  if (outliers(known.map(({ version }) => version)).includes(true)) return ['warn', 'Same state, different events'];
  return copies.length === 1 ? ['plain', 'One node'] : ['good', 'All nodes agree'];
}

/** @param {Copy} copy */
function progressOf(copy) {
  if (copy.isDenied) return badge('warn', 'no access');
  if (!copy.known) return copy.error ? badge('bad', copy.isRejected ? 'error' : 'no response') : 'loading…';
  if (!copy.version) return '';
  return eventsIn(copy) === 0
    ? 'no events yet'
    : `${count(eventsIn(copy), 'event')}, ${copy.final ? 'final' : 'tentative'}`;
}

/** @param {{subject: Subject, copies: Copy[]}} props */
function Comparison({ subject, copies }) {
  const cluster = useCluster();
  const known = copies.filter((copy) => copy.known);
  const values = known.map(({ value }) => value);
  const odd = outliers(values);
  const isAgreed = !odd.includes(true);
  const shown = isAgreed ? values.slice(0, 1) : values;
  const { rows, more } = useFields(
    shown.map((value) => detailsOf(subject.type, contentOf(value))),
    { subject },
  );
  const statuses = shown.map((value) => statusOf(subject.type, value));
  const status = statuses.some(Boolean) && {
    key: 'status',
    label: 'Status',
    cells: statuses,
    differs: new Set(statuses).size > 1,
  };
  /** @param {Copy} copy */
  const nodeOf = (copy) =>
    h(
      'div',
      { key: copy.node },
      h(
        'div',
        { class: 'row' },
        h(NodeName, { name: copy.node }),
        odd[known.indexOf(copy)] && badge('warn', 'differs'),
        isDeleted(copy.value) && badge('plain', 'deleted'),
      ),
      progressOf(copy),
    );
  const headings = isAgreed
    ? [h('th', { scope: 'col' }, h('div', { class: 'row nodes' }, copies.map(nodeOf)))]
    : copies.map((copy) => h('th', { scope: 'col', style: colourOf(cluster, copy.node) }, nodeOf(copy)));
  const columns = isAgreed ? [0] : copies.map((copy) => known.indexOf(copy));
  /** @param {{key: string, label: ComponentChildren, cells: ComponentChildren[], differs: boolean}} row */
  const line = ({ key, label, cells, differs }) =>
    h(
      'tr',
      { key, class: differs ? 'differs' : '' },
      h('th', { scope: 'row' }, label),
      columns.map((column) => h('td', { class: odd[column] ? 'outlier' : '' }, cells[column] ?? '?')),
    );
  return h(
    'div',
    { class: 'stack tight' },
    h(
      'div',
      { class: 'scroller', role: 'group', tabIndex: 0, 'aria-label': 'State on each node' },
      h(
        'table',
        { class: isAgreed ? 'comparison agreed' : 'comparison', style: { '--nodes': columns.length } },
        h('thead', null, h('tr', null, h('th', { scope: 'col' }, 'Field'), headings)),
        h('tbody', null, status && line(status), rows.map(line)),
      ),
    ),
    more,
    [...new Set(copies.map(({ error }) => error))].map(
      (error) => error && h('p', { class: 'notice bad small' }, error),
    ),
  );
}

/** @param {{subject: Subject}} props */
function Composer({ subject }) {
  const cluster = useCluster();
  const command = useCommand(subject);
  // Each node has its own write in flight, so that a slow one does not block the others.
  const [writes, setWrites] = useState(/** @type {Record<string, {isBusy?: boolean, error?: string}>} */ ({}));
  const write = submits(async ({ node = cluster.self, ...fields }) => {
    if (writes[node]?.isBusy) return;
    setWrites((old) => ({
      ...Object.fromEntries(Object.entries(old).filter(([, it]) => it.isBusy)),
      [node]: { isBusy: true },
    }));
    let error = '';
    try {
      await ask('POST', cluster.at(node, pathOf(subject)), { body: command.body(fields) });
    } catch (failure) {
      error = `${node}: ${messageOf(failure)}`;
    }
    setWrites((old) => ({ ...old, [node]: { error } }));
    refresh();
  });
  return h(
    'form',
    { class: 'composer', onSubmit: write },
    command.controls,
    h(
      'div',
      { class: 'field' },
      h('span', null, 'Write to'),
      h(
        'div',
        { class: 'row' },
        cluster.nodes.map(({ name }) =>
          h(
            'button',
            {
              key: name,
              type: 'submit',
              name: 'node',
              value: name,
              'aria-label': `Write to ${name}`,
              'aria-disabled': Boolean(writes[name]?.isBusy),
              style: colourOf(cluster, name),
            },
            name,
          ),
        ),
      ),
    ),
    Object.values(writes).map(({ error }) => problem(error)),
  );
}

/** @param {{subject: Subject, copies: Copy[], title: string, askedType?: string, isReadOnly?: boolean}} props */
export function Copies({ subject, copies, title, askedType, isReadOnly }) {
  const { mayWrite } = useCluster();
  return panel(
    'copies',
    title,
    h('p', { role: 'status', class: 'verdict' }, badge(...verdictOn(copies))),
    askedType !== subject.type &&
      h('p', { class: 'notice warn' }, `This key has the type ${subject.type}, not ${askedType}.`),
    h(Comparison, { subject, copies }),
    mayWrite && !isReadOnly && h(Composer, { subject }),
  );
}
