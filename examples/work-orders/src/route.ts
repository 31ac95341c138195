import { useSyncExternalStore } from 'react';

const JOB = '#job/';

function subscribe(notify: () => void) {
  addEventListener('hashchange', notify);
  return () => removeEventListener('hashchange', notify);
}

export const jobLink = (id: string) => JOB + new URLSearchParams({ id });

/** Returns the page that the URL's fragment selects, so that the browser's history works. */
export function useRoute() {
  const hash = useSyncExternalStore(subscribe, () => location.hash);
  const jobId = hash.startsWith(JOB) ? new URLSearchParams(hash.slice(JOB.length)).get('id') : undefined;
  return { isTeams: hash === '#teams', jobId: jobId || undefined };
}
