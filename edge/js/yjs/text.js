// The plain text of a Yjs document, for previews and search. It is derived, so it cannot disagree with the editor.
/** @import { EdgeClient } from '../client/index.js' */
import * as Y from 'yjs';
import { demand, guarded } from '../client/errors.js';
import { commandOf, isOnTop } from '../client/queue.js';
import { isSameList } from '../client/snapshots.js';
import { tabs } from '../client/tab.js';
import { chunksOf } from './chunks.js';
import { build } from './documents.js';

/** @param {unknown} node @returns {string} */
function textOf(node) {
  if (node instanceof Y.Text)
    return node
      .toDelta()
      .reduce((/** @type {string} */ text, /** @type {{ insert: unknown }} */ { insert }) => text + textOf(insert), '');
  if (node instanceof Y.XmlFragment) return `\n${node.toArray().map(textOf).join('')}\n`;
  return typeof node === 'string' ? node : '';
}

/**
 * Returns the text of an XML fragment of a document, with a line for each element that has any.
 * @param {Y.Doc} doc @param {string} root the fragment's name; Tiptap uses the default
 */
export const plainText = (doc, root = 'default') =>
  textOf(doc.getXmlFragment(root))
    .split(/[\r\n]/)
    .filter(Boolean)
    .join('\n');

/**
 * Calls the listener with the `plainText` of a `ydoc`, immediately and after each change. Like a query, it reads the
 * local copy with its unsent edits, and needs a subscription. Returns a function that removes the listener.
 * @param {Pick<EdgeClient, 'entity' | 'on'>} client opened with `types: { ydoc }`
 * @param {string} id @param {(text: string) => void} listener @param {string} [root] @returns {() => void}
 */
export function watchPlainText(client, id, listener, root) {
  const tab = tabs.get(client);
  demand(tab, 'watchPlainText requires an EdgeClient from the same package');
  /** @type {unknown[]} */
  let sources = [];
  /** @type {string | undefined} */
  let last;
  const entity = client.entity('ydoc', id);
  const refresh = () => {
    const { value } = entity.view();
    const commands = tab.mirror.queue
      .of(entity.name)
      .flatMap((write) => (isOnTop(write) && commandOf(write).command === 'add' ? commandOf(write) : []));
    if (isSameList(sources, [value, ...commands])) return;
    sources = [value, ...commands];
    const text = plainText(build(chunksOf(value, commands)).doc, root);
    if (text === last) return;
    last = text;
    guarded(() => listener(text));
  };
  refresh();
  return client.on('change', (types) => types.has('ydoc') && refresh());
}
