/** @import { Json, TabEvents } from './types.js' */
import { guarded } from './errors.js';

/** Calls listeners. Unlike with an `EventTarget`, one that throws does not end a Node.js process. */
export class Emitter {
  /** @type {Set<{ name: string, listener(detail: Json): void }>} */
  #entries = new Set();

  /** @template {keyof TabEvents} N @param {N} name @param {(detail: TabEvents[N]) => void} listener */
  on(name, listener) {
    const entry = { name, listener };
    this.#entries.add(entry);
    return () => {
      this.#entries.delete(entry);
    };
  }

  /** @template {keyof TabEvents} N @param {N} name @param {TabEvents[N]} detail */
  emit(name, detail) {
    for (const entry of [...this.#entries]) {
      if (entry.name === name && this.#entries.has(entry)) guarded(() => entry.listener(detail));
    }
  }
}

/** Makes a function that releases something safe to call repeatedly. @param {() => unknown} release */
export function once(release) {
  let isDone = false;
  return () => {
    if (isDone) return;
    isDone = true;
    release();
  };
}
