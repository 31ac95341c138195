const FIRST_SWEEP = 64;

/** Returns the same array for the same elements, as `useSyncExternalStore` of React requires. */
export class Snapshots {
  /** @type {Map<string, WeakRef<unknown[]>>} */
  #lists = new Map();
  #sweepAt = FIRST_SWEEP;

  /** @template T @param {string} key @param {T[]} list @returns {T[]} */
  stable(key, list) {
    const last = /** @type {T[] | undefined} */ (this.#lists.get(key)?.deref());
    if (last && isSameList(last, list)) return last;
    this.#lists.set(key, new WeakRef(list));
    if (this.#lists.size >= this.#sweepAt) this.#sweep();
    return list;
  }

  /** Forgets the keys of collected arrays. React Native has no `FinalizationRegistry` to rely on. */
  #sweep() {
    for (const [key, list] of this.#lists) if (!list.deref()) this.#lists.delete(key);
    this.#sweepAt = FIRST_SWEEP + 2 * this.#lists.size;
  }
}

/** @param {unknown[]} a @param {unknown[]} b */
export const isSameList = (a, b) => a.length === b.length && a.every((element, index) => element === b[index]);
