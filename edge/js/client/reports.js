/** @import { Machine } from './machine.js' */
/** @import { Frame, SyncReport, SyncResult, Traffic } from './types.js' */
import { lacksVerdict } from './queue.js';

/** Measures the syncs of the leading tab. */
export class Reports {
  #bytes = { up: 0, down: 0 };
  #failures = 0;
  /** @type {number | undefined} */
  #began;
  /** @type {Frame | undefined} */
  #welcome;

  /** @param {Traffic} traffic */
  count({ direction, bytes }) {
    this.#bytes[direction] += bytes;
  }

  /** Follows each step of the machine. @param {Machine} machine */
  track({ phase, session, now }) {
    this.#welcome = session?.welcome ?? this.#welcome;
    this.#began = /idle|offline|paused|stopped/.test(phase) ? undefined : (this.#began ?? now.steady);
  }

  /** @param {Machine} machine @param {SyncResult} result @returns {SyncReport} */
  take({ ledger, now, phase }, result) {
    const backlog = ledger.queue.open().filter(lacksVerdict);
    const { up, down } = this.#bytes;
    this.#bytes = { up: 0, down: 0 };
    this.#failures = phase === 'idle' ? 0 : this.#failures + 1;
    return {
      session: this.#welcome?.sync,
      node: this.#welcome?.node,
      result,
      duration: now.steady - (this.#began ?? now.steady),
      failedAttempts: this.#failures,
      backlog: backlog.length,
      oldest: backlog.reduce((age, write) => Math.max(age, now.wall - write.at), 0),
      bytesSent: up,
      bytesReceived: down,
    };
  }
}
