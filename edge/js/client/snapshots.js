/** Returns the same array for the same elements, as `useSyncExternalStore` of React requires. */
export class Snapshots {
  /** @type {Map<string, WeakRef<unknown[]>>} */
  #lists = new Map();
  #cleaner = new FinalizationRegistry(
    (/** @type {string} */ key) => this.#lists.get(key)?.deref() ?? this.#lists.delete(key),
  );

  /** @template T @param {string} key @param {T[]} list @returns {T[]} */
  stable(key, list) {
    const last = /** @type {T[] | undefined} */ (this.#lists.get(key)?.deref());
    if (last && isSameList(last, list)) return last;
    this.#lists.set(key, new WeakRef(list));
    this.#cleaner.register(list, key);
    return list;
  }
}

/** @param {unknown[]} a @param {unknown[]} b */
export const isSameList = (a, b) => a.length === b.length && a.every((element, index) => element === b[index]);
