/** @import { EdgeClient } from '../client/index.js' */
import { find, fromTemplate, h, row, say, showRows } from './dom.js';
import { openEditor } from './editor.js';
import { allNotes, createNote, TYPES } from './note.js';
import { isWaiting, showPanel } from './panel.js';

const ICONS = {
  Laptop: 'M5 6h14v10H5zM2 19h20',
  Phone: 'M9 3h6a2 2 0 0 1 2 2v14a2 2 0 0 1-2 2H9a2 2 0 0 1-2-2V5a2 2 0 0 1 2-2zM11 18h2',
};

/** @param {EdgeClient} client @returns {[tone: string, text: string]} */
function summary(client) {
  const { phase, error, node } = client.status;
  const queue = client.queue();
  const waiting = queue.filter(isWaiting).length;
  if (error) return ['warn', waiting ? `${waiting} queued` : phase === 'paused' ? 'Offline' : 'No connection'];
  if (queue.some((write) => write.conflict)) return ['bad', 'Conflict'];
  if (queue.some(({ status }) => status === 'refused' || status === 'asked')) return ['bad', 'Write rejected'];
  if (!node) return ['plain', 'Connecting'];
  return waiting ? ['info', 'Syncing'] : ['good', 'Synced'];
}

/** Explains why notes do not sync. @param {EdgeClient} client */
function problem(client) {
  const { phase, code, error = '', types = TYPES } = client.status;
  const missing = TYPES.filter((type) => !types.includes(type));
  if (missing.includes('memo')) return 'Notes cannot sync. Set converge.documents.memo.resolver = manual on the node.';
  if (missing.length) return `Notes cannot sync. Add ${missing.join(', ')} to converge.entities.crdt-types.`;
  if (code === 'unauthenticated') return 'Notes cannot sync until you sign in to the console of this node.';
  if (code === 'offline' || code === 'timeout') return 'No node is reachable. Edits will sync after reconnecting.';
  if (!error && client.queue().some((write) => isWaiting(write) && write.why))
    return 'A write is delayed. See “Writes” for the reason.';
  const isLasting = phase === 'stopped' || /^(not-allowed|no-gateway|storage-)/.test(code ?? '');
  return isLasting ? `Notes cannot sync (${error}).` : '';
}

/**
 * Builds one device: its switch, its notes and its sync panel.
 * @param {EdgeClient} client @param {'Laptop' | 'Phone'} name @param {Map<string, string>} authors CSS classes by run
 */
export function showDevice(client, name, authors) {
  const root = fromTemplate('device');
  const sheet = find(root, '.sheet');
  const online = find(root, '.switch input');
  /** @type {string | undefined} */
  let selected;
  let closeEditor = () => {};

  /** @param {string | undefined} id */
  function select(id) {
    selected = id;
    closeEditor();
    closeEditor = id ? openEditor(sheet, client, id, name, authors) : () => {};
    if (id) sessionStorage.setItem(`${name}-note`, id);
    render();
  }

  function render() {
    const notes = allNotes(client);
    const chosen = notes.find(({ id }) => id === (selected ?? sessionStorage.getItem(`${name}-note`))) ?? notes[0];
    if (chosen?.id !== selected) return select(chosen?.id);
    const [tone, text] = summary(client);
    Object.assign(find(root, '.state'), { className: `state badge ${tone}`, textContent: text });
    root.classList.toggle('is-offline', tone === 'warn');
    say(find(root, '.problem'), problem(client));
    showRows(
      find(root, 'nav ul'),
      notes.map(({ id, value }) =>
        row(
          id,
          h(
            'button',
            { type: 'button', ariaCurrent: String(id === selected), onclick: () => select(id) },
            h('strong', {}, String(value.fields.title || 'Untitled')),
            h('span', {}, client.text(id).view().value.text.slice(0, 80) || 'No text'),
          ),
        ),
      ),
    );
  }

  function showStatus() {
    online.checked = client.status.phase !== 'paused';
    render();
  }

  root.classList.add(name.toLowerCase());
  root.ariaLabel = name;
  find(root, 'h2').textContent = name;
  find(root, 'nav').ariaLabel = `Notes on the ${name.toLowerCase()}`;
  find(root, 'path').setAttribute('d', ICONS[name]);
  online.onchange = () => (online.checked ? client.resume() : client.pause());
  find(root, '.new').onclick = () => {
    select(createNote(client));
    find(sheet, '.title').focus();
  };
  client.on('change', render);
  client.on('status', showStatus);
  showStatus();
  showPanel(find(root, '.panel'), client);
  return root;
}
