import { useHash } from '../../web/hash';

const JOB = '#job/';

export const jobLink = (id: string) => JOB + new URLSearchParams({ id });

/** Returns the page that the URL's fragment selects. */
export function useRoute() {
  const hash = useHash();
  const jobId = hash.startsWith(JOB) ? new URLSearchParams(hash.slice(JOB.length)).get('id') : undefined;
  return { isTeams: hash === '#teams', jobId: jobId || undefined };
}
