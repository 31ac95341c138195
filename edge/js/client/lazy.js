// Document types that stay on disk. The client loads this module only with the option `lazy`.
/** @import { Residents } from './lazy-queries.js' */
/** @import { Plan } from './query.js' */
/** @import { Changes } from './table.js' */
/** @import { Tab } from './tab.js' */
/** @import { Change, Confirmed, Named, View } from './types.js' */
/** @typedef {{ entity: Named, isLoaded: boolean }} Resident */
import { demand, guarded, storageFailure } from './errors.js';
import { Copy } from './lazy-copy.js';
import { countRows, findRows, rowOf } from './lazy-queries.js';
import { LazyStore } from './lazy-store.js';
import { LazyWatch } from './lazy-watch.js';
import { isOnTop, keyOf } from './queue.js';
import { NOTHING } from './tokens.js';

export { LazyStore };

/** The number of entities that may stay in memory although nothing uses them. */
const MAX_UNUSED = 500;
/** How often and how long to wait for the broadcast of a commit that a read has already seen. */
const CATCH_UP = { tries: 50, pause: 5 };

/** Checks and applies the options `lazy` and `preload`. A store other than IndexedDB holds all states in memory. @param {Tab} tab */
export function addLazyTypes(tab) {
  const { lazy = [], preload = [], documents = [] } = tab.options;
  const areDocuments = Array.isArray(lazy) && lazy.every((type) => documents.includes(type));
  demand(areDocuments, 'lazy must be a list of types from the option documents');
  const areLazy = Array.isArray(preload) && preload.every((type) => lazy.includes(type));
  demand(areLazy, 'preload must be a list of types from the option lazy');
  demand(!tab.store.refusesLazy, 'lazy types need IndexedDB; remove the option lazy', 'unsupported', Error);
  if (tab.store instanceof LazyStore) tab.mirror.lazy = new Lazy(tab, tab.store, lazy);
}

/** Returns what the leader needs of a state until it changes: everything except its contents. @param {Confirmed} known @returns {Confirmed} */
const outlineOf = ({ state: _, ...outline }) => outline;

/** Keeps in memory only the resident entities of lazy types: those that are watched, written, or recently used. */
export class Lazy {
  /** @type {Map<string, Resident>} by key */
  #residents = new Map();
  /** @type {Set<string>} the keys of entities that were written before their state was loaded */
  #writtenEarly = new Set();
  /** @type {Set<LazyWatch>} */
  #watches = new Set();
  /** @type {Map<string, Copy>} of the preloaded types that have been queried */
  #copies = new Map();
  #resets = 0;
  #evictAt = MAX_UNUSED;
  #tab;
  #store;
  #types;

  /** @param {Tab} tab @param {LazyStore} store @param {readonly string[]} types */
  constructor(tab, store, types) {
    this.#tab = tab;
    this.#store = store;
    this.#types = new Set(types);
    store.residents = this.#residents;
    store.define(Object.fromEntries(types.map((type) => [type, tab.mirror.indexes.get(type)?.definitions ?? []])));
    tab.on('staged', (entity) => this.lacks(entity) && this.#writtenEarly.add(keyOf(entity)));
  }

  /** @param {string} type */
  has(type) {
    return this.#types.has(type);
  }

  /** Tells whether an entity may have a stored state that is not in memory. @param {Named} entity */
  lacks(entity) {
    return this.has(entity.type) && !this.#residents.get(keyOf(entity))?.isLoaded;
  }

  /** Takes note of a committed state, and tells whether it stays out of memory. @param {string} key @param {Confirmed | null} known */
  skips(key, known) {
    const { mirror } = this.#tab;
    const resident = this.#residents.get(key);
    const wasLoaded = resident?.isLoaded;
    if (resident) resident.isLoaded = true;
    const type = key.slice(0, key.indexOf('|'));
    if (!this.has(type)) return false;
    const [id, row] = [key.slice(type.length + 1), rowOf(mirror, known)];
    this.#copies.get(type)?.commit(id, row, known);
    // Watches get the rows of residents from the table, with their pending writes.
    for (const watch of this.#watches) if (watch.type === type && !wasLoaded) watch.notice(id, row);
    mirror.onChange(type);
    return !resident;
  }

  /** Takes note that a state has become final. @param {string} key */
  finalize(key) {
    const type = key.slice(0, key.indexOf('|'));
    if (!this.has(type)) return;
    const id = key.slice(type.length + 1);
    this.#copies.get(type)?.finalize(id);
    for (const watch of this.#watches) if (watch.type === type) watch.notice(id);
    this.#tab.mirror.onChange(type);
  }

  /** Takes note that the mirror has missed changes and was loaded again. */
  reset() {
    const { mirror, held } = this.#tab;
    this.#resets++;
    for (const copy of this.#copies.values()) copy.discard();
    this.#copies.clear();
    // The reload lacks an entity that became resident while it was reading.
    for (const [key, resident] of this.#residents) resident.isLoaded = mirror.states.has(key);
    for (const { entity } of held.values()) this.prefetch(entity);
    for (const watch of this.#watches) watch.run();
  }

  /** Loads an entity in the background. @param {Named} entity */
  prefetch(entity) {
    if (this.lacks(entity)) this.load([entity]).catch((error) => this.#report(error));
  }

  /** @param {unknown} error */
  #report(error) {
    if (this.#tab.closed.signal.aborted) return;
    guarded(() => {
      throw storageFailure(error);
    });
  }

  /** Makes entities resident. @param {Named[]} entities */
  async load(entities) {
    const { mirror } = this.#tab;
    this.#evict();
    const residents = entities.map(({ type, id }) => {
      const resident = this.#residents.get(keyOf({ type, id })) ?? { entity: { type, id }, isLoaded: false };
      this.#residents.set(keyOf({ type, id }), resident);
      return resident;
    });
    while (residents.some((it) => !it.isLoaded)) {
      const resets = this.#resets;
      const { revision, states } = await this.#store.read(entities);
      // A state that is ahead of the mirror's queue could show a write twice.
      if (mirror.revision < revision) await this.#catchUp(revision);
      if (resets !== this.#resets) continue;
      for (const [at, resident] of residents.entries()) {
        // A commit that came in the meantime has brought a newer state.
        if (resident.isLoaded) continue;
        resident.isLoaded = true;
        mirror.put(keyOf(resident.entity), states[at]);
        this.#share(states[at]);
      }
    }
  }

  /** Waits until the mirror has a commit that a read has seen. @param {number} revision */
  async #catchUp(revision) {
    for (let tries = 0; this.#tab.mirror.revision < revision; tries++)
      await (tries < CATCH_UP.tries ? new Promise((done) => setTimeout(done, CATCH_UP.pause)) : this.#tab.load());
  }

  /** Gives the leader the contents of a state, so that it can apply patches to them. @param {Confirmed} [known] */
  #share(known) {
    const states = this.#tab.leader?.states;
    const outline = known && states?.get(keyOf(known));
    if (outline && !('state' in outline) && outline.seen === known.seen)
      states?.set(keyOf(known), { ...outline, state: known.state });
  }

  #evict() {
    if (this.#residents.size < this.#evictAt) return;
    const { mirror, held } = this.#tab;
    // Watches have to see the last change of a row before it leaves the table.
    for (const type of this.#types) mirror.table(type).refresh();
    for (const [key, { entity, isLoaded }] of this.#residents) {
      if (!isLoaded || held.has(key) || mirror.view(entity).pending) continue;
      this.#residents.delete(key);
      mirror.put(key);
      this.#shed(key);
    }
    this.#evictAt = this.#residents.size + MAX_UNUSED;
  }

  /** Bases new writes on the stored states, as if these had been in memory. @param {Change} change */
  async prepare({ added = [] }) {
    const early = added.filter((write) => this.#writtenEarly.has(keyOf(write)));
    if (!early.length) return;
    for (const write of early) this.#writtenEarly.delete(keyOf(write));
    await this.load(early);
    for (const write of early) if (write.seen === NOTHING) write.seen = this.#tab.mirror.view(write).seen;
  }

  /** Removes the contents of committed states from the leader's memory. @param {Change} change */
  shed({ states }) {
    for (const [key, known] of states ?? []) if (this.#tab.leader?.states.get(key) === known) this.#shed(key);
  }

  /** @param {string} key */
  #shed(key) {
    const states = this.#tab.leader?.states;
    const known = states?.get(key);
    if (known && !this.#isNeeded(known)) states?.set(key, outlineOf(known));
  }

  /** Tells whether the leader keeps the contents of a state. @param {Confirmed} known */
  #isNeeded(known) {
    const isUsed = this.#residents.has(keyOf(known)) || this.#tab.mirror.queue.of(known).length > 0;
    return !this.has(known.type) || known.isNamed || isUsed;
  }

  /** Returns the states for a new leader. @param {string} term @param {AbortSignal} signal */
  async lead(term, signal) {
    const states = [...this.#tab.mirror.states.values()].filter((known) => !this.has(known.type));
    await this.#store.survey(term, signal, (known) => states.push(this.#isNeeded(known) ? known : outlineOf(known)));
    return states;
  }

  /** Loads the entities of a type that have writes, and returns all that are resident. @param {Plan} plan @returns {Promise<Residents & { isCurrent(): boolean }>} */
  async #residentsOf(plan) {
    this.#tab.closed.signal.throwIfAborted();
    for (let entities = this.#lacking(plan); entities.length; entities = this.#lacking(plan)) await this.load(entities);
    return this.#loaded(plan);
  }

  /** Returns the entities of a type that have writes and are not loaded. @param {Plan} plan */
  #lacking({ type }) {
    const ids = this.#tab.mirror.writes().flatMap((write) => (write.type === type && isOnTop(write) ? write.id : []));
    return [...new Set(ids)].map((id) => ({ type, id })).filter((it) => this.lacks(it));
  }

  /** @param {Plan} plan */
  #loaded({ type, test }) {
    const { mirror } = this.#tab;
    const loaded = [...this.#residents.values()].filter(({ entity, isLoaded }) => isLoaded && entity.type === type);
    const ids = new Set(loaded.map(({ entity }) => entity.id));
    const table = mirror.table(type);
    table.refresh();
    const seenOf = (/** @type {Resident} */ { entity }) => mirror.states.get(keyOf(entity))?.seen;
    const seen = loaded.map(seenOf);
    const isCurrent = () => loaded.every((it, at) => seenOf(it) === seen[at]);
    return { ids, rows: [...table.rows.values()].filter((row) => ids.has(row.id) && test(row)), isCurrent };
  }

  /**
   * @template T @param {Plan} plan @param {(...args: Parameters<typeof findRows>) => Promise<T>} onDisk
   * @param {(copy: Copy, residents: Residents) => T} inMemory
   */
  async #read(plan, onDisk, inMemory) {
    const { mirror } = this.#tab;
    try {
      // If a resident has changed before the other rows are read, the result could show part of a batch.
      for (;;) {
        const residents = await this.#residentsOf(plan);
        const copy = this.#copies.get(plan.type);
        if (copy?.isReady && residents.isCurrent()) return inMemory(copy, residents);
        const { found, revision } = await this.#store.query(plan.type, (it) => onDisk(mirror, it, plan, residents));
        // Only now, so that the first rows do not wait for it.
        this.#preload(plan.type);
        if (residents.ids.size) await this.#catchUp(revision);
        if (residents.isCurrent()) return found;
      }
    } catch (error) {
      throw storageFailure(error);
    }
  }

  /** Starts to copy a type into memory, if the options say so. After a failure the next query tries again. @param {string} type */
  #preload(type) {
    const { mirror, options } = this.#tab;
    if (!options.preload?.includes(type) || this.#copies.has(type)) return;
    const copy = new Copy(mirror, type);
    this.#copies.set(type, copy);
    copy.load(this.#store).catch((error) => {
      if (this.#copies.get(type) === copy) this.#copies.delete(type);
      this.#report(error);
    });
  }

  /** @param {Plan} plan */
  #find(plan) {
    return this.#read(plan, findRows, (copy, residents) => copy.find(plan, residents));
  }

  /** @param {Plan} plan */
  async query(plan) {
    return (await this.#find(plan)).slice(plan.offset);
  }

  /** Returns the result of a query at once, or undefined if that needs the disk. @param {Plan} plan */
  peek(plan) {
    const copy = this.#copies.get(plan.type);
    if (copy?.isReady && !this.#lacking(plan).length) return copy.find(plan, this.#loaded(plan)).slice(plan.offset);
  }

  /** @param {Plan} plan */
  count(plan) {
    return this.#read(plan, countRows, (copy, residents) => copy.count(plan, residents));
  }

  /** @param {Plan} plan @param {(rows: View[]) => void} listener */
  watch(plan, listener) {
    const { mirror } = this.#tab;
    const table = mirror.table(plan.type);
    const find = () =>
      this.#find(plan).catch((error) => (this.#tab.status.isSignedOut ? [] : void this.#report(error)));
    const watch = new LazyWatch(plan, find, listener);
    /** @param {Changes} changes */
    const follow = (changes) => {
      for (const id of changes.keys()) {
        // Without its state, the row of a written entity does not show whether it matches.
        if (this.lacks({ type: plan.type, id }) && table.rows.has(id)) watch.run();
        else watch.replace(id, table.rows.get(id));
      }
    };
    // Earlier changes would only repeat the first read.
    table.refresh();
    table.followers.add(follow);
    this.#watches.add(watch);
    const stop = this.#tab.on('change', () => table.refresh());
    watch.run();
    return () => {
      stop();
      watch.stop();
      table.followers.delete(follow);
      this.#watches.delete(watch);
    };
  }
}
