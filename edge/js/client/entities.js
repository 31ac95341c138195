/** @import { Tab } from './tab.js' */
/** @import { Code, Command, DocumentState, Edit, Json, JsonObject, ListState, Named, Peer, TextState, ValueState, View, Write } from './types.js' */
import { editsBy } from './edits.js';
import { demand, failure, guarded } from './errors.js';
import { presence } from './frames.js';
import { plain, stringify, utf8 } from './json.js';
import { keyOf } from './queue.js';
import { checkRange, neighbours, piecesOf, positionAfter, splice } from './sequences.js';
import { randomName } from './tab.js';
import { covers } from './tokens.js';

/** An entity of any type. @template T */
export class Entity {
  /** @param {Tab} tab @param {string} type @param {string} id */
  constructor(tab, type, id) {
    tab.mirror.model(type);
    const isId = typeof id === 'string' && /^[^\p{Cs}\0]+$/u.test(id) && utf8(id).length <= 512;
    demand(isId, 'an id is a string of 1 to 512 bytes of UTF-8, without U+0000');
    /** @protected */
    this.tab = tab;
    this.name = { type, id };
  }

  /** Returns the same object until something changes. @returns {View<T>} */
  view() {
    return this.tab.mirror.view(this.name);
  }

  /** Keeps the entity on the device, and calls back now and at each change. @param {(view: View<T>) => void} listener */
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

  /** Shows a command at once, and resolves when it is stored. Throws if it is invalid. @param {Command} command */
  write(command) {
    return this.tab.writer.write(this.name, command);
  }

  /**
   * Reads from a majority of nodes, or a state that covers the token `after`. Rejects if that cannot be had.
   * @param {{ after?: string }} options @returns {Promise<T>}
   */
  async read({ after } = {}) {
    const { isLoaded, seen, value } = this.view();
    if (after && isLoaded && covers(seen, after)) return value;
    const answer = await this.tab.call('read', this.name, after ? 'causal' : 'strong', after);
    const erased = answer.item?.erased === undefined ? undefined : { code: 'erased', detail: 'it was erased' };
    const problem = answer.problem ?? answer.item.problem ?? erased;
    if (problem) throw failure(problem.code, `cannot read ${this.name.id}: ${problem.detail}`);
    return answer.item.state;
  }

  /** Joins the entity's room with a state such as a cursor. @param {Json} state @param {(peers: Peer[], code?: Code) => void} listener */
  join(state, listener) {
    const { tab, name } = this;
    const member = randomName();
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

/** @template {JsonObject} [F=JsonObject] @extends {Entity<DocumentState<F>>} */
export class SharedDocument extends Entity {
  /** Sets fields; null removes one. @param {{ [N in keyof F]?: F[N] | null }} fields */
  patch(fields) {
    return this.write({ command: 'patch', fields });
  }

  /** @param {F} fields */
  replace(fields) {
    return this.write({ command: 'replace', fields });
  }

  /** @param {Edit[]} edits */
  edit(...edits) {
    return this.write({ command: 'edit', edits });
  }

  /**
   * Lets a function change a copy of the fields, and writes the difference. Loads an unknown document first, and
   * rejects with `not-loaded` if it cannot.
   * @param {(draft: Partial<F>) => void} change
   */
  update(change) {
    return withKnown(this.tab, this.name, () => {
      const edits = editsBy(change, this.view().value.fields);
      // The node may have an array or object there, which this would wipe.
      const isBlind = !this.tab.mirror.isKnown(this.name, false);
      const replaces = edits.some((edit) => edit.op === 'set' && edit.value instanceof Object);
      demand(!(isBlind && replaces), `cannot update ${this.name.id}, which is not loaded`, 'not-loaded', Error);
      return edits.length ? this.write({ command: 'edit', edits }) : undefined;
    });
  }

  delete() {
    return this.write({ command: 'delete' });
  }
}

/** Runs a task at once if an entity is known, otherwise after loading it. @param {Tab} tab @param {Named} entity @param {() => Promise<Write> | undefined} task */
async function withKnown(tab, entity, task) {
  if (tab.mirror.isKnown(entity)) return task();
  const release = tab.hold(entity);
  try {
    const { error = 'the node has not sent it' } = await tab.call('sync');
    const view = tab.mirror.view(entity);
    const why = `cannot update ${entity.id}, which is not loaded (${view.error ?? error}); patch or replace creates one`;
    demand(tab.mirror.isKnown(entity), why, view.code ?? 'not-loaded', Error);
    return task();
  } finally {
    release();
  }
}

/** @extends {Entity<ValueState>} */
export class SharedValue extends Entity {
  /** Runs an operation, such as `do('orset', 'add', { element: 'ada' })`. @param {string} type @param {string} op @param {JsonObject} [operands] */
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
  /** @param {number} index @param {number} count @param {E[]} elements */
  splice(index, count, ...elements) {
    return this.write(splice(this.view().value, index, count, elements, reserveIds(this.tab, elements)));
  }

  /** @param {E[]} elements */
  push(...elements) {
    return this.splice(this.view().value.elements.length, 0, ...elements);
  }
}

/** A text. Positions count UTF-16 units, as in strings. @extends {Entity<TextState>} */
export class SharedText extends Entity {
  /** @param {number} index @param {number} count */
  splice(index, count, text = '') {
    return this.write(this.change(this.view().value, index, count, text));
  }

  /** Makes the command of a splice in a state that may be outdated. @param {TextState} state @param {number} index @param {number} count @param {string} text */
  change(state, index, count, text) {
    checkRange(index, count, state.text.length);
    const head = state.text.slice(0, index);
    const removed = state.text.slice(index, index + count);
    stringify([head, removed]); // refuses positions inside a surrogate pair
    return splice(state, [...head].length, [...removed].length, [...text], reserveIds(this.tab, [...text]));
  }

  /** Returns a name for a position that survives edits and holds on all devices. @param {number} index */
  anchor(index, state = this.view().value) {
    return neighbours(state, [...state.text.slice(0, index)].length).after ?? '';
  }

  /** Returns the position of an anchor, or -1 if its text has not arrived. @param {string} anchor */
  indexOf(anchor) {
    const state = this.view().value;
    const position = anchor ? positionAfter(state, anchor) : 0;
    return position < 0 ? -1 : [...state.text].slice(0, position).join('').length;
  }

  /** Returns the text in parts, each with the `run` of the client that typed it. */
  spans() {
    return piecesOf(this.view().value).flatMap(({ author, content }) =>
      content ? [{ author, text: content.join('') }] : [],
    );
  }
}
