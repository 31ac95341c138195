// For editors such as CodeMirror. The client does not load this module by itself.
/** @import { Entity } from './entities.js' */
/** @import { Json, JsonObject, ListState, Piece, Splice, TextState, View } from './types.js' */
import { cut, idOf } from './fugue.js';
import { stringify } from './json.js';
import { piecesOf } from './sequences.js';

/**
 * Watches a text or a list. The listener also receives the splices since its previous call; on the first call, that
 * array is empty.
 * @template {TextState | ListState<Json>} T
 * @param {Entity<T>} sequence
 * @param {(splices: Splice<T extends ListState<infer E> ? E[] : string>[], view: View<T>) => void} listener
 */
export function watchSplices(sequence, listener) {
  let last = sequence.view().value;
  return sequence.watch((view) => {
    const splices = splicesBetween(last, view.value);
    last = view.value;
    listener(splices, view);
  });
}

/**
 * Computes the splices that, applied in order, transform one state into another. They are derived from element ids, so
 * they locate a change exactly even where comparing the contents would be ambiguous.
 * @param {JsonObject} before @param {JsonObject} after @returns {Splice<Json>[]}
 */
export function splicesBetween(before, after) {
  const [old = [], now = []] = [before, after].map((state) => piecesOf(state).filter((piece) => piece.content));
  const common = cut([...old, ...now]);
  /** @param {Json[]} content */
  const joined = (content) => ('text' in after ? content.join('') : content);
  /** @param {Piece[]} pieces */
  const partsOf = (pieces) => {
    /** @type {Map<string, Json>} */
    const parts = new Map();
    for (const piece of pieces) {
      for (let offset = 0, end = 0; offset < piece.length; offset = end) {
        end += Number(common.get(idOf(piece, offset))?.length);
        const content = joined(piece.content?.slice(offset, end) ?? []);
        parts.set(stringify([idOf(piece, offset), content]), content);
      }
    }
    return parts.set('', []); // an end that both sides have closes the last splice
  };
  const remaining = partsOf(old);
  /** @type {Splice<Json>[]} */
  const splices = [];
  let next = { index: 0, count: 0, inserted: joined([]) };
  for (const [key, content] of partsOf(now)) {
    if (!remaining.has(key)) {
      next.inserted = next.inserted.concat(content);
      continue;
    }
    for (const [passed, { length }] of remaining) {
      remaining.delete(passed);
      if (passed === key) break;
      next.count += length;
    }
    if (next.count || next.inserted.length) splices.push(next);
    next = { index: next.index + next.inserted.length + content.length, count: 0, inserted: joined([]) };
  }
  return splices;
}
