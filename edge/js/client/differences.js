// What has changed between two states of a text or a list.
/** @import { Entity } from './entities.js' */
/** @import { Json, JsonObject, Piece, Splice, View } from './types.js' */
import { cut, idOf } from './fugue.js';
import { stringify } from './json.js';
import { piecesOf, textOf } from './sequences.js';

/**
 * Adapts a listener of views and splices to `watch`. A listener that declares no second parameter costs nothing.
 * @template {JsonObject} T
 * @param {Entity<T>} sequence @param {(view: View<T>, splices: Splice<Json>[]) => void} listener
 * @returns {(view: View<T>) => void}
 */
export function withSplices(sequence, listener) {
  if (listener.length < 2) return /** @type {Json} */ (listener);
  let last = sequence.view().value;
  return (view) => {
    const splices = splicesBetween(last, view.value);
    last = view.value;
    listener(view, splices);
  };
}

/**
 * Computes the splices that, applied in order, transform one state into another. They are derived from element ids, so
 * they locate a change exactly even where comparing the contents would be ambiguous.
 * @param {JsonObject} before @param {JsonObject} after @returns {Splice<Json>[]}
 */
export function splicesBetween(before, after) {
  // States share their unchanged pieces. Those at both ends are skipped, and the others are compared by identity.
  const [a, b] = [piecesOf(before), piecesOf(after)];
  let [head, tail, index] = [0, 0, 0];
  /** @param {Piece} piece */
  const whole = (piece) => ('text' in after ? textOf(piece) : (piece.content ?? []));
  for (; a[head] && a[head] === b[head]; head++) index += whole(/** @type {Piece} */ (a[head])).length;
  while (head + tail < a.length && a.at(~tail) === b.at(~tail)) tail++;
  const [old = [], now = []] = [a, b].map((all) => all.slice(head, all.length - tail).filter((it) => it.content));
  const changed = new Set(old);
  for (const piece of now) changed.delete(piece) || changed.add(piece);
  const common = cut([...changed]);
  /** @param {Json[]} content */
  const joined = (content) => ('text' in after ? content.join('') : content);
  /** @param {Piece[]} pieces */
  const partsOf = (pieces) => {
    /** @type {Map<Piece | string, Json>} */
    const parts = new Map();
    for (const piece of pieces) {
      if (!changed.has(piece)) parts.set(piece, whole(piece));
      else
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
  let next = { index, count: 0, inserted: joined([]) };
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
