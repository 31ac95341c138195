// Who can read an entity under the access rules, and why.

/** @import { Answer, Reader, Readers, Subject } from './types.js' */
import { h } from 'preact';
import { pathOf } from './api.js';
import { useCluster } from './cluster.js';
import { useAnswer } from './live.js';
import { badge, empty, manualLink, panel, problem, subjectLink, table } from './ui.js';

const INTERVAL_MILLIS = 3000;

/** @param {{type: string, id: string}} entity */
const link = ({ type, id }) => subjectLink({ kind: 'entity', type, id }, `${type} ${id}`);

/** @param {Reader} reader */
function membersOf({ group, kind, grants }) {
  const name = group.slice(group.indexOf(':') + 1);
  const lines = grants.map((grant) => [h('strong', null, grant.user), ', granted by ', link(grant)]);
  if (kind === 'user') lines.unshift(['The user ', h('strong', null, name)]);
  if (kind === 'email') lines.push(['Whoever signs in with the verified address ', h('strong', null, name)]);
  if (kind === 'public') lines.push([badge('warn', 'Anyone with the link')]);
  if (lines.length === 0) lines.push([h('span', { class: 'muted' }, 'No document grants this group')]);
  return lines.map((line) => h('div', null, line));
}

/** @param {Readers} answer */
function explanation({ hasRules, from, readers, complete }) {
  if (!hasRules) return empty('This type has no access rules, so no user can read it.');
  return [
    h(
      'p',
      null,
      from.length === 0
        ? 'Its own rule names the readers.'
        : [
            'It has the readers of ',
            from.map((it, position) => [
              position > 0 && ', which has those of ',
              link(it),
              it.status !== 'live' && ` (${it.status})`,
            ]),
            '.',
          ],
    ),
    readers.length === 0
      ? empty('No user can read it: it names no group, or it or an entity that it depends on is missing or deleted.')
      : table(
          ['Group', 'Members'],
          readers.map((it) => ({ key: it.group, cells: [h('code', null, it.group), membersOf(it)] })),
        ),
    !complete && h('p', { class: 'notice info' }, 'Only the first 1,000 grants are shown.'),
    h(
      'p',
      { class: 'muted small' },
      'Not shown: users whose token lists one of these groups, and callers who are exempt from the rules.',
    ),
  ];
}

/** @param {{subject: Subject}} props */
export function ReadersPanel({ subject }) {
  const { maySeeReaders } = useCluster();
  /** @type {Answer<Readers>} */
  const { data, error } = useAnswer(maySeeReaders ? `/v1${pathOf(subject)}/readers` : '', INTERVAL_MILLIS);
  return (
    maySeeReaders &&
    panel(
      'readers',
      'Who can read this',
      manualLink('access-rules.html', 'Access rules'),
      problem(error),
      data && !error && explanation(data),
    )
  );
}
