import type { CodedError } from '@converge/edge';
import { useClient, useStatus } from '@converge/edge/react';
import { useEffect, useState } from 'react';
import { createPortal } from 'react-dom';
import { useAttempt } from './Toasts';
import { Dialog, Icon } from './ui';

/** Deletes the user's data from this device, after a question if some of it is nowhere else. */
export function SignOut() {
  const client = useClient();
  const attempt = useAttempt();
  const { isSignedOut } = useStatus();
  const [isAsking, setAsking] = useState(false);
  // This also runs in the user's other tabs.
  useEffect(() => {
    if (isSignedOut) location.replace('/');
  }, [isSignedOut]);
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
