/** @import { Indexes } from './indexes.js' */
/** @import { Plan } from './query.js' */
/** @import { View } from './types.js' */
/** @typedef {Map<string, View | undefined>} Changes the previous row of each id that changed */
import { bisect, select } from './query.js';

/** Above this number of changed rows, sorting again is cheaper than inserting each. */
export const MANY_CHANGES = 2000;

/** The rows of one entity type and the results of its watched queries. Only changed rows are looked at. */
export class Table {
  /** @type {Map<string, View>} current after `refresh` */
  rows = new Map();
  /** @type {Set<string>} the ids that may have changed since then */
  stale = new Set();
  /** @type {Set<(changes: Changes) => void>} */
  followers = new Set();
  /** @type {Map<string, { plan: Plan, rows: View[], watchers: number }>} */
  #results = new Map();
  #rowOf;
  #indexes;

  /** @param {(id: string) => View | undefined} rowOf @param {Indexes} [indexes] */
  constructor(rowOf, indexes) {
    this.#rowOf = rowOf;
    this.#indexes = indexes;
  }

  refresh() {
    /** @type {Changes} */
    const changes = new Map();
    for (const id of this.stale) {
      const old = this.rows.get(id);
      const row = this.#rowOf(id);
      if (row !== old) changes.set(id, old);
      row ? this.rows.set(id, row) : this.rows.delete(id);
    }
    this.stale.clear();
    if (!changes.size) return;
    this.#indexes?.update(this.rows, changes);
    for (const result of this.#results.values()) result.rows = this.#updated(result, changes);
    for (const follow of this.followers) follow(changes);
  }

  /** @param {{ plan: Plan, rows: View[] }} result @param {Changes} changes */
  #updated({ plan, rows }, changes) {
    if (changes.size > MANY_CHANGES) return this.#run(plan);
    // Nothing is known about the rows beyond the last one of a full page.
    const last = rows[plan.end - 1];
    const kept = rows.filter(({ id }) => !changes.has(id));
    for (const id of changes.keys()) {
      const row = this.rows.get(id);
      if (!row || !plan.test(row) || (last && plan.order(row, last) > 0)) continue;
      const position = bisect(kept, (it) => plan.order(it, row) < 0);
      kept.splice(position, 0, row);
    }
    return last && kept.length < plan.end ? this.#run(plan) : kept.slice(0, plan.end);
  }

  /** @param {Plan} plan */
  #run(plan) {
    return select(this.#indexes?.matches(this.rows, plan) ?? this.rows.values(), plan);
  }

  /** Returns the result of a query in a new array. @param {Plan} plan */
  query(plan) {
    this.refresh();
    return (this.#results.get(plan.key)?.rows ?? this.#run(plan)).slice(plan.offset);
  }

  /** @param {Plan} plan */
  count(plan) {
    this.refresh();
    return this.#indexes?.count(this.rows, plan) ?? [...this.rows.values()].filter(plan.test).length;
  }

  /** Maintains the result of a query until the returned function is called, once. @param {Plan} plan */
  hold(plan) {
    this.refresh();
    const result = this.#results.get(plan.key) ?? { plan, rows: this.#run(plan), watchers: 0 };
    this.#results.set(plan.key, result);
    result.watchers++;
    return () => --result.watchers || this.#results.delete(plan.key);
  }
}
