/** @import { Json, JsonObject } from './types.js' */

/** @param {Json} value @returns {value is JsonObject} */
export const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/** @param {unknown} value */
export const isNumber = (value) => typeof value === 'number' || typeof value === 'bigint';

/** @param {Json} object @param {string} name */
export const own = (object, name) => (isObject(object) && Object.hasOwn(object, name) ? object[name] : undefined);

/** Copies an object with one field set, or removed for undefined. @param {Json} object @param {string} name @param {Json} value */
export function withField(object, name, value) {
  const copy = { ...object, [name]: value };
  if (value === undefined) delete copy[name];
  return copy;
}

/** @template T @param {T} value */
export function frozen(value) {
  if (!Object.isFrozen(value)) Object.values(Object.freeze(/** @type {object} */ (value))).forEach(frozen);
  return value;
}

/** @param {string} text @returns {Json} */
const toNumber = (text) => (!Number.isSafeInteger(+text) && /^-?\d+$/.test(text) ? BigInt(text) : +text);

/** Parses JSON, keeps large integers exact and refuses doubled fields. @param {string} text */
export function parse(text, number = toNumber) {
  JSON.parse(text); // checks the syntax, on which the tokens rely
  const tokens = text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s,:[\]{}]+/g) ?? [];
  let at = 0;
  /** @returns {Json} */
  const next = () => {
    const token = tokens[at++] ?? '';
    if (token !== '[' && token !== '{') return /^[-\d]/.test(token) ? number(token) : JSON.parse(token);
    const items = [];
    while (tokens[at] !== ']' && tokens[at] !== '}') items.push(token === '[' ? next() : [next(), next()]);
    at++;
    if (token === '[') return items;
    const object = Object.fromEntries(items);
    if (Object.keys(object).length < items.length) throw new SyntaxError('an object has a field twice');
    return object;
  };
  return next();
}

/** Splits a number into digits and a power of ten. @param {Json} number @returns {[bigint, number]} */
function decimal(number) {
  const [, whole, fraction = '', exponent = 0] = /(-?\d+)(?:\.(\d+))?(?:e(.+))?/i.exec(String(number)) ?? [];
  const digits = (whole + fraction).replace(/(\d)0+$/, '$1');
  return [BigInt(digits), +digits ? +exponent + String(whole).length - digits.length : 0];
}

/** Adds in decimal, as nodes do: 0.1 + 0.2 is 0.3. @param {Json[]} numbers */
export function add(...numbers) {
  const parts = numbers.map(decimal);
  const least = Math.min(0, ...parts.map((part) => part[1]));
  const sum = parts.reduce((sum, [digits, exponent]) => sum + digits * 10n ** BigInt(exponent - least), 0n);
  return toNumber(least ? `${sum}e${least}` : `${sum}`);
}

/** Writes JSON, and refuses values that it cannot hold. @param {Json} value @returns {string} */
export function stringify(value, isCanonical = false, depth = 0) {
  /** @param {Json} inner */
  const write = (inner) => stringify(inner, isCanonical, depth + 1);
  if (depth > 72) throw new TypeError('a value is circular or nested too deeply');
  if (typeof value === 'bigint' || Number.isFinite(value) || value instanceof Digits) {
    return isCanonical ? decimal(value).join('e').replace(/e0$/, '') : String(value);
  }
  if (typeof value === 'string' && /\p{Cs}/u.test(value)) throw new TypeError('a string has half a surrogate pair');
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${Array.from(value, write)}]`;
  if (typeof value?.toJSON === 'function') return write(value.toJSON());
  if (!isObject(value) || Symbol.toStringTag in value) throw new TypeError(`${String(value)} is no JSON value`);
  const names = Object.keys(value).filter((name) => value[name] !== undefined);
  return `{${(isCanonical ? names.sort() : names).map((name) => `${write(name)}:${write(value[name])}`)}}`;
}

class Digits extends String {}

/** @param {string} text */
export const canonical = (text) =>
  stringify(
    parse(text, (digits) => new Digits(digits)),
    true,
  );

/** @param {Json} a @param {Json} b */
export const isEqual = (a, b) =>
  a === b || (a !== undefined && b !== undefined && stringify(a, true) === stringify(b, true));

/** Orders numbers before strings, and both before the rest. @param {Json} a @param {Json} b */
export function compare(a, b) {
  /** @param {Json} value */
  const rank = (value) => (isNumber(value) ? 0 : typeof value === 'string' ? 1 : 2);
  return rank(a) - rank(b) || (isObject(a) || isObject(b) ? 0 : a < b ? -1 : a > b ? 1 : 0);
}

/** @param {string} type @param {string} id @param {Json} command */
export async function checksum(type, id, command) {
  const bytes = new TextEncoder().encode(canonical(stringify([type, id, command])));
  return new DataView(await crypto.subtle.digest('SHA-256', bytes)).getBigUint64(0).toString(16).padStart(16, '0');
}
