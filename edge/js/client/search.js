// Word search with MiniSearch. The client does not load this module by itself.
/** @import { EdgeClient } from './index.js' */
/** @import { Changes } from './table.js' */
/** @import { Json, Row, View } from './types.js' */
/**
 * @typedef {object} WordIndex the methods of MiniSearch that are used
 * @property {(document: Json) => void} add
 * @property {(id: string) => void} discard
 * @property {() => void} removeAll
 * @property {(query: Json, options?: Json) => { id: Json }[]} search
 */
import { demand } from './errors.js';
import { tabs } from './tab.js';

/** Returns what the index sees of a row: its id and its fields, except sealed ones. @param {View} row */
function documentOf({ id, value }) {
  const fields = Object.entries(value.fields ?? value);
  const readable = fields.filter(([, it]) => !(typeof it === 'string' && it.startsWith('sealed:1:')));
  return { ...Object.fromEntries(readable), id };
}

/**
 * Searches the local entities of one type by words, including pending writes. The first search indexes all
 * entities; later ones index only those that have changed.
 * @template [F=never] the fields of the documents
 */
export class WordSearch {
  /** @type {Set<string>} */
  #indexed = new Set();
  /** @type {Set<string>} */
  #changed;
  #table;
  #index;
  /** @param {Changes} changes */
  #follow = (changes) => {
    for (const id of changes.keys()) this.#changed.add(id);
  };

  /**
   * @param {Pick<EdgeClient, 'device'>} client @param {string} type
   * @param {WordIndex} index an empty index, such as `new MiniSearch({ fields: ['title'] })`
   */
  constructor(client, type, index) {
    const tab = tabs.get(client);
    demand(tab, 'the first argument must be an EdgeClient');
    demand(!tab.options.lazy?.includes(type), `cannot search '${type}', which is lazy`, 'lazy-type');
    this.#index = index;
    this.#table = tab.mirror.table(type);
    this.#changed = new Set(this.#table.rows.keys());
    this.#table.followers.add(this.#follow);
  }

  /**
   * Returns the matching rows, best first.
   * @param {Json} words @param {Json} [options] as for `MiniSearch.search` @returns {Row<F>[]}
   */
  search(words, options) {
    const { rows, followers } = this.#table;
    demand(followers.has(this.#follow), 'the search is closed', 'closed', Error);
    this.#table.refresh();
    for (const id of this.#changed) {
      this.#changed.delete(id);
      const row = rows.get(id);
      if (this.#indexed.delete(id)) this.#index.discard(id);
      if (!row) continue;
      this.#indexed.add(id);
      this.#index.add(documentOf(row));
    }
    return /** @type {Row<F>[]} */ (this.#index.search(words, options).flatMap(({ id }) => rows.get(id) ?? []));
  }

  /** Stops following changes and empties the index. */
  close() {
    this.#table.followers.delete(this.#follow);
    this.#index.removeAll();
  }
}
