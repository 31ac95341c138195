/** @import { Session } from './types.js' */
import { h } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { useCluster } from './cluster.js';
import { number } from './format.js';
import { pause } from './live.js';
import { href } from './route.js';
import { toggleTheme } from './theme.js';
import { badge, button, icon, submits } from './ui.js';

/** @param {{page: string, session: Session, signOut: () => void}} props */
export function Header({ page, session, signOut }) {
  const { self, worker, nodes, findings, hasDevices, hasNotes } = useCluster();
  const [isPaused, setPaused] = useState(false);
  useEffect(() => {
    if (!isPaused) return undefined;
    pause(true);
    return () => pause(false);
  }, [isPaused]);
  const conflicts = nodes.find(({ name }) => name === self)?.status?.conflicts ?? 0;
  /** @type {(target: string, text: string, counter?: import('preact').ComponentChild) => import('preact').ComponentChild} */
  const tab = (target, text, counter) =>
    h('a', { href: href(target), 'aria-current': target === page && 'page' }, text, counter);
  const search = submits(({ q }) => {
    location.hash = href('search', { q });
  });
  return h(
    'header',
    { class: 'topbar' },
    button('Skip to content', true, () => document.querySelector('main')?.focus(), 'skip'),
    h('a', { class: 'brand', href: href('') }, 'Converge'),
    h(
      'nav',
      { class: 'tabs', 'aria-label': 'Pages' },
      tab('', 'Cluster'),
      worker && tab('region', 'Region'),
      tab('data', 'Data'),
      tab('conflicts', 'Conflicts', conflicts > 0 && badge('warn', number(conflicts))),
      hasDevices && tab('devices', 'Devices'),
      tab('health', 'Health', findings[0] && badge(findings[0].tone, number(findings.length))),
      hasNotes && h('a', { href: '/notes/' }, 'Notes', h('span', { class: 'wide-only' }, ' demo')),
    ),
    h(
      'form',
      { role: 'search', onSubmit: search },
      h('input', {
        type: 'search',
        name: 'q',
        required: true,
        autocomplete: 'off',
        autocapitalize: 'off',
        'aria-label': 'Search keys, IDs, devices',
        placeholder: 'Search keys, IDs, devices',
      }),
    ),
    h(
      'div',
      { class: 'row tools' },
      button(
        isPaused ? [icon('play'), 'Resume'] : [icon('pause'), 'Pause'],
        true,
        () => setPaused(!isPaused),
        isPaused ? 'primary' : 'quiet',
      ),
      h(
        'button',
        { type: 'button', class: 'quiet', title: 'Toggle theme', 'aria-label': 'Toggle theme', onClick: toggleTheme },
        icon('theme'),
      ),
    ),
    session.name &&
      h(
        'div',
        { class: 'row' },
        h('span', { id: 'name', class: 'muted' }, `${session.name} (${session.role})`),
        button('Sign out', true, signOut, 'quiet'),
      ),
  );
}
