/** @import { Machine } from './machine.js' */
/** @import { Session, Write } from './types.js' */
/** @typedef {(write: Write, session: Session) => boolean} Test */
import { ownRank, ranksOf } from './priorities.js';
import { isDone } from './queue.js';

/**
 * The open writes by rank. A list drops each write that is no longer due, so a message costs only its own writes,
 * however long the queue is.
 */
export class Backlog {
  /** @type {{ rank: number, isDue: Test, writes: Set<Write> }[]} */
  #lists = [];
  #queue;
  #session;
  #lastSeq;
  #reopened;

  /** @param {Machine} machine @param {Session} session */
  constructor(machine, session) {
    this.ranking = ranksOf(machine, session);
    this.#queue = machine.ledger.queue;
    this.#session = session;
    this.#lastSeq = this.#queue.lastSeq;
    this.#reopened = this.#queue.reopened;
  }

  /** Adds the new writes. Returns false if the backlog is outdated, as when one of them may raise an earlier one. */
  extend() {
    const lowest = this.ranking.ranks.at(-1);
    while (this.#lastSeq < this.#queue.lastSeq) {
      const write = this.#queue.get(++this.#lastSeq);
      if (!write) continue;
      if (ownRank(write) !== lowest) return false;
      for (const { rank, writes } of this.#lists) if (rank === lowest) writes.add(write);
    }
    return this.#reopened === this.#queue.reopened;
  }

  /** Yields the due writes of a rank and the more urgent ones, in their order. @param {number} rank @param {Test} isDue */
  *upTo(rank, isDue) {
    const [queue, session] = [this.#queue, this.#session];
    let writes = this.#lists.find((list) => list.rank === rank && list.isDue === isDue)?.writes;
    if (!writes) {
      writes = new Set(queue.open().filter((write) => this.ranking.of(write) <= rank));
      this.#lists.push({ rank, isDue, writes });
    }
    for (const write of writes) {
      if (queue.get(write.seq) && !isDone(write) && !session.verified.has(write) && isDue(write, session)) yield write;
      else writes.delete(write);
    }
  }
}

/** @param {Machine} machine @param {Session} session */
export function backlogOf(machine, session) {
  const known = /** @type {Backlog | undefined} */ (session.backlog);
  // A rank that a refused write has raised would let a write through that must not be sent.
  const backlog = !machine.isCriticalOnly && known?.extend() ? known : new Backlog(machine, session);
  session.backlog = backlog;
  return backlog;
}
