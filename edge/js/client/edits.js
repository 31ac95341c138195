/** @import { Edit, Json } from './types.js' */
import { add, isEqual, isNumber, isObject, own, stringify, withField } from './json.js';

/** @param {Json} a @param {Json} b */
const isSameElement = (a, b) => (own(a, 'id') !== undefined ? isEqual(a.id, own(b, 'id')) : isEqual(a, b));

/** Returns the fields after an edit by path. @param {Json} fields @param {Edit} edit */
export function edited(fields, { op, path, value }) {
  const names = Array.isArray(path) ? path : path.split('.');
  if (!names.length || names.length > 32) throw new TypeError('a path has 1 to 32 field names');
  if (op !== 'unset' && value === undefined) throw new TypeError(`${op} needs a value`);
  /** @param {Json} old @param {number} depth @returns {Json} */
  const descend = (old, depth) => {
    /** @param {(value: Json) => boolean} test @param {string} kind */
    const expect = (test, kind) => {
      if (old === undefined || old === null || test(old)) return old;
      throw new TypeError(`cannot ${op} '${names.join('.')}': '${names.slice(0, depth).join('.')}' is no ${kind}`);
    };
    const name = names[depth];
    if (name !== undefined) {
      const inner = descend(own(expect(isObject, 'object'), name), depth + 1);
      return inner === undefined && !old ? old : withField(old, name, inner);
    }
    if (op === 'set' || op === 'unset') return value;
    if (op === 'increment' && isNumber(value)) return add(expect(isNumber, 'number') ?? 0, value);
    if (op !== 'push' && op !== 'pull')
      throw new TypeError('an edit is set, unset, increment by a number, push or pull');
    /** @type {Json[]} */
    const array = expect(Array.isArray, 'array') ?? [];
    const others = array.filter((element) => !isSameElement(element, value));
    if (op === 'pull') return old && others;
    return others.length === array.length
      ? [...array, value]
      : array.map((it) => (isSameElement(it, value) ? value : it));
  };
  return descend(fields, 0);
}

/** Finds edits that turn one version into another. @param {Json} before @param {Json} after @param {string[]} names @returns {Edit[]} */
export function between(before, after, names = []) {
  if (isEqual(before, after)) return [];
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
  const isShort = edits.map((edit) => stringify(edit)).join('').length < 0.8 * stringify(whole[0]).length;
  return isShort &&
    isEqual(edits.reduce((it, edit) => edited(it, { ...edit, path: 'array' }), { array: before }).array, after)
    ? edits
    : whole;
}
