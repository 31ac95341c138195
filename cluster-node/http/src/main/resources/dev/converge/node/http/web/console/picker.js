// The form that opens an entity or a key, which need not exist yet.

/** @import { Subject, Types } from './types.js' */
import { h } from 'preact';
import { href, paramsOf } from './route.js';
import { submits } from './ui.js';

/** @param {{types: Types, page: string, action: string, subject?: Subject}} props `page` shows what is chosen */
export function Picker({ types, page, action, subject }) {
  const open = submits(({ type: choice = '', id = '' }) => {
    const [kind, type = ''] = choice.split('/');
    location.hash = href(page, paramsOf({ kind: kind === 'key' ? 'key' : 'entity', type, id: id.trim() }));
  });
  /** @type {(label: string, kind: string, names: string[]) => import('preact').ComponentChild} */
  const group = (label, kind, names) =>
    names.length > 0 &&
    h(
      'optgroup',
      { label },
      names.map((type) =>
        h('option', { value: `${kind}/${type}`, selected: subject?.kind === kind && subject.type === type }, type),
      ),
    );
  const name = [types.entities.length > 0 && 'ID', types.store.length > 0 && 'key'].filter(Boolean).join(' or ');
  return h(
    'form',
    { class: 'picker', onSubmit: open },
    h(
      'select',
      { name: 'type', 'aria-label': 'Type' },
      group('Entities', 'entity', types.entities),
      group('Store', 'key', types.store),
    ),
    h('input', {
      name: 'id',
      'aria-label': name,
      placeholder: name,
      required: true,
      pattern: '.*\\S.*',
      autocomplete: 'off',
      autocapitalize: 'off',
    }),
    h('button', { type: 'submit' }, action),
  );
}
