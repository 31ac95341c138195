import type { Write } from '@converge/edge';
import { createContext, type ReactNode, use, useState } from 'react';
import { Icon } from './ui';

/** An error of the client. A write that violates a schema has `errors`. */
export type Failure = Pick<Write, 'errors'> & { message?: string };

export const reasonOf = ({ errors, message = 'The write failed.' }: Failure) =>
  errors?.length ? errors.map((error) => error.message).join(' ') : message;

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

/** Shows the latest message. */
export function Toasts({ children }: { children: ReactNode }) {
  const [message, setMessage] = useState('');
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
