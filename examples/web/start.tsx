import { type Client, ConvergeProvider } from '@converge/edge/react';
import { type ComponentType, Fragment, type ReactNode, StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { type Demo, DemoContext, signedInUser, UserContext } from './demo';
import { ErrorBoundary } from './ErrorBoundary';
import { SignIn } from './SignIn';
import { Toasts } from './Toasts';
import './base.css';
import './shell.css';

interface Application {
  demo: Demo;
  openClient(user: string): Promise<Client>;
  /** What a signed-in user sees. */
  App: ComponentType;
  /** Surrounds that and the sign-in page, and can show pages that need no user instead. */
  Outer?: ComponentType<{ children: ReactNode }>;
}

/** The second click of a double click would repeat a write, or press the button that has moved under the pointer. */
function ignoreSecondClick(event: MouseEvent) {
  if (event.detail < 2 || !(event.target as Element).closest('button')) return;
  event.preventDefault();
  event.stopPropagation();
}

/** Shows the application to the user in the page's URL, or else the sign-in page. */
export function start({ demo, openClient, App, Outer = Fragment }: Application) {
  async function page() {
    const user = signedInUser(demo);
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

  addEventListener('click', ignoreSecondClick, { capture: true });
  const root = createRoot(document.getElementById('root') as HTMLElement);
  page()
    .catch((error: Error) => <SignIn error={`The local database cannot be opened: ${error.message}`} />)
    .then((content) =>
      root.render(
        <StrictMode>
          <DemoContext value={demo}>
            <ErrorBoundary message="This page could not be shown.">
              <Outer>{content}</Outer>
            </ErrorBoundary>
          </DemoContext>
        </StrictMode>,
      ),
    );

  if (import.meta.env.PROD) {
    navigator.serviceWorker
      ?.register('/service-worker.js')
      .catch((error) => console.warn('The application will not load offline.', error));
  }
}
