// The form that searches a secondary index.

/** @import { Params } from './route.js' */
/** @import { EntityIndex } from './types.js' */
import { h } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { isText, rangeColumn, valueField } from './find-query.js';
import { count } from './format.js';
import { href } from './route.js';
import { badge, field, inputValue, manualLink, panel, select, submits } from './ui.js';

const MATCHES = ['words', 'prefix', 'phrase'];
const ORDERS = ['ascending', 'descending'];
/** Clears the parameters that belong to the list below the form. */
const NO_LIST = { after: undefined, prefix: undefined, filter: undefined };

/** @param {EntityIndex} index */
const indexState = ({ ready, scanned, failure }) =>
  h(
    'p',
    { class: 'small' },
    ready ? badge('good', 'ready') : badge('warn', 'not ready'),
    !ready && scanned !== undefined && ` ${count(scanned, 'entity', 'entities')} read`,
    failure && [' ', badge('bad', 'failing'), ` ${failure}`],
  );

/** @param {{indexes: EntityIndex[], params: Params}} props */
export function FindForm({ indexes, params }) {
  const [draft, setDraft] = useState(params);
  // Back and Forward restore the fields, while turning a page keeps what was typed.
  useLayoutEffect(() => setDraft(params), [href('data', { ...params, ...NO_LIST })]);
  const [isOpen, setOpen] = useState(false);
  const index = indexes.find(({ name }) => name === draft.index) ?? indexes[0];
  if (!index) return null;

  const { type } = params;
  const ranged = rangeColumn(index.paths, draft) ?? 'no column';
  /** @type {(label: string, name: string) => import('preact').ComponentChild} */
  const input = (label, name) =>
    field(
      label,
      h('input', {
        name,
        value: draft[name] ?? '',
        autocomplete: 'off',
        autocapitalize: 'off',
        'aria-describedby': 'find-help',
        onInput: (event) => setDraft({ ...draft, [name]: inputValue(event) }),
      }),
    );
  const results = [
    'entities',
    'one total',
    ...index.paths.map((_, last) => `totals by ${index.paths.slice(0, last + 1).join(', ')}`),
  ];
  const textFields = () => [
    input('Search for', 'search'),
    field(
      'Match',
      select(MATCHES, draft.match ?? 'words', (match) => setDraft({ ...draft, match }), 'match'),
    ),
  ];
  const valueFields = () => [
    index.paths.map((path, column) => input(`Value of ${path}`, valueField(column))),
    input(`From (${ranged})`, 'from'),
    input(`To (${ranged})`, 'to'),
    field(
      'Show',
      select(
        results,
        results[draft.group ? Number(draft.group) + 1 : 0] ?? '',
        (result) =>
          setDraft({ ...draft, group: result === results[0] ? undefined : String(results.indexOf(result) - 1) }),
        'group',
      ),
    ),
    !draft.group &&
      field(
        'Order',
        select(ORDERS, draft.order === 'desc' ? 'descending' : 'ascending', (order) =>
          setDraft({ ...draft, order: order === 'descending' ? 'desc' : undefined }),
        ),
      ),
  ];
  const search = () => {
    location.hash = href('data', { ...draft, type, index: index.name, ...NO_LIST });
  };
  return panel(
    'find',
    'Find by index',
    h(
      'div',
      { class: 'row' },
      indexState(index),
      // On a phone, the form would push all rows off the first screen.
      h(
        'button',
        { type: 'button', class: 'narrow-only', 'aria-expanded': isOpen, onClick: () => setOpen(!isOpen) },
        isOpen ? 'Hide' : 'Show',
      ),
    ),
    h(
      'form',
      { class: isOpen ? 'stack tight' : 'stack tight wide-only', onSubmit: submits(search) },
      h(
        'div',
        { class: 'form-row' },
        field(
          'Index',
          select(
            indexes.map(({ name }) => name),
            index.name,
            (name) => setDraft({ index: name, order: draft.order }),
          ),
        ),
        isText(index.paths) ? textFields() : valueFields(),
      ),
      h(
        'p',
        { id: 'find-help', class: 'muted small' },
        isText(index.paths)
          ? 'Case and accents are ignored, and the best matches come first.'
          : 'The range is inclusive, and applies to the first column without a value. 5 is a number and "5" is a string.',
      ),
      h(
        'div',
        { class: 'row' },
        h('button', { type: 'submit', class: 'primary' }, 'Find'),
        params.index && h('a', { class: 'button', href: href('data', { type }) }, 'Show all'),
        isText(index.paths)
          ? manualLink('queries.html#text-search', 'About text search')
          : manualLink('queries.html', 'About indexes'),
      ),
    ),
  );
}
