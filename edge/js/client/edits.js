/** @import { Edit, Json } from './types.js' */
import { add, isEqual, isNumber, isObject, own, plain, withField } from './json.js';

/** The most pulls and pushes for one array: each costs a pass over it, at every replica. */
const MAX_ARRAY_EDITS = 1000;

/** @param {Json} a @param {Json} b */
const isSameElement = (a, b) => (own(a, 'id') !== undefined ? isEqual(a.id, own(b, 'id')) : isEqual(a, b));

/** @param {Json} value @returns {number} */
const depthOf = (value) =>
  Object(value) === value ? Object.values(value).reduce((most, inner) => Math.max(most, 1 + depthOf(inner)), 0) : 0;

/** Returns the fields after an edit by path. @param {Json} fields @param {Edit} edit */
export function edited(fields, { op, path, value }) {
  const names = Array.isArray(path) ? path : path.split('.');
  if (!names.length || names.length > 32 || (names !== path && names.includes('')))
    throw new TypeError('a path must have 1 to 32 field names, such as a.b.c');
  if (names.length + depthOf(value) > 48) throw new TypeError('a path and its value must have at most 48 levels');
  if (op !== 'unset' && value === undefined) throw new TypeError(`${op} needs a value`);
  /** @param {Json} old @param {number} depth @returns {Json} */
  const descend = (old, depth) => {
    /** @param {(value: Json) => boolean} test @param {string} kind */
    const expect = (test, kind) => {
      if (old === undefined || old === null || test(old)) return old;
      throw new TypeError(`cannot ${op} '${names.join('.')}': '${names.slice(0, depth).join('.')}' is not ${kind}`);
    };
    const name = names[depth];
    if (name !== undefined) {
      const inner = descend(own(expect(isObject, 'an object'), name), depth + 1);
      return inner === undefined && !old ? old : withField(old, name, inner);
    }
    if (op === 'set' || op === 'unset') return value;
    if (op === 'increment' && isNumber(value)) return add(expect(isNumber, 'a number') ?? 0, value);
    if (op !== 'push' && op !== 'pull')
      throw new TypeError('op must be set, unset, increment by a number, push or pull');
    /** @type {Json[]} */
    const array = expect(Array.isArray, 'an array') ?? [];
    const others = array.filter((element) => !isSameElement(element, value));
    if (op === 'pull') return old && others;
    return others.length === array.length
      ? [...array, value]
      : array.map((it) => (isSameElement(it, value) ? value : it));
  };
  return descend(fields, 0);
}

/** Returns the edits that a function makes to a copy of the fields. @param {(draft: Json) => void} change @param {Json} fields */
export function editsBy(change, fields) {
  const draft = structuredClone(fields);
  change(draft);
  return between(fields, plain(draft));
}

/**
 * Finds edits that turn one version into another. Arrays become pulls and pushes, which merge with concurrent ones,
 * if these give the same order. A missing field counts as an empty object or array.
 * @param {Json} before @param {Json} after @param {string[]} names @returns {Edit[]}
 */
export function between(before, after, names = []) {
  if (isEqual(before, after)) return [];
  if (before === undefined && Object(after) === after && Object.keys(after).length)
    return between(Array.isArray(after) ? [] : {}, after, names);
  if (isObject(before) && isObject(after) && names.length < 32) {
    return Object.keys({ ...before, ...after })
      .sort()
      .flatMap((name) => between(own(before, name), own(after, name), [...names, name]));
  }
  const path = names.every((name) => name && !name.includes('.')) ? names.join('.') : names;
  if (after === undefined) return [{ op: 'unset', path }];
  /** @param {Edit['op']} op @param {Json[]} values */
  const all = (op, values) => values.map((value) => ({ op, path, value }));
  const whole = all('set', [after]);
  if (!Array.isArray(before) || !Array.isArray(after)) return whole;
  const edits = [
    ...all(
      'pull',
      before.filter((old) => !after.some((now) => isSameElement(old, now))),
    ),
    ...all(
      'push',
      after.filter((now) => !before.some((old) => isEqual(old, now))),
    ),
  ];
  if (edits.length > MAX_ARRAY_EDITS) return whole;
  const { array } = edits.reduce((it, edit) => edited(it, { ...edit, path: 'array' }), { array: before });
  return isEqual(array, after) ? edits : whole;
}
