// The console's pure modules, on cases that a running cluster does not readily show.

/** @import { Causal, ClusterNode, Peer, Status } from '../../main/resources/dev/converge/node/http/web/console/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  areConcurrent,
  causesOf,
  concurrentSpans,
} from '../../main/resources/dev/converge/node/http/web/console/causality.js';
import { conditionsOf, toJson } from '../../main/resources/dev/converge/node/http/web/console/find-query.js';
import { findingsOf } from '../../main/resources/dev/converge/node/http/web/console/findings.js';
import { alignFields, outliers } from '../../main/resources/dev/converge/node/http/web/console/json.js';
import { partitionsOf } from '../../main/resources/dev/converge/node/http/web/console/partitions.js';
import { linksOf, rowsBehind } from '../../main/resources/dev/converge/node/http/web/console/topology.js';

/** @type {(replica: string, seq: number, dependencies: Record<string, number>) => Causal} */
const event = (replica, seq, dependencies) => ({ dot: { replica, seq }, dependencies });

/** @type {(name: string, status: Partial<Status>) => ClusterNode} */
const node = (name, status) => ({
  name,
  status: {
    replica: name,
    ready: true,
    keys: 0,
    conflicts: 0,
    nodes: [],
    held: {},
    cutOff: [],
    peers: [],
    alarms: [],
    ...status,
  },
});

/** @type {(name: string, more: Partial<Peer>) => Peer} */
const peer = (name, more) => ({
  node: name,
  up: true,
  rowsBehind: 0,
  roundTripMillis: 1,
  clockSkewMillis: 0,
  clockOff: false,
  ...more,
});

test('a history that parts twice has two spans, and arrows from direct causes only', () => {
  const joined = event('a', 3, { a: 2, b: 1 });
  const sides = [event('a', 2, { a: 1 }), event('b', 1, { a: 1 })];
  const events = [event('a', 1, {}), ...sides, joined, event('b', 2, { a: 2, b: 1 }), event('b', 3, { a: 2, b: 2 })];
  assert.deepEqual(concurrentSpans(events), [
    { first: 1, last: 2 },
    { first: 3, last: 5 },
  ]);
  assert.deepEqual(causesOf(joined, events), sides);
});

test('a device has seen its own writes, and not those that its node took before', () => {
  const second = { ...event('a', 3, {}), alsoSeen: [{ replica: 'a', first: 2, last: 2 }] };
  assert.equal(areConcurrent(second, event('a', 1, {})), true);
  assert.equal(areConcurrent(second, event('a', 2, {})), false);
});

test('values differ by content, not by the order or the names of their fields', () => {
  assert.deepEqual(
    outliers([
      { a: 1, b: 2 },
      { b: 2, a: 1 },
      { a: '1', b: 2 },
    ]),
    [false, false, true],
  );
  assert.deepEqual(outliers([null, undefined]), [true, true]);
  assert.deepEqual(alignFields([JSON.parse('{"__proto__": 1}'), {}]), [
    { path: ['__proto__'], texts: ['1', undefined], differs: true },
  ]);
});

test('rows that went around a cut link are not behind', () => {
  const links = linksOf([
    node('a', { held: { a: 9 }, peers: [peer('b', { rowsBehind: 5 })] }),
    node('b', { held: { a: 7 }, cutOff: ['a'] }),
  ]);
  assert.deepEqual(links[0]?.cutBy, ['b']);
  assert.equal(rowsBehind('b', links), 2);
});

test('faults come before warnings, and name what is wrong where', () => {
  const nodes = [
    node('a', {
      peers: [peer('b', { up: false, clockOff: true, clockSkewMillis: -90_000 })],
      alarms: [{ kind: 'damaged', detail: 'row 3', type: 'cart', id: 'c' }],
      certificateExpires: '1970-01-03T00:00:00Z',
    }),
    { name: 'b', error: 'refused' },
  ];
  const findings = findingsOf(nodes, linksOf(nodes), 0, Infinity);
  assert.deepEqual(
    findings.map(({ title }) => title),
    [
      'b is not responding',
      'cart c is damaged on a',
      'The certificate of a needs renewal',
      'The link between a and b is down',
      'The clock of b is behind a',
    ],
  );
  assert.deepEqual(findings[1]?.subject, { kind: 'entity', type: 'cart', id: 'c' });
});

test('finality is reported once it has lagged for a while', () => {
  const replicas = {
    epoch: 0,
    phase: 'active',
    refusesWrites: null,
    members: [],
    notes: [],
    finalityLagMillis: 60_000,
    heldBackBy: ['b'],
  };
  const nodes = [node('a', { replicas })];
  assert.deepEqual(findingsOf(nodes, [], 1000, 0), []);
  assert.equal(findingsOf(nodes, [], 5000, 0)[0]?.detail, 'a is waiting for b (60 s).');
});

test('a node that cannot commit shows its cause once, and shared warnings appear once', () => {
  const warnings = ['converge.security.jwt.require-scopes is off'];
  const nodes = [
    node('a', { ready: false, notReady: 'disk-full', alarms: [{ kind: 'disk-full', detail: '0 MiB' }], warnings }),
    node('b', { ready: false, notReady: 'draining', alarms: [{ kind: 'disk-low', detail: '5 MiB' }], warnings }),
  ];
  assert.deepEqual(
    findingsOf(nodes, [], 0, Infinity).map(({ tone, title, detail }) => `${tone}: ${title}: ${detail}`),
    [
      'bad: a rejects writes: its disk is full: 0 MiB',
      'warn: The disk of b is almost full: 5 MiB',
      'warn: b is not ready: It is draining.',
      'warn: Check the configuration of a and b: converge.security.jwt.require-scopes is off.',
    ],
  );
});

test('a partition is summarized by its newest epoch and worst lag, with the nodes on which it is closed', () => {
  const members = [{ node: 'a', id: 'a.0~1', reachable: true, rowsBehind: 0 }];
  const active = { partition: 0, open: true, phase: 'active', epoch: 1, rows: 5, members: [], finalityLagMillis: 0 };
  const nodes = [
    node('a', { partitions: [{ ...active, epoch: 2, members }] }),
    node('b', { partitions: [{ ...active, rows: 7, finalityLagMillis: 900, heldBackBy: ['c'] }] }),
    node('c', { partitions: [{ partition: 0, open: false, reason: 'it is restarting' }] }),
  ];
  assert.deepEqual(partitionsOf(nodes), [
    {
      partition: 0,
      troubles: [{ node: 'c', tone: 'bad', state: 'closed', reason: 'it is restarting' }],
      epoch: 2,
      members: ['a'],
      finalityLagMillis: 900,
      heldBackBy: ['c'],
      rows: 7,
    },
  ]);
  assert.deepEqual(partitionsOf([node('a', {})]), []);
});

test('a search field is a JSON scalar, or else a string', () => {
  const texts = ['5', '"5"', '007', 'null', ' true ', 'a "b"', '[1]', '1000000000000000000000000000001'];
  const expected = ['5', '"5"', '"007"', 'null', 'true', '"a \\"b\\""', '"[1]"', '1000000000000000000000000000001'];
  assert.deepEqual(texts.map(toJson), expected);
});

test('a search fixes leading columns and limits the next one', () => {
  const paths = ['customer', 'total'];
  assert.deepEqual(conditionsOf(paths, { index: 'i', v0: 'c7', from: '0', v2: 'stale' }), {
    conditions: { index: 'i', equal: '"c7"', from: '0', to: undefined },
  });
  assert.match(conditionsOf(paths, { v1: '5' }).error ?? '', /customer/);
  assert.match(conditionsOf(paths, { v0: 'c7', v1: '5', to: '9' }).error ?? '', /range/);
});
