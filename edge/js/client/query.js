/** @import { Json, Query, View } from './types.js' */
import { compare, isEqual, isNumber, isObject, own } from './json.js';

/** @param {Json} state @param {string} path */
const valueAt = (state, path) => path.split('.').reduce(own, state) ?? null;

/** @param {Json} a @param {Json} b */
const isLess = (a, b) =>
  a === undefined || b === undefined || ((isNumber(a) ? isNumber(b) : typeof a === typeof b) && a < b);

/** @param {Json} state @param {Query['where']} where */
export const matches = (state, where = {}) =>
  Object.entries(where).every(([path, wanted]) => {
    const value = valueAt(state, path);
    const range = /** @type {Json} */ (wanted);
    return isObject(range)
      ? isLess(range.gt, value) && isLess(value, range.lt)
      : [wanted].flat().some((it) => isEqual(it, value));
  });

/** Filters and sorts views, without deleted documents. @param {View[]} views @param {Query} query */
export function select(views, { prefix = '', where, orderBy, descending, limit }) {
  return views
    .filter((view) => view.id.startsWith(prefix) && view.value?.deleted !== true && matches(view.value, where))
    .map((view) => ({ view, rank: orderBy ? valueAt(view.value, orderBy) : 0 }))
    .sort((a, b) => (compare(a.rank, b.rank) || compare(a.view.id, b.view.id)) * (descending ? -1 : 1))
    .slice(0, limit)
    .map(({ view }) => view);
}
