/** @import { Json, JsonObject } from './types.js' */
import { failure } from './errors.js';
import { WEB } from './platform.js';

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
    if (Object.keys(object).length < items.length) throw new SyntaxError('duplicate field');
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

/** Writes JSON, and refuses values that it cannot hold or that nodes cannot read. @param {Json} value @returns {string} */
export function stringify(value, isCanonical = false, depth = 0, path = '') {
  /** @param {Json} inner @param {string | number} name */
  const write = (inner, name) => stringify(inner, isCanonical, depth + 1, path ? `${path}.${name}` : `${name}`);
  /** @param {string} reason @returns {never} */
  const refuse = (reason) => {
    throw failure('invalid-value', path ? `${path.slice(0, 100)}: ${reason}` : reason, TypeError);
  };
  if (depth > 72) refuse('a value is circular or nested too deeply');
  if (typeof value === 'bigint' || Number.isFinite(value) || value instanceof Digits) {
    if (typeof value === 'bigint' && String(value).length > 1000) refuse('a number has more than 1,000 digits');
    return isCanonical ? decimal(value).join('e').replace(/e0$/, '') : String(value);
  }
  if (typeof value === 'string' && /\p{Cs}/u.test(value)) refuse('unpaired surrogate');
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${Array.from(value, write)}]`;
  if (value instanceof Date && !value.toJSON()) refuse('invalid Date');
  if (typeof value?.toJSON === 'function') return stringify(value.toJSON(), isCanonical, depth + 1, path);
  if (!isObject(value) || Symbol.toStringTag in value || value instanceof RegExp || value instanceof Error) {
    refuse(`${Object(value) === value ? value.constructor?.name : String(value)} is not a JSON value`);
  }
  const names = Object.keys(value).filter((name) => value[name] !== undefined);
  if (names.some((name) => name.length > 16_000)) refuse('a field name has more than 16,000 characters');
  if (isCanonical) names.sort();
  return `{${names.map((name) => `${write(name, name)}:${write(value[name], name)}`)}}`;
}

/** Copies a caller's value as it will be stored and sent. @param {Json} value */
export const plain = (value, depth = 0) => parse(stringify(value, false, depth));

/** @param {string} text */
export const utf8 = (text) => new TextEncoder().encode(text);

class Digits extends String {}

/** @param {string} text */
export const canonical = (text) =>
  stringify(
    parse(text, (digits) => new Digits(digits)),
    true,
  );

/** @param {Json} a @param {Json} b @returns {boolean} */
export function isEqual(a, b) {
  if (isNumber(a) && isNumber(b)) return a <= b && a >= b;
  if (a === b || Object(a) !== a || Object(b) !== b || Array.isArray(a) !== Array.isArray(b)) return a === b;
  if (Array.isArray(a)) return a.length === b.length && a.every((element, index) => isEqual(element, b[index]));
  return Object.keys({ ...a, ...b }).every((name) => isEqual(own(a, name), own(b, name)));
}

/** Orders numbers before strings, and both before the rest. @param {Json} a @param {Json} b */
export function compare(a, b) {
  /** @param {Json} value */
  const rank = (value) => (isNumber(value) ? 0 : typeof value === 'string' ? 1 : 2);
  return rank(a) - rank(b) || (isObject(a) || isObject(b) ? 0 : a < b ? -1 : a > b ? 1 : 0);
}

/** @param {Uint8Array} bytes */
export const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

/** Returns SHA-256 in hexadecimal digits. @param {Uint8Array<ArrayBuffer>} bytes */
export const sha256 = async (bytes, platform = WEB) => hex(await platform.sha256(bytes));

/** @param {string} type @param {string} id @param {Json} command */
export const checksum = async (type, id, command, platform = WEB) =>
  (await sha256(utf8(canonical(stringify([type, id, command]))), platform)).slice(0, 16);
