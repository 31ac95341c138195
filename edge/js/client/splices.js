// For editors. The client does not load this module by itself.
/** @import { Entity } from './entities.js' */
/** @import { Json, ListState, Splice, TextState, View } from './types.js' */
import { withSplices } from './differences.js';

export { splicesBetween } from './differences.js';

/**
 * Watches a text or a list. The listener also receives the splices since its previous call; on the first call, that
 * array is empty.
 * @template {TextState | ListState<Json>} T
 * @param {Entity<T>} sequence
 * @param {(splices: Splice<T extends ListState<infer E> ? E[] : string>[], view: View<T>) => void} listener
 */
export function watchSplices(sequence, listener) {
  return sequence.watch(withSplices(sequence, (view, splices) => listener(splices, view)));
}
