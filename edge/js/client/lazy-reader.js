/** @import { Key } from './index-keys.js' */
/** @import { Range, Route } from './index-routes.js' */
/** @import { Confirmed } from './types.js' */
/** @typedef {Confirmed & { keys?: IDBValidKey[] }} Stored a state with its keys in all indexes of its type */
import { compareKeys } from './index-keys.js';
import { keyOf } from './queue.js';
import { result } from './store.js';

export const INDEX = 'keys';
/** Small enough for queries and input events to run between two pages. */
export const PAGE = 250;

/**
 * Returns a key of the multi-entry index. Its parts are copied, because IndexedDB ignores a key in which one array
 * occurs twice.
 * @param {string} type @param {number} index @param {Key} key @returns {IDBValidKey}
 */
export const storedKey = (type, index, key) => [type, index, ...key.map((it) => (Array.isArray(it) ? [...it] : it))];

/** Reads the rows of one type within a transaction. */
export class Reader {
  #data;
  #type;

  /** @param {IDBObjectStore} data @param {string} type @param {string[][]} indexes those that are usable */
  constructor(data, type, indexes) {
    this.#data = data;
    this.#type = type;
    this.indexes = indexes;
  }

  /** @param {string} id @returns {Promise<Confirmed | undefined>} */
  get(id) {
    return result(this.#data.get(keyOf({ type: this.#type, id })));
  }

  /** @param {Route} route @param {Range} range */
  count({ index }, { lower, upper }) {
    return result(this.#data.index(INDEX).count(IDBKeyRange.bound(this.#key(index, lower), this.#key(index, upper))));
  }

  /** @param {number} index @param {Key} key */
  #key(index, key) {
    return index < 0 ? keyOf({ type: this.#type, id: String(key[0]) }) : storedKey(this.#type, index, key);
  }

  /**
   * Visits the rows of a range until the visitor returns false.
   * @param {Route} route @param {Range} range @param {number} expected how many rows will probably be needed
   * @param {(key: Key, known: Confirmed) => boolean} visit
   */
  async walk({ index, isReversed }, { lower, upper }, expected, visit) {
    const source = index < 0 ? this.#data : this.#data.index(INDEX);
    const end = this.#key(index, upper);
    /** @param {Stored} row @returns {Key} */
    const keyIn = ({ id, keys = [] }) =>
      keys
        .flatMap((key) =>
          index >= 0 && Array.isArray(key) && key[1] === index ? [/** @type {Key} */ (key.slice(2))] : [],
        )
        .find((key) => compareKeys(key, lower) >= 0 && compareKeys(key, upper) <= 0) ?? [id];
    let range = IDBKeyRange.bound(this.#key(index, lower), end);
    if (isReversed) {
      const request = source.openCursor(range, 'prev');
      for (let at = await result(request); at && visit(keyIn(at.value), at.value); at = await result(request))
        at.continue();
      return;
    }
    // A page costs one round trip to the database, a cursor one for each row.
    for (let size = Math.min(expected, PAGE); ; size = PAGE) {
      const rows = await result(source.getAll(range, size));
      if (!rows.every((row) => visit(keyIn(row), row)) || rows.length < size) return;
      const last = this.#key(index, keyIn(rows.at(-1)));
      if (indexedDB.cmp(last, end) >= 0) return;
      range = IDBKeyRange.bound(last, end, true);
    }
  }
}
