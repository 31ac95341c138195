import type { CodedError } from '@converge/edge';
import { useClient, useStatus } from '@converge/edge/react';
import { useEffect, useState } from 'react';
import { createPortal } from 'react-dom';
import { useTeams } from './memberships';
import { useAttempt } from './Toasts';
import { forgetTitles } from './titles';
import { Dialog, Icon } from './ui';

/** Deletes the user's data from this device, after a question if some of it is nowhere else. */
export function SignOut() {
  const client = useClient();
  const attempt = useAttempt();
  const { user } = useTeams();
  const { isSignedOut } = useStatus();
  const [isAsking, setAsking] = useState(false);
  // This also runs in the user's other tabs.
  useEffect(() => {
    if (!isSignedOut) return;
    forgetTitles(user);
    location.replace('/');
  }, [isSignedOut, user]);
  const signOut = (ifSent: boolean) =>
    attempt(() =>
      client.signOut({ ifSent }).catch((error: CodedError) => {
        if (error.code !== 'unsent') throw error;
        setAsking(true);
      }),
    );
  return (
    <>
      <button type="button" className="sign-out" aria-label="Sign out" onClick={() => signOut(true)}>
        <Icon name="leave" />
        <span>Sign out</span>
      </button>
      {isAsking &&
        createPortal(
          <Dialog title="Discard unsent changes?" onClose={() => setAsking(false)}>
            <p>Some changes or photos are only on this device. Signing out deletes them.</p>
            <div className="actions">
              <button type="button" onClick={() => setAsking(false)}>
                Stay signed in
              </button>
              <button type="button" onClick={() => signOut(false)}>
                Discard and sign out
              </button>
            </div>
          </Dialog>,
          document.body,
        )}
    </>
  );
}
