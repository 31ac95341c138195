// JSON without rounding, and the comparison of values field by field.

export const hasExactNumbers = typeof JSON.rawJSON === 'function';

/**
 * Parses JSON. A number that JavaScript would print differently keeps its digits, and JSON.stringify writes them back.
 * @param {string} text
 */
export function parse(text) {
  return JSON.parse(text, (_key, value, context = { source: '' }) =>
    hasExactNumbers && typeof value === 'number' && String(value) !== context.source
      ? JSON.rawJSON(context.source)
      : value,
  );
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
export const isObject = (value) =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(hasExactNumbers && JSON.isRawJSON(value));

/**
 * Lines up the fields of several values: one row for each leaf, with its JSON in each value that has it.
 * @param {unknown[]} values
 * @param {string[]} path
 * @returns {{path: string[], texts: (string | undefined)[], differs: boolean}[]}
 */
export function alignFields(values, path = []) {
  const objects = values.filter(isObject);
  const names = new Set(objects.flatMap(Object.keys));
  const hasLeaf = values.some((value) => value !== undefined && !isObject(value));
  if (names.size > 0 && !hasLeaf) {
    return [...names].flatMap((name) =>
      alignFields(
        values.map((value) => (isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined)),
        [...path, name],
      ),
    );
  }
  const texts = values.map((value) => JSON.stringify(value));
  return [{ path, texts, differs: new Set(texts).size > 1 }];
}

/**
 * Tells for each value whether it is outside the one largest group of equal values.
 * @param {unknown[]} values
 */
export function outliers(values) {
  const rows = alignFields(values).filter((row) => row.differs);
  const sizes = values.map((_, a) => values.filter((_, b) => rows.every(({ texts }) => texts[a] === texts[b])).length);
  const largest = Math.max(...sizes);
  const isTie = sizes.filter((size) => size === largest).length > largest;
  return sizes.map((size) => isTie || size < largest);
}
