// The frame of the console: signing in, and the page that the address names.

/** @import { Visit } from './types.js' */
import { Fragment, h } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ask, messageOf, signals } from './api.js';
import { ClusterContext, useLiveCluster } from './cluster.js';
import { ClusterPage, SubjectPage } from './cluster-page.js';
import { Header } from './header.js';
import { HealthPage } from './health-page.js';
import { hasExactNumbers } from './json.js';
import { ConflictsPage, DataPage, DevicesPage, SearchPage } from './list-pages.js';
import { useAction } from './live.js';
import { RegionPage } from './region-page.js';
import { useRoute } from './route.js';
import { button, field, manualLink, problem, submits } from './ui.js';

/** @type {Map<string, import('preact').FunctionComponent<{params: import('./route.js').Params}>>} */
const PAGES = new Map(
  Object.entries({
    show: SubjectPage,
    data: DataPage,
    conflicts: ConflictsPage,
    devices: DevicesPage,
    health: HealthPage,
    region: RegionPage,
    search: SearchPage,
  }),
);

/** @param {{visit: Visit}} props */
function Console({ visit }) {
  const cluster = useLiveCluster(visit);
  const { page, params } = useRoute();
  const { run, error } = useAction();
  const main = useRef(/** @type {HTMLElement | null} */ (null));
  const lastPage = useRef(page);
  useLayoutEffect(() => {
    document.title = `${main.current?.querySelector('h1')?.textContent} – ${cluster.self} – Converge`;
    if (lastPage.current === page) return;
    lastPage.current = page;
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [page, params]);
  const signOut = () =>
    run(() => ask('DELETE', '/v1/session').then(() => signals.dispatchEvent(new Event('unauthorized'))));
  const server = cluster.worker ?? cluster.self;
  const own = cluster.nodes.find(({ name }) => name === cluster.self);
  const lost = own?.isDenied
    ? `The role or scope of this token is insufficient to inspect ${server}. Sign in with an operator's token.`
    : own?.error && `${server}, which serves this page, is unavailable. The data shown may be stale. Retrying…`;
  return h(
    ClusterContext.Provider,
    { value: cluster },
    h(Header, { page: page === 'show' ? 'data' : page, session: visit.session, signOut }),
    h(
      'main',
      { class: 'page stack', tabIndex: -1, ref: main },
      problem(lost || error),
      !hasExactNumbers &&
        problem('This browser rounds numbers with more than 15 digits. Update it to see exact values.'),
      h(PAGES.get(page) ?? ClusterPage, { params }),
    ),
    h(
      'footer',
      { class: 'row small muted' },
      `Served by ${server}`,
      manualLink('monitoring.html#the-web-console', 'Manual'),
      h('a', { href: '/metrics' }, 'Metrics'),
      h('a', { href: '/v1/openapi.json' }, 'OpenAPI'),
    ),
  );
}

/** @param {{error: string, enter: (token?: string) => void}} props */
const SignIn = ({ error, enter }) =>
  h(
    'form',
    { id: 'sign-in', class: 'card stack', onSubmit: submits(({ token }) => enter(token)) },
    h('h1', null, 'Sign in'),
    h('p', { class: 'muted' }, 'This node requires a token. ', manualLink('security.html#tokens', 'Create a token')),
    field(
      'Your token',
      h('input', { id: 'token', name: 'token', type: 'password', autocomplete: 'off', required: true }),
    ),
    problem(error),
    h('button', { type: 'submit', class: 'primary' }, 'Sign in'),
  );

/** Takes a token out of the address. It stands behind "#", which no server sees. */
function tokenOfAddress() {
  const token = new URLSearchParams(location.hash.slice(1)).get('token');
  if (token) history.replaceState(null, '', location.pathname);
  return token ?? undefined;
}

export function App() {
  const [visit, setVisit] = useState(/** @type {Visit | 'unknown' | 'signed-out'} */ ('unknown'));
  const [error, setError] = useState('');
  /** @param {string} [token] */
  const enter = async (token) => {
    setError('');
    try {
      if (token) await ask('POST', '/v1/session', { body: { token } });
      const [session, index] = await Promise.all([ask('GET', '/v1/session'), ask('GET', '/')]);
      setVisit({ session, index, types: await ask('GET', '/v1/types') });
    } catch (failure) {
      const isAskedForToken = !token && failure instanceof Error && failure.cause === 401;
      if (!isAskedForToken) setError(messageOf(failure));
    }
  };
  useLayoutEffect(() => {
    signals.addEventListener('unauthorized', () => setVisit('signed-out'));
    addEventListener('hashchange', () => {
      const token = tokenOfAddress();
      if (token) enter(token);
    });
    enter(tokenOfAddress());
  }, []);
  if (typeof visit === 'object') return h(Console, { visit });
  return h(
    Fragment,
    null,
    h('header', { class: 'topbar' }, h('span', { class: 'brand' }, 'Converge')),
    h(
      'main',
      { class: 'page stack gate' },
      visit === 'signed-out'
        ? h(SignIn, { error, enter })
        : error && [problem(error), button('Try again', true, enter)],
    ),
  );
}
