import { useSyncExternalStore } from 'react';

function subscribe(notify: () => void) {
  addEventListener('hashchange', notify);
  return () => removeEventListener('hashchange', notify);
}

/** Returns the URL's fragment. It selects the page, so that the browser's history works. */
export const useHash = () => useSyncExternalStore(subscribe, () => location.hash);
