import { ConvergeProvider } from '@converge/edge/react';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './App';
import { openClient } from './client';
import { signedInUser } from './demo';
import { UserContext } from './memberships';
import { SignIn } from './SignIn';
import { Toasts } from './Toasts';
import './styles/base.css';
import './styles/shell.css';
import './styles/jobs.css';

async function page() {
  const user = signedInUser();
  if (!user) return <SignIn />;
  return (
    <ConvergeProvider client={await openClient(user)}>
      <UserContext value={user}>
        <Toasts>
          <App />
        </Toasts>
      </UserContext>
    </ConvergeProvider>
  );
}

const root = createRoot(document.getElementById('root') as HTMLElement);
page()
  .catch((error: Error) => <SignIn error={`The local database cannot be opened: ${error.message}`} />)
  .then((content) => root.render(<StrictMode>{content}</StrictMode>));

if (import.meta.env.PROD) {
  navigator.serviceWorker
    ?.register('/service-worker.js')
    .catch((error) => console.warn('The application will not load offline.', error));
}
