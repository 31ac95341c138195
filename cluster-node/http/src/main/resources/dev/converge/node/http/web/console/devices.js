// The table of devices, with their users and revocation.

/** @import { Device, Devices } from './types.js' */
import { h } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { ask } from './api.js';
import { useCluster } from './cluster.js';
import { duration, moment, number } from './format.js';
import { useAction } from './live.js';
import { href } from './route.js';
import { badge, button, NodeName, problem, table } from './ui.js';

const HEADINGS = ['Device', 'User', 'State', 'Node', 'Last seen', 'Pending writes', 'Rows behind', 'Rejected writes'];

/** @param {number | undefined} value */
const optional = (value) => (value === undefined ? '–' : number(value));

/** @param {Pick<Device, 'online' | 'revoked' | 'problem'>} device */
const stateOf = ({ online, revoked, problem: fault }) =>
  revoked
    ? badge('bad', 'revoked')
    : [
        online ? badge('good', 'online') : badge('plain', 'offline'),
        fault && [' ', badge('warn', fault.code), h('p', { class: 'muted small' }, fault.detail)],
      ];

/** @param {Device} device */
const cellsOf = ({ device, user, node, client, lastSeen, pending, oldestMillis, behind, refused, ...state }) => [
  [h('strong', null, device), h('p', { class: 'muted small' }, client)],
  user ? h('a', { href: href('devices', { user }) }, user) : '–',
  stateOf(state),
  node ? h(NodeName, { name: node }) : '–',
  lastSeen ? moment(new Date(lastSeen)) : '–',
  pending && oldestMillis ? badge('warn', `${number(pending)}, for ${duration(oldestMillis)}`) : optional(pending),
  optional(behind),
  refused ? badge('bad', number(refused)) : optional(refused),
];

/**
 * Asks before it revokes. The first button stays in all states, so that the keyboard's focus has a place.
 * @param {{device: Device}} props
 */
function Revocation({ device: { device, user, revoked } }) {
  const { run, busy, error } = useAction();
  const [isAsking, setAsking] = useState(false);
  const first = useRef(/** @type {HTMLButtonElement | null} */ (null));
  const revoke = () =>
    run(async () => {
      await ask('DELETE', `/v1/devices/${encodeURIComponent(device)}`);
      first.current?.focus();
      setAsking(false);
    });
  const label = revoked ? 'Revoked' : isAsking ? 'Cancel' : 'Revoke';
  return h(
    'div',
    { class: 'revocation' },
    h(
      'button',
      {
        type: 'button',
        ref: first,
        'aria-label': label === 'Cancel' ? `Cancel revoking ${device}` : `${label} ${device}`,
        'aria-disabled': revoked,
        onClick: () => revoked || setAsking(!isAsking),
      },
      label,
    ),
    h(
      'p',
      { class: 'small', role: 'status' },
      isAsking &&
        !revoked &&
        `${device} cannot sync again until it is enrolled.${user ? ` The token of ${user} stays valid.` : ''}`,
    ),
    isAsking && !revoked && button('Revoke now', !busy, revoke, 'primary'),
    problem(error),
  );
}

/** @param {{devices: Device[]}} props */
function DeviceTable({ devices }) {
  const { mayRevoke } = useCluster();
  return table(
    mayRevoke ? [...HEADINGS, 'Action'] : HEADINGS,
    devices.map((device) => ({
      key: device.device,
      cells: mayRevoke ? [...cellsOf(device), h(Revocation, { device })] : cellsOf(device),
    })),
    'devices',
  );
}

/** @param {Devices} page */
export const deviceList = ({ devices }) => devices.length > 0 && h(DeviceTable, { devices });
