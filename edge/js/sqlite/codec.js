// Stored values as JSON. The protocol's codec refuses what nodes cannot read, but a state that a node has sent must
// always be storable: one with a number beyond the range of a double would otherwise stop the whole sync.
/** @import { Json } from '../client/types.js' */

/** Starts a string that stands for a value without a JSON form. A letter for its type follows. */
const MARK = '\u0001';
const WRITTEN_MARK = '"\\u0001';

/** @param {string} _ @param {Json} value */
function marked(_, value) {
  if (typeof value === 'bigint') return `${MARK}i${value}`;
  if (typeof value === 'number' && !Number.isFinite(value)) return `${MARK}d${value}`;
  if (typeof value === 'function') throw new TypeError('a function cannot be stored');
  return typeof value === 'string' && value[0] === MARK ? `${MARK}s${value}` : value;
}

/** @param {string} _ @param {Json} value */
function unmarked(_, value) {
  if (typeof value !== 'string' || value[0] !== MARK) return value;
  const text = value.slice(2);
  return value[1] === 'i' ? BigInt(text) : value[1] === 'd' ? Number(text) : text;
}

/** @param {Json} value */
export const toText = (value) => JSON.stringify(value, marked);

/** @param {string} text @returns {Json} */
export const fromText = (text) => JSON.parse(text, text.includes(WRITTEN_MARK) ? unmarked : undefined);

/** Escapes a key as in JSON, because some drivers end a string at U+0000. Prefixes stay prefixes. @param {string} key */
export const toKey = (key) => JSON.stringify(key).slice(1, -1);

/** @param {string} column @returns {string} */
export const fromKey = (column) => JSON.parse(`"${column}"`);
