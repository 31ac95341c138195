import { use } from 'react';
import { DemoContext, nameOf } from './demo';
import { Avatar, Brand, Icon } from './ui';

export function SignIn({ error }: { error?: string }) {
  const { hint, users } = use(DemoContext);
  return (
    <main className="sign-in">
      <Brand />
      <div className="card">
        <h1>Demo sign-in</h1>
        <p className="muted">{hint}</p>
        {error && (
          <p className="error" role="alert">
            {error}
          </p>
        )}
        <ul>
          {Object.entries(users).map(([user, situation]) => (
            <li key={user}>
              <a href={`/?user=${user}${location.hash}`}>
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
