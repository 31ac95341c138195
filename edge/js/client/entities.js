/** @import { FileBytes, FileRef } from './files-types.js' */
/** @import { Tab } from './tab.js' */
/** @import { Code, Command, DocumentState, Edit, Json, JsonObject, ListState, Named, Peer, Splice, TextState, ValueState, View, Priority, Write } from './types.js' */
/** @import { Writer } from './writer.js' */
import { withSplices } from './differences.js';
import { editsBy } from './edits.js';
import { demand, failure, guarded } from './errors.js';
import { presence } from './frames.js';
import { plain, stringify, utf8 } from './json.js';
import { checkPriority } from './priorities.js';
import { keyOf, lacksVerdict } from './queue.js';
import { checkRange, neighbours, piecesOf, positionAfter, splice } from './sequences.js';
import { randomName } from './tab.js';
import { covers } from './tokens.js';

/** @template {{ name: object }} H @param {H} handle @param {Pick<Write, 'needs' | 'priority'>} handling @returns {H} */
const copyOf = (handle, handling) =>
  Object.assign(Object.create(Object.getPrototypeOf(handle)), handle, { name: { ...handle.name, ...handling } });

/** A handle to an entity of any type. @template T */
export class Entity {
  /** @param {Tab} tab @param {string} type @param {string} id */
  constructor(tab, type, id) {
    tab.mirror.model(type);
    const isId = typeof id === 'string' && /^[^\p{Cs}\0]+$/u.test(id) && utf8(id).length <= 512;
    demand(isId, 'an id must be a string of 1 to 512 bytes of UTF-8, without U+0000');
    /** @protected */
    this.tab = tab;
    /** @protected @type {Pick<Writer, 'write' | 'track'>} a batch sets its own */
    this.writer = tab.writer;
    this.name = { type, id };
  }

  /**
   * Returns the local view of the entity. Returns the same object instance until the view changes.
   * @returns {View<T>}
   */
  view() {
    return this.tab.mirror.view(this.name);
  }

  /**
   * Keeps the entity in sync, and calls the listener immediately and after each change.
   * @param {(view: View<T>) => void} listener
   */
  watch(listener) {
    let last = this.view();
    const check = () => {
      if (last === this.view()) return;
      last = this.view();
      listener(last);
    };
    const stops = [this.tab.hold(this.name), this.tab.on('staged', check), this.tab.on('change', check)];
    guarded(() => listener(last));
    return () => {
      for (const stop of stops) stop();
    };
  }

  /**
   * Applies a command to the local view immediately, and resolves when it is stored. Throws if the command is invalid.
   * @param {Command} command
   */
  write(command) {
    return this.writer.write(this.name, command);
  }

  /**
   * Returns a handle to the same entity whose writes depend on an earlier one. They are sent only after a node has
   * accepted that write, and are refused with the rule `needs` if it is refused.
   * @param {Write} write @returns {this}
   */
  after(write) {
    demand(write?.seq, 'after needs a stored write; await the call that made it');
    return copyOf(this, { needs: { type: write.type, id: write.id, seq: write.seq } });
  }

  /**
   * Returns a handle to the same entity whose writes have a priority. Earlier writes that they must not overtake are
   * sent with them.
   * @param {Priority} priority @returns {this}
   */
  priority(priority) {
    return copyOf(this, { priority: checkPriority(priority) });
  }

  /**
   * Performs a strong read from a majority of nodes, or a causal read of a state that covers the session token `after`.
   * A `linearizable` read returns a final state with every write that any node had acknowledged before.
   * First sends the device's earlier writes that can affect the result. Rejects if the consistency level cannot be met.
   * @param {{ after?: string, linearizable?: boolean }} options @returns {Promise<T>}
   */
  async read({ after, linearizable } = {}) {
    const { isLoaded, seen, value } = this.view();
    const level = linearizable ? 'linearizable' : after ? 'causal' : 'strong';
    if (after && !linearizable && isLoaded && covers(seen, after)) return value;
    await sendEarlier(this.tab, this.name);
    const answer = await this.tab.call('read', this.name, level, after);
    const erased = answer.item?.erased === undefined ? undefined : { code: 'erased', detail: 'the entity was erased' };
    const problem = answer.problem ?? answer.item.problem ?? erased;
    if (problem) throw failure(problem.code, `cannot read ${this.name.id}: ${problem.detail}`);
    demand(
      !linearizable || answer.linearizable,
      'the node has no linearizable reads; upgrade it',
      'unavailable',
      Error,
    );
    return answer.item.state;
  }

  /**
   * Returns an attached file from the device, or else from a node.
   * @param {FileRef} ref @param {{ signal?: AbortSignal }} [options] @returns {Promise<Blob>}
   */
  async file(ref, options) {
    return (await this.tab.files()).file(this.name, ref, options);
  }

  /**
   * Returns the bytes of an attached file. Unlike `file`, this also works in React Native.
   * @param {FileRef} ref @param {{ signal?: AbortSignal }} [options] @returns {Promise<Uint8Array<ArrayBuffer>>}
   */
  async fileBytes(ref, options) {
    return (await this.tab.files()).bytes(this.name, ref, options);
  }

  /**
   * Joins the entity's presence room and shares a transient state, such as a cursor position.
   * @param {Json} state @param {(peers: Peer[], code?: Code) => void} listener
   */
  join(state, listener) {
    const { tab, name } = this;
    const member = randomName(this.tab.platform);
    /** @param {Json} next */
    const update = (next) => {
      const copy = plain(presence(next, 'state'));
      tab.members.set(member, [name, copy]);
      tab.tell('presence', member, name, copy);
    };
    update(state);
    const stop = tab.on('peers', ({ room, peers, code }) => (!room || room === keyOf(name)) && listener(peers, code));
    const leave = () => {
      stop();
      tab.members.delete(member);
      tab.tell('presence', member, name);
    };
    return { update, leave };
  }
}

/** Syncs if a read would overtake a write to its entity or, under access rules, any write. @param {Tab} tab @param {Named} entity */
async function sendEarlier(tab, entity) {
  const { mirror } = tab;
  await Promise.allSettled([tab.writer.saved]);
  const { seq, progress } = mirror;
  if (!(progress.access ? mirror.queue.all() : mirror.queue.of(entity)).some(lacksVerdict)) return;
  const { code, error } = await tab.call('sync');
  if (code && mirror.queue.find(entity, (write) => write.seq <= seq && lacksVerdict(write)))
    throw failure(code, `cannot read ${entity.id}: ${error}`);
}

/** @template {JsonObject} [F=JsonObject] @extends {Entity<DocumentState<F>>} */
export class SharedDocument extends Entity {
  /** Sets the given fields and removes those whose value is null. @param {{ [N in keyof F]?: F[N] | null }} fields */
  patch(fields) {
    return this.write({ command: 'patch', fields });
  }

  /** Replaces all fields of the document. @param {F} fields */
  replace(fields) {
    return this.write({ command: 'replace', fields });
  }

  /** Applies path edits as a single write. @param {Edit[]} edits */
  edit(...edits) {
    return this.write({ command: 'edit', edits });
  }

  /**
   * Passes a copy of the fields to `change` and writes the resulting difference. If the document has not been loaded,
   * loads it first. If that fails, `change` may only set fields; otherwise this rejects with `not-loaded`.
   * @param {(draft: Partial<F>) => void} change
   */
  update(change) {
    const call = withKnown(this.tab, this.name, (guard) => {
      const edits = editsBy((draft) => change(guard ? new Proxy(draft, guard) : draft), this.view().value.fields);
      // The node may have an array or object there, which this would wipe.
      const isBlind = !this.tab.mirror.isKnown(this.name, false);
      const replaces = edits.some((edit) => edit.op === 'set' && edit.value instanceof Object);
      demand(!(isBlind && replaces), `cannot update ${this.name.id}, which is not loaded`, 'not-loaded', Error);
      return edits.length ? this.write({ command: 'edit', edits }) : undefined;
    });
    return this.writer.track(call);
  }

  delete() {
    return this.write({ command: 'delete' });
  }

  /** Brings a deleted document back with its last fields, which the device need not have. */
  restore() {
    return this.write({ command: 'restore' });
  }

  /**
   * Stores a file on the device, and appends its reference to the array `field`.
   * @param {string} field @param {Blob | FileBytes} file @returns {Promise<FileRef>}
   */
  attach(field, file) {
    return this.writer.track(this.tab.files().then((it) => it.attach(this.name, field, file, this.writer)));
  }

  /** Removes a reference from the array `field`. @param {string} field @param {FileRef} ref */
  detach(field, ref) {
    return this.writer.track(this.tab.files().then((it) => it.detach(this.name, field, ref, this.writer)));
  }
}

/**
 * Runs a task at once if an entity is known, otherwise after loading it. If no node can be reached, the task gets traps
 * that reject whatever would depend on the unknown fields.
 * @param {Tab} tab @param {Named} entity @param {(guard?: ProxyHandler<Json>) => Promise<Write> | undefined} task
 */
async function withKnown(tab, entity, task) {
  if (tab.mirror.lazy?.lacks(entity)) await tab.mirror.lazy.load([entity]);
  if (tab.mirror.isKnown(entity)) return task();
  const release = tab.hold(entity);
  try {
    const { error = 'not sent by the node' } = await tab.call('sync');
    const view = tab.mirror.view(entity);
    const why = `cannot update ${entity.id}, which is not loaded (${view.error ?? error}); use patch to create it`;
    if (tab.mirror.isKnown(entity)) return task();
    const get = () => {
      throw failure(view.code ?? 'not-loaded', why);
    };
    return view.code ? get() : task({ get, has: get, ownKeys: get, deleteProperty: get });
  } finally {
    release();
  }
}

/** @extends {Entity<ValueState>} */
export class SharedValue extends Entity {
  /**
   * Applies a CRDT operation, for example `do('orset', 'add', { element: 'ada' })`.
   * @param {string} type @param {string} op @param {JsonObject} [operands]
   */
  do(type, op, operands) {
    return this.write({ ...operands, command: 'do', type, op });
  }
}

/** One counter for all sequences, so that no id is used again after a write was taken back. */
let nextId = 1;

/** @param {Tab} tab @param {Json[]} content */
function reserveIds(tab, content) {
  nextId += content.length;
  return `${tab.self.run}:${nextId - content.length}`;
}

/** @template [E=Json] @extends {Entity<ListState<E>>} */
export class SharedList extends Entity {
  /**
   * Keeps the list in sync, and calls the listener immediately and after each change. A listener that declares a
   * second parameter receives the splices since its previous call, in the order in which to apply them.
   * @param {(view: View<ListState<E>>, splices: Splice<E[]>[]) => void} listener
   * @returns {() => void}
   */
  watch(listener) {
    return super.watch(withSplices(this, listener));
  }

  /**
   * Replaces `count` elements, starting at `index`.
   * @param {number} index @param {number} count @param {E[]} elements
   */
  splice(index, count, ...elements) {
    return this.write(splice(this.view().value, index, count, elements, reserveIds(this.tab, elements)));
  }

  /** Appends elements to the list. @param {E[]} elements */
  push(...elements) {
    return this.splice(this.view().value.elements.length, 0, ...elements);
  }
}

/**
 * A collaborative text. Positions are counted in UTF-16 code units, as in JavaScript strings.
 * @extends {Entity<TextState>}
 */
export class SharedText extends Entity {
  /**
   * Keeps the text in sync, and calls the listener immediately and after each change. A listener that declares a
   * second parameter receives the splices since its previous call, in the order in which to apply them.
   * @param {(view: View<TextState>, splices: Splice[]) => void} listener
   * @returns {() => void}
   */
  watch(listener) {
    return super.watch(withSplices(this, listener));
  }

  /** Replaces `count` code units, starting at `index`, with `text`. @param {number} index @param {number} count */
  splice(index, count, text = '') {
    return this.write(this.change(this.view().value, index, count, text));
  }

  /**
   * Builds the command for a splice whose positions refer to `state`, which may be outdated.
   * @param {TextState} state @param {number} index @param {number} count @param {string} text
   */
  change(state, index, count, text) {
    checkRange(index, count, state.text.length);
    const head = state.text.slice(0, index);
    const removed = state.text.slice(index, index + count);
    stringify([head, removed]); // refuses positions inside a surrogate pair
    return splice(state, [...head].length, [...removed].length, [...text], reserveIds(this.tab, [...text]));
  }

  /**
   * Returns an anchor: an identifier for a position that survives edits and is valid on all devices.
   * @param {number} index
   */
  anchor(index, state = this.view().value) {
    return neighbours(state, [...state.text.slice(0, index)].length).after ?? '';
  }

  /**
   * Returns the current position of an anchor, or -1 if the device has not received the anchored text yet.
   * @param {string} anchor
   */
  indexOf(anchor) {
    const state = this.view().value;
    const position = anchor ? positionAfter(state, anchor) : 0;
    return position < 0 ? -1 : [...state.text].slice(0, position).join('').length;
  }

  /** Returns the text as spans, each with the `run` id of the client that inserted it. */
  spans() {
    return piecesOf(this.view().value).flatMap(({ author, content }) =>
      content ? [{ author, text: content.join('') }] : [],
    );
  }
}
