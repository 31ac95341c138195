/** @import { Json, Query, View } from './types.js' */
/** @typedef {ReturnType<typeof planOf>} Plan */
/** @typedef {Pick<View, 'id' | 'value'>} Position */
import { demand, demandNoMore } from './errors.js';
import { isEqual, isNumber, isObject, own, plain } from './json.js';

/** Returns a function that reads a path. A missing value is null. @param {string} path */
export function readerOf(path) {
  const names = path.split('.');
  return (/** @type {Json} */ state) => {
    for (const name of names) state = own(state, name);
    return state ?? null;
  };
}

/** @param {Json} value */
const kindOf = (value) =>
  isNumber(value) ? 0 : typeof value === 'string' ? 1 : typeof value === 'boolean' ? 2 : Array.isArray(value) ? 3 : 4;

/** @param {Json} a @param {Json} b */
const isLess = (a, b) => kindOf(a) === kindOf(b) && kindOf(a) < 3 && a < b;

/** Empties objects, since a field named `toString` would make `<` throw. @param {Json} value @returns {Json} */
const sortable = (value) => (Array.isArray(value) ? value.map(sortable) : isObject(value) ? {} : value);

/** Orders numbers, strings, booleans, arrays by their text, and objects, which tie. @param {Json} a @param {Json} b */
const compareValues = (a, b) =>
  kindOf(a) - kindOf(b) || (sortable(a) < sortable(b) ? -1 : +(sortable(a) > sortable(b)));

/** @param {Json} value @param {Json} wanted one value, or a list of them */
const isAmong = (value, wanted) =>
  Array.isArray(wanted) ? wanted.some((it) => isEqual(it, value)) : isEqual(wanted, value);

/** @type {Record<string, (value: Json, operand: Json) => boolean>} */
const OPERATORS = {
  gt: (value, bound) => isLess(bound, value),
  gte: (value, bound) => isLess(bound, value) || isEqual(value, bound),
  lt: (value, bound) => isLess(value, bound),
  lte: (value, bound) => isLess(value, bound) || isEqual(value, bound),
  ne: (value, others) => !isAmong(value, others),
  contains: (value, element) => Array.isArray(value) && isAmong(element, value),
};

/** @param {Query['where']} where @returns {(state: Json) => boolean} */
function testOf(where = {}) {
  const tests = Object.entries(where).flatMap(([path, wanted]) => {
    const read = readerOf(path);
    if (!isObject(wanted)) return (/** @type {Json} */ state) => isAmong(read(state), wanted);
    return Object.entries(wanted).map(
      ([name, operand]) =>
        (/** @type {Json} */ state) =>
          operand === undefined || OPERATORS[name]?.(read(state), operand),
    );
  });
  return (state) => tests.every((test) => test(state));
}

/** @param {Json} state @param {Query['where']} where */
export const matches = (state, where) => testOf(where)(state);

/** Turns a date into the string that a write makes of it, and refuses what no state can hold. @param {Json} value */
const operandOf = (value) => (Object(value) === value ? plain(value) : value);

/** @param {Json} wanted a value, a list of values, or operators with their operands */
function conditionOf(wanted) {
  if (wanted?.constructor !== Object) return operandOf(wanted);
  for (const name in wanted)
    demand(own(OPERATORS, name), `operator '${name}' must be one of ${Object.keys(OPERATORS)}`);
  return mapValues(wanted, operandOf);
}

/** @param {object} object @param {(value: Json) => Json} change */
const mapValues = (object, change) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value)]));

/** Checks a query, and compiles its conditions and its order. @param {Query} query */
export function planOf(query) {
  const { type, prefix = '', where, orderBy, descending, locale, after, ...page } = query;
  const { offset = 0, limit = Infinity, ...others } = page;
  demandNoMore(others);
  demand(offset >= 0 && limit >= 0, 'offset and limit must be >= 0');
  demand(!after || (typeof after.id === 'string' && after.value), "'after' must be a row of a query result");
  const conditions = mapValues(where ?? {}, conditionOf);
  const isMatch = testOf(conditions);
  const collator = locale && new Intl.Collator(locale);
  const idSign = descending ? -1 : 1;
  const keys = [orderBy || []].flat().map((key) => {
    const { path, descending: isReversed, ...unknown } = typeof key === 'string' ? { path: key } : { ...key };
    demandNoMore(unknown);
    demand(typeof path === 'string', 'a sort key must be a path or { path, descending }');
    return { path, read: readerOf(path), sign: isReversed ? -idSign : idSign };
  });
  /** Reads a row's sort keys once, as sorting compares them many times. @param {Position} row */
  const rank = (row) => ({ row, values: keys.map(({ read }) => read(row.value)) });
  /** @param {ReturnType<typeof rank>} first @param {ReturnType<typeof rank>} second */
  const compare = (first, second) => {
    let at = 0;
    for (const { sign } of keys) {
      const a = first.values[at];
      const b = second.values[at++];
      const isText = collator && typeof a === 'string' && typeof b === 'string';
      const result = +(a === null) - +(b === null) || sign * (isText ? collator.compare(a, b) : compareValues(a, b));
      if (result) return result;
    }
    return idSign * compareValues(first.row.id, second.row.id);
  };
  /** @param {Position} a @param {Position} b */
  const order = (a, b) => compare(rank(a), rank(b));
  return {
    type,
    prefix,
    conditions,
    keys,
    idSign,
    locale,
    after,
    offset,
    /** The number of rows up to the end of the page, including those before the offset. */
    end: Math.floor(offset + limit),
    /** Equal for equal queries. JSON alone would confuse `undefined`, `Infinity` and null. */
    key: JSON.stringify(query, (_, value) => (typeof value === 'object' ? value : typeof value + value)),
    rank,
    compare,
    order,
    test: (/** @type {View} */ view) =>
      view.id.startsWith(prefix) && isMatch(view.value) && (!after || order(view, after) > 0),
  };
}

/** Returns the first `end` views that match, in order. @param {Iterable<View>} views @param {Plan} plan */
export function select(views, { test, rank, compare, end }) {
  /** @type {ReturnType<typeof rank>[]} */
  let best = [];
  let last;
  for (const view of views) {
    const ranked = test(view) && rank(view);
    if (!ranked || (last && compare(ranked, last) > 0) || best.push(ranked) <= 2 * end) continue;
    best = best.sort(compare).slice(0, end);
    last = best.at(-1);
  }
  return best
    .sort(compare)
    .slice(0, end)
    .map(({ row }) => /** @type {View} */ (row));
}

/** Tells whether a subscription delivers every entity that a query can match. @param {Query} filter @param {Plan} plan */
export const includes = ({ type, prefix = '', where = {} }, plan) =>
  type === plan.type &&
  plan.prefix.startsWith(prefix) &&
  Object.entries(where).every(([path, allowed]) => [plan.conditions[path]].flat().every((it) => isAmong(it, allowed)));

/** Returns the number of leading elements of a sorted array that pass a test. @template T @param {T[]} sorted @param {(element: T) => boolean} isBefore */
export function bisect(sorted, isBefore) {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if (isBefore(/** @type {T} */ (sorted[middle]))) low = middle + 1;
    else high = middle;
  }
  return low;
}
