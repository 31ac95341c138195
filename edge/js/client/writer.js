/** @import { Tab } from './tab.js' */
/** @import { Change, Command, Json, Model, Named, View, Write } from './types.js' */
import { demand, storageFailure } from './errors.js';
import { plain, stringify, utf8 } from './json.js';
import { moment } from './leader.js';
import { isOnTop, keyOf, newWrite } from './queue.js';
import { NOTHING } from './tokens.js';

/** Until a node has told its limit, commands are split at the default one, and refused only above a generous one. */
const DEFAULT_LIMIT = 256 << 10;
const GENEROUS_LIMIT = 1e6;
/** Further writes of a burst share one `change` event, so that an import does not run each query for each write. */
const EAGER_WRITES = 8;

/** Splits a command until nodes take each part. @param {Named} entity @param {Command} command @param {Model} model @param {number} [largest] @returns {Command[]} */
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
  #tab;

  /** @param {Tab} tab */
  constructor(tab) {
    this.#tab = tab;
  }

  /**
   * Shows a write at once and resolves when it is stored, in one transaction with the rows of its files.
   * @param {Named & Pick<Write, 'needs'>} entity @param {Command} given @param {Change['files']} [files]
   */
  write({ type, id, needs }, given, files) {
    const { closed, mirror, self } = this.#tab;
    const entity = { type, id };
    closed.signal.throwIfAborted();
    demand(!/^\.\.?$|\ufffd/.test(id), "cannot write to an id that is '.' or '..' or has U+FFFD");
    const command = plain(given, 16); // leaves levels for the frames around it
    const model = mirror.model(type);
    const view = mirror.view(entity);
    const made = { ...entity, seen: view.seen, version: model.version ?? 1, ...(needs && { needs }) };
    const writes = fitted(entity, command, model, mirror.progress.largest).map((part) =>
      newWrite({ ...made, name: self.nextName(), command: part }, moment()),
    );
    try {
      mirror.stage(entity, command, writes);
    } catch (error) {
      if (error instanceof Error && !('code' in error)) Reflect.set(error, 'code', 'command');
      throw error;
    }
    const last = /** @type {Write} */ (writes.at(-1));
    const creation = this.#tab.options.documents?.includes(type) && this.#creationOf(last, view);
    if (creation) last.creation = creation;
    this.#unsaved.set(keyOf(entity), last);
    if (!this.#added.length) this.saved = this.saved.catch(() => {}).then(() => this.#save());
    this.#files.push(...(files ?? []));
    const stored = this.saved.then(() => last);
    // A controlled input of React loses its caret unless it learns of its own write within the event.
    if (this.#added.push(...writes) <= EAGER_WRITES) this.#tab.emitChanges();
    this.#tab.emit('staged', entity);
    return stored;
  }

  /** Names the creation that a write to a document is, or builds on. @param {Write} write @param {View} view before it */
  #creationOf(write, { pending, seen, value }) {
    const { command } = write.command;
    const last = pending
      ? (this.#unsaved.get(keyOf(write)) ?? this.#tab.mirror.queue.of(write).findLast(isOnTop))
      : undefined;
    const isMissing = value.deleted || (seen === NOTHING && !last?.creation);
    if (isMissing) return command !== 'delete' && write.name;
    return last?.creation && (command === 'replace' ? write.name : last.creation);
  }

  async #save() {
    const [added, files] = [this.#added.splice(0), new Map(this.#files.splice(0))];
    try {
      await this.#tab.commit(files.size ? { added, files } : { added });
    } catch (error) {
      for (const write of added) this.#tab.mirror.unstage(write);
      throw storageFailure(error);
    } finally {
      for (const write of added) if (this.#unsaved.get(keyOf(write)) === write) this.#unsaved.delete(keyOf(write));
    }
  }
}
