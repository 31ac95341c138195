/** @import { Change, Confirmed, Contents, Filter, Named, Progress, Write } from './types.js' */
import { compare, isEqual } from './json.js';
import { matches } from './query.js';
import { isDone, keyOf, Queue } from './queue.js';
import { NOTHING } from './tokens.js';

const MAX_IDS = 10_000;

/** The sync's working copy of the database: writes, states and filters, and their unsaved changes. */
export class Ledger {
  queue = new Queue();
  /** True if the gateway has not been told the present filters. */
  isStale = false;
  /** @type {Change} */
  #change = {};

  /** @param {Contents} contents */
  constructor({ head, writes, states }) {
    this.progress = head.progress;
    this.states = new Map(states.map((state) => [keyOf(state), state]));
    for (const write of writes) {
      // The database may be a copy that was put back, so any write may have been sent.
      this.queue.put({ ...write, status: write.status === 'pending' ? 'sending' : write.status, notBefore: 0 });
      if (!isDone(write)) this.need(write);
    }
  }

  takeChange() {
    const change = this.#change;
    this.#change = {};
    return Object.keys(change).length ? change : undefined;
  }

  /** @param {Write} write @param {Partial<Write> | null} fields null forgets it */
  update(write, fields) {
    if (!fields) this.queue.remove(write);
    this.#change.writes = (this.#change.writes ?? new Map()).set(
      write.seq,
      fields && { ...Object.assign(write, fields) },
    );
  }

  /** @param {Named} entity @param {Partial<Confirmed> | null} fields null forgets it */
  confirm({ type, id }, fields) {
    const key = keyOf({ type, id });
    const state = fields && { type, id, seen: NOTHING, time: 0, ...this.states.get(key), ...fields };
    if (state) this.states.set(key, state);
    else this.states.delete(key);
    this.#change.states = (this.#change.states ?? new Map()).set(key, state);
  }

  /** @param {Partial<Progress>} fields */
  advance(fields) {
    const progress = { ...this.progress, ...fields };
    if (!isEqual(progress, this.progress)) this.progress = this.#change.progress = progress;
  }

  /** @param {Named} entity */
  filtersOf({ type, id }) {
    return this.progress.areas
      .map((area) => area.filter)
      .filter((it) => it.type === type && id.startsWith(it.prefix ?? ''));
  }

  /** Tells whether a filter brings an entity whatever its state. @param {Named} entity */
  #isCovered(entity) {
    return this.filtersOf(entity).some((filter) => !filter.where);
  }

  /** Makes sure that the states of an entity come. @param {Named} entity */
  need(entity, isNamed = !this.#isCovered(entity)) {
    const known = this.states.get(keyOf(entity));
    if (known && (known.isNamed || !isNamed)) return;
    this.confirm(entity, { isBehind: !known || known.isBehind || !this.#isCovered(entity), isNamed });
    this.isStale ||= !this.#isCovered(entity);
  }

  /** @param {Filter} filter */
  want(filter) {
    const { areas, isPaging } = this.progress;
    for (const id of filter.ids ?? []) this.need({ type: filter.type, id }, true);
    if (filter.ids || areas.some((area) => isEqual(area.filter, filter))) return;
    // A listing that is under way may be past some entities of the new filter.
    this.advance({ areas: [...areas, { filter, listings: isPaging ? 2 : 1 }] });
    this.isStale = true;
  }

  /** @param {Filter} filter */
  leave(filter) {
    this.advance({ areas: this.progress.areas.filter((area) => !isEqual(area.filter, filter)) });
    this.isStale = true;
    for (const known of this.states.values()) {
      const isMeant = filter.ids
        ? filter.ids.includes(known.id)
        : known.id.startsWith(filter.prefix ?? '') && !known.isNamed;
      if (known.type !== filter.type || !isMeant) continue;
      const isNamed = !this.queue.of(known).every(isDone);
      const stays = isNamed || this.filtersOf(known).some((other) => matches(known.state, other.where));
      this.confirm(known, stays ? { isNamed } : null);
    }
  }

  /** Returns `hello.want`. Too many ids become whole types, of which unwanted states are dropped. */
  wanted() {
    const named = [...this.states.values()].filter((known) => known.isNamed && !this.#isCovered(known));
    const filters = byType(named).map((it) => (named.length > MAX_IDS ? { type: it.type, prefix: '' } : it));
    return [...filters, ...this.progress.areas.map((area) => area.filter)];
  }

  /** Returns `got.behind`. */
  behind() {
    const named = [...this.states.values()].filter(
      (known) => known.isBehind && !this.queue.of(known).some((write) => write.status === 'sending'),
    );
    return [
      ...byType(named.slice(0, MAX_IDS)),
      ...this.progress.areas.filter((area) => area.listings).map((area) => area.filter),
    ];
  }
}

/** @param {Named[]} entities */
const byType = (entities) =>
  [...new Set(entities.map((it) => it.type))]
    .sort(compare)
    .map((type) => ({ type, ids: entities.filter((it) => it.type === type).map((it) => it.id) }));
