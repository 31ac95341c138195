// Turns the fields of the search form, which are also the parameters of its address, into an index query.

/** @import { Params } from './route.js' */

/** @param {number} column */
export const valueField = (column) => `v${column}`;

/** @type {(paths: string[]) => boolean} */
export const isText = (paths) => paths.some((path) => /^text\(.*\)$/.test(path));

/**
 * Returns the JSON of an input. A JSON number, boolean, null or quoted string keeps its text, so no digit is lost.
 * @param {string} text
 */
export function toJson(text) {
  try {
    const value = JSON.parse(text);
    if (value === null || typeof value !== 'object') return text.trim();
  } catch {
    // It is a string without quotes.
  }
  return JSON.stringify(text);
}

/**
 * Returns the first column without a value, which is the one that a range applies to.
 * @type {(paths: string[], fields: Params) => string | undefined}
 */
export const rangeColumn = (paths, fields) => paths.find((_, column) => !fields[valueField(column)]);

/**
 * Returns the conditions as query parameters, or the reason why the index cannot serve them.
 * @type {(paths: string[], fields: Params) => {conditions: Params, error?: string}}
 */
export function conditionsOf(paths, fields) {
  if (isText(paths)) return { conditions: { index: fields.index, search: fields.search, match: fields.match } };
  const values = paths.map((_, column) => fields[valueField(column)] ?? '');
  const given = values.filter(Boolean);
  const open = rangeColumn(paths, fields);
  const { index, from, to } = fields;
  const conditions = { index, equal: given.map(toJson).join(','), from: from && toJson(from), to: to && toJson(to) };
  if (values.slice(0, given.length).includes(''))
    return { conditions, error: `Enter a value for “${open}” too. An index is searched from its first column.` };
  if (open === undefined && (from || to))
    return { conditions, error: 'A range needs a column without a value. Clear the range or the last value.' };
  return { conditions };
}
