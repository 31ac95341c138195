/** @import { Change, Confirmed, Contents, Filter, Named, Progress, Write } from './types.js' */
import { compare, isEqual } from './json.js';
import { matches } from './query.js';
import { hasFailed, isEmptied, isSettled, keyOf, needsState, Queue, workingCopy } from './queue.js';
import { NOTHING } from './tokens.js';

export const MAX_IDS = 10_000;
/** What is left of an entity whose state is deleted. */
export const UNLOADED = {
  seen: NOTHING,
  time: 0,
  state: undefined,
  erased: undefined,
  groups: undefined,
  isGone: undefined,
  isBehind: true,
};

/** What is left of a failed write to an erased entity. */
const ERASED = {
  command: { command: '~erased' },
  rule: 'erased',
  errors: undefined,
  refusalCode: undefined,
  draft: undefined,
};

/** @param {Confirmed | undefined} known */
export const isDenied = (known) => known?.problem?.code === 'not-allowed';
/** Tells whether scopes or access rules keep an entity from the device. @param {Confirmed | undefined} known */
export const isWithheld = (known) => known?.isGone || isDenied(known);
/** The time of a provisional state. It is before every event, so that older clients also replace it, as one that is final. */
export const PROVISIONAL_TIME = 1;
/** Tells whether a state is from before a reset, and shown only until any other arrives. @param {Partial<Confirmed> | undefined} known */
export const isProvisional = (known) => known?.isBehind && known.time === PROVISIONAL_TIME;
/** Tells whether `want` has named an entity. @param {Confirmed | undefined} known */
const isPinned = (known) => known?.isNamed && !known.use;
/** @param {Filter} filter @param {Named} entity */
export const hasPrefixOf = ({ type, ids, prefix = '' }, entity) =>
  !ids && type === entity.type && entity.id.startsWith(prefix);

/** The sync's working copy of the database: writes, states and filters, and their unsaved changes. */
export class Ledger {
  queue = new Queue();
  /** True if the gateway has not been told the present filters by prefix. */
  isStale = false;
  /** @type {Set<string>} the keys of entities that are wanted by id, of which the gateway has not been told */
  untold = new Set();
  /** True if the gateway was told of entities that the device does not keep. */
  isNarrower = false;
  /** @type {Named[]} entities whose states were deleted for lack of access, until the application is told */
  removed = [];
  /** @type {Map<string, Confirmed>} the states that are behind or have a problem, so that a sync need not scan all */
  unsettled = new Map();
  /** @type {Map<string, number>} the number of states by type */
  types = new Map();
  /** @type {Map<string, Confirmed>} */
  states = new Map();
  /** @type {Change} */
  change = {};
  /** @type {import('./losses.js').Losses | undefined} set by the shell */
  losses;
  /** @type {Map<string, number>} the number of watchers in all tabs, by key */
  #watchers = new Map();
  /** @type {Set<string>} */
  #touched = new Set();
  #keepUsed;

  /** @param {Contents} contents */
  constructor({ head, writes, states }, keepUsed = true) {
    this.#keepUsed = keepUsed;
    this.progress = head.progress;
    for (const state of states) this.#put(keyOf(state), state.type, state);
    for (const write of writes) {
      // The database may be a copy that was put back, so any write may have been sent.
      this.queue.put(
        workingCopy(write, { status: write.status === 'pending' ? 'sending' : write.status, notBefore: 0 }),
      );
      if (needsState(write) && !this.states.get(keyOf(write))?.isNamed) this.need(write);
    }
  }

  takeChange() {
    for (const key of this.#touched) this.#release(this.states.get(key));
    this.#touched.clear();
    const change = this.change;
    this.change = {};
    return Object.keys(change).length ? change : undefined;
  }

  /** @param {Write} write @param {Partial<Write> | null} fields null forgets it */
  update(write, fields) {
    if (!fields) this.queue.remove(write);
    this.#touched.add(keyOf(write));
    this.change.writes = (this.change.writes ?? new Map()).set(
      write.seq,
      fields && { ...Object.assign(write, fields) },
    );
    this.queue.changed(write);
  }

  /** Passes a creation on to the name that its write takes. @param {Write} write @param {string} name */
  renameCreation(write, name) {
    for (const other of this.queue.of(write)) if (other.creation === write.name) this.update(other, { creation: name });
  }

  /** Deletes what a write holds of an erased or withheld entity. An empty part keeps its batch complete. @param {Write} write */
  purge(write) {
    const fields = hasFailed(write) ? ERASED : null;
    if (!write.batch) this.update(write, fields);
    else if (!isEmptied(write))
      this.update(write, { ...(fields ?? { isIn: true }), command: { ...write.command, c: {} } });
  }

  /** @param {Named} entity @param {Partial<Confirmed> | null} fields null forgets it */
  confirm({ type, id }, fields) {
    const key = keyOf({ type, id });
    const known = this.states.get(key);
    const state = fields && { type, id, seen: NOTHING, time: 0, ...known, ...fields };
    if (known?.time && state && isWithheld(state)) this.removed.push({ type, id });
    if (known?.time && (!state?.time || state.erased !== undefined)) {
      this.change.purged ??= [];
      this.change.purged.push(key);
    }
    this.#put(key, type, state);
    this.#touched.add(key);
    this.change.states = (this.change.states ?? new Map()).set(key, state);
  }

  /** @param {string} key @param {string} type @param {Confirmed | null} state */
  #put(key, type, state) {
    const { states, types, unsettled } = this;
    const count = (types.get(type) ?? 0) + +!!state - +states.has(key);
    count ? types.set(type, count) : types.delete(type);
    state ? states.set(key, state) : states.delete(key);
    state?.isBehind || state?.problem ? unsettled.set(key, state) : unsettled.delete(key);
  }

  /** @param {Partial<Progress>} fields */
  advance(fields) {
    const progress = { ...this.progress, ...fields };
    if (!isEqual(progress, this.progress)) this.progress = this.change.progress = progress;
  }

  /** @param {Named} entity */
  filtersOf(entity) {
    return this.progress.areas.map((area) => area.filter).filter((filter) => hasPrefixOf(filter, entity));
  }

  /** Tells whether an entity has to stay behind, as cursors skip what the last `hello` omits. @param {Named} entity */
  staysBehind(entity) {
    return (this.isStale || this.untold.has(keyOf(entity))) && this.states.get(keyOf(entity))?.isBehind;
  }

  /** Tells whether a filter brings an entity whatever its state. @param {Named} entity */
  #isCovered(entity) {
    return this.filtersOf(entity).some((filter) => !filter.where);
  }

  /** @param {Named} entity */
  isInUse(entity) {
    return this.#watchers.has(keyOf(entity)) || !!this.queue.findLast(entity, needsState);
  }

  /** Makes sure that the states of an entity come. @param {Named} entity @param {boolean} pins until `leave` */
  need(entity, pins = false) {
    const known = this.states.get(keyOf(entity));
    const isNew = !known?.isNamed && !this.#isCovered(entity);
    const isNamed = pins || isNew || known?.isNamed;
    const use = isNamed && !pins && !isPinned(known) ? 'used' : undefined;
    if (known && known.isNamed === isNamed && known.use === use) return;
    this.confirm(entity, { isBehind: !known || known.isBehind || isNew, isNamed, use });
    if (isNew) this.untold.add(keyOf(entity));
  }

  /** @param {Named} entity @param {1 | -1} change in the number of its watchers */
  watch(entity, change) {
    const key = keyOf(entity);
    const count = (this.#watchers.get(key) ?? 0) + change;
    count ? this.#watchers.set(key, count) : this.#watchers.delete(key);
    if (change > 0) this.need(entity);
    this.#touched.add(key);
  }

  /** @param {Filter} filter */
  want(filter) {
    for (const id of filter.ids ?? []) this.need({ type: filter.type, id }, true);
    if (filter.ids || this.progress.areas.some((area) => isEqual(area.filter, filter))) return;
    this.advance({ areas: [...this.progress.areas, this.#unlisted(filter)] });
    this.isStale = true;
  }

  /** A listing that is under way may be past some entities of a new filter. @param {Filter} filter */
  #unlisted(filter) {
    return { filter, listings: this.progress.isPaging ? 2 : 1 };
  }

  /** Fetches all wanted states again, whatever the checkpoint says. @param {(type: string) => boolean} isMeant */
  reload(isMeant) {
    const { areas } = this.progress;
    this.advance({ areas: areas.map((area) => (isMeant(area.filter.type) ? this.#unlisted(area.filter) : area)) });
    for (const known of this.states.values()) {
      if (known.isNamed && isMeant(known.type)) this.confirm(known, { isBehind: true });
    }
  }

  /** @param {Filter} filter */
  leave(filter) {
    const ids = new Set(filter.ids);
    this.advance({ areas: this.progress.areas.filter((area) => !isEqual(area.filter, filter)) });
    this.isStale = true;
    for (const known of this.states.values()) {
      if (ids.has(known.id) ? known.type === filter.type : hasPrefixOf(filter, known) && !isPinned(known))
        this.confirm(known, { isNamed: true, use: 'left', isBehind: known.isBehind || !('state' in known) });
    }
  }

  /**
   * Deletes an entity that only a watcher or a write has kept, once these have ended. If a filter takes it, it stays,
   * and the next `hello` need not name it. @param {Confirmed | undefined} known
   */
  #release(known, isBeforeHello = false) {
    if (!known || isPinned(known) || !(known.use || isWithheld(known)) || this.isInUse(known)) return;
    if (known.isGone && known.isBehind) return;
    // Its writes go first: they hold its contents too.
    if (isWithheld(known) && this.queue.find(known, (write) => isSettled(write) && !isEmptied(write))) return;
    const filters = this.filtersOf(known);
    // A state of a lazy type is only in the database.
    const stays = filters.length
      ? known.isBehind || !('state' in known) || filters.some((filter) => matches(known.state, filter.where))
      : this.#keepUsed && known.use === 'used';
    if (isWithheld(known) || !stays) {
      this.confirm(known, null);
      this.isNarrower = true;
    } else if (filters.length && isBeforeHello) this.confirm(known, { isNamed: false, use: undefined });
  }

  /** Returns `hello.want`. Too many ids become whole types, of which unwanted states are dropped. */
  tellWanted() {
    for (const known of this.states.values()) this.#release(known, true);
    const named = [...this.states.values()].filter((known) => known.isNamed && !this.#isCovered(known));
    this.isStale = false;
    this.untold.clear();
    this.isNarrower = named.length > MAX_IDS;
    const filters = byType(named).map((it) => (this.isNarrower ? { type: it.type, prefix: '' } : it));
    return [...filters, ...this.progress.areas.map((area) => area.filter)];
  }

  /** Returns the entities to ask for by name. @param {{ has(key: string): boolean }} deferred */
  behind(deferred) {
    const unlisted = this.unlisted();
    return [...this.unsettled.values()].filter(
      (known) =>
        known.isBehind &&
        !(isProvisional(known) && unlisted.some((filter) => hasPrefixOf(filter, known))) &&
        !(known.problem && deferred.has(keyOf(known))) &&
        !this.queue.of(known).some((write) => write.status === 'sending'),
    );
  }

  /** Returns the filters whose entities have not all come. */
  unlisted() {
    return this.progress.areas.filter((area) => area.listings).map((area) => area.filter);
  }
}

/** @param {Named[]} entities */
export const byType = (entities) =>
  [...new Set(entities.map((it) => it.type))]
    .sort(compare)
    .map((type) => ({ type, ids: entities.filter((it) => it.type === type).map((it) => it.id) }));
