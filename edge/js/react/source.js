/** @template T @typedef {{ subscribe(notify: () => void): () => void, read(): T }} Source */
import { useSyncExternalStore } from 'react';

/** @template T @param {Source<T>} source */
export const useSource = ({ subscribe, read }) => useSyncExternalStore(subscribe, read, read);

/**
 * Ends subscriptions after the current commit. StrictMode, and a component that replaces another, subscribe again in
 * the same commit; the client would otherwise drop the data in between.
 * @param {(() => void)[]} stops
 */
export const lingering =
  (...stops) =>
  () => {
    for (const stop of stops) queueMicrotask(stop);
  };
