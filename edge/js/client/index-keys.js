// The keys of indexes, in memory and in IndexedDB. They sort like the values of a query.
/** @import { Json, View } from './types.js' */
/** @typedef {number | string | [number]} Part IndexedDB sorts numbers before strings, and both before arrays */
/** @typedef {Part[]} Key */
import { isNumber } from './json.js';
import { readerOf } from './query.js';

const LONGEST_STRING = 256;
/** @type {Record<'false' | 'true' | 'composite' | 'null' | 'highest', Part>} */
export const PARTS = { false: [0], true: [1], composite: [2], null: [3], highest: [4] };

/** Tells whether an index has a key for each element of the array at a path. @param {string} path */
export const isEach = (path) => path.endsWith('[]');

/** @param {Json} value @returns {Part} */
export function partOf(value) {
  if (typeof value === 'string') return value.slice(0, LONGEST_STRING);
  if (isNumber(value) && !Number.isNaN(value)) return Number(value);
  if (typeof value === 'boolean') return value ? PARTS.true : PARTS.false;
  return value === null ? PARTS.null : PARTS.composite;
}

/** Tells whether a part stands for several values of different rank. @param {Part} part */
export const isRounded = (part) =>
  typeof part === 'string'
    ? part.length >= LONGEST_STRING
    : typeof part === 'number'
      ? Math.abs(part) > Number.MAX_SAFE_INTEGER
      : part[0] === 2; // arrays and objects

/** Ends a key at its first rounded part, because later parts would not be in the order of their rows. @param {Key} key */
export function cut(key) {
  const at = key.findIndex(isRounded);
  return at < 0 ? key : key.slice(0, at + 1);
}

/** @param {Part} part */
const rankOf = (part) => (typeof part === 'number' ? -2 : typeof part === 'string' ? -1 : part[0]);

/** Compares like `indexedDB.cmp`. @param {Key} a @param {Key} b */
export function compareKeys(a, b) {
  for (let at = 0; at < a.length && at < b.length; at++) {
    const x = /** @type {Part} */ (a[at]);
    const y = /** @type {Part} */ (b[at]);
    if (x === y) continue;
    const result = rankOf(x) - rankOf(y) || (typeof x === 'object' ? 0 : x < y ? -1 : 1);
    if (result) return result;
  }
  return a.length - b.length;
}

/** Sorts keys and removes duplicates. @param {Key[]} keys */
export const distinct = (keys) =>
  keys.sort(compareKeys).filter((key, at) => !at || compareKeys(key, /** @type {Key} */ (keys[at - 1])));

/**
 * Returns a function for the keys of a row in an index. Each key ends with the id, and is therefore unique.
 * @param {string[]} paths @returns {(row: Pick<View, 'id' | 'value'>) => Key[]}
 */
export function keysBy(paths) {
  const each = paths.findIndex(isEach);
  const readers = paths.map((path) => readerOf(isEach(path) ? path.slice(0, -2) : path));
  return ({ id, value }) => {
    const parts = readers.map((read) => partOf(read(value)));
    if (each < 0) return [cut(parts).concat(id)];
    const elements = readers[each]?.(value);
    if (!Array.isArray(elements)) return [];
    return distinct(elements.map((element) => cut(parts.with(each, partOf(element))).concat(id)));
  };
}
