import type { CodedError } from '@converge/edge';
import { useClient, useStatus } from '@converge/edge/react';
import { use, useEffect, useState } from 'react';
import { createPortal } from 'react-dom';
import { UserContext } from './demo';
import { useAttempt } from './Toasts';
import { Dialog, Icon } from './ui';

/**
 * Deletes the user's data from this device, after a question if some of it is nowhere else. `forget` deletes what the
 * application keeps outside the client.
 */
export function SignOut({ forget }: { forget?: (user: string) => void }) {
  const client = useClient();
  const attempt = useAttempt();
  const user = use(UserContext);
  const { isSignedOut } = useStatus();
  const [isAsking, setAsking] = useState(false);
  // This also runs in the user's other tabs.
  useEffect(() => {
    if (!isSignedOut) return;
    forget?.(user);
    location.replace('/');
  }, [isSignedOut, user, forget]);
  const signOut = (discardUnsent: boolean) =>
    attempt(() =>
      client.signOut({ discardUnsent }).catch((error: CodedError) => {
        if (error.code !== 'unsent') throw error;
        setAsking(true);
      }),
    );
  return (
    <>
      <button type="button" className="sign-out" aria-label="Sign out" onClick={() => signOut(false)}>
        <Icon name="leave" />
        <span>Sign out</span>
      </button>
      {isAsking &&
        createPortal(
          <Dialog title="Discard unsent changes?" onClose={() => setAsking(false)}>
            <p>Some changes are only on this device. Signing out deletes them.</p>
            <div className="actions">
              <button type="button" onClick={() => setAsking(false)}>
                Stay signed in
              </button>
              <button type="button" onClick={() => signOut(true)}>
                Discard and sign out
              </button>
            </div>
          </Dialog>,
          document.body,
        )}
    </>
  );
}
