import { ConvergeProvider } from '@converge/edge/react';
import { createRoot } from 'react-dom/client';
import { App } from './App';
import { openClient } from './client';
import './style.css';

function SignIn() {
  return (
    <main className="sign-in">
      <form className="card">
        <h1>Shared notes</h1>
        <p>This sign-in is for development, and accepts any name. The user ann has the address ann@example.com.</p>
        <input name="user" aria-label="User" placeholder="ann" autoCapitalize="none" required />
        <button type="submit">Sign in</button>
      </form>
    </main>
  );
}

// The user is in the URL, so that each window can have a different one.
const user = new URLSearchParams(location.search).get('user')?.trim().toLowerCase();
const root = createRoot(document.getElementById('root') as HTMLElement);

// A write rejects if the device cannot store it.
addEventListener('unhandledrejection', ({ reason }) => alert(reason));

if (user) {
  // The development server forwards these requests; see scripts/start.js.
  openClient(user, { node: location.origin, signIn: location.origin }).then((client) =>
    root.render(
      <ConvergeProvider client={client}>
        <App user={user} />
      </ConvergeProvider>,
    ),
  );
} else {
  root.render(<SignIn />);
}
