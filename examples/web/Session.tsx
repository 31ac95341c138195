import { use } from 'react';
import { nameOf, UserContext } from './demo';
import { SignOut } from './SignOut';
import { SyncStatus } from './SyncStatus';
import { Avatar } from './ui';

/** The connection, the signed-in user and the sign-out. */
export function Session() {
  const user = use(UserContext);
  return (
    <aside aria-label="Session">
      <SyncStatus />
      <a className="account" href="/">
        <Avatar user={user} />
        <span>
          <strong>{nameOf(user)}</strong>
          <small>Switch demo user</small>
        </span>
      </a>
      <SignOut />
    </aside>
  );
}
