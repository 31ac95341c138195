// The locks and the channel of tabs that exist only in memory. A device has one channel, so its name is ignored.
/** @import { Channel, Json, Locks } from './types.js' */
/** @typedef {{ hold(): Promise<unknown>, resolve(value: unknown): void, reject(error: unknown): void }} Request */

/** @implements {Locks} */
export class MemoryLocks {
  /** @type {Map<string, Lock>} */
  #locks = new Map();

  /** @type {Locks['request']} */
  request(name, options, hold) {
    const lock = this.#locks.get(name) ?? new Lock();
    this.#locks.set(name, lock);
    return lock.request(name, options, hold);
  }
}

class Lock {
  /** @type {Request | undefined} */
  #holder;
  /** @type {Set<Request>} */
  #waiting = new Set();

  /** @type {Locks['request']} */
  request(_name, { steal, signal }, hold) {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const request = { hold, resolve, reject };
      signal?.addEventListener('abort', () => this.#waiting.delete(request) && reject(signal.reason));
      if (steal) this.#holder?.reject(new DOMException('another tab has taken the lock', 'AbortError'));
      if (steal || !this.#holder) this.#grant(request);
      else this.#waiting.add(request);
    });
  }

  /** @param {Request} request */
  async #grant(request) {
    this.#waiting.delete(request);
    this.#holder = request;
    await Promise.resolve().then(request.hold).then(request.resolve, request.reject);
    if (this.#holder !== request) return;
    this.#holder = undefined;
    const [next] = this.#waiting;
    if (next) this.#grant(next);
  }
}

/** Returns a class whose instances receive each other's messages. @returns {new (name: string) => Channel} */
export function newChannelClass() {
  /** @type {Set<Channel>} */
  const open = new Set();
  return class {
    /** @type {Channel['onmessage']} */
    onmessage = null;

    constructor() {
      open.add(this);
    }

    /** @param {Json} message */
    postMessage(message) {
      for (const other of open) {
        if (other === this) continue;
        const data = structuredClone(message);
        queueMicrotask(() => open.has(other) && other.onmessage?.({ data }));
      }
    }

    close() {
      open.delete(this);
    }
  };
}
