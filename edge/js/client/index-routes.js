// Chooses the index for a query and the ranges of it to read. The ranges may hold more than the result, so the
// query still tests and sorts each row.
/** @import { Key } from './index-keys.js' */
/** @import { Plan } from './query.js' */
/** @import { Json, View } from './types.js' */
/** @typedef {{ lower: Key, upper: Key }} Range both bounds are inclusive */
/**
 * @typedef {object} Route
 * @property {number} index the position of the index among those of its type, or -1 for a scan
 * @property {number} score
 * @property {Range[][]} walks for each combination of wanted values, its ranges in the order of the query
 * @property {boolean} isReversed
 * @property {number} depth the number of leading parts by which the keys of a walk are in the order of the query
 * @property {boolean} isExact true if all rows in the ranges match
 */
import { compareKeys, cut, distinct, isEach, isRounded, PARTS, partOf } from './index-keys.js';
import { isObject, own } from './json.js';

const MAX_WALKS = 100;
/** Sorts after any remainder of an id. */
const LAST_SUFFIX = '\uffff'.repeat(512);

/** Returns the values to which a query restricts a path of an index, if it lists them. @param {Plan} plan @param {string} path @returns {Json[] | undefined} */
function wantedAt({ conditions }, path) {
  const wanted = isEach(path) ? own(own(conditions, path.slice(0, -2)), 'contains') : own(conditions, path);
  if (wanted === undefined) return undefined;
  return isEach(path) ? [wanted] : isObject(wanted) ? undefined : [wanted].flat();
}

/** @param {Key} key @returns {Key} */
const endOf = (key) => [...key, PARTS.highest];

/** @param {Range} range @param {Partial<Range>} limits @returns {Range} */
const within = (range, { lower = range.lower, upper = range.upper }) => ({
  lower: compareKeys(lower, range.lower) > 0 ? lower : range.lower,
  upper: compareKeys(upper, range.upper) < 0 ? upper : range.upper,
});

/** Returns the keys that start with `head` and satisfy the bounds on the next path, or on the id. @param {Plan} plan @param {Key} head @param {string} [path] @returns {Range} */
function rangeOf({ conditions, prefix }, head, path) {
  if (path === undefined) return { lower: [...head, prefix], upper: [...head, prefix + LAST_SUFFIX] };
  const condition = own(conditions, path);
  const { gt, gte = gt, lt, lte = lt } = isObject(condition) ? condition : /** @type {Json} */ ({});
  return {
    lower: gte === undefined ? head : [...head, partOf(gte)],
    upper: endOf(lte === undefined ? head : [...head, partOf(lte)]),
  };
}

/** Returns the combinations of values that a query wants at the leading paths of an index. @param {Plan} plan @param {string[]} paths */
function headsOf(plan, paths) {
  /** @type {Key[]} */
  let heads = [[]];
  let length = 0;
  for (const path of paths) {
    const values = wantedAt(plan, path);
    if (!values || heads.length * values.length > MAX_WALKS) break;
    heads = heads.flatMap((head) => values.map((value) => [...head, partOf(value)]));
    length++;
  }
  return { heads: distinct(heads.map(cut)), fixed: paths.slice(0, length), rest: paths.slice(length) };
}

/** @param {Plan} plan @param {string[]} paths @param {number} index @returns {Route | undefined} */
function routeBy(plan, paths, index) {
  const { heads, fixed, rest } = headsOf(plan, paths);
  if (rest.some(isEach)) return undefined;
  const keys = plan.keys.filter(({ path }) => !fixed.includes(path));
  const sign = keys[0]?.sign ?? plan.idSign;
  // Read backwards, an index has missing values first. That is corrected for its first path only.
  const unserved = keys.findIndex((key, at) => plan.locale || key.path !== rest[at] || (at && key.sign + sign < 2));
  const served = unserved < 0 ? keys : keys.slice(0, unserved);
  const servesId = unserved < 0 && keys.length === rest.length && sign === plan.idSign;
  const isReversed = sign < 0 && (served.length > 0 || servesId);

  /** Returns the key at which the page starts, if the walk of `head` contains that position. @param {Key} head */
  const startOf = (head) => {
    const { after } = plan;
    if (!after || plan.locale || !(served.length || servesId)) return undefined;
    const isElsewhere = plan.keys.some(({ path, read }) => {
      const part = head[fixed.indexOf(path)];
      return part !== undefined && compareKeys([part], [partOf(read(after.value))]);
    });
    if (isElsewhere) return undefined;
    const key = cut([...head, ...served.map(({ read }) => partOf(read(after.value)))]);
    return servesId && !key.some(isRounded) ? [...key, after.id] : key;
  };

  /** @param {Key} head @returns {Range[]} */
  const walkOf = (head) => {
    if (head.some(isRounded)) return [{ lower: head, upper: endOf(head) }];
    const range = rangeOf(plan, head, rest[0]);
    const start = startOf(head);
    if (!isReversed) return [within(range, { lower: start })];
    const untilStart = { upper: start && endOf(start) };
    if (!served.length) return [within(range, untilStart)];
    const present = within(range, { upper: endOf([...head, PARTS.composite]) });
    const missing = within(range, { lower: [...head, PARTS.null] });
    return start?.[head.length] === PARTS.null ? [within(missing, untilStart)] : [within(present, untilStart), missing];
  };

  const { lower, upper } = rangeOf(plan, [], rest[0]);
  const isBounded = rest.length ? lower.length + upper.length > 1 : !!plan.prefix;
  const operators = Object.values(plan.conditions).flatMap((it) => (isObject(it) ? Object.keys(it) : 'equals'));
  return {
    index,
    score: 8 * fixed.length + 4 * +isBounded + 2 * +(served.length > 0) + +servesId,
    walks: heads.map((head) => walkOf(head).filter((range) => compareKeys(range.lower, range.upper) <= 0)),
    isReversed,
    depth: fixed.length + served.length + +servesId,
    isExact: operators.length === fixed.length && !plan.prefix && !plan.after && !heads.flat().some(isRounded),
  };
}

/** Returns the best way to answer a query from the indexes of its type, if any helps. @param {Plan} plan @param {string[][]} indexes */
export const routeOf = (plan, indexes) =>
  indexes
    .flatMap((paths, index) => routeBy(plan, paths, index) ?? [])
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)[0];

/** Returns the route through all rows of a type in the order of their ids. @param {Plan} plan */
export const scanOf = (plan) => /** @type {Route} */ (routeBy(plan, [], -1));

/**
 * Returns a visitor for one walk. It passes on the rows that match, and returns false once no later row can be in
 * the result.
 * @param {Plan} plan @param {number} depth @param {(row: View) => void} take
 * @returns {(key: Key, row: View | undefined) => boolean}
 */
export function visitorOf({ test, end }, depth, take) {
  let taken = 0;
  /** @type {Key | undefined} rows that tie with the last one on this key may still sort before it */
  let tie;
  return (key, row) => {
    if (taken >= end && (!tie || compareKeys(tie, cut(key.slice(0, depth))))) return false;
    if (!row || !test(row)) return true;
    take(row);
    if (++taken === end) tie = cut(key.slice(0, depth));
    return true;
  };
}
