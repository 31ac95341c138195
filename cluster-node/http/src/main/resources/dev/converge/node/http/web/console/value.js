// Values as lists of fields. They are only ever put into the page as text.

import { h } from 'preact';
import { useState } from 'preact/hooks';
import { fileLinks } from './attachments.js';
import { count, shortened } from './format.js';
import { alignFields, isObject } from './json.js';
import { button } from './ui.js';

const SHORT = { rows: 16, characters: 160 };
const LONG = { rows: 1000, characters: 100_000 };

/** @type {(value: unknown, name: string) => unknown} */
const fieldOf = (value, name) => (isObject(value) ? value[name] : undefined);

/**
 * Lines up the fields of values for display, with a control that shows more. If not all fit, those that differ come first.
 * @param {unknown[]} values
 * @param {{onlyOfFirst?: boolean, subject?: import('./types.js').Subject}} options `onlyOfFirst` leaves out the fields
 *   that the first value lacks. With the `subject` whose states the values are, attachments become links.
 */
export function useFields(values, { onlyOfFirst = false, subject } = {}) {
  const [limit, setLimit] = useState(SHORT);
  const all = alignFields(values)
    .map((row) => (onlyOfFirst ? { ...row, texts: row.texts.slice(0, 1) } : row))
    .filter(({ texts }) => !onlyOfFirst || texts[0] !== undefined);
  const isLong =
    all.length > SHORT.rows || all.some(({ texts }) => texts.some((text = '') => text.length > SHORT.characters));
  const hidden = all.length - limit.rows;
  const ordered = hidden > 0 ? all.toSorted((a, b) => Number(b.differs) - Number(a.differs)) : all;
  return {
    rows: ordered.slice(0, limit.rows).map(({ path, texts, differs }) => ({
      key: JSON.stringify(path),
      differs,
      label: [
        h(
          'span',
          { class: 'muted' },
          path.slice(0, -1).map((name) => `${name} › `),
        ),
        path.at(-1) ?? 'value',
      ],
      cells: texts.map((text, column) => {
        if (text === undefined) return h('i', null, 'absent');
        // A single reference has a row for each of its fields, and its hash becomes the link.
        const value = path.slice(0, path.at(-1) === '$file' ? -1 : undefined).reduce(fieldOf, values[column]);
        // Links could hide the part in which references differ.
        const links = subject && !differs && fileLinks(subject, value, true);
        return links || h('code', null, shortened(text, limit.characters));
      }),
    })),
    more:
      isLong &&
      h(
        'p',
        { class: 'row muted small' },
        button(limit === SHORT ? 'Show more' : 'Show less', true, () => setLimit(limit === SHORT ? LONG : SHORT)),
        hidden > 0 && `${count(hidden, 'field')} not shown`,
      ),
  };
}

/** @param {{value: unknown, rivals?: unknown[]}} props the fields in which a rival differs are marked */
export function Value({ value, rivals = [] }) {
  const { rows, more } = useFields([value, ...rivals], { onlyOfFirst: true });
  return h(
    'div',
    { class: 'stack tight' },
    h(
      'dl',
      { class: 'fields' },
      rows.map(({ key, label, cells, differs }) =>
        h('div', { key, class: differs ? 'differs' : '' }, h('dt', null, label), h('dd', null, cells)),
      ),
    ),
    more,
  );
}
