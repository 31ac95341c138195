// The fields of documents and of their events, without the envelopes that the API puts around them.

import { shortened } from './format.js';
import { alignFields, isObject } from './json.js';
import { tenureOf } from './states.js';

const UPDATES = ['patched', 'replaced', 'written', 'edited'];
/** The API sorts fields by name, but these usually identify a document. */
const LEADING = ['title', 'name', 'state', 'status'];

/** @param {string} name */
export const rankOf = (name) => (LEADING.includes(name) ? LEADING.indexOf(name) : LEADING.length);

/** @param {Record<string, unknown>} fields */
const ranked = (fields) => Object.fromEntries(Object.entries(fields).toSorted(([a], [b]) => rankOf(a) - rankOf(b)));

/**
 * @param {unknown} state
 * @returns {state is {fields: Record<string, unknown>, deleted: boolean}}
 */
const isDocument = (state) =>
  isObject(state) && isObject(state.fields) && typeof state.deleted === 'boolean' && Object.keys(state).length === 2;

/** @param {unknown} state */
export const isDeleted = (state) => isDocument(state) && state.deleted;

/**
 * Returns the fields of a document, and any other state as it is.
 * @type {(state: unknown) => unknown}
 */
export const contentOf = (state) => (isDocument(state) ? ranked(state.fields) : state);

/** @type {(edit: Record<string, unknown>) => [string, unknown]} */
function entryOf({ op, path, value = null }) {
  const name = [path].flat().join('.');
  return [op === 'set' || op === 'unset' ? name : `${name} (${op})`, value];
}

/**
 * Returns what a document's event writes, by field, with null for a removal; undefined for any other event.
 * @type {(payload: unknown) => Record<string, unknown> | undefined}
 */
export function changesOf(payload) {
  if (!isObject(payload) || typeof payload.creates !== 'boolean') return undefined;
  if (!UPDATES.some((kind) => kind === payload.event)) return undefined;
  if (isObject(payload.fields)) return ranked(payload.fields);
  if (!Array.isArray(payload.edits)) return undefined;
  /** @type {Map<string, unknown[]>} */
  const values = new Map();
  for (const [name, value] of payload.edits.filter(isObject).map(entryOf)) {
    const earlier = values.get(name);
    if (earlier) earlier.push(value);
    else values.set(name, [value]);
  }
  return Object.fromEntries([...values].map(([name, all]) => [name, all.length === 1 ? all[0] : all]));
}

/**
 * Returns the write that a decision about a document has chosen, and any other event as it is.
 * @type {(payload: unknown) => unknown}
 */
export const writeOf = (payload) =>
  isObject(payload) && payload.event === 'decided' && isObject(payload.outcome) ? payload.outcome : payload;

/**
 * Sums up what a decision has chosen. Its other fields name the conflict, and mean little in a line.
 * @param {Record<string, unknown>} decision
 */
function choiceOf({ conflict, sides, outcome, ...others }) {
  const chosen = isObject(outcome)
    ? outcome
    : Object.fromEntries(Object.entries(others).filter(([, it]) => it !== null));
  const [kind, values] = summaryOf({ event: chosen });
  return values || (isObject(outcome) ? kind : 'to keep the state');
}

/**
 * Returns JSON for reading: a string loses its quotes.
 * @type {(json: string) => string}
 */
export const unquoted = (json) => (json.startsWith('"') ? JSON.parse(json) : json);

/**
 * Tells whether a value means nothing without the name of its field.
 * @param {string} json
 */
export const needsName = (json) => ['true', 'false', 'null', '""'].includes(json);

/**
 * Sums an event up as its kind and its values, such as "added" and "tea, 2".
 * @type {(event: {event: unknown}) => [string, string]}
 */
export function summaryOf({ event: payload }) {
  const { event: kind, ...rest } = isObject(payload) ? payload : {};
  const isNamed = typeof kind === 'string';
  if (kind === 'decided') return [kind, choiceOf(rest)];
  if (kind === 'granted' && rest.owner && typeof rest.expiresAt === 'number')
    return [kind, shortened(`to ${tenureOf(rest)}`, 100)];
  if (kind === 'deleted' && Object.keys(rest).join() === 'at') return [kind, ''];
  const changes = changesOf(payload);
  const values = alignFields([changes ?? (isNamed ? rest : payload)])
    .filter(({ texts }) => texts[0] !== '{}' && texts[0] !== '[]')
    .map(({ path, texts: [text = ''] }) => {
      const hasName = path.length > (changes || needsName(text) ? 0 : 1);
      return (hasName ? `${path.at(-1)}: ` : '') + unquoted(text);
    });
  return [isNamed ? kind : 'event', shortened(values.join(', '), 100)];
}
