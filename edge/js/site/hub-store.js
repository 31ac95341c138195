/** @import { Change, Confirmed, OnClose, Storage } from '../client/types.js' */
/** @typedef {{ at: number, seqs: Record<string, number> }} Receipt the sequence numbers by the terminal's numbers */
import { keyOf } from '../client/queue.js';
import { NOTHING } from '../client/tokens.js';
import { RECEIPT_TIME } from './protocol.js';

/** Receipts are rows among the states, so every store commits them atomically with their writes. */
const TYPE = '~terminal';

/**
 * Adds a receipt to each transaction with writes of a terminal. The queue cannot tell whether a resent write is stored,
 * because writes are merged, dropped and forgotten. A terminal has one message in flight, so its last receipt suffices.
 * @implements {Storage}
 */
export class HubStore {
  /** @readonly */
  refusesLazy = true;
  /** @type {Map<string, Receipt>} by terminal */
  receipts = new Map();
  #seq = 0;
  #store;

  /** @param {Storage} store */
  constructor(store) {
    this.#store = store;
  }

  get whenClosed() {
    return this.#store.whenClosed;
  }

  /** @param {string} device @param {string | undefined} owner @param {OnClose} onClose */
  open(device, owner, onClose) {
    return this.#store.open(device, owner, onClose);
  }

  /** @param {string} [term] @param {number} [revision] */
  async load(term, revision) {
    const contents = await this.#store.load(term, revision);
    this.#seq = contents.head.seq;
    for (const { type, id, state } of contents.states) if (type === TYPE) this.receipts.set(id, state);
    return { ...contents, states: contents.states.filter(({ type }) => type !== TYPE) };
  }

  /** @param {Change} change @param {string} [term] */
  async commit(change, term) {
    const { added = [] } = change;
    if (!added.length) return this.#store.commit(change, term);
    const receipts = this.#receiptsFor(added);
    /** @type {Map<string, Confirmed | null>} */
    const states = new Map(change.states);
    for (const [id, state] of receipts)
      states.set(keyOf({ type: TYPE, id }), state && { type: TYPE, id, seen: NOTHING, time: 0, state });
    const revision = await this.#store.commit({ ...change, states }, term);
    this.#seq = Number(added.at(-1)?.seq);
    for (const [id, receipt] of receipts) receipt ? this.receipts.set(id, receipt) : this.receipts.delete(id);
    return revision;
  }

  /** A client adds writes in one transaction at a time, so their numbers are known. @param {Required<Change>['added']} added */
  #receiptsFor(added) {
    const at = Date.now();
    /** @type {Map<string, Receipt | null>} */
    const receipts = new Map();
    for (const [id, receipt] of this.receipts) if (at - receipt.at > RECEIPT_TIME) receipts.set(id, null);
    for (const [index, { via }] of added.entries()) {
      const [id, number] = via?.split('.') ?? [];
      if (!id || !number) continue;
      const receipt = receipts.get(id) ?? { at, seqs: {} };
      receipt.seqs[number] = this.#seq + index + 1;
      receipts.set(id, receipt);
    }
    return receipts;
  }

  /** @param {boolean} force */
  wipe(force) {
    return this.#store.wipe(force);
  }

  close() {
    this.#store.close();
  }
}
