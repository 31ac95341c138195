/** @import { Command, Moment, Named, Session, Write } from './types.js' */
import { bisect } from './query.js';
import { covers, NOTHING } from './tokens.js';

/** @satisfies {Partial<Write>} */
export const UNSENT = {
  status: 'pending',
  isIn: false,
  place: undefined,
  rule: undefined,
  why: undefined,
  errors: undefined,
  refusalCode: undefined,
  tried: 0,
  tries: 0,
  notBefore: 0,
};

/** @param {Named} entity */
export const keyOf = ({ type, id }) => `${type}|${id}`;
/** @param {Pick<Write, 'name'>} write */
export const runOf = ({ name }) => name.slice(0, name.indexOf('.'));
/** @param {Write} write */
export const numberOf = ({ name }) => +name.slice(name.indexOf('.') + 1);
/** Returns the application's command, which a part of a batch wraps. @param {Write} write @returns {Command} */
export const commandOf = ({ batch, command }) => (batch ? command.c : command);
/** Tells whether a write only keeps its batch complete, or its name for a report. @param {Write} write */
export const isEmptied = (write) => !commandOf(write)?.command;
/** @param {Write} write */
export const hasFailed = ({ status }) => status === 'refused' || status === 'asked';
/** Tells whether only the application can end a write. @param {Write} write */
export const needsAttention = (write) => hasFailed(write) || !!write.isLost;
/** Tells whether a gateway has reported that an accepted write has no effect. @param {Write} write */
export const isFlagged = (write) => !!write.place && !!write.refusalCode;
/** Tells whether nobody needs the contents of a write once its entity is hidden. @param {Write} write */
export const isLeftOver = (write) => isSettled(write) && !!write.isIn && !isEmptied(write);
/** Tells whether a majority has a write, and it has its effect. @param {Write} write */
export const isSettled = (write) => write.status === 'safe' && !write.refusalCode;
/** @param {Write} write */
export const lacksVerdict = ({ status }) => status === 'pending' || status === 'sending';
/** Tells whether a write has no verdict because other nodes have not responded. @param {Write} write */
export const isHeld = (write) => write.rule === 'held' && lacksVerdict(write);
/** @param {Write} write */
export const isOnTop = (write) => !hasFailed(write) && !write.isIn;
/** @param {Write} write */
export const isDone = (write) => hasFailed(write) || (write.status === 'safe' && write.isIn);
/** Tells whether a write was made on top of a state or of another write's creation. @param {Write} write */
export const hasBase = ({ creation, name, seen }) => (creation ? creation !== name : seen !== NOTHING);
/** Tells whether a write has failed, and would fail again with its old context. @param {Write} write */
export const isOutdated = ({ rule = '', creation }) =>
  /^(stale-context|not-loaded|rolled-back)$/.test(rule) || (rule === 'needs' && !!creation);
/** Tells whether a write needs its entity's state, if only for a retry. @param {Write} write */
export const needsState = (write) => !isDone(write) || isOutdated(write);
/** Tells whether a write may have an event that a token does not cover. @param {Write} write @param {string} token */
export const isBeyond = (write, token) => lacksVerdict(write) || (!!write.place && !covers(token, write.place));

/** @param {Pick<Write, 'via'>} write */
const terminalOf = ({ via }) => via?.split('.')[0];
/** Tells whether a terminal made a write without having seen an earlier one. @param {Pick<Write, 'via' | 'basis'>} write @param {Write} other */
export const hasMissed = (write, other) =>
  (other.seq || Infinity) > (write.basis ?? Infinity) && terminalOf(other) !== terminalOf(write);

/** @type {WeakMap<Write, { place: string, token: string }>} the last token that was found to cover each write */
const covering = new WeakMap();

/**
 * Returns `isBeyond` for many writes. An entity that is being edited has thousands, which one token covered at the last
 * keystroke. One comparison with that token replaces the parsing of their places.
 * @param {string} token @returns {(write: Write) => boolean}
 */
export function beyond(token) {
  /** @type {Map<string, boolean>} */
  const isCovered = new Map();
  return (write) => {
    const { place } = write;
    if (!place || lacksVerdict(write)) return lacksVerdict(write);
    const last = covering.get(write);
    if (last?.place === place) {
      if (!isCovered.has(last.token)) isCovered.set(last.token, covers(token, last.token));
      if (isCovered.get(last.token)) {
        last.token = token;
        return false;
      }
    }
    if (!covers(token, place)) return true;
    covering.set(write, { place, token });
    return false;
  };
}

/** @param {Named & Pick<Write, 'name' | 'command' | 'seen' | 'version'>} made @param {Moment} now @returns {Write} */
export const newWrite = (made, now) => ({
  ...made,
  seq: 0,
  status: 'pending',
  at: now.wall,
  steady: now.steady,
  tried: 0,
  tries: 0,
  lastTry: 0,
  notBefore: 0,
});

/**
 * Copies a write for the sync. Copies made by spreading stop sharing their layout in V8 once they change, which makes
 * each scan of a long queue more than twice as slow.
 * @param {Write} write @param {Partial<Write>} [fields] @returns {Write}
 */
export const workingCopy = (write, fields) => Object.assign({}, write, fields);

/** Makes a session send a write, whatever other gateways have said. @param {Session} session @param {Write} write */
export function resend(session, write) {
  session.verified.delete(write);
  session.lacking.add(write);
  session.backlog = undefined;
}

/** Returns the number of writes before a sequence number. @param {Write[]} writes @param {number} seq */
const indexOf = (writes, seq) => bisect(writes, (it) => it.seq < seq);

/** Writes in their order, all and by entity. */
export class Queue {
  /** @type {Map<number, Write>} */
  #all = new Map();
  /** @type {Map<string, Write[]>} */
  #byEntity = new Map();
  /** @type {Map<number, Write>} the writes that are not done, so that a sync need not scan those kept for a restore */
  #open = new Map();
  #isOpenSorted = true;
  /** The highest sequence number that the queue has had. */
  lastSeq = 0;
  /** Counts the writes that were opened again or replaced. */
  reopened = 0;
  /** No open write has an earlier `tried`. */
  earliestTry = Infinity;
  /** @type {Map<string, number>} the sequence numbers of the writes that wait to be reported safe, by name */
  #applied = new Map();
  /** @type {Set<number>} the writes that are not settled */
  unsent = new Set();
  /** @type {Set<number>} those of them that need attention */
  failed = new Set();

  /** @param {Write} write */
  put(write) {
    const key = keyOf(write);
    const same = this.#byEntity.get(key);
    if (same) same.splice(indexOf(same, write.seq), +this.#all.has(write.seq), write);
    else this.#byEntity.set(key, [write]);
    this.#all.set(write.seq, write);
    this.changed(write);
    this.lastSeq = Math.max(this.lastSeq, write.seq);
  }

  /** Must follow each change of a write's `status`, `isIn` or `tried`. @param {Write} write */
  changed({ seq, name }) {
    const write = this.get(seq);
    write?.status === 'applied' ? this.#applied.set(name, seq) : this.#applied.delete(name);
    write && !isSettled(write) ? this.unsent.add(seq) : this.unsent.delete(seq);
    write && needsAttention(write) ? this.failed.add(seq) : this.failed.delete(seq);
    if (!write || isDone(write)) return void this.#open.delete(seq);
    this.#isOpenSorted &&= seq >= this.lastSeq || this.#open.has(seq);
    if (seq <= this.lastSeq && this.#open.get(seq) !== write) this.reopened++;
    if (write.tried) this.earliestTry = Math.min(this.earliestTry, write.tried);
    this.#open.set(seq, write);
  }

  /** Returns the write with a name, if it is applied and not yet safe. @param {string} name */
  appliedAs(name) {
    const write = this.get(this.#applied.get(name) ?? 0);
    return write?.name === name ? write : undefined;
  }

  /** @param {Write} write */
  remove(write) {
    const same = this.#same(write);
    if (this.#all.delete(write.seq)) same.splice(indexOf(same, write.seq), 1);
    this.changed(write);
    if (!same.length) this.#byEntity.delete(keyOf(write));
  }

  /** @param {number} seq */
  get(seq) {
    return this.#all.get(seq);
  }

  /** @param {Named} entity */
  #same(entity) {
    return this.#byEntity.get(keyOf(entity)) ?? [];
  }

  /** Returns the writes to an entity, from a sequence number on. @param {Named} entity */
  of(entity, from = 0) {
    const same = this.#same(entity);
    return same.slice(indexOf(same, from));
  }

  /** Yields the earlier writes to a write's entity, latest first. @param {Named & { seq: number }} write */
  *before(write) {
    const same = this.#same(write);
    for (let at = indexOf(same, write.seq); at--;) yield/** @type {Write} */ (same[at]);
  }

  /** Returns the first write to an entity that passes a test. @param {Named} entity @param {(write: Write) => boolean} test */
  find(entity, test) {
    return this.#same(entity).find(test);
  }

  /** Returns the last such write. @param {Named} entity @param {(write: Write) => boolean} test */
  findLast(entity, test = () => true) {
    return this.#same(entity).findLast(test);
  }

  /** Returns the parts of a write's batch, or else the write. An older client may have removed parts. @param {Write} write */
  partsOf(write) {
    const { seq, batch } = write;
    return batch
      ? Array.from({ length: batch.size }, (_, at) => this.get(seq - batch.index + at) ?? []).flat()
      : [write];
  }

  /** Iterates over the writes that are not done without copying them. */
  eachOpen() {
    if (!this.#isOpenSorted) this.#open = new Map([...this.#open].sort(([a], [b]) => a - b));
    this.#isOpenSorted = true;
    return this.#open.values();
  }

  /** Returns the writes to each entity, by its key. The lists change with the queue. */
  byEntity() {
    return [...this.#byEntity];
  }

  all() {
    return [...this.#all.values()];
  }

  open() {
    return [...this.eachOpen()];
  }
}
