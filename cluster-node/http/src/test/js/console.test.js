// The console's pure modules, on cases that a running cluster does not readily show.

/** @import { Causal, ClusterNode, EntityEvent, FeedEntry, Peer, Status } from '../../main/resources/dev/converge/node/http/web/console/types.js' */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  areConcurrent,
  causesOf,
  concurrentSpans,
} from '../../main/resources/dev/converge/node/http/web/console/causality.js';
import { choicesOf } from '../../main/resources/dev/converge/node/http/web/console/choices.js';
import { contentOf, summaryOf } from '../../main/resources/dev/converge/node/http/web/console/documents.js';
import { cellsOf, columnsOf, filtered } from '../../main/resources/dev/converge/node/http/web/console/entity-rows.js';
import { EMPTY_TAIL, extended } from '../../main/resources/dev/converge/node/http/web/console/feed-tail.js';
import { conditionsOf, toJson } from '../../main/resources/dev/converge/node/http/web/console/find-query.js';
import { findingsOf } from '../../main/resources/dev/converge/node/http/web/console/findings.js';
import { alignFields, outliers } from '../../main/resources/dev/converge/node/http/web/console/json.js';
import { withLosses } from '../../main/resources/dev/converge/node/http/web/console/losses.js';
import { partitionsOf } from '../../main/resources/dev/converge/node/http/web/console/partitions.js';
import {
  finalDate,
  linkCondition,
  partitionCondition,
  ranges,
  workerCondition,
} from '../../main/resources/dev/converge/node/http/web/console/region.js';
import { statusOf } from '../../main/resources/dev/converge/node/http/web/console/states.js';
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

test('a node that denies its status has responded', () => {
  const [finding] = findingsOf([{ name: 'a', error: 'forbidden', isDenied: true }], [], 0, Infinity);
  assert.equal(finding?.title, 'Your role is insufficient to inspect a');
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
  const warnings = ['converge.link.previous-secret is set', "entity type 'log': it cannot be copied"];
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
      'warn: Check the configuration of a and b: converge.link.previous-secret is set.',
      "warn: Check the entity types of a and b: entity type 'log': it cannot be copied.",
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

/** @param {Record<string, unknown>} fields */
const stateOf = (fields) => ({ fields, deleted: false });

/** @param {Record<string, unknown>} fields */
const patched = (fields) => ({ event: 'patched', fields, creates: false });

test('columns begin with the fields that identify a document, followed by the common scalars', () => {
  const states = [stateOf({ a: [1], b: 1, rare: 1, title: 't' }), stateOf({ a: [], b: 2 }), stateOf({ a: {}, b: 3 })];
  assert.deepEqual(columnsOf(states.map(cellsOf)), ['title', 'b', 'a', 'rare']);
  assert.deepEqual([...cellsOf(5)], [['value', 5]]);
  assert.deepEqual([...cellsOf(stateOf(JSON.parse('{"__proto__": 1}')))], [['__proto__', 1]]);
});

test('a filter matches all its words in ids and values, and a full page continues after its last match', () => {
  const titles = ['Red pump', 'Valve', 'pump "B"', 'Blue pump'];
  const page = { entities: titles.map((title, n) => ({ id: `j${n}`, state: stateOf({ title }) })), next: 'j9' };
  /** @param {string} filter */
  const found = (filter) => {
    const { entities, next, matches } = filtered(page, filter, 2);
    return [entities.map(({ id }) => id).join(), next, matches];
  };
  assert.deepEqual(found('PUMP'), ['j0,j2', 'j2', 3]);
  assert.deepEqual(found(' pump  j3'), ['j3', 'j9', 1]);
  assert.deepEqual(found('"b"'), ['j2', 'j9', 1]);
  assert.deepEqual(found('title'), ['', 'j9', 0]);
  assert.deepEqual(found(''), ['j0,j1', 'j1', 4]);
});

test('a summary has no flag without its name', () => {
  const edits = [
    { op: 'increment', path: 'stock.tea', value: 2 },
    { op: 'unset', path: ['a.b'] },
    { op: 'increment', path: 'n', value: 1 },
    { op: 'increment', path: 'n', value: 3 },
  ];
  const payloads = [
    { ...patched({ price: 200 }), creates: true, at: 17 },
    patched({ creates: true }),
    { event: 'edited', edits, creates: false },
    { event: 'deleted', at: 17 },
    { event: 'switched', lamp: 'hall', on: false },
  ];
  assert.deepEqual(
    payloads.map((payload) => summaryOf({ event: payload }).join('|')),
    [
      'patched|price: 200',
      'patched|creates: true',
      'edited|stock.tea (increment): 2, a.b: null, n (increment): [1,3]',
      'deleted|',
      'switched|hall, on: false',
    ],
  );
});

test('the choices of a conflict name the values that differ', () => {
  /** @type {(first: unknown, second: unknown, applied?: boolean) => string[]} */
  const labels = (first, second, applied = false) =>
    choicesOf({
      applied,
      sides: [
        { event: first, decision: 'applied' },
        { event: second, decision: 'escalated' },
      ],
    }).map(({ label }) => label);
  const cheap = patched({ price: 100, team: 'a' });
  assert.deepEqual(labels(cheap, patched({ price: 200, team: 'a' })), ['Keep 100', 'Take 200']);
  assert.deepEqual(labels(cheap, patched({ done: true, team: 'a' })), ['Keep price: 100', 'Take done: true']);
  assert.deepEqual(labels(cheap, patched({ price: null, team: 'a' })), ['Keep 100', 'Take price: null']);
  assert.deepEqual(labels({ event: 'decided', outcome: cheap }, { event: 'deleted' }), [
    'Keep price: 100, team: “a”',
    'Take the deletion',
  ]);
  assert.deepEqual(labels({ event: 'added', item: 'tea' }, { event: 'checkedOut' }, true), [
    'Keep “added tea”',
    'Keep “checkedOut”',
  ]);
});

test('only the state of a document loses its envelope', () => {
  assert.equal(JSON.stringify(contentOf(stateOf({ a: 1, state: 2, title: 3 }))), '{"title":3,"state":2,"a":1}');
  const other = { ...stateOf({ a: 1 }), owner: 'x' };
  assert.equal(contentOf(other), other);
});

test('the tail of the feed keeps the newest entries, skips a backlog and forgets erased entities', () => {
  /** @type {(id: string, decision?: string) => FeedEntry} */
  const entry = (id, decision = 'applied') => ({
    cursor: `${id} ${decision}`,
    type: 'job',
    id,
    dot: { replica: 'a', seq: 1 },
    time: '1.0',
    event: null,
    decision,
  });
  const busy = extended(EMPTY_TAIL, { events: [...'0123456789'].map((id) => entry(id)), next: 'c1', end: false });
  assert.deepEqual([busy.entries.map(({ id }) => id).join(''), busy.from, busy.hasGap], ['98765432', 'end', true]);
  const calm = extended(busy, { events: [entry('8', 'erased')], next: 'c2', end: true });
  assert.deepEqual([calm.entries.map(({ id }) => id).join(''), calm.from, calm.hasGap], ['8976543', 'c2', false]);
});

test('the colours of three nodes are far apart in hue, in both themes', () => {
  const path = '../../main/resources/dev/converge/node/http/web/console/design.css';
  const css = readFileSync(new URL(path, import.meta.url), 'utf8');
  const series = [...css.matchAll(/--series-[012]: light-dark\(#(\w{6}), #(\w{6})\)/g)];
  assert.equal(series.length, 3);
  for (const theme of [1, 2]) {
    const hues = series.map((match) => {
      const [r = 0, g = 0, b = 0] = Buffer.from(match[theme] ?? '', 'hex');
      return (Math.atan2(Math.sqrt(3) * (g - b), 2 * r - g - b) * 180) / Math.PI;
    });
    for (const [position, hue] of hues.entries()) {
      const distance = Math.abs(hue - (hues.at(position - 1) ?? hue));
      assert.ok(Math.min(distance, 360 - distance) >= 90, `hues ${hues}`);
    }
  }
});

test('a fault of one worker is not attributed to its region', () => {
  const alarms = [
    { kind: 'memory-exhausted', detail: 'full' },
    { kind: 'worker-unreachable', detail: 'silent', worker: 'eu-2' },
    { kind: 'partition-unavailable', detail: 'no host', partition: 3 },
  ];
  const region = node('eu', { worker: 'eu-1', ready: false, notReady: 'memory-exhausted', alarms });
  assert.deepEqual(
    findingsOf([region], [], 0, 0).map(({ title }) => title),
    [
      'eu-1 rejects writes: its memory is exhausted',
      'Worker eu-2 of eu is unreachable',
      'Partition 3 is unavailable on eu',
    ],
  );
});

test('what an unreachable worker last published does not make it look healthy', () => {
  const worker = { worker: 'eu-2', status: 'Up', reachable: true, partitions: [], ready: true };
  assert.deepEqual(workerCondition(worker), ['good', 'ready']);
  assert.deepEqual(workerCondition({ ...worker, reachable: false }), ['bad', 'unreachable']);
  assert.deepEqual(workerCondition({ ...worker, status: 'WeaklyUp' }), ['warn', 'weakly up']);
  assert.deepEqual(partitionCondition({ partition: 0, host: null, health: 'unhosted' }), ['bad', 'no host']);
  const link = { region: 'us', reachable: true, linkedPartitions: 3, rowsBehind: 0 };
  assert.deepEqual(linkCondition(link, 4), ['warn', 'partly up']);
});

test('partitions are listed as ranges, and a final time of zero is no date', () => {
  assert.equal(ranges([0, 1, 2, 3, 5, 7, 8, 10, 11, 12]), '0–3, 5, 7, 8, 10–12');
  assert.equal(ranges([]), '');
  assert.equal(finalDate('0.0'), undefined);
  assert.equal(finalDate('1500.7')?.getTime(), 1500);
});

test('a suspended node is reported once, although it does not know of that', () => {
  const alarms = [{ kind: 'member-suspended', peer: 'c', detail: 'c is suspended and unreachable' }];
  const nodes = [node('a', { alarms }), node('b', { alarms }), node('c', {})];
  assert.deepEqual(
    findingsOf(nodes, [], 0, 0).map(({ title }) => title),
    ['c is suspended'],
  );
});

test('a write has lost only if a concurrent one has changed what it wrote', () => {
  /** Describes the loss of the first event. Each is the first of its replica, unless it has dependencies. @param {Partial<EntityEvent>[]} events */
  const lossOf = (...events) => {
    const page = events.map((it, n) => ({
      ...event('abc'.charAt(n), 1, {}),
      time: '',
      event: {},
      decision: 'applied',
      reason: null,
      ...it,
    }));
    const loss = withLosses(page, (text) => text)[0]?.loss;
    return loss && `${loss.isPartial ? 'partly ' : ''}${loss.by}`;
  };
  /** @param {string} op @param {string} path */
  const edit = (op, path) => ({ event: { event: 'edited', creates: false, edits: [{ op, path, value: 1 }] } });
  const [one, two] = [{ event: patched({ x: 1 }) }, { event: patched({ x: 2 }) }];
  assert.equal(lossOf(one, two), 'b:1');
  assert.equal(lossOf({ event: patched({ x: 1, y: 1 }) }, two), 'partly b:1');
  assert.equal(lossOf(one, { event: { event: 'deleted' } }), 'b:1');
  assert.equal(lossOf(edit('set', 'x.y'), two), 'b:1');
  assert.equal(lossOf({}, { reason: "key: b's later value wins over a:1" }), 'b:1');

  assert.equal(lossOf(one, one), undefined);
  assert.equal(lossOf(one, { event: patched({ y: 2 }) }), undefined);
  assert.equal(lossOf(one, { ...two, decision: 'discarded' }), undefined);
  assert.equal(lossOf(one, { ...two, dependencies: { a: 1 } }, two), undefined);
  assert.equal(lossOf(edit('increment', 'x'), edit('increment', 'x')), undefined);
  assert.equal(lossOf({}, { reason: "key: b's later value wins over a:12" }), undefined);
});

test('the node decides whether a lease is held, and an escrow names every holder', () => {
  assert.equal(statusOf('lease', { owner: 'a', expiresAt: Date.now() + 60_000, held: false }), 'Free');
  assert.equal(statusOf('lease', { owner: 'a', expiresAt: 1 }), 'Free');
  assert.equal(statusOf('lease', { token: 0 }), 'Free');
  assert.match(statusOf('lease', { owner: 'a', expiresAt: 0, held: true }) ?? '', /^Held by a until .*19[67]/);
  const shares = { 'node:a': -3, 'node:b': 0, 'device:till': 1 };
  assert.equal(
    statusOf('escrow', { available: -2, sold: 9, oversold: 2, closed: true, shares }),
    'Closed. Oversold by 2. -2 available, 9 sold. Shares: -3 on a and 1 on device till. No home.',
  );
});
