// Random documents and queries, and a plain scan that shares no code with the client's queries.
/** @import { Json, JsonObject, Query } from '../client/types.js' */
/** @typedef {{ id: string, value: Json }} Row */

const LONG = 'x'.repeat(300);
const BIG = 2n ** 60n;
/** @type {Json[]} values of all kinds, among them some that the keys of an index cannot tell apart */
const SCALARS = [null, true, false, -1, 0, 1, 1.5, 2, BIG, BIG + 1n, '', 'a', 'B', 'ä', '1', `${LONG}a`, `${LONG}b`];
const STATES = ['open', 'done', 'late'];
const TAGS = ['red', 'green', 1];
const PATHS = ['fields.state', 'fields.a', 'fields.b'];

export const INDEXES = [
  ['fields.state', 'fields.a'],
  ['fields.a', 'fields.b'],
  ['fields.b'],
  ['fields.tags[]', 'fields.a'],
  ['fields.state'],
];

export class Dice {
  #seed;

  /** @param {number} seed */
  constructor(seed) {
    this.#seed = Math.imul(seed, 0x9e3779b1);
  }

  /** @param {number} bound */
  below(bound) {
    this.#seed = (Math.imul(this.#seed, 1664525) + 1013904223) >>> 0;
    return Math.floor((this.#seed / 2 ** 32) * bound);
  }

  /** @param {Json[]} choices @returns {Json} */
  any(choices) {
    return choices[this.below(choices.length)];
  }

  /** @template T @param {number} most @param {() => T} make */
  some(most, make) {
    return Array.from({ length: this.below(most + 1) }, make);
  }

  id() {
    return `${this.any(['n/', 's/', 's/\uffff'])}${this.below(20)}`;
  }

  /** @param {string} path */
  #scalar(path) {
    return this.any(path.endsWith('state') ? STATES : SCALARS);
  }

  /** @returns {JsonObject} */
  fields() {
    const value = () => (this.below(8) ? this.any(SCALARS) : this.any([[1], { x: 1 }]));
    const all = { state: this.any(STATES), a: value(), b: value(), tags: this.some(3, () => this.any(TAGS)) };
    return { n: this.below(1000), ...Object.fromEntries(Object.entries(all).filter(() => this.below(5))) };
  }

  /** @param {string} path */
  #condition(path) {
    const value = () => this.#scalar(path);
    const operator = () => this.any(['gt', 'gte', 'lt', 'lte', 'ne']);
    return this.any([value(), value(), this.some(3, value), { [operator()]: value(), [operator()]: value() }]);
  }

  /** @returns {Query} */
  query() {
    const paths = this.some(2, () => this.any(PATHS));
    const where = Object.fromEntries(paths.map((path) => [path, this.#condition(path)]));
    if (!this.below(5)) where['fields.tags'] = { contains: this.any(TAGS) };
    return {
      type: 'job',
      where,
      prefix: this.any(['', '', '', 's/']),
      orderBy: this.some(2, () => ({ path: this.any([...PATHS, 'fields.a']), descending: !this.below(4) })),
      descending: !this.below(3),
      locale: this.below(10) ? undefined : 'de',
      after: this.below(3) ? undefined : { id: this.id(), value: { fields: this.fields() } },
      offset: this.any([0, 0, 0, 2]),
      limit: this.any([0, 1, 3, 3, 8, undefined]),
    };
  }
}

/** @param {Json} value */
const kind = (value) => ({ number: 0, bigint: 0, string: 1, boolean: 2 })[/** @type {'number'} */ (typeof value)] ?? 3;
/** @param {Json} a @param {Json} b */
const sign = (a, b) => (a < b ? -1 : a > b ? 1 : 0);
/** @param {Row} row @param {string} path */
const at = (row, path) => row.value.fields[path.slice('fields.'.length)] ?? null;

/** @param {Json} value @param {Json} wanted @returns {boolean} */
function holds(value, wanted) {
  if (Array.isArray(wanted)) return wanted.includes(value);
  if (Object(wanted) !== wanted) return value === wanted;
  return Object.entries(wanted).every(([name, operand]) => {
    if (name === 'ne') return value !== operand;
    if (name === 'contains') return Array.isArray(value) && value.includes(operand);
    if (value === operand) return name.endsWith('e');
    return kind(value) === kind(operand) && kind(value) < 3 && sign(value, operand) === (name[0] === 'g' ? 1 : -1);
  });
}

/** Returns the page of a query and the number of all its matches. @template {Row} R @param {R[]} rows @param {Json} query */
export function scan(rows, { where, prefix, orderBy, descending, locale, after, offset, limit = Infinity }) {
  const direction = descending ? -1 : 1;
  /** @param {Row} first @param {Row} second */
  const order = (first, second) => {
    for (const key of orderBy) {
      const [a, b] = [at(first, key.path), at(second, key.path)];
      if ((a === null) !== (b === null)) return a === null ? 1 : -1;
      const within = () => (kind(a) === 3 ? 0 : kind(a) === 1 && locale ? a.localeCompare(b, locale) : sign(a, b));
      const result = kind(a) - kind(b) || +Array.isArray(b) - +Array.isArray(a) || within();
      if (result) return result * direction * (key.descending ? -1 : 1);
    }
    return sign(first.id, second.id) * direction;
  };
  const matches = rows
    .filter((row) => row.id.startsWith(prefix) && (!after || order(row, after) > 0))
    .filter((row) => Object.entries(where).every(([path, wanted]) => holds(at(row, path), wanted)))
    .sort(order);
  return { page: matches.slice(offset, offset + limit), count: matches.length };
}

/** The expected contents of a device: confirmed documents, and the patches that are still pending. */
export class Expected {
  /** @type {Map<string, JsonObject>} */
  confirmed = new Map();
  /** @type {Map<number, { id: string, fields?: JsonObject }>} by sequence number; a deletion has no fields */
  pending = new Map();

  /** @returns {Row[]} */
  rows() {
    const all = new Map(this.confirmed);
    for (const { id, fields } of this.pending.values()) {
      const merged = Object.entries({ ...all.get(id), ...fields }).filter(([name]) => fields?.[name] !== null);
      fields ? all.set(id, Object.fromEntries(merged)) : all.delete(id);
    }
    return [...all].map(([id, fields]) => ({ id, value: { fields, deleted: false } }));
  }
}
