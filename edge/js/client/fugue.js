// The order of texts and lists: FugueMax (Weidner and Kleppmann, The Art of the Fugue), as on the nodes.
/** @import { Json, JsonObject, Piece } from './types.js' */
import { compare } from './json.js';

const MISSING = 'the change refers to unknown elements';

/** @param {Piece} piece */
export const idOf = (piece, offset = 0) => `${piece.author}:${piece.start + offset}`;

/** @param {string} id */
export function readId(id) {
  const [author = '', start] = id.split(':');
  return { author, start: Number(start) };
}

/** @param {JsonObject} runs @returns {Piece[]} */
export const readRuns = (runs = {}) =>
  Object.entries(runs).map(([id, { after, before, text, elements, deleted }]) => {
    const content = deleted ? undefined : [...(text ?? elements)];
    return { ...readId(id), length: content?.length ?? deleted, after, before, content };
  });

/** @template T @param {Map<Json, T[]>} map @param {Json} key @param {T[]} values */
function append(map, key, ...values) {
  if (!map.get(key)?.push(...values)) map.set(key, values);
}

/** Cuts runs where another begins or ends, and at each place that a neighbour or a deletion names. @param {Piece[]} runs @param {Piece[]} deletions */
export function cut(runs, deletions = []) {
  /** @type {Map<string, number[]>} */
  const cuts = new Map();
  for (const run of [...runs, ...deletions]) {
    append(cuts, run.author, run.start, run.start + run.length);
    for (const [offset, id] of [run.before, run.after].entries()) {
      const neighbour = id && readId(id);
      if (neighbour) append(cuts, neighbour.author, neighbour.start + offset);
    }
  }
  const nextCut = new Map(
    [...cuts].map(([author, all]) => [author, new Map(all.sort((a, b) => a - b).map((at, i) => [at, all[i + 1]]))]),
  );
  /** @type {Map<string, Piece>} */
  const pieces = new Map();
  for (const [index, run] of [...runs, ...deletions].entries()) {
    for (let offset = 0, length = 0; offset < run.length; offset += length) {
      const start = run.start + offset;
      length = Number(nextCut.get(run.author)?.get(start)) - start;
      const known = pieces.get(idOf(run, offset));
      const content = run.content?.slice(offset, offset + length);
      if (known) known.content = content && known.content;
      else if (index >= runs.length) throw new Error(MISSING);
      else
        pieces.set(idOf(run, offset), {
          ...run,
          start,
          length,
          content,
          after: offset ? idOf(run, offset - 1) : run.after,
        });
    }
  }
  return pieces;
}

/** Returns all pieces in their order. O(n log n) for n runs. @param {Piece[]} runs @param {Piece[]} deletions */
export function arrange(runs, deletions = []) {
  const pieces = cut(runs, deletions);
  /** @type {Map<Piece | string | undefined, Piece[]>} left children by piece, right ones by the id that they follow */
  const children = new Map();
  for (const piece of pieces.values()) {
    const right = pieces.get(piece.before ?? '');
    if (piece.before && !right) throw new Error(MISSING);
    append(children, right && right.after === piece.after ? right : piece.after, piece);
  }
  // The walk goes from the end, so right neighbours have their ranks before siblings are sorted by them.
  const ranks = new Map();
  /** @type {[Piece, boolean][]} */
  const stack = [];
  /** @param {Piece | string} [parent] */
  const pushChildren = (parent) => {
    const siblings = children.get(parent) ?? [];
    siblings.sort(
      (a, b) =>
        (ranks.get(a.before) ?? 0) - (ranks.get(b.before) ?? 0) || compare(a.author, b.author) || a.start - b.start,
    );
    for (const sibling of siblings) stack.push([sibling, false]);
  };
  /** @type {Piece[]} */
  const backwards = [];
  pushChildren();
  for (let top = stack.pop(); top; top = stack.pop()) {
    const [piece, isRightDone] = top;
    if (isRightDone) ranks.set(idOf(piece), backwards.push(piece));
    else stack.push([piece, true]);
    pushChildren(isRightDone ? piece : idOf(piece, piece.length - 1));
  }
  if (backwards.length < pieces.size) throw new Error(MISSING);
  return backwards.reverse();
}
