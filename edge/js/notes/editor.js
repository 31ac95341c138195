/** @import { EdgeClient } from '../client/index.js' */
/** @import { Peer } from '../client/types.js' */
/** @typedef {ReturnType<typeof noteOf>} Note */
import { bindTextarea } from '../client/textarea.js';
import { find, fromTemplate, h, row, showRows } from './dom.js';
import { noteOf, randomId } from './note.js';

const CURSOR_INTERVAL = 120;

/**
 * Shows a note, and returns a function that closes it.
 * @param {HTMLElement} sheet @param {EdgeClient} client @param {string} id @param {string} name @param {Map<string, string>} authors
 */
export function openEditor(sheet, client, id, name, authors) {
  const root = fromTemplate('editor');
  const note = noteOf(client, id);
  sheet.replaceChildren(root);
  const stops = [...bindTitle(root, note), ...bindBody(root, note, name, authors), ...bindChecklist(root, note)];
  find(root, '.delete').onclick = () => confirm('Delete this note on all devices?') && note.memo.delete();
  return () => {
    for (const stop of stops) stop();
    root.remove();
  };
}

/** Writes a title when it is finished, as each write can be a conflict. @param {HTMLElement} root @param {Note} note */
function bindTitle(root, { memo }) {
  const input = find(root, '.title');
  let shown = '';
  const save = () => {
    if (input.value === shown || memo.view().value.deleted) return;
    shown = input.value;
    memo.patch({ title: shown });
  };
  input.onblur = save;
  input.onkeydown = (event) => {
    if (event.key !== 'Enter' || event.isComposing) return;
    event.preventDefault();
    find(root, 'textarea').focus();
  };
  addEventListener('beforeunload', save);
  const stop = memo.watch(({ value }) => {
    if (input.value !== shown) return;
    input.value = value.fields.title ?? '';
    shown = input.value;
  });
  return [stop, () => removeEventListener('beforeunload', save)];
}

/**
 * Binds the text. Copies of it behind the textarea carry the colours of authors and the cursors of others.
 * @param {HTMLElement} root @param {Note} note @param {string} name @param {Map<string, string>} authors
 */
function bindBody(root, { body }, name, authors) {
  const area = find(root, 'textarea');
  /** @type {Peer[]} */
  let peers = [];
  const paint = () => {
    const { text } = body.view().value;
    find(root, '.authors').replaceChildren(
      ...body.spans().map((span) => h('span', { className: authors.get(span.author) ?? '' }, span.text)),
      '\n',
    );
    find(root, '.cursors').replaceChildren(
      ...peers.flatMap(({ state }) => {
        const at = typeof state?.cursor === 'string' ? body.indexOf(state.cursor) : -1;
        if (at < 0) return [];
        const cursor = h('i', {
          className: state.name === 'Phone' ? 'phone' : 'laptop',
          title: String(state.name).slice(0, 20),
        });
        return h('div', {}, text.slice(0, at), cursor, text.slice(at));
      }),
    );
  };
  const room = body.join({ name }, (others) => {
    peers = others;
    paint();
  });
  /** @type {string | undefined} */
  let told;
  const timer = setInterval(() => {
    const cursor = document.activeElement === area ? body.anchor(area.selectionEnd) : undefined;
    if (cursor !== told) room.update({ name, cursor });
    told = cursor;
  }, CURSOR_INTERVAL);
  return [bindTextarea(area, body), body.watch(paint), room.leave, () => clearInterval(timer)];
}

/** @param {HTMLElement} root @param {Note} note */
function bindChecklist(root, { items, done }) {
  const input = find(root, 'form input');
  find(root, 'form').onsubmit = (event) => {
    event.preventDefault();
    if (input.value.trim()) items.push({ id: randomId(), label: input.value.trim() });
    input.value = '';
  };
  const render = () =>
    showRows(
      find(root, '.checklist'),
      items.view().value.elements.map((item, index) => {
        const { id, label } = item ?? {};
        const isDone = [done.view().value.value].flat().includes(id);
        const toggle = () => done.do('orset', isDone ? 'remove' : 'add', { element: id });
        return row(
          id,
          h(
            'label',
            {},
            h('input', { type: 'checkbox', defaultChecked: isDone, onchange: toggle }),
            h('span', {}, String(label)),
          ),
          h(
            'button',
            { type: 'button', className: 'quiet', ariaLabel: `Remove ${label}`, onclick: () => items.splice(index, 1) },
            '×',
          ),
        );
      }),
    );
  return [items.watch(render), done.watch(render)];
}
