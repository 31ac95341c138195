import { useClient } from '@converge/edge/react';
import { createContext, type ReactNode, use, useEffect, useState } from 'react';
import { type Failure, reasonOf } from './reasons';
import { Icon } from './ui';

/** Upload failures that need no attention. */
const TRANSIENT = ['offline', 'timeout', 'overloaded'];

const ToastContext = createContext<(message: string) => void>(() => {});

export const useToast = () => use(ToastContext);

/** Returns a function that runs a write, and shows the error if the device rejects it or cannot store it. */
export function useAttempt() {
  const toast = useToast();
  return async (write: () => Promise<unknown>) => {
    try {
      await write();
    } catch (error) {
      toast(reasonOf(error as Failure));
    }
  };
}

/** Shows the latest message from a component or from the client. */
export function Toasts({ children }: { children: ReactNode }) {
  const client = useClient();
  const [message, setMessage] = useState('');
  useEffect(() => {
    const stopRemovals = client.on('removed', (entities) => {
      const count = entities.filter(({ type }) => type === 'job').length;
      if (count) setMessage(`You no longer have access to ${count === 1 ? '1 job' : `${count} jobs`}.`);
    });
    const stopUploads = client.on('file', ({ status, code, error }) => {
      if (status === 'failed' && !TRANSIENT.includes(code ?? '')) setMessage(`A photo is not uploaded yet: ${error}`);
    });
    return () => {
      stopRemovals();
      stopUploads();
    };
  }, [client]);
  return (
    <ToastContext value={setMessage}>
      {children}
      <div role="status">
        {message && (
          <div className="toast">
            {message}
            <button type="button" aria-label="Dismiss" onClick={() => setMessage('')}>
              <Icon name="close" />
            </button>
          </div>
        )}
      </div>
    </ToastContext>
  );
}
