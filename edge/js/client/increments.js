// Keeps the order of a long text or list up to date without arranging all runs again. The client loads this module
// when it meets such a text. Whatever is not simple is left to `arrange`, which defines the result.
/** @import { Json, JsonObject, Piece } from './types.js' */
import { arrange, idOf, readId, readRuns } from './fugue.js';
import { isEqual } from './json.js';

/** Each step scans the pieces, so beyond this number `arrange` is faster. */
const MOST_STEPS = 64;
const MOST_REMEMBERED = 8;

/** @typedef {{ runs: JsonObject, count: number, pieces: Piece[] }} Arranged */

/** @type {Arranged[]} the latest states from nodes, newest first, one for each text or list */
let remembered = [];

/**
 * Returns the pieces of a state from a node, starting from an earlier state of the same text if there is one.
 * @param {JsonObject} runs
 */
export function arrangeLikeBefore(runs = {}) {
  // The first piece always begins a run. Two texts may share its id, which only wastes the attempt.
  const base = remembered.find(({ pieces: [first] }) => first && Object.hasOwn(runs, idOf(first)));
  const ids = Object.keys(runs);
  const pieces = (base && updated(base, runs, ids)) ?? arrange(readRuns(runs));
  const others = remembered.filter((it) => it !== base);
  if (ids.length) remembered = [{ runs, count: ids.length, pieces }, ...others].slice(0, MOST_REMEMBERED);
  return pieces;
}

/** @param {Arranged} base @param {JsonObject} runs @param {string[]} ids the keys of `runs` */
function updated(base, runs, ids) {
  const changed = ids.filter((id) => !isSameRun(runs[id], base.runs[id]));
  if (changed.length > MOST_STEPS) return;
  const replaced = changed.filter((id) => base.runs[id]);
  const hasLostRuns = ids.length - changed.length + replaced.length < base.count;
  const lost = hasLostRuns ? Object.keys(base.runs).filter((id) => !runs[id]) : [];
  const added = readSome(runs, changed);
  const pieces = mergeInto(base.pieces, added, []);
  // Merging never removes an id, but a node that was restored from a backup does.
  const expected = lengthOf(base.pieces) + lengthOf(added) - lengthOf(readSome(base.runs, [...replaced, ...lost]));
  return pieces && lengthOf(pieces) === expected ? pieces : undefined;
}

/** @param {Piece[]} pieces */
const lengthOf = (pieces) => pieces.reduce((sum, piece) => sum + piece.length, 0);

/** @param {JsonObject} runs @param {string[]} ids */
const readSome = (runs, ids) => readRuns(Object.fromEntries(ids.map((id) => [id, runs[id]])));

/** @param {Json} a @param {Json} b */
const isSameRun = (a, b) =>
  a === b ||
  (b &&
    a.text === b.text &&
    a.deleted === b.deleted &&
    a.after === b.after &&
    a.before === b.before &&
    (a.elements === b.elements || isEqual(a.elements, b.elements)));

/**
 * Returns the order that `arrange` would give, sharing all unchanged pieces. Returns nothing if there are many changes,
 * concurrent insertions at one position, unknown ids or contradictions.
 * @param {Piece[]} old @param {Piece[]} runs @param {Piece[]} deletions
 */
export function mergeInto(old, runs, deletions) {
  if (runs.length + deletions.length > MOST_STEPS) return;
  const pieces = [...old];
  // A run may come before its neighbours.
  for (let waiting = runs; waiting.length;) {
    const left = waiting.filter((run) => !mergeRun(pieces, run));
    if (left.length === waiting.length) return;
    waiting = left;
  }
  return deletions.every((range) => remove(pieces, range)) ? pieces : undefined;
}

/** Checks the ids of a run that are known, and inserts the others. Can be repeated. @param {Piece[]} pieces @param {Piece} run */
function mergeRun(pieces, run) {
  let offset = 0;
  while (offset < run.length) {
    const known = pieces[indexOf(pieces, run.author, run.start + offset)];
    if (!known) break;
    const from = run.start + offset - known.start;
    const length = Math.min(known.length - from, run.length - offset);
    if (!agrees(part(known, from, length), part(run, offset, length))) return false;
    offset += length;
  }
  if (offset < run.length && !insert(pieces, part(run, offset, run.length - offset))) return false;
  return !!run.content || remove(pieces, run);
}

/** @param {Piece} known @param {Piece} given */
const agrees = (known, given) =>
  known.after === given.after &&
  known.before === given.before &&
  (!given.content || isEqual(known.content, given.content));

/** @param {Piece[]} pieces @param {Piece} run */
function insert(pieces, run) {
  const { author, start, length, after, before } = run;
  if (pieces.some((it) => it.start < start + length && start < it.start + it.length && it.author === author))
    return false;
  let at = 0;
  if (after) {
    const left = readId(after);
    const index = indexOf(pieces, left.author, left.start);
    if (index < 0) return false;
    cutAt(pieces, index, left.start + 1);
    at = index + 1;
  }
  const [last, next] = [pieces[at - 1], pieces[at]];
  if (!next || idOf(next) !== before) {
    // Another run follows the same element, and only the tree tells which is first.
    if (next && next.after === after) return false;
    const right = before && readId(before);
    if (right && indexOf(pieces, right.author, right.start) < 0) return false;
  }
  // Typing extends one piece, as it extends one run on the nodes.
  if (last?.content && run.content && idOf(last, last.length) === idOf(run) && last.before === before)
    pieces[at - 1] = pieceOf(last, last.start, last.length + length, last.after, last.content.concat(run.content));
  else pieces.splice(at, 0, run);
  return true;
}

/** @param {Piece[]} pieces @param {Piece} range */
function remove(pieces, { author, start, length }) {
  for (let next = start; next < start + length;) {
    let index = indexOf(pieces, author, next);
    if (index < 0) return false;
    if (pieces[index]?.content) {
      cutAt(pieces, index, start + length);
      if (cutAt(pieces, index, next)) index++;
    }
    const piece = /** @type {Piece} */ (pieces[index]);
    if (piece.content) pieces[index] = pieceOf(piece, piece.start, piece.length, piece.after);
    next = piece.start + piece.length;
  }
  return true;
}

/** Finds the piece with an element, or returns -1. @param {Piece[]} pieces @param {string} author @param {number} number */
const indexOf = (pieces, author, number) =>
  pieces.findIndex((it) => it.start <= number && number < it.start + it.length && it.author === author);

/** Cuts a piece in front of an element, and tells whether that was inside it. @param {Piece[]} pieces @param {number} index @param {number} number */
function cutAt(pieces, index, number) {
  const piece = /** @type {Piece} */ (pieces[index]);
  const offset = number - piece.start;
  const isInside = offset > 0 && offset < piece.length;
  if (isInside) pieces.splice(index, 1, part(piece, 0, offset), part(piece, offset, piece.length - offset));
  return isInside;
}

/** @param {Piece} piece @param {number} offset @param {number} length */
function part(piece, offset, length) {
  const after = offset ? idOf(piece, offset - 1) : piece.after;
  return pieceOf(piece, piece.start + offset, length, after, piece.content?.slice(offset, offset + length));
}

/** @param {Piece} piece @param {number} start @param {number} length @param {string} [after] @param {Json[]} [content] @returns {Piece} */
const pieceOf = ({ author, before }, start, length, after, content) => ({
  author,
  start,
  length,
  after,
  before,
  content,
});
