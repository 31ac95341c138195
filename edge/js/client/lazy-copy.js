/** @import { Residents } from './lazy-queries.js' */
/** @import { LazyStore } from './lazy-store.js' */
/** @import { Mirror } from './mirror.js' */
/** @import { Plan } from './query.js' */
/** @import { Confirmed, View } from './types.js' */
import { frozen } from './json.js';
import { rowOf } from './lazy-queries.js';
import { select } from './query.js';

/**
 * The stored rows of a preloaded type and their indexes, in memory. It is loaded page by page while it follows the
 * mirror's commits, and then answers queries in place of the disk.
 */
export class Copy {
  /** @type {Map<string, View>} without pending writes */
  #rows = new Map();
  /** @type {Map<string, Confirmed>} the states whose rows are built again when they become final */
  #tentative = new Map();
  /** @type {Set<string> | undefined} while loading, the ids that commits have set, for which a page may be outdated */
  #committed = new Set();
  /** The revision at which the last page was read. */
  #revision = Infinity;
  #isDiscarded = false;
  #mirror;
  #type;
  #indexes;

  /** @param {Mirror} mirror @param {string} type */
  constructor(mirror, type) {
    this.#mirror = mirror;
    this.#type = type;
    // Sorting all rows for the first query would block the page, so the indexes grow with the rows.
    this.#indexes = mirror.indexes.get(type)?.emptyCopy();
  }

  /** Tells whether all rows belong to the mirror's revision. A page may have been ahead of it. */
  get isReady() {
    return this.#mirror.revision >= this.#revision;
  }

  /** @param {LazyStore} store */
  async load(store) {
    for (let after = ''; !this.#isDiscarded;) {
      const { revision, states, last } = await store.page(this.#type, after);
      for (const known of states)
        if (!this.#committed?.has(known.id)) this.#set(known.id, rowOf(this.#mirror, known), known);
      if (last === undefined) {
        this.#committed = undefined;
        this.#revision = revision;
        return;
      }
      after = last;
    }
  }

  /** Takes the row of a committed state. @param {string} id @param {View | undefined} row @param {Confirmed | null} known */
  commit(id, row, known) {
    this.#committed?.add(id);
    this.#set(id, row, known);
  }

  /** @param {string} id */
  finalize(id) {
    const known = this.#tentative.get(id);
    if (known) this.#set(id, rowOf(this.#mirror, known), known);
  }

  /** @param {string} id @param {View | undefined} row @param {Confirmed | null} known */
  #set(id, row, known) {
    known && row?.isFinal === false ? this.#tentative.set(id, known) : this.#tentative.delete(id);
    const old = this.#rows.get(id);
    row ? this.#rows.set(id, row) : this.#rows.delete(id);
    this.#indexes?.update(this.#rows, new Map([[id, old]]));
  }

  /** Returns the first `plan.end` rows. @param {Plan} plan @param {Residents} residents */
  find(plan, { ids, rows }) {
    const others = { ...plan, test: (/** @type {View} */ row) => !ids.has(row.id) && plan.test(row) };
    const stored = select(this.#indexes?.matches(this.#rows, others) ?? this.#rows.values(), others);
    return select([...rows, ...stored], plan).map(frozen);
  }

  /** @param {Plan} plan @param {Residents} residents */
  count(plan, { ids, rows }) {
    const stored = this.#indexes?.count(this.#rows, plan) ?? [...this.#rows.values()].filter(plan.test).length;
    return stored + rows.length - [...ids].flatMap((id) => this.#rows.get(id) ?? []).filter(plan.test).length;
  }

  discard() {
    this.#isDiscarded = true;
  }
}
