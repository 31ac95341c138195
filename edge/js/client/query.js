/** @import { Json, Query, View } from './types.js' */
import { demand, demandNoMore } from './errors.js';
import { compare, isEqual, isNumber, isObject, own, plain } from './json.js';

/** @param {Json} state @param {string} path */
const valueAt = (state, path) => path.split('.').reduce(own, state) ?? null;

/** @param {Json} a @param {Json} b */
const isLess = (a, b) => (isNumber(a) ? isNumber(b) : typeof a === typeof b) && a < b;

/** @type {Record<string, (value: Json, operand: Json) => boolean>} */
const OPERATORS = {
  gt: (value, bound) => isLess(bound, value),
  gte: (value, bound) => isLess(bound, value) || isEqual(value, bound),
  lt: (value, bound) => isLess(value, bound),
  lte: (value, bound) => isLess(value, bound) || isEqual(value, bound),
  ne: (value, others) => !isAmong(value, others),
};

/** @param {Json} value @param {Json} wanted one value, or a list of them */
const isAmong = (value, wanted) => [wanted].flat().some((it) => isEqual(it, value));

/** @param {Json} state @param {Query['where']} where */
export const matches = (state, where = {}) =>
  Object.entries(where).every(([path, wanted]) => {
    const value = valueAt(state, path);
    return isObject(wanted)
      ? Object.entries(wanted).every(([name, operand]) => operand === undefined || OPERATORS[name]?.(value, operand))
      : isAmong(value, wanted);
  });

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

/** Filters and sorts views, without deleted documents. @param {View[]} views @param {Query} query */
export function select(views, query) {
  const { type: _, prefix = '', where, orderBy, descending, locale, offset = 0, limit = Infinity, ...others } = query;
  demandNoMore(others);
  demand(offset >= 0 && limit >= 0, 'offset and limit must be >= 0');
  const conditions = mapValues(where ?? {}, conditionOf);
  const collator = locale && new Intl.Collator(locale);
  /** @param {Json} a @param {Json} b */
  const order = (a, b) =>
    collator && typeof a === 'string' && typeof b === 'string' ? collator.compare(a, b) : compare(a, b);
  return views
    .filter((view) => view.id.startsWith(prefix) && view.value?.deleted !== true && matches(view.value, conditions))
    .map((view) => ({ view, rank: orderBy ? valueAt(view.value, orderBy) : 0 }))
    .sort(
      (a, b) =>
        Number(a.rank === null) - Number(b.rank === null) ||
        (order(a.rank, b.rank) || compare(a.view.id, b.view.id)) * (descending ? -1 : 1),
    )
    .slice(offset, offset + limit)
    .map(({ view }) => view);
}
