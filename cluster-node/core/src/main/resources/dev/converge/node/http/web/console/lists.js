// Keys, ids, devices and conflicts as lists, for their own pages and for the search.

/** @import { Cluster, Conflicts, Device, Devices, Ids, Keys, Matches } from './types.js' */
import { h } from 'preact';
import { readable, summaryOf } from './event.js';
import { duration, moment, number, shortened } from './format.js';
import { badge, NodeName, subjectLink, table } from './ui.js';

/** @param {Keys} page */
export const keyList = ({ keys }) =>
  keys.length > 0 &&
  table(
    ['Key', 'Type', 'Value'],
    keys.map(({ key, type, value, problem }) => ({
      key,
      cells: [
        subjectLink({ kind: 'key', type, id: key }),
        type,
        problem?.detail ?? h('code', null, shortened(JSON.stringify(value) ?? '', 120)),
      ],
    })),
  );

/** @type {(type: string, page: Ids) => import('preact').ComponentChild} */
export const idList = (type, { ids }) =>
  ids.length > 0 &&
  h(
    'ul',
    { class: 'ids' },
    ids.map((id) => h('li', { key: id }, subjectLink({ kind: 'entity', type, id }))),
  );

/** @type {(type: string, page: Matches) => import('preact').ComponentChild} */
export const matchList = (type, { entities }) =>
  entities.length > 0 &&
  table(
    ['ID', 'State'],
    // An entity appears once for each matching element of an indexed array.
    entities.map(({ id, state }, position) => ({
      key: `${position} ${id}`,
      cells: [subjectLink({ kind: 'entity', type, id }), h('code', null, shortened(JSON.stringify(state) ?? '', 240))],
    })),
  );

/** @param {number | undefined} value */
const optional = (value) => (value === undefined ? '–' : number(value));

/** @param {Pick<Device, 'online' | 'revoked' | 'problem'>} device */
const deviceState = ({ online, revoked, problem }) =>
  revoked
    ? badge('bad', 'revoked')
    : [
        online ? badge('good', 'online') : badge('plain', 'offline'),
        problem && [' ', badge('warn', problem.code), h('p', { class: 'muted small' }, problem.detail)],
      ];

/** @param {Device} device */
const deviceCells = ({ device, node, client, lastSeen, pending, oldestMillis, behind, refused, ...state }) => [
  [h('strong', null, device), h('p', { class: 'muted small' }, client)],
  deviceState(state),
  node ? h(NodeName, { name: node }) : '–',
  lastSeen ? moment(new Date(lastSeen)) : '–',
  pending && oldestMillis ? badge('warn', `${number(pending)}, for ${duration(oldestMillis)}`) : optional(pending),
  optional(behind),
  refused ? badge('bad', number(refused)) : optional(refused),
];

/** @param {Devices} page */
export const deviceList = ({ devices }) =>
  devices.length > 0 &&
  table(
    ['Device', 'State', 'Node', 'Last seen', 'Pending writes', 'Rows behind', 'Rejected writes'],
    devices.map((device) => ({ key: device.device, cells: deviceCells(device) })),
  );

/** @type {(cluster: Cluster, page: Conflicts) => import('preact').ComponentChild} */
export const conflictList = (cluster, { conflicts }) =>
  conflicts.length > 0 &&
  table(
    ['Entity', 'Conflicting events', 'Reason'],
    conflicts.map(({ id, type, entity, sides, reason }) => ({
      key: id,
      cells: [
        subjectLink({ kind: 'entity', type, id: entity }, `${type} ${entity}`),
        sides.map((side) => h('p', null, h(NodeName, { name: side.side }), ` ${summaryOf(side).join(' ')}`)),
        readable(cluster, reason),
      ],
    })),
  );
