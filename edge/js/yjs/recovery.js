// Extracts the words of updates that Yjs cannot place, because the content around them is gone.
/** @import { Chunks } from './chunks.js' */
/** @typedef {{ text: string, previous?: Unit, next?: Unit, children?: Unit }} Unit a character, a value or a type */
import * as Y from 'yjs';
import { contentsOf } from './documents.js';

/** @param {Y.ID} id */
const keyOf = ({ client, clock }) => `${client}.${clock}`;

/** @param {Unit} head @returns {string} */
function textOf(head) {
  let text = '';
  for (let unit = head.next; unit; unit = unit.next) text += unit.children ? `\n${textOf(unit.children)}\n` : unit.text;
  return text;
}

/** @param {Unit} previous @param {string} text */
function insertAfter(previous, text) {
  /** @type {Unit} */
  const unit = { text, previous, next: previous.next };
  if (previous.next) previous.next.previous = unit;
  previous.next = unit;
  return unit;
}

/**
 * Returns the text of some chunks that a document does not show although it has them, with a line for each passage.
 * @param {Y.Doc} doc @param {Chunks} chunks
 */
export function unplacedText({ store }, chunks) {
  const { items, deletions } = contentsOf(chunks);
  /** @type {Map<string, Unit>} */
  const units = new Map();
  /** @type {Unit[]} */
  const passages = [];
  /** @param {unknown} id */
  const find = (id) => (id instanceof Y.ID ? units.get(keyOf(id)) : undefined);
  /** @param {Y.Item} item */
  const startOf = (item) => {
    const parent = item.parentSub === null ? find(item.parent) : undefined;
    const head = { text: '' };
    if (parent) parent.children ??= head;
    else passages.push(head);
    return parent?.children ?? head;
  };
  for (const item of items) {
    let previous = find(item.origin) ?? find(item.rightOrigin)?.previous ?? startOf(item);
    const values = item.content.getContent();
    for (let at = 0; at < item.length; at++) {
      const id = Y.createID(item.id.client, item.id.clock + at);
      const isPlaced = id.clock < Y.getState(store, id.client) && !Y.getItem(store, id).deleted;
      const text = typeof values[at] !== 'string' || isPlaced || Y.isDeleted(deletions, id) ? '' : values[at];
      previous =
        find(id) ?? insertAfter(previous, item.content instanceof Y.ContentString ? text : text && `${text}\n`);
      units.set(keyOf(id), previous);
    }
  }
  return passages.flatMap((head) => textOf(head).split('\n').filter(Boolean)).join('\n');
}
