// The pages that list and search what the node has.

/** @import { ComponentChild, ComponentChildren } from 'preact' */
/** @import { Params } from './route.js' */
/** @import { Answer, Conflicts, Devices, EntityIndex, Groups, Ids, Keys, Matches } from './types.js' */
import { Fragment, h } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { withQuery } from './api.js';
import { useCluster } from './cluster.js';
import { deviceList } from './devices.js';
import { filtered } from './entity-rows.js';
import { FindForm } from './find.js';
import { conditionsOf, isText } from './find-query.js';
import { count, number } from './format.js';
import { conflictList, entityTable, groupTable, idList, keyList } from './lists.js';
import { useAnswer, useAnswers } from './live.js';
import { useCounts } from './overview.js';
import { Picker } from './picker.js';
import { amend, href } from './route.js';
import { badge, button, empty, inputValue, manualLink, pageHead, panel, problem } from './ui.js';

const PAGE = 100;
const ROWS = 25;
/** The node cannot search values without an index, so a filter reads this many entities at a time. */
const SCANNED = 1000;
const HITS = 10;
const SLOW_INTERVAL_MILLIS = 3000;
const SCAN_INTERVAL_MILLIS = 10_000;

/** @type {(type: string | undefined, query: Parameters<typeof withQuery>[1]) => string} */
const dataPath = (type, query) =>
  type
    ? withQuery(`/v1/entities/${encodeURIComponent(type)}`, query)
    : withQuery('/v1/data', { ...query, values: 'true' });

/** @type {(label: string, params: Params, name?: string) => ComponentChild} */
const filterInput = (label, params, name = 'prefix') =>
  h('input', {
    type: 'search',
    name,
    'aria-label': label,
    placeholder: `${label}…`,
    value: params[name] ?? '',
    autocomplete: 'off',
    autocapitalize: 'off',
    onInput: (event) => amend({ [name]: inputValue(event), after: undefined }),
  });

/** @type {<T extends {next?: string | null}>(answer: Answer<T>, params: Params, show: (page: T) => ComponentChild, ...ifNone: ComponentChild[]) => ComponentChildren} */
const paged = ({ data, error }, { after, prefix }, show, ...ifNone) => [
  problem(error),
  data &&
    (show(data) || empty(after && !data.next ? 'No more results.' : prefix ? `No results for “${prefix}”.` : ifNone)),
  (after || data?.next) &&
    h(
      'div',
      { class: 'row' },
      button('First page', Boolean(after), () => amend({ after: undefined })),
      button('Next page', Boolean(data?.next), () => amend({ after: data?.next ?? undefined })),
    ),
];

/** @param {{params: Params}} props */
function KeyList({ params }) {
  const { after } = params;
  const prefix = params.prefix?.trim();
  /** @type {Answer<Keys>} */
  const answer = useAnswer(dataPath(undefined, { prefix, after, limit: PAGE }));
  const { types, mayWrite } = useCluster();
  return panel(
    'list',
    'Store keys',
    filterInput('Filter by key prefix', params),
    paged(answer, params, keyList, 'No keys yet.'),
    mayWrite && h(Picker, { types: { ...types, entities: [] }, page: 'show', action: 'New key' }),
  );
}

/** @param {{type: string, params: Params}} props */
function EntityList({ type, params }) {
  const { after, filter = '' } = params;
  const prefix = params.prefix?.trim();
  /** @type {Answer<Matches>} */
  const { data, error } = useAnswer(
    dataPath(type, { prefix, after, states: 'true', limit: filter ? SCANNED : ROWS }),
    filter ? SCAN_INTERVAL_MILLIS : SLOW_INTERVAL_MILLIS,
  );
  const page = useMemo(() => data && filtered(data, filter, ROWS), [data, filter]);
  const { mayWrite } = useCluster();
  // A page can be empty although others follow, because the node leaves out deleted documents.
  const isPartial = Boolean(filter || page?.next);
  return panel(
    'list',
    `Entities of type ${type}`,
    h(
      'div',
      { class: 'row filters' },
      filterInput('Filter by any value', params, 'filter'),
      filterInput('Filter by ID prefix', params),
    ),
    h(
      'p',
      { class: filter ? 'muted' : 'visually-hidden', role: 'status' },
      filter &&
        data &&
        page &&
        `${count(page.matches, 'match', 'matches')} among ${after ? 'the next ' : ''}${count(data.entities.length, 'entity', 'entities')}.`,
      filter && data?.next && ' The next pages search further.',
    ),
    paged(
      { data: page, error },
      isPartial ? { after } : params,
      (shown) => entityTable(type, shown),
      isPartial ? 'Nothing to show on this page.' : 'No entities yet.',
    ),
    mayWrite && h(Picker, { types: { entities: [type], store: [] }, page: 'show', action: 'New entity' }),
  );
}

const omitted = (unreadable = 0) =>
  unreadable > 0 &&
  h('p', { class: 'notice warn' }, `The index omits ${count(unreadable, 'entity', 'entities')} with errors.`);

/** @param {{type: string, paths: string[], conditions: Params, params: Params}} props */
function GroupList({ type, paths, conditions, params: { after, group } }) {
  /** @type {Answer<Groups>} */
  const answer = useAnswer(
    withQuery(`/v1/aggregates/${encodeURIComponent(type)}`, { ...conditions, group, after, limit: PAGE }),
    SCAN_INTERVAL_MILLIS,
  );
  return panel(
    'list',
    `Totals of ${paths.at(-1)}`,
    omitted(answer.data?.unreadable),
    paged(answer, { after }, (page) => groupTable(paths.slice(0, Number(group)), page), 'No entity matches.'),
  );
}

/** @param {{type: string, conditions: Params, params: Params}} props */
function MatchList({ type, conditions, params }) {
  const { after } = params;
  const order = conditions.search ? undefined : params.order;
  /** @type {Answer<Matches>} */
  const answer = useAnswer(
    dataPath(type, { ...conditions, order, after, states: 'true', limit: PAGE }),
    SLOW_INTERVAL_MILLIS,
  );
  const { data } = answer;
  // Counting reads every match, and is not needed if one page holds them all.
  const hasPages = Boolean(after || data?.next);
  /** @type {Answer<{count: number}>} */
  const counted = useAnswer(hasPages ? dataPath(type, { ...conditions, count: 'true' }) : '', SLOW_INTERVAL_MILLIS);
  const total = hasPages ? counted.data?.count : data?.entities.length;

  return panel(
    'list',
    `Matches in ${params.index}`,
    h('p', { class: 'muted', role: 'status' }, total !== undefined && count(total, 'match', 'matches')),
    omitted(data?.unreadable),
    paged(answer, { after }, (page) => entityTable(type, page), 'No entity matches.'),
  );
}

/** @type {(type: string, index: EntityIndex | undefined, params: Params) => ComponentChild} */
function matches(type, index, params) {
  if (!index) return problem(`The type ${type} has no index “${params.index}”.`);
  const { conditions, error } = conditionsOf(index.paths, params);
  if (error) return problem(error);
  if (!index.ready)
    return h('p', { class: 'notice info', role: 'status' }, 'The index is being built, or a partition is closed.');
  const { paths } = index;
  if (isText(paths) && !params.search) return empty('Enter the words to search for.');
  const key = JSON.stringify([conditions, params.group]);
  return params.group && !isText(paths)
    ? h(GroupList, { key, type, paths, conditions, params })
    : h(MatchList, { key, type, conditions, params });
}

/** @param {{type: string, params: Params}} props */
function EntityLists({ type, params }) {
  /** @type {Answer<{indexes: EntityIndex[]}>} */
  const { data, error } = useAnswer(`/v1/types/${encodeURIComponent(type)}/indexes`, SLOW_INTERVAL_MILLIS);
  const index = data?.indexes.find(({ name }) => name === params.index);
  return h(
    Fragment,
    null,
    data && h(FindForm, { indexes: data.indexes, params }),
    params.index ? (data ? matches(type, index, params) : problem(error)) : h(EntityList, { type, params }),
  );
}

/** @param {{params: Params}} props */
export function DataPage({ params }) {
  const { types, self, nodes } = useCluster();
  const counts = useCounts();
  const tabs = useRef(/** @type {HTMLElement | null} */ (null));
  // On a phone the types are one line that scrolls, and counts change its width.
  useLayoutEffect(() => {
    const current = tabs.current?.querySelector('[aria-current=page]');
    if (current instanceof HTMLElement) tabs.current?.scrollTo(current.offsetLeft - current.offsetWidth, 0);
  }, [params.type, Boolean(counts)]);
  /** @param {string | undefined} type */
  const counter = (type) => {
    const total = type ? counts?.get(type) : nodes.find(({ name }) => name === self)?.status?.keys;
    return total !== undefined && badge('plain', number(total));
  };
  return h(
    Fragment,
    null,
    pageHead('Data', `The data on ${self}. Open a key or an entity to compare it across nodes.`),
    h(
      'nav',
      { class: 'tabs types', 'aria-label': 'Data types', ref: tabs },
      [undefined, ...types.entities].map((type) =>
        h(
          'a',
          { href: href('data', { type }), 'aria-current': type === params.type && 'page' },
          type ?? 'Store',
          counter(type),
        ),
      ),
    ),
    params.type ? h(EntityLists, { key: params.type, type: params.type, params }) : h(KeyList, { params }),
  );
}

/** @param {{params: Params}} props */
export function ConflictsPage({ params }) {
  const cluster = useCluster();
  /** @type {Answer<Conflicts>} */
  const answer = useAnswer(withQuery('/v1/conflicts', { after: params.after, limit: PAGE }));
  return h(
    Fragment,
    null,
    pageHead(
      'Conflicts',
      'Concurrent writes that require manual resolution. Open a conflict to compare its events and resolve it.',
    ),
    panel(
      'list',
      'Open conflicts',
      manualLink('entity-types.html#resolve-conflicts-manually', 'What to do'),
      paged(answer, params, (page) => conflictList(cluster, page), 'No open conflicts.'),
    ),
  );
}

/** @param {{params: Params}} props */
export function DevicesPage({ params }) {
  /** @type {Answer<Devices>} */
  const answer = useAnswer(
    withQuery('/v1/devices', {
      prefix: params.prefix?.trim(),
      user: params.user?.trim(),
      after: params.after,
      limit: PAGE,
    }),
    SLOW_INTERVAL_MILLIS,
  );
  const { data } = answer;
  return h(
    Fragment,
    null,
    pageHead(
      'Devices',
      'Edge devices and browsers that sync with the cluster.',
      manualLink('fleets.html#a-device-is-stuck', 'Troubleshoot a device'),
    ),
    panel(
      'list',
      data ? `${count(data.online, 'device')} online` : 'All devices',
      h(
        'div',
        { class: 'row filters' },
        filterInput('Filter by user', params, 'user'),
        filterInput('Filter by name prefix', params),
      ),
      paged(
        answer,
        params,
        deviceList,
        params.user
          ? `No device of “${params.user}” has synced recently. Enter the whole user ID.`
          : 'No device has synced yet.',
      ),
    ),
  );
}

/** @param {{params: Params}} props */
export function SearchPage({ params: { q = '' } }) {
  const prefix = q.trim();
  const { types, hasDevices } = useCluster();
  const query = { prefix, limit: HITS };
  const sources = ['', ...types.entities].map((type) => ({
    type,
    title: type ? `Entities of type ${type}` : 'Store keys',
    path: dataPath(type, query),
    all: href('data', { type, prefix }),
  }));
  if (hasDevices)
    sources.push(
      { type: '', title: 'Devices', path: withQuery('/v1/devices', query), all: href('devices', { prefix }) },
      {
        type: '',
        title: 'Devices of this user',
        path: withQuery('/v1/devices', { user: prefix, limit: HITS }),
        all: href('devices', { user: prefix }),
      },
    );
  /** @type {Answer<Keys | Ids | Devices>[]} */
  const answers = useAnswers(
    sources.map(({ path }) => path),
    SLOW_INTERVAL_MILLIS,
  );
  const groups = sources.map(({ type, title, all }, position) => {
    const { data, error } = answers[position] ?? {};
    const hits =
      problem(error) ??
      (data && ('ids' in data ? idList(type, data) : 'keys' in data ? keyList(data) : deviceList(data)));
    return hits && panel(`hits-${position}`, title, data?.next && h('a', { href: all }, 'Show all'), hits);
  });
  const isDone = answers.every(({ data }) => data);
  return h(
    Fragment,
    null,
    pageHead('Search', `Keys, IDs and devices that start with “${prefix}”.`),
    groups,
    h(
      'div',
      { role: 'status' },
      !groups.some(Boolean) && empty(isDone ? 'No results. The search is case-sensitive.' : 'Searching…'),
    ),
  );
}
