import { useClient } from '@converge/edge/react';
import { useEffect } from 'react';
import { useToast } from '../../web/Toasts';

/** Upload failures that need no attention. */
const TRANSIENT = ['offline', 'timeout', 'overloaded'];

/** Tells the user about lost jobs and failed uploads. */
export function useNotices() {
  const client = useClient();
  const toast = useToast();
  useEffect(() => {
    // The device also holds deleted jobs, which their user does not miss.
    const jobs = new Set<string>();
    const stopJobs = client.watch({ type: 'job' }, (rows) => {
      for (const { id } of rows) jobs.add(id);
      for (const id of jobs) if (client.document('job', id).view().value.deleted) jobs.delete(id);
    });
    const stopRemovals = client.on('removed', (entities) => {
      const count = entities.filter(({ type, id }) => type === 'job' && jobs.delete(id)).length;
      if (count) toast(`You no longer have access to ${count === 1 ? '1 job' : `${count} jobs`}.`);
    });
    const stopUploads = client.on('file', ({ status, code, error }) => {
      if (status === 'failed' && !TRANSIENT.includes(code ?? '')) toast(`A photo is not uploaded yet: ${error}`);
    });
    return () => {
      stopJobs();
      stopRemovals();
      stopUploads();
    };
  }, [client, toast]);
}
