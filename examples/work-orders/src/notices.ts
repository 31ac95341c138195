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
    const stopRemovals = client.on('removed', (entities) => {
      const count = entities.filter(({ type }) => type === 'job').length;
      if (count) toast(`You no longer have access to ${count === 1 ? '1 job' : `${count} jobs`}.`);
    });
    const stopUploads = client.on('file', ({ status, code, error }) => {
      if (status === 'failed' && !TRANSIENT.includes(code ?? '')) toast(`A photo is not uploaded yet: ${error}`);
    });
    return () => {
      stopRemovals();
      stopUploads();
    };
  }, [client, toast]);
}
