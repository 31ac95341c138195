// In-memory indexes. The client loads this module only with the option `indexes`.
/** @import { Key } from './index-keys.js' */
/** @import { Range } from './index-routes.js' */
/** @import { Mirror } from './mirror.js' */
/** @import { Plan } from './query.js' */
/** @import { Changes } from './table.js' */
/** @import { Options, View } from './types.js' */
/** @typedef {{ key: Key, row: View }} Entry */
import { demand } from './errors.js';
import { compareKeys, isEach, keysBy } from './index-keys.js';
import { routeOf, visitorOf } from './index-routes.js';
import { bisect } from './query.js';
import { MANY_CHANGES } from './table.js';

/** Checks the option `indexes`, and makes a mirror use it. @param {Mirror} mirror @param {Options['indexes']} indexes */
export function addIndexes(mirror, indexes = {}) {
  for (const [type, definitions] of Object.entries(indexes)) {
    mirror.model(type);
    /** @param {readonly string[]} paths */
    const isIndex = (paths) =>
      Array.isArray(paths) &&
      paths.length > 0 &&
      paths.every((path) => path && typeof path === 'string') &&
      paths.filter(isEach).length <= 1;
    demand(
      Array.isArray(definitions) && definitions.every(isIndex),
      `indexes.${type} must be a list of indexes, each a list of paths of which at most one ends with []`,
    );
    mirror.indexes.set(type, new Indexes(definitions.map((paths) => [...paths])));
  }
}

/** Returns the positions of the entries in a range. @param {Entry[]} entries @param {Range} range */
const spanOf = (entries, { lower, upper }) => ({
  from: bisect(entries, ({ key }) => compareKeys(key, lower) < 0),
  to: bisect(entries, ({ key }) => compareKeys(key, upper) <= 0),
});

/** The indexes of one type. Each is a sorted array that is built when a query first uses it. */
export class Indexes {
  /** @type {Map<number, { keysOf(row: View): Key[], entries: Entry[] }>} */
  #built = new Map();

  /** @param {string[][]} definitions the paths of each index */
  constructor(definitions) {
    this.definitions = definitions;
  }

  /** Returns the same indexes without rows. They grow with each update, and do not wait for a query. */
  emptyCopy() {
    const copy = new Indexes(this.definitions);
    for (const index of this.definitions.keys()) copy.#entriesOf(index, new Map());
    return copy;
  }

  /** @param {Map<string, View>} rows @param {Changes} changes */
  update(rows, changes) {
    if (changes.size > MANY_CHANGES) this.#built.clear();
    for (const { keysOf, entries } of this.#built.values()) {
      /** @param {Key} key */
      const positionOf = (key) => bisect(entries, (it) => compareKeys(it.key, key) < 0);
      for (const [id, old] of changes) {
        const row = rows.get(id);
        if (old) for (const key of keysOf(old)) entries.splice(positionOf(key), 1);
        if (row) for (const key of keysOf(row)) entries.splice(positionOf(key), 0, { key, row });
      }
    }
  }

  /** Returns enough matches to contain the result of a query, or nothing if no index helps. @param {Map<string, View>} rows @param {Plan} plan */
  matches(rows, plan) {
    const route = routeOf(plan, this.definitions);
    if (!route) return undefined;
    const entries = this.#entriesOf(route.index, rows);
    const step = route.isReversed ? -1 : 1;
    /** @type {View[]} */
    const found = [];
    for (const walk of route.walks) {
      const visit = visitorOf(plan, route.depth, (row) => found.push(row));
      for (const range of walk) {
        const { from, to } = spanOf(entries, range);
        for (let at = step > 0 ? from : to - 1; at >= from && at < to; at += step) {
          const { key, row } = /** @type {Entry} */ (entries[at]);
          if (!visit(key, row)) break;
        }
      }
    }
    return found;
  }

  /** Counts the matches of a query, or returns nothing if no index helps. @param {Map<string, View>} rows @param {Plan} plan */
  count(rows, plan) {
    const route = routeOf(plan, this.definitions);
    if (!route?.isExact) return this.matches(rows, { ...plan, end: Infinity })?.length;
    const entries = this.#entriesOf(route.index, rows);
    const spans = route.walks.flat().map((range) => spanOf(entries, range));
    return spans.reduce((sum, { from, to }) => sum + to - from, 0);
  }

  /** @param {number} index @param {Map<string, View>} rows */
  #entriesOf(index, rows) {
    const built = this.#built.get(index);
    if (built) return built.entries;
    const keysOf = keysBy(this.definitions[index] ?? []);
    /** @type {Entry[]} */
    const entries = [];
    for (const row of rows.values()) for (const key of keysOf(row)) entries.push({ key, row });
    entries.sort((a, b) => compareKeys(a.key, b.key));
    this.#built.set(index, { keysOf, entries });
    return entries;
  }
}
