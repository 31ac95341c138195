// A gateway reports lost writes with the states that it sends. This module asks about the entities that get none.
/** @import { Machine } from './machine.js' */
/** @import { Mirror } from './mirror.js' */
/** @import { Frame, Named, Session, Write } from './types.js' */
import { offers } from './handshake.js';
import { isDenied } from './ledger.js';
import { isFlagged, isLeftOver, keyOf } from './queue.js';

const MINUTE = 60_000;
const MAX_CHECKS = 100;

/** Changes each time that the age of a write doubles, from a minute on. @param {Write} write @param {number} time */
const stageOf = ({ lastTry }, time) => Math.floor(Math.log2(Math.max(0.5, (time - lastTry) / MINUTE)));

/** A later write can revive a document. @param {Write} write */
const mayReturn = (write) => isFlagged(write) && write.refusalCode === 'deleted';

export class LossChecks {
  /** @type {Map<string, Named>} */
  #due = new Map();
  /** @type {{ ask: number, entities: Named[] }} the last request, until its response is complete */
  #asked = { ask: 0, entities: [] };
  /** @type {Session | undefined} */
  #session;
  #surveyedAt;
  #machine;
  #mirror;

  /** @param {Machine} machine @param {Mirror} mirror has the rows from before the present step */
  constructor(machine, mirror) {
    this.#machine = machine;
    this.#mirror = mirror;
    this.#surveyedAt = machine.ledger.progress.lastSync;
  }

  /** @param {Named} entity */
  add({ type, id }) {
    this.#due.set(keyOf({ type, id }), { type, id });
  }

  /** Returns the field `check` for the machine's next request. @param {Session} session */
  next(session) {
    const { ledger, counter } = this.#machine;
    if (!offers(session, 'lost')) return [];
    for (const entity of this.#asked.entities) this.add(entity);
    this.#survey(session);
    const entities = [...this.#due.values()].slice(0, MAX_CHECKS);
    for (const entity of entities) this.#due.delete(keyOf(entity));
    this.#asked = { ask: counter + 1, entities };
    return entities.map((entity) => {
      const lost = ledger.queue.of(entity).flatMap((write) => (isFlagged(write) ? write.name : []));
      return { t: entity.type, k: entity.id, ...(lost.length && { lost }) };
    });
  }

  /** Goes through all writes, once in a session and then at most once a minute. @param {Session} session */
  #survey(session) {
    const { ledger, now } = this.#machine;
    const isNew = session !== this.#session;
    if (!isNew && Math.abs(now.wall - this.#surveyedAt) < MINUTE) return;
    for (const [key, writes] of ledger.queue.byEntity()) {
      const known = ledger.states.get(key);
      const last = writes.findLast(({ place }) => place);
      if (!last || isDenied(known)) continue;
      const isInDoubt =
        ledger.progress.hasMissedLosses || writes.some((it) => mayReturn(it) || (known?.isGone && isLeftOver(it)));
      const hasAged =
        (!known?.time || writes.some(isFlagged)) && stageOf(last, now.wall) !== stageOf(last, this.#surveyedAt);
      if ((isNew && isInDoubt) || hasAged) this.add(last);
    }
    this.#session = session;
    this.#surveyedAt = now.wall;
  }

  /**
   * Takes note of what a message has changed, and has the machine ask again if necessary.
   * @param {Session} session @param {Frame[]} frames @param {Set<string>} noticed the keys of the entities with a notice
   */
  review(session, frames, noticed) {
    const machine = this.#machine;
    const { ledger } = machine;
    const { queue, states } = this.#mirror;
    for (const write of ledger.change.writes?.values() ?? []) {
      if (write && isLeftOver(write) && ledger.states.get(keyOf(write))?.isGone) this.add(write);
    }
    for (const [key, known] of ledger.change.states ?? []) {
      const old = states.get(key);
      /** @param {Write} write */
      const mayDiffer = (write) => mayReturn(write) || (!old?.time && !!queue.get(write.seq)?.isIn && !!write.place);
      const isNew = known?.time && known.seen !== old?.seen && !noticed.has(key) && !this.#mirror.lazy?.lacks(known);
      if (known && (isNew ? ledger.queue.find(known, mayDiffer) : known.isGone && ledger.queue.find(known, isLeftOver)))
        this.add(known);
    }
    const response = frames.find(({ frame, ask }) => frame === 'changes' && ask === this.#asked.ask);
    if (response) this.#finish(this.#asked.entities.splice(0));
    if (!this.#due.size) return;
    session.isThrough = false;
    if (machine.phase === 'idle') machine.due = machine.now.steady;
  }

  /** Empties the writes that stand, if the user may no longer read them. Their names can still be reported. @param {Named[]} entities */
  #finish(entities) {
    const { ledger } = this.#machine;
    for (const entity of entities) {
      const known = ledger.states.get(keyOf(entity));
      this.#due.delete(keyOf(entity));
      for (const write of ledger.queue.of(entity).filter(isLeftOver)) {
        if (known ? !known.isGone : !write.draft) continue;
        const command = /** @type {Write['command']} */ (write.batch ? { ...write.command, c: {} } : {});
        ledger.update(write, { command, draft: undefined });
      }
    }
    if (!this.#due.size) ledger.advance({ hasMissedLosses: undefined });
  }
}
