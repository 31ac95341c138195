/** @import { EdgeClient } from '../client/index.js' */
/** @import { Traffic, Write } from '../client/types.js' */
import { find, h, row, showRows } from './dom.js';

const MAX_ROWS = 60;
/** @type {Record<string, string>} */
const MEANINGS = {
  hello: 'identifies the device and its filters',
  welcome: 'opens a session',
  write: 'sends queued writes',
  reset: 'reports that the cluster was restored',
  verdicts: 'reports the outcome of writes',
  got: 'requests changes since a sync cursor',
  changes: 'delivers changed states, if any',
  presence: 'sends the caret position',
  peers: 'updates the carets of other users',
};
const STAGES = {
  pending: ['warn', 'queued', 'Stored on this device'],
  sending: ['warn', 'queued', 'Stored on this device; not yet acknowledged by a node'],
  applied: ['info', 'applied', 'Committed on one node'],
  safe: ['good', 'safe', 'Replicated to a majority of nodes'],
  refused: ['bad', 'rejected', 'Not applied by any node'],
  asked: ['bad', 'unknown', 'The write may or may not have been applied'],
};

/** @param {Write} write */
export const isWaiting = ({ status }) => status === 'pending' || status === 'sending';
/** @param {number} bytes */
const size = (bytes) => (bytes < 1000 ? `${bytes} B` : `${(bytes / 1000).toFixed(1)} kB`);
const CLOCK = new Intl.DateTimeFormat([], { timeStyle: 'medium', hourCycle: 'h23' });
/** @param {string} label @param {() => unknown} onclick */
const button = (label, onclick) => h('button', { type: 'button', onclick }, label);

/** @param {Write} write */
function describe({ type, command }) {
  if (command.command === '~decide') return 'Resolve a conflict';
  if (command.command === '~erased') return 'Change an erased note';
  if (command.command === 'delete') return 'Delete a note';
  if (type === 'memo') return command.fields.title ? `Title “${command.fields.title}”` : 'Untitled note';
  if (type === 'value') return command.op === 'add' ? 'Tick an item' : 'Untick an item';
  const runs = Object.values(command.runs ?? {});
  if (!runs.length) return type === 'text' ? 'Delete text' : 'Remove an item';
  if (type === 'text')
    return `Type “${runs
      .map((run) => run.text)
      .join('')
      .slice(0, 200)
      .replaceAll('\n', '↵')}”`;
  return `Add ${runs
    .flatMap((run) => run.elements)
    .map((item) => `“${item.label}”`)
    .join(', ')}`;
}

/** @param {EdgeClient} client @param {Write} write */
function queueRow(client, write) {
  const [tone, stage = '', title] = STAGES[write.status];
  const item = row(
    write.name,
    h(
      'div',
      { className: 'line' },
      h('span', { className: `badge ${tone}`, title }, stage),
      h('span', { className: 'what' }, describe(write)),
      h('time', {}, CLOCK.format(write.at)),
    ),
  );
  if (write.why) item.append(h('p', { className: 'muted' }, write.why));
  if (tone === 'bad')
    item.append(
      h(
        'div',
        { className: 'row' },
        button('Try again', () => client.retry(write)),
        button('Discard', () => client.drop(write)),
      ),
    );
  return item;
}

/** @param {EdgeClient} client @param {Write} write */
function conflictRow(client, write) {
  const { fields, deleted } = client.document(write.type, write.id).view().value;
  const mine = write.command.choose?.command ? write.command.choose : write.command;
  /** @param {string} action @param {string} title @param {string | object} choice */
  const side = (action, title, choice) =>
    h(
      'button',
      { type: 'button', onclick: () => client.decide(write, choice) },
      h('span', { className: 'muted' }, action),
      h('strong', {}, title || 'Untitled'),
    );
  return row(
    write.name,
    h('p', {}, 'Another device changed this note at the same time.'),
    h(
      'div',
      { className: 'sides' },
      side('Keep theirs', deleted ? 'Deleted' : fields.title, 'as-it-is'),
      side('Keep mine', mine.fields ? mine.fields.title : 'Deleted', mine),
    ),
  );
}

/** @param {Traffic} traffic */
function wireRow({ direction, frames, bytes, text }) {
  const summary = h(
    'summary',
    { className: 'line' },
    h('span', { className: `badge ${direction === 'up' ? 'info' : 'plain'}` }, direction === 'up' ? '↑ up' : '↓ down'),
    h(
      'span',
      { className: 'what' },
      h('code', {}, frames.join(', ')),
      h('span', { className: 'muted' }, ` ${MEANINGS[frames.find((name) => name !== 'mark') ?? ''] ?? ''}`),
    ),
    h('span', {}, size(bytes)),
    h('time', {}, CLOCK.format()),
  );
  return h('li', {}, h('details', {}, summary, h('pre', {}, text)));
}

/** Shows the queue, the conflicts and the messages of a device. @param {HTMLElement} panel @param {EdgeClient} client */
export function showPanel(panel, client) {
  const tabs = [...panel.querySelectorAll('button')];
  const bytes = { up: 0, down: 0 };
  let knownConflicts = 0;

  /** @param {string} name of a tab, or empty to collapse the panel */
  function open(name) {
    for (const tab of tabs) {
      tab.ariaPressed = String(tab.value === name);
      find(panel, `.${tab.value}`).hidden = tab.value !== name;
    }
  }

  /** @param {string} tab @param {number} count @param {string} tone */
  function showCount(tab, count, tone, unit = '') {
    Object.assign(find(panel, `[value=${tab}] .badge`), {
      textContent: count + unit,
      className: `badge ${tone}`,
      hidden: count === 0,
    });
  }

  function render() {
    const writes = client.queue();
    const conflicts = [...new Map(writes.filter((it) => it.conflict).map((it) => [it.conflict, it])).values()];
    const listed = writes.toReversed().filter((write, index) => index < MAX_ROWS || STAGES[write.status][0] === 'bad');
    showRows(
      find(panel, '.queue'),
      listed.map((write) => queueRow(client, write)),
    );
    showRows(
      find(panel, '.conflicts'),
      conflicts.map((write) => conflictRow(client, write)),
    );
    showCount('queue', writes.filter(isWaiting).length, 'warn', ' queued');
    showCount('conflicts', conflicts.length, 'bad');
    if (conflicts.length > knownConflicts) open('conflicts');
    knownConflicts = conflicts.length;
  }

  function showConnection() {
    const { node, transport, isLeader, lastSync } = client.status;
    const offline = lastSync ? `last synced at ${CLOCK.format(lastSync)}` : 'never synced';
    const online = `${transport === 'http' ? 'HTTP' : 'WebSocket'} to ${node}${isLeader ? '' : ', through another tab'}`;
    find(panel, '.connection').textContent = `${client.device} · ${node ? online : offline}`;
  }

  for (const tab of tabs) tab.onclick = () => open(tab.ariaPressed === 'true' ? '' : tab.value);
  client.on('change', render);
  client.on('status', showConnection);
  client.on('traffic', (traffic) => {
    const list = find(panel, '.wire');
    list.prepend(wireRow(traffic));
    list.children[MAX_ROWS]?.remove();
    bytes[traffic.direction] += traffic.bytes;
    find(panel, '.bytes').replaceChildren(
      h('span', {}, `↑ ${size(bytes.up)}`),
      ' ',
      h('span', {}, `↓ ${size(bytes.down)}`),
    );
  });
  // On a narrow screen the devices are stacked, and an open panel would push the second editor out of view.
  open(matchMedia('(min-width: 48rem)').matches ? 'queue' : '');
  render();
  showConnection();
}
