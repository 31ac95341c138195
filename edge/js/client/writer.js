/** @import { Tab } from './tab.js' */
/** @import { Change, Command, Json, Model, Named, View, Write } from './types.js' */
/** @typedef {{ entity: Named & Pick<Write, 'needs' | 'priority'>, command: Command, files?: Change['files'], seen?: string, via?: string, basis?: number, concurrency?: Partial<Write> }} Draft */
import { demand, storageFailure } from './errors.js';
import { plain, stringify, utf8 } from './json.js';
import { moment } from './leader.js';
import { commandOf, isOnTop, keyOf, newWrite } from './queue.js';
import { NOTHING } from './tokens.js';

/** Until a node has told its limit, commands are split at the default one, and refused only above a generous one. */
const DEFAULT_LIMIT = 256 << 10;
const GENEROUS_LIMIT = 1e6;
/** The parts of a batch are not uploaded in pieces, so their commands have to fit into one message. */
const BATCH_LIMIT = 256 << 10;
/** Further writes of a burst share one `change` event, so that an import does not run each query for each write. */
const EAGER_WRITES = 8;

/** Splits a command until nodes take each part. @param {Named} entity @param {Command} command @param {Pick<Model, 'split'>} model @param {number} [largest] @returns {Command[]} */
function fitted(entity, command, model, largest) {
  const { length } = utf8(stringify([entity.type, entity.id, command], true));
  const halves = length > (largest ?? DEFAULT_LIMIT) && model.split?.(command);
  if (halves) return halves.flatMap((half) => fitted(entity, half, model, largest));
  const most = largest ?? GENEROUS_LIMIT;
  demand(length <= most, `a command must have at most ${most} bytes, not ${length}`, 'too-large', RangeError);
  return [command];
}

/** Checks, shows and stores the writes of one tab. Writes that wait share a transaction. */
export class Writer {
  /** Settles when all writes so far are stored. */
  saved = Promise.resolve();
  /** @type {Write[]} */
  #added = [];
  /** @type {[string, Json][]} */
  #files = [];
  /** @type {Map<string, Write>} the last write to each entity, until it is stored */
  #unsaved = new Map();
  /** @type {WeakMap<Write, Error>} the writes that a hub or an escrow has left out of their transaction */
  #rejected = new WeakMap();
  #tab;

  /** @param {Tab} tab */
  constructor(tab) {
    this.#tab = tab;
  }

  /** @param {Draft['entity']} entity @param {Command} command @param {Change['files']} [files] */
  write(entity, command, files) {
    return this.writeAll([{ entity, command, files }]);
  }

  /** Lets a batch wait for a call that writes later. Other writes have nothing to wait for. @template T @param {T} call */
  track(call) {
    return call;
  }

  /**
   * Shows a write or a batch at once, and resolves when it is stored, in one transaction with the rows of its files.
   * @param {Draft[]} drafts
   */
  writeAll(drafts) {
    const tab = this.#tab;
    const size = drafts.length;
    tab.closed.signal.throwIfAborted();
    const checked = drafts.map((draft, index) => this.#check(draft, size > 1 && { index, size }));
    const length = size > 1 && stringify(checked.map(({ last }) => last.command)).length;
    demand(+length <= BATCH_LIMIT, `a batch must have at most ${BATCH_LIMIT} characters`, 'too-large', RangeError);
    if (!this.#added.length) this.saved = this.saved.catch(() => {}).then(() => this.#save());
    for (const { view, writes, last, files = [] } of checked) {
      tab.mirror.stage(view, writes);
      this.#unsaved.set(keyOf(last), last);
      this.#files.push(...files);
      this.#added.push(...writes);
    }
    const stored = this.saved.then(() => {
      for (const write of checked[0]?.writes ?? []) if (this.#rejected.has(write)) throw this.#rejected.get(write);
      return /** @type {Write} */ (checked[0]?.last);
    });
    // A controlled input of React loses its caret unless it learns of its own write within the event. Queries must not
    // learn of a batch later than the watchers of its entities.
    if (size > 1 || this.#added.length <= EAGER_WRITES) tab.emitChanges();
    for (const { last } of checked) tab.emit('staged', last);
    return stored;
  }

  /** Returns the writes for a command and the view after it, or throws. @param {Draft} draft @param {Write['batch'] | false} batch */
  #check(
    { entity: { type, id, needs, priority: chosen }, command: given, files, seen, via, basis, concurrency },
    batch,
  ) {
    const { mirror, self, options, store } = this.#tab;
    const entity = { type, id };
    demand(!/^\.\.?$|\ufffd/.test(id), "cannot write to an id that is '.' or '..' or has U+FFFD");
    const command = plain(given, 16); // leaves levels for the frames around it
    const model = mirror.model(type);
    const before = mirror.view(entity);
    const priority = chosen ?? Object.entries(options.priorities ?? {}).find(([name]) => name === type)?.[1];
    const handling = { ...(needs && { needs }), ...(priority && { priority }), ...(via && { via }) };
    const made = { ...entity, seen: seen ?? before.seen, version: model.version ?? 1, ...handling };
    // A part is stored as it is sent, so that no gateway runs it alone if an older client sends it.
    const sent = batch ? { command: '~batch', i: batch.index, of: batch.size, c: command } : command;
    const writes = fitted(entity, sent, batch ? {} : model, mirror.progress.largest).map((part) =>
      newWrite({ ...made, ...(batch && { batch }), name: self.nextName(), command: part }, moment()),
    );
    try {
      const view = mirror.check(before, command, writes.length);
      const last = /** @type {Write} */ (writes.at(-1));
      const creation = options.documents?.includes(type) && this.#creationOf(last, before);
      if (creation) last.creation = creation;
      if (store.isRemote) for (const write of writes) write.basis = basis ?? mirror.seq;
      if (writes.length === 1) Object.assign(last, concurrency);
      return { view, writes, last, files };
    } catch (error) {
      if (error instanceof Error && !('code' in error)) Reflect.set(error, 'code', 'command');
      if (batch) Reflect.set(Object(error), 'part', batch.index);
      throw error;
    }
  }

  /** Names the creation that a write to a document is, or builds on. @param {Write} write @param {View} view before it */
  #creationOf(write, { pending, seen, value }) {
    const { command } = commandOf(write);
    const last = pending
      ? (this.#unsaved.get(keyOf(write)) ?? this.#tab.mirror.queue.findLast(write, isOnTop))
      : undefined;
    const isMissing = value.deleted || (seen === NOTHING && !last?.creation);
    if (isMissing) return command !== 'delete' && write.name;
    return last?.creation && (command === 'replace' ? write.name : last.creation);
  }

  async #save() {
    const [added, files] = [this.#added.splice(0), new Map(this.#files.splice(0))];
    try {
      /** @type {Change} */
      const change = files.size ? { added, files } : { added };
      await (this.#tab.mirror.models.get('escrow')?.commit?.(this.#tab, change) ?? this.#tab.commit(change));
      for (const [write, error] of change.rejected ?? []) {
        this.#rejected.set(write, error);
        this.#tab.mirror.unstage(write);
      }
    } catch (error) {
      for (const write of added) this.#tab.mirror.unstage(write);
      throw storageFailure(error);
    } finally {
      for (const write of added) if (this.#unsaved.get(keyOf(write)) === write) this.#unsaved.delete(keyOf(write));
    }
  }
}
