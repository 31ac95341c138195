// States and commands of texts and lists. Positions count code points or elements.
/** @import { Command, Json, JsonObject, Model, Piece } from './types.js' */
import { demand } from './errors.js';
import { arrange, idOf, readId, readRuns } from './fugue.js';
import { frozen, stringify } from './json.js';

const MAX_LENGTH = 1 << 20;

/** @type {WeakMap<object, Piece[]>} */
const arranged = new WeakMap();
/** @type {WeakMap<Json[], string>} */
const strings = new WeakMap();
/** @type {typeof import('./increments.js') | undefined} only saves time, so it may come late or never */
let increments;
let isRequested = false;

/** Returns the content of a piece of a text. Later states share most pieces, so it is joined once. @param {Piece} piece */
export function textOf({ content }) {
  if (!content) return '';
  return strings.get(content) ?? /** @type {string} */ (strings.set(content, content.join('')).get(content));
}

/** @param {string} field @param {Json[]} content */
const packed = (field, content) => ({ [field]: field === 'text' ? content.join('') : content });

/** @param {string} field @param {Piece[]} pieces */
const writeRuns = (field, pieces) =>
  Object.fromEntries(
    pieces.map((it) => [
      idOf(it),
      { after: it.after, before: it.before, ...(it.content ? packed(field, it.content) : { deleted: it.length }) },
    ]),
  );

/** @param {JsonObject} state */
export function piecesOf(state) {
  const pieces = arranged.get(state) ?? increments?.arrangeLikeBefore(state.runs) ?? arrange(readRuns(state.runs));
  arranged.set(state, pieces);
  if (!isRequested && (pieces.length > 100 || state.text?.length > 10_000)) {
    isRequested = true;
    import('./increments.js').then(
      (module) => (increments = module),
      () => {},
    );
  }
  return pieces;
}

/** @param {'text' | 'elements'} field @returns {Required<Omit<Model, 'version' | 'admit' | 'commit' | 'include'>>} */
export const sequenceModel = (field) => ({
  empty: { ...packed(field, []), runs: {} },
  predict(state, { command, runs, deletions = {} }) {
    if (command !== 'merge') throw new TypeError('use splice to change a text or list');
    const ranges = Object.keys(deletions).map((id) => ({ ...readId(id), length: deletions[id] }));
    const [old, added] = [piecesOf(state), readRuns(runs)];
    const pieces = increments?.mergeInto(old, added, ranges) ?? arrange([...old, ...added], ranges);
    demand(
      !runs || pieces.reduce((sum, piece) => sum + (piece.content?.length ?? 0), 0) <= MAX_LENGTH,
      'a text or list must have at most 1,048,576 characters',
      'too-large',
      RangeError,
    );
    /** @type {JsonObject | undefined} */
    let written;
    // Few callers read the runs, which cost more than all the rest. The mirror does not look into a frozen state.
    const next = Object.freeze({
      [field]: field === 'text' ? pieces.map(textOf).join('') : frozen(pieces.flatMap((piece) => piece.content ?? [])),
      get runs() {
        written ??= frozen(writeRuns(field, pieces));
        return written;
      },
    });
    arranged.set(next, pieces);
    return next;
  },
  coalesce(first, second) {
    if (first.command !== 'merge' || second.command !== 'merge' || stringify([first, second]).length > 16_000) return;
    const runs = readRuns(first.runs);
    const ranges = Object.entries({ ...first.deletions })
      .concat(Object.entries({ ...second.deletions }))
      .map(([id, length]) => ({ ...readId(id), length }));
    if (overlap([...runs, ...readRuns(second.runs)]) || overlap(ranges)) return;
    for (const run of readRuns(second.runs)) {
      const last = runs.at(-1);
      if (last && idOf(last, last.length) === idOf(run) && run.after === idOf(run, -1) && run.before === last.before) {
        last.content = last.content?.concat(run.content);
        last.length += run.length;
      } else runs.push(run);
    }
    return { command: 'merge', runs: writeRuns(field, runs), deletions: { ...first.deletions, ...second.deletions } };
  },
  split({ command, runs, deletions = {} }) {
    const ranges = Object.entries(deletions);
    const pieces = readRuns(runs);
    if (pieces.length && ranges.length)
      return [
        { command, runs },
        { command, deletions },
      ];
    if (ranges.length > 1) return halves(ranges).map((half) => ({ command, deletions: Object.fromEntries(half) }));
    const parts = pieces[0] && !pieces[1] ? halvesOfRun(pieces[0]) : halves(pieces);
    return parts.every((part) => part[0]?.length)
      ? parts.map((part) => ({ command, runs: writeRuns(field, part) }))
      : undefined;
  },
});

/** @template T @param {T[]} all */
const halves = (all) => [all.slice(0, all.length >> 1), all.slice(all.length >> 1)];

/** Cuts a run as if its second half had been typed after its first. @param {Piece} run @returns {Piece[][]} */
function halvesOfRun(run) {
  const [head = [], tail] = halves(run.content ?? []);
  const { length } = head;
  return [
    [{ ...run, length, content: head }],
    [{ ...run, start: run.start + length, length: run.length - length, after: idOf(run, length - 1), content: tail }],
  ];
}

/** Nodes refuse a command that has an id twice. @param {Piece[]} ranges */
const overlap = (ranges) =>
  ranges.some((a) =>
    ranges.some((b) => a !== b && a.author === b.author && a.start <= b.start && b.start < a.start + a.length),
  );

/** Finds the ids on both sides of a position. @param {JsonObject} state @param {number} index */
export function neighbours(state, index) {
  let after;
  let left = index;
  for (const piece of piecesOf(state)) {
    const taken = Math.min(left, piece.content?.length ?? 0);
    if (taken) after = idOf(piece, taken - 1);
    left -= taken;
    if (!left && taken < piece.length) return { after, before: idOf(piece, taken) };
  }
  return { after };
}

/** Returns the position behind an element, even a deleted one, or -1. @param {JsonObject} state @param {string} id */
export function positionAfter(state, id) {
  const { author, start } = readId(id);
  let index = 0;
  for (const piece of piecesOf(state)) {
    const offset = start - piece.start;
    if (piece.author === author && offset >= 0 && offset < piece.length)
      return index + (piece.content ? offset + 1 : 0);
    index += piece.content?.length ?? 0;
  }
  return -1;
}

/**
 * Turns a change by position into one by ids.
 * @param {JsonObject} state @param {number} index @param {number} count @param {Json[]} content
 * @param {string} id the first of as many unused ids as the content needs
 * @returns {Command}
 */
export function splice(state, index, count, content, id) {
  /** @type {JsonObject} */
  const deletions = {};
  let at = 0;
  for (const piece of piecesOf(state)) {
    const length = piece.content?.length ?? 0;
    const from = Math.max(index - at, 0);
    const to = Math.min(index + count - at, length);
    if (from < to) deletions[idOf(piece, from)] = to - from;
    at += length;
  }
  checkRange(index, count, at);
  const run = { ...neighbours(state, index), ...packed('text' in state ? 'text' : 'elements', content) };
  return {
    command: 'merge',
    runs: content.length ? { [id]: run } : undefined,
    deletions: count ? deletions : undefined,
  };
}

/** @param {number} index @param {number} count @param {number} length */
export function checkRange(index, count, length) {
  const isInside = [index, count, length - index - count].every((it) => Number.isInteger(it) && it >= 0);
  demand(
    isInside,
    `index ${index} and count ${count} are out of range for length ${length}`,
    'invalid-argument',
    RangeError,
  );
}
