/** @import { Locks } from './types.js' */

/** One tab's part in choosing the leader, by a Web Lock, which the browser passes on when its holder dies. */
export class Election {
  #candidacy = new AbortController();

  /**
   * @param {string | undefined} name none for a store that tabs do not share
   * @param {(signal: AbortSignal) => Promise<unknown>} lead runs until the signal, or a failure
   * @param {Locks} locks
   */
  constructor(name, lead, locks = globalThis.navigator?.locks) {
    this.locks = locks;
    this.name = name;
    this.lead = lead;
  }

  /** Queues for the lock, or takes it from its holder. Queues again after losing it. */
  async stand(steal = false) {
    this.withdraw();
    this.#candidacy = new AbortController();
    const { signal } = this.#candidacy;
    try {
      const lead = () => this.lead(signal);
      await (this.name ? this.locks.request(this.name, steal ? { steal } : { signal }, lead) : lead());
    } catch (error) {
      if (/** @type {Error} */ (error).name !== 'AbortError') throw error;
    }
    if (!signal.aborted) this.stand();
  }

  withdraw() {
    this.#candidacy.abort();
  }
}
