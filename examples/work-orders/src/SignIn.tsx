import { nameOf, USERS } from './demo';
import { Avatar, Brand, Icon } from './ui';

export function SignIn({ error }: { error?: string }) {
  return (
    <main className="sign-in">
      <Brand />
      <div className="card">
        <h1>Demo sign-in</h1>
        <p className="muted">Open two roles in two windows, and take one of them offline.</p>
        {error && (
          <p className="error" role="alert">
            {error}
          </p>
        )}
        <ul>
          {Object.entries(USERS).map(([user, situation]) => (
            <li key={user}>
              <a href={`/?user=${user}`}>
                <Avatar user={user} />
                <span>
                  <strong>{nameOf(user)}</strong>
                  <small>{situation}</small>
                </span>
                <Icon name="next" />
              </a>
            </li>
          ))}
        </ul>
        <p className="caution">
          <strong>For demonstration only.</strong> There are no passwords: anyone on this computer can sign in with any
          role.
        </p>
      </div>
    </main>
  );
}
