// Small parts that several views use.

/** @import { ComponentChild, ComponentChildren } from 'preact' */
/** @import { Cluster, Subject, Tone } from './types.js' */
import { h } from 'preact';
import { useCluster } from './cluster.js';
import { href, paramsOf } from './route.js';

const SERIES = 6;
const ICONS = {
  pause: 'M8 5v14m8-14v14',
  play: 'M7 4.5v15L19 12z',
  theme: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18v18m0-13h8m-8 4h9m-9 4h8',
  check: 'm4 12.5 5 5L20 6.5',
};

/** @param {keyof typeof ICONS} name */
export const icon = (name) =>
  h('svg', { class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': true }, h('path', { d: ICONS[name] }));

/** @type {(tone: Tone, text: string) => ComponentChild} */
export const badge = (tone, text) => h('span', { class: `badge ${tone}` }, text);

/** @param {string | undefined} error */
export const problem = (error) => (error ? h('p', { class: 'notice bad', role: 'alert' }, error) : null);

/** @param {ComponentChildren[]} text */
export const empty = (...text) => h('p', { class: 'empty' }, ...text);

/** @type {(label: string, control: ComponentChild) => ComponentChild} */
export const field = (label, control) => h('label', { class: 'field' }, h('span', null, label), control);

/** @param {Event} event */
export const inputValue = (event) => /** @type {HTMLInputElement} */ (event.currentTarget).value;

/** @type {(options: string[], value: string, choose: (option: string) => void, name?: string) => ComponentChild} */
export const select = (options, value, choose, name) =>
  h(
    'select',
    { name, value, onChange: (/** @type {Event} */ event) => choose(inputValue(event)) },
    options.map((option) => h('option', { key: option, value: option }, option)),
  );

/**
 * Makes a submit handler that keeps the page and passes on the form's fields, with those of the pressed button.
 * @type {(handle: (fields: Record<string, string>) => void) => (event: SubmitEvent) => void}
 */
export const submits = (handle) => (event) => {
  event.preventDefault();
  const data = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget), event.submitter);
  handle(Object.fromEntries([...data].map(([name, value]) => [name, String(value)])));
};

/**
 * Makes a button that keeps the keyboard's focus while it is unavailable, which a disabled one would lose.
 * @type {(label: ComponentChildren, available: boolean, press: () => void, style?: string) => ComponentChild}
 */
export const button = (label, available, press, style) =>
  h(
    'button',
    { type: 'button', class: style, 'aria-disabled': !available, onClick: () => available && press() },
    label,
  );

/** @type {(section: string, text: string) => ComponentChild} */
export const manualLink = (section, text) => h('a', { href: `/manual/${section}` }, text);

/** @type {(subject: Subject, text?: string) => ComponentChild} */
export const subjectLink = (subject, text = subject.id) =>
  h('a', { href: href('show', paramsOf(subject)), title: text === subject.id ? undefined : subject.id }, text);

/** @type {(title: ComponentChildren, lead: ComponentChildren, ...actions: ComponentChild[]) => ComponentChild} */
export const pageHead = (title, lead, ...actions) =>
  h('div', { class: 'row spread' }, h('div', null, h('h1', null, title), h('p', { class: 'muted' }, lead)), ...actions);

/** @type {(id: string, title: ComponentChildren, aside: ComponentChildren, ...content: ComponentChildren[]) => ComponentChild} */
export const panel = (id, title, aside, ...content) =>
  h(
    'section',
    { id, class: 'card stack', 'aria-labelledby': `${id}-title` },
    h('div', { class: 'row spread' }, h('h2', { id: `${id}-title` }, title), aside),
    ...content,
  );

/**
 * Makes a table. On a phone each row becomes a block, with the heading beside each cell.
 * @type {(headings: string[], rows: {key: string, style?: string, cells: ComponentChildren[]}[], kind?: string) => ComponentChild}
 */
export const table = (headings, rows, kind = '') =>
  h(
    'table',
    { class: `stacking ${kind}` },
    h(
      'thead',
      null,
      h(
        'tr',
        null,
        headings.map((text) => h('th', { scope: 'col' }, text)),
      ),
    ),
    h(
      'tbody',
      null,
      rows.map(({ key, style, cells }) =>
        h(
          'tr',
          { key, class: style },
          cells.map((cell, column) => h('td', { 'data-heading': headings[column] }, h('div', null, cell))),
        ),
      ),
    ),
  );

/**
 * Returns the style that gives a node, with all its incarnations and events, its colour.
 * @type {(cluster: Cluster, name: string) => Record<string, string>}
 */
export function colourOf({ nodes }, name) {
  const position = nodes.findIndex((node) => node.name === name.split(/[~:]/)[0]);
  return { '--node': position < 0 ? 'var(--muted)' : `var(--series-${position % SERIES})` };
}

/** @param {{name: string}} props */
export const NodeName = ({ name }) => h('span', { class: 'node-name', style: colourOf(useCluster(), name) }, name);
