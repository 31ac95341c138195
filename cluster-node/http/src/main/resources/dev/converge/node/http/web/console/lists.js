// Keys, entities and conflicts as lists, for their own pages and for the search.

/** @import { Cluster, Conflicts, Groups, Ids, Keys, Matches } from './types.js' */
import { h } from 'preact';
import { fileLinks } from './attachments.js';
import { summaryOf, unquoted } from './documents.js';
import { cellsOf, columnsOf } from './entity-rows.js';
import { readable } from './event.js';
import { count, list, number, shortened, withShortIds } from './format.js';
import { statusOf } from './states.js';
import { NodeName, subjectLink, table } from './ui.js';

const MOST_COLUMNS = 6;
const LONGEST_NAME = 30;
const LONGEST_CELL = 200;

/** @param {Keys} page */
export const keyList = ({ keys }) =>
  keys.length > 0 &&
  table(
    ['Key', 'Type', 'Value'],
    keys.map(({ key, type, value, problem }) => ({
      key,
      cells: [
        subjectLink({ kind: 'key', type, id: key }),
        type,
        problem?.detail ?? h('code', null, shortened(JSON.stringify(value) ?? '', 120)),
      ],
    })),
  );

/** @type {(type: string, page: Ids) => import('preact').ComponentChild} */
export const idList = (type, { ids }) =>
  ids.length > 0 &&
  h(
    'ul',
    { class: 'ids' },
    ids.map((id) => h('li', { key: id }, subjectLink({ kind: 'entity', type, id }))),
  );

/** @param {unknown} value */
function cell(value) {
  if (value === undefined) return null;
  const text = shortened(unquoted(JSON.stringify(value)), LONGEST_CELL);
  return h('span', { title: text }, withShortIds(text));
}

/** @type {(type: string, page: Matches) => import('preact').ComponentChild} */
export function entityTable(type, { entities, problems = [] }) {
  if (entities.length + problems.length === 0) return null;
  /** @param {string} id */
  const link = (id) => subjectLink({ kind: 'entity', type, id }, withShortIds(id));
  const statuses = entities.map(({ id, state }) => ({ key: id, cells: [link(id), statusOf(type, state)] }));
  const hasStatuses = statuses.some(({ cells: [, status] }) => status);
  const rows = hasStatuses ? [] : entities.map(({ id, state }) => ({ id, fields: cellsOf(state) }));
  const names = columnsOf(rows.map(({ fields }) => fields));
  const columns = names.slice(0, MOST_COLUMNS);
  const hidden = names.slice(MOST_COLUMNS);
  const longestId = Math.max(2, ...rows.map(({ id }) => withShortIds(id).length));
  const hasTitle = columns.length > 1 && (columns[0] === 'title' || columns[0] === 'name');
  return h(
    'div',
    { class: 'stack', style: { '--id-length': longestId } },
    hasStatuses && table(['ID', 'Status'], statuses),
    rows.length > 0 &&
      table(
        ['ID', ...columns.map((name) => (name.trim() ? shortened(name, LONGEST_NAME) : JSON.stringify(name)))],
        // An entity appears once for each matching element of an indexed array.
        rows.map(({ id, fields }, position) => ({
          key: rows.findIndex((row) => row.id === id) === position ? `- ${id}` : `${position} ${id}`,
          cells: [
            link(id),
            ...columns.map(
              (name) => fileLinks({ kind: 'entity', type, id }, fields.get(name), false) ?? cell(fields.get(name)),
            ),
          ],
        })),
        hasTitle ? 'entities titled' : 'entities',
      ),
    hidden.length > 0 &&
      h('p', { class: 'muted small' }, `Open an entity to see ${shortened(list(hidden), LONGEST_CELL)}`),
    problems.map(({ id, problem }) => h('p', { key: id, class: 'notice bad' }, link(id), `: ${problem.detail}`)),
  );
}

/** @type {(columns: string[], page: Groups) => import('preact').ComponentChild} */
export const groupTable = (columns, { groups }) =>
  groups.length > 0 &&
  table(
    [...(columns.length > 0 ? columns : ['Group']), 'Count', 'Sum', 'Minimum', 'Maximum'],
    groups.map((group) => ({
      key: JSON.stringify(group.key),
      cells: [
        ...(columns.length > 0 ? group.key.map(cell) : ['All']),
        number(group.count),
        group.nonNumeric > 0
          ? h(
              'span',
              { class: 'muted' },
              `None: ${count(group.nonNumeric, 'value is not a number', 'values are not numbers')}`,
            )
          : cell(group.sum),
        cell(group.min ?? undefined),
        cell(group.max ?? undefined),
      ],
    })),
  );

/** @type {(cluster: Cluster, page: Conflicts) => import('preact').ComponentChild} */
export const conflictList = (cluster, { conflicts }) =>
  conflicts.length > 0 &&
  table(
    ['Entity', 'Conflicting events', 'Reason'],
    conflicts.map(({ id, type, entity, sides, reason }) => ({
      key: id,
      cells: [
        subjectLink({ kind: 'entity', type, id: entity }, `${type} ${entity}`),
        sides.map((side) => h('p', null, h(NodeName, { name: side.side }), ` ${summaryOf(side).join(' ')}`)),
        readable(cluster, reason),
      ],
    })),
  );
