// Entities as the rows of a table: their columns, and the page that a filter leaves.

/** @import { Matches } from './types.js' */
import { contentOf, rankOf, unquoted } from './documents.js';
import { alignFields, isObject } from './json.js';

/**
 * Returns the top-level fields of a state.
 * @type {(state: unknown) => Map<string, unknown>}
 */
export function cellsOf(state) {
  const content = contentOf(state);
  return new Map(Object.entries(isObject(content) ? content : { value: content }));
}

/**
 * Returns the names of all fields: first those that identify an entity, then the common ones, with scalars first.
 * @type {(rows: Map<string, unknown>[]) => string[]}
 */
export function columnsOf(rows) {
  /** @type {Map<string, number>} */
  const weights = new Map();
  for (const [name, value] of rows.flatMap((row) => [...row]))
    weights.set(name, (weights.get(name) ?? 0) + (isObject(value) || Array.isArray(value) ? 1 : 2));
  return [...weights].toSorted(([a, x], [b, y]) => rankOf(a) - rankOf(b) || y - x).map(([name]) => name);
}

/** @type {(entity: Matches['entities'][number], words: string[]) => boolean} */
function hasWords({ id, state }, words) {
  if (words.length === 0) return true;
  const values = alignFields([contentOf(state)]).map(({ texts: [json = ''] }) => unquoted(json));
  const text = [id, ...values].join('\n').toLowerCase();
  return words.every((word) => text.includes(word));
}

/**
 * Returns the first entities whose id or values contain all words of the filter, and the id after which to continue.
 * @type {(page: Matches, filter: string, size: number) => Matches & {matches: number}}
 */
export function filtered(page, filter, size) {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const all = page.entities.filter((entity) => hasWords(entity, words));
  const entities = all.slice(0, size);
  const next = all.length > size ? (entities.at(-1)?.id ?? null) : page.next;
  return { ...page, entities, next, matches: all.length };
}
