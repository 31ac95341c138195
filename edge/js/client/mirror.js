/** @import { Indexes } from './indexes.js' */
/** @import { Lazy } from './lazy.js' */
/** @import { Change, Command, Confirmed, Contents, Filter, Json, Model, Named, Progress, View, Write } from './types.js' */

import { demand } from './errors.js';
import { frozen, isEqual } from './json.js';
import { hasPrefixOf } from './ledger.js';
import { incomplete, lacksDocument } from './models.js';
import { commandOf, hasBase, hasFailed, isEmptied, isOnTop, keyOf, Queue } from './queue.js';
import { Table } from './table.js';
import { NOTHING } from './tokens.js';

/** From this number of writes on, replaying an entity's queue costs more than keeping the result. */
const LONG_QUEUE = 16;

/** Tells whether queries see an entity: it has been written, and is not deleted. @param {View} view @param {Confirmed} [known] */
export const isRow = ({ pending, erased, value }, known) =>
  (pending > 0 || (!!known?.time && erased === undefined)) && value?.deleted !== true;

/** @param {View} view @returns {View} */
const withPending = (view, writes = 1, value = view.value) => ({
  ...view,
  value,
  pending: view.pending + writes,
  ...(view.isFinal && { isFinal: false }),
});

/** A tab's copy of the database in memory, from which views come without waiting. */
export class Mirror {
  queue = new Queue();
  revision = -1;
  device = '';
  /** The number of the last write that was stored. */
  seq = 0;
  /** @type {Progress} */
  progress = { areas: [], lastSync: 0 };
  /** @type {Map<string, Indexes>} by type */
  indexes = new Map();
  /** @type {Lazy | undefined} decides which states of lazy types are in memory */
  lazy;
  /** @type {((view: View, value: Json, command: Command) => void) | undefined} throws if a new value is invalid */
  validate;
  /** @type {{ check(view: View, known: Partial<Confirmed>): void, advance(): void } | undefined} maintains `isFinal` */
  finality;
  /** @type {Map<string, Confirmed>} */
  states = new Map();
  /** @type {Map<string, Table>} of the types that have been queried */
  #tables = new Map();
  /** @type {Map<string, View>} */
  #views = new Map();
  /** @type {Map<string, { view: View, seq: number }>} the views of long queues, with the stored writes up to `seq` */
  #folds = new Map();
  /** @type {Map<string, Write>} this tab's writes on their way to the database, by name */
  #unsaved = new Map();
  /** @type {Map<number, Change>} changes that overtook those of another tab */
  #early = new Map();

  /** @param {Map<string, Model>} models @param {(type: string) => void} onChange gets '' for the user's groups */
  constructor(models, onChange) {
    this.models = models;
    this.onChange = onChange;
  }

  get hasGap() {
    return this.#early.size > 0;
  }

  /** @param {Contents} contents */
  reset({ head, writes, states }) {
    if (head.revision <= this.revision) return;
    this.revision = head.revision;
    this.device = head.device;
    this.seq = head.seq;
    this.#setProgress(head.progress);
    this.queue = new Queue();
    for (const write of writes) this.queue.put(write);
    for (const [name, { seq }] of this.#unsaved) if (seq && seq <= head.seq) this.#unsaved.delete(name);
    this.states = new Map(states.map((state) => [keyOf(state), state]));
    this.#views.clear();
    this.#folds.clear();
    for (const [type, table] of this.#tables) table.stale = new Set([...table.rows.keys(), ...this.ids(type)]);
    this.lazy?.reset();
    for (const type of this.models.keys()) this.onChange(type);
    this.#catchUp();
  }

  /** @param {number} revision @param {Change} change */
  take(revision, change) {
    this.#early.set(revision, change);
    this.#catchUp();
  }

  #catchUp() {
    for (const [revision, change] of [...this.#early].sort((a, b) => a[0] - b[0])) {
      if (revision > this.revision + 1) return;
      this.#early.delete(revision);
      if (revision > this.revision) this.#apply(change);
    }
  }

  /** @param {Change} change */
  #apply({ added = [], writes, states, progress }) {
    this.revision++;
    // Queries may have become complete or incomplete.
    if (progress && (progress.isGrowing !== this.progress.isGrowing || !isEqual(progress.areas, this.progress.areas)))
      for (const { filter } of [...progress.areas, ...this.progress.areas]) this.onChange(filter.type);
    if (progress) this.#setProgress(progress);
    for (const write of added) {
      this.seq = write.seq;
      this.queue.put(write);
      this.#touch(write, !this.#unsaved.delete(write.name));
    }
    for (const [seq, write] of writes ?? []) {
      const old = this.queue.get(seq);
      if (!old) continue;
      write ? this.queue.put(write) : this.queue.remove(old);
      const isViewStale = isOnTop(old) !== (!!write && isOnTop(write)) || !!this.models.get(old.type)?.admit;
      if (isViewStale) this.#folds.delete(keyOf(old));
      this.#touch(old, isViewStale);
    }
    for (const [key, state] of states ?? []) if (!this.lazy?.skips(key, state)) this.put(key, state);
  }

  /** @param {Progress} progress */
  #setProgress(progress) {
    if (!isEqual(progress.access?.groups, this.progress.access?.groups)) this.onChange('');
    this.progress = progress;
    this.finality?.advance();
  }

  /** @param {string} key @param {Confirmed | null} [state] */
  put(key, state) {
    const entity = state ?? this.states.get(key);
    state ? this.states.set(key, state) : this.states.delete(key);
    this.#folds.delete(key);
    if (entity) this.#touch(entity);
  }

  /** @param {Named} entity */
  #touch(entity, isViewStale = true) {
    if (isViewStale) this.#views.delete(keyOf(entity));
    this.#tables.get(entity.type)?.stale.add(entity.id);
    this.onChange(entity.type);
  }

  /** @param {string} type */
  model(type) {
    const model = this.models.get(type);
    demand(model, `unknown type '${type}'; add it to the option documents or types`, 'unknown-type');
    return model;
  }

  /** Returns the view after a new command, or throws if that is refused. @param {View} view @param {Command} command @param {number} writes */
  check(view, command, writes) {
    this.model(view.type).admit?.(view.value, command, this);
    const next = this.#predict(view, command, writes);
    this.validate?.(view, next.value, command);
    return frozen(next);
  }

  /** Shows new writes. @param {View} view the result of `check` @param {Write[]} writes */
  stage(view, writes) {
    this.#views.set(keyOf(view), view);
    for (const write of writes) this.#unsaved.set(write.name, write);
    // A terminal's write may have missed a deletion, which `check` does not know.
    this.#touch(
      view,
      writes.some((it) => it.via && it.basis !== undefined),
    );
  }

  /** Takes back a write that could not be stored. @param {Write} write */
  unstage(write) {
    this.#unsaved.delete(write.name);
    this.#touch(write);
  }

  /** @param {View} view @param {Command} command @returns {View} */
  #predict(view, command, writes = 1) {
    const model = this.model(view.type);
    const value = command.command === '~decide' ? view.value : model.predict(view.value, command, model.admit && this);
    return withPending(view, writes, value);
  }

  /** Tells whether all entities of a subscription that passes a test have come. @param {(filter: Filter) => boolean} test */
  hasListed(test) {
    return !this.progress.isGrowing && this.progress.areas.some((it) => !it.listings && test(it.filter));
  }

  /** Tells whether a view rests on a state, on a listing that lacks the entity, or on the device's own writes. @param {Named} entity */
  isKnown(entity, countsOwn = true) {
    const { isLoaded, pending, code, value } = this.view(entity);
    if (incomplete.has(value)) return false;
    const isListed = this.hasListed((filter) => !filter.where && hasPrefixOf(filter, entity));
    return isLoaded || (countsOwn && pending > 0) || (isListed && !code && !this.lazy?.lacks(entity));
  }

  /** @param {Named} entity @returns {View} */
  view({ type, id }) {
    const key = keyOf({ type, id });
    let view = this.#views.get(key);
    if (view) return view;
    const fold = this.#folds.get(key);
    view = fold?.view ?? this.confirmedView({ type, id }, this.states.get(key));
    view = this.#replay(view, this.queue.of(view, fold && fold.seq + 1));
    if (view.pending >= LONG_QUEUE) this.#folds.set(key, { view, seq: this.seq });
    view = this.#replay(view, this.#unsaved.values());
    this.#views.set(key, frozen(view));
    return view;
  }

  /** @param {View} view @param {Iterable<Write>} writes */
  #replay(view, writes) {
    for (const write of writes) {
      try {
        if (write.id === view.id && write.type === view.type && isOnTop(write) && !isEmptied(write))
          view =
            hasBase(write) && lacksDocument(this.model(view.type), view.value, commandOf(write))
              ? withPending(view)
              : this.#predict(view, commandOf(write));
        // The goods of a failed sale may have left the shop, so an escrow keeps its units until the write is dropped.
        else if (hasFailed(write) && this.model(view.type).admit)
          view = { ...view, value: this.#predict(view, commandOf(write)).value };
      } catch {
        // It does not fit the new state; the gateway's verdict will tell.
        view = withPending(view);
      }
    }
    return view;
  }

  /** Returns a view without pending writes. @param {Named} entity @param {Partial<Confirmed>} [known] @returns {View} */
  confirmedView({ type, id }, known = {}) {
    const { state, seen = NOTHING, erased, problem } = known;
    const view = {
      type,
      id,
      value: state ?? this.model(type).empty,
      pending: 0,
      seen,
      isLoaded: state !== undefined || erased !== undefined,
      erased,
      ...(problem && { code: problem.code, error: problem.detail }),
    };
    this.finality?.check(view, known);
    return view;
  }

  /** Returns the writes that are on their way to the database. */
  unsaved() {
    return [...this.#unsaved.values()];
  }

  /** Returns the stored writes, and those on their way to the database. */
  writes() {
    return [...this.queue.all(), ...this.unsaved()];
  }

  /** Returns the ids of a type that have a state or a write, some of them repeatedly. @param {string} type */
  ids(type) {
    return [...this.states.values(), ...this.writes()].filter((it) => it.type === type).map((it) => it.id);
  }

  /** @param {string} type */
  table(type) {
    let table = this.#tables.get(type);
    if (table) return table;
    this.model(type);
    table = new Table((id) => {
      const known = this.states.get(keyOf({ type, id }));
      const view = this.view({ type, id });
      // Writes whose base has left the device would show as a fragment.
      const first = !known?.time && this.queue.find(view, isOnTop);
      return isRow(view, known) && !(first && hasBase(first)) ? view : undefined;
    }, this.indexes.get(type));
    table.stale = new Set(this.ids(type));
    this.#tables.set(type, table);
    return table;
  }
}
