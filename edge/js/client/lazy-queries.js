// Queries over a lazy type: resident entities come from the mirror, with their pending writes, and all others from disk.
/** @import { Reader } from './lazy-reader.js' */
/** @import { Mirror } from './mirror.js' */
/** @import { Plan } from './query.js' */
/** @import { Confirmed, View } from './types.js' */
/** @typedef {{ ids: Set<string>, rows: View[] }} Residents their ids, and those of their rows that match */
import { routeOf, scanOf, visitorOf } from './index-routes.js';
import { frozen } from './json.js';
import { isRow } from './mirror.js';
import { select } from './query.js';

/** Returns the row of a stored state, if queries see it. @param {Mirror} mirror @param {Confirmed | null} [known] */
export function rowOf(mirror, known) {
  const view = known && mirror.confirmedView(known, known);
  return view && isRow(view, known) ? view : undefined;
}

/** @param {Mirror} mirror @param {Reader} reader @param {Plan} plan @param {Set<string>} skipped @param {(row: View) => void} take */
async function readMatches(mirror, reader, plan, skipped, take) {
  const route = routeOf(plan, reader.indexes) ?? scanOf(plan);
  // The range may start with the row before the page, the row after it ends the walk, and residents are skipped.
  const expected = plan.end + 2 + Math.min(skipped.size, 8);
  for (const walk of route.walks) {
    const visit = visitorOf(plan, route.depth, take);
    for (const range of walk) {
      await reader.walk(route, range, expected, (key, known) =>
        visit(key, skipped.has(known.id) ? undefined : rowOf(mirror, known)),
      );
    }
  }
}

/** Returns the first `plan.end` rows. @param {Mirror} mirror @param {Reader} reader @param {Plan} plan @param {Residents} residents */
export async function findRows(mirror, reader, plan, residents) {
  let rows = [...residents.rows];
  await readMatches(mirror, reader, plan, residents.ids, (row) => {
    if (rows.push(row) > 2 * plan.end) rows = select(rows, plan);
  });
  return select(rows, plan).map(frozen);
}

/** @param {Mirror} mirror @param {Reader} reader @param {Plan} plan @param {Residents} residents */
export async function countRows(mirror, reader, plan, { ids, rows }) {
  const route = routeOf(plan, reader.indexes);
  let count = rows.length;
  if (!route?.isExact) {
    await readMatches(mirror, reader, { ...plan, end: Infinity }, ids, () => count++);
    return count;
  }
  for (const range of route.walks.flat()) count += await reader.count(route, range);
  const stored = await Promise.all([...ids].map((id) => reader.get(id)));
  return count - stored.flatMap((known) => rowOf(mirror, known) ?? []).filter(plan.test).length;
}
