/** @import { JsonObject } from '../client/types.js' */
import assert from 'node:assert/strict';
import { Indexes } from '../client/indexes.js';
import { planOf } from '../client/query.js';
import { Table } from '../client/table.js';

/** Runs a vector of `queries.json` with a scan, and with indexes on the paths that it uses. @param {JsonObject} vector */
export function checkQueryVector({ rows, query, ids, count }) {
  /** @param {string} id */
  const rowOf = (id) => ({ type: 'row', id, value: rows[id], pending: 0, seen: '', isLoaded: true });
  const plan = planOf({ type: 'row', ...query, after: query.after && rowOf(query.after) });
  const filtered = Object.keys(plan.conditions).map((path) => (plan.conditions[path]?.contains ? `${path}[]` : path));
  const sorted = plan.keys.map(({ path }) => path);
  for (const paths of [undefined, filtered, sorted, [...new Set([...filtered, ...sorted])]]) {
    const table = new Table(rowOf, paths && new Indexes([paths]));
    table.stale = new Set(Object.keys(rows));
    assert.deepEqual([table.query(plan).map(({ id }) => id), table.count(plan)], [ids, count], `index ${paths}`);
  }
}
