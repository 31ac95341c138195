/** @import { Command } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stringify } from '../client/json.js';
import { Mirror } from '../client/mirror.js';
import { modelsOf } from '../client/models.js';
import { sequenceModel, splice } from '../client/sequences.js';
import { difference } from '../client/textarea.js';
import { ScriptedDevice } from './scripted-device.js';

const [ONE, TWO, THREE] = ['AQEGbm9kZS0xAAE', 'AQEGbm9kZS0xAAI', 'AQEGbm9kZS0xAAM'];
const WELCOME = {
  frame: 'welcome',
  protocol: 1,
  node: 'node-1',
  sync: 's',
  now: 5_000_000,
  types: {},
  limits: { items: 500, item: 1 << 20, message: 1 << 22 },
  remember: 1e9,
  can: ['batches', 'history', 'parts', 'presence', 'runs'],
};
const CONNECT = [{ pass: 1000 }, { connected: true }, { in: [WELCOME] }];
const INCREMENT = { write: 'c', command: { command: 'increment' } };
const APPLIED = { in: [{ frame: 'verdicts', batch: 3, run: 'r1', items: [{ n: 1, is: 'applied', place: TWO }] }] };
const COUNTER = { type: 'counter', id: 'c' };

/** @param {number} ask @param {object} [item] */
const changes = (ask, item, more = false) => ({
  in: [{ frame: 'changes', ask, items: item ? [{ t: 'counter', k: 'c', time: 5, ...item }] : [], from: 'x', more }],
});

async function listeningDevice() {
  const device = new ScriptedDevice(25_000, 'counter');
  await device.play({ want: 'c' }, ...CONNECT, changes(1, { seen: ONE, state: { value: 1 } }));
  return device;
}

test('a live state that overtakes a verdict shows no write twice, and is not fetched again', async () => {
  const device = await listeningDevice();
  await device.play(INCREMENT, { pass: 1000 }, changes(2, { seen: TWO, base: ONE, patch: [[['value'], 2]] }));
  assert.equal(device.mirror.view(COUNTER).value.value, 2);
  await device.play(APPLIED);
  const { value, pending } = device.mirror.view(COUNTER);
  assert.deepEqual([value, pending, device.said.at(-1)?.behind], [{ value: 2 }, 0, []]);
});

test('a device that keeps writing still asks for states', async () => {
  const device = await listeningDevice();
  await device.play(INCREMENT, { pass: 1000 }, INCREMENT, APPLIED);
  assert.equal(device.said.at(-1)?.frame, 'got');
  await device.play(changes(4), { pass: 1000 }, { queue: ['r1.1 applied', 'r1.2 sending'] });
});

test('a patch against another base makes the device ask for the whole state at once', async () => {
  const device = await listeningDevice();
  await device.play(changes(2, { seen: THREE, base: TWO, patch: [] }), { pass: 0 });
  assert.deepEqual(device.said.at(-1)?.behind, [{ type: 'counter', ids: ['c'] }]);
});

test('a filter that is added in the middle of a listing gets a listing of its own', async () => {
  const device = new ScriptedDevice();
  await device.play(
    { wantAll: 'z/' },
    ...CONNECT,
    changes(1, undefined, true),
    { wantAll: 'a/' },
    { restart: true },
    ...CONNECT,
    changes(1),
  );
  assert.deepEqual(device.said.at(-1)?.behind, [{ type: 'note', prefix: 'a/' }]);
});

test('a gateway that says slow gets fewer writes, later', async () => {
  const device = await listeningDevice();
  await device.play(
    { in: [{ frame: 'slow', ms: 5000, items: 1 }] },
    INCREMENT,
    INCREMENT,
    { pass: 1000 },
    changes(3),
    { queue: ['r1.1 pending', 'r1.2 pending'] },
    { pass: 4000 },
    { queue: ['r1.1 sending', 'r1.2 pending'] },
  );
});

test('a batch that did not get through is followed by a smaller one', async () => {
  const device = new ScriptedDevice();
  const write = { write: 'n', command: { command: 'patch', fields: { a: 'x'.repeat(7500) } } };
  await device.play(...Array(32).fill(write), ...CONNECT, { lost: 'cut' }, ...CONNECT);
  assert.deepEqual(
    device.said.flatMap((frame) => frame.items?.length ?? []),
    [32, 8],
  );
});

test('commits of tabs count in their order, however they arrive', () => {
  const mirror = new Mirror(modelsOf({}), () => {});
  /** @param {number} value */
  const commit = (value) =>
    mirror.take(value, { states: new Map([['counter|c', { ...COUNTER, seen: ONE, time: 1, state: { value } }]]) });
  [0, 2].forEach(commit);
  assert.deepEqual([mirror.hasGap, mirror.view(COUNTER).value], [true, { value: 0 }]);
  [1, 1].forEach(commit);
  assert.deepEqual([mirror.hasGap, mirror.view(COUNTER).value], [false, { value: 2 }]);
});

test('a queued write that no longer fits the state is left out of the view, and later ones are applied', () => {
  /** @param {any} balance @param {any} command */
  const predict = (balance, { amount }) => (balance + amount < 0 ? assert.fail('overdrawn') : balance + amount);
  const mirror = new Mirror(new Map([['account', { empty: 0, predict }]]), () => {});
  const account = { type: 'account', id: 'a' };
  /** @param {number} state */
  const confirmed = (state) => new Map([['account|a', { ...account, seen: ONE, time: 1, state }]]);
  /** @type {any[]} */
  const added = [-70, 5].map((amount, i) => ({
    ...account,
    seq: i + 1,
    name: `w${i}`,
    status: 'pending',
    command: { command: 'change', amount },
  }));
  mirror.take(0, { states: confirmed(100), added });
  assert.equal(mirror.view(account).value, 35);
  mirror.take(1, { states: confirmed(20) });
  assert.deepEqual([mirror.view(account).value, mirror.view(account).pending], [25, 2]);
});

test('splices act as on an array, one by one and coalesced', () => {
  const { empty, predict, coalesce } = sequenceModel('elements');
  /** @type {number[][]} */
  const array = [];
  let state = empty;
  /** @type {Command} */
  let all = { command: 'merge' };
  for (let step = 1; step < 150; step++) {
    const at = step % 5 < 2 ? array.length : (step * 7919) % (array.length + 1);
    const count = Math.min(step % 4, array.length - at);
    const command = splice(state, at, count, [[step], [-step]], `a:${2 * step}`);
    array.splice(at, count, [step], [-step]);
    state = predict(state, command);
    all = coalesce(all, command) ?? assert.fail('not coalesced');
    assert.deepEqual(state.elements, array);
  }
  assert.deepEqual(predict(empty, all).elements, array);
});

test('the difference of two texts follows the caret and keeps emoji whole', () => {
  assert.deepEqual(difference('aa', 'aaa', 2), { start: 1, count: 0, inserted: 'a' });
  assert.deepEqual(difference('x😀', 'x😁', 3), { start: 1, count: 2, inserted: '😁' });
  assert.deepEqual(difference('\u{1f600}', '\u{1fa00}'), { start: 0, count: 2, inserted: '\u{1fa00}' });
});

test('values that JSON would change are refused', () => {
  for (const value of [Infinity, [undefined], new Map(), () => {}, '\ud800'])
    assert.throws(() => stringify({ value }), TypeError);
});

/** Returns what the device asks for by name in its next request. @param {ScriptedDevice} device */
async function nextBehind(device) {
  await device.play({ pass: 30_000 });
  return device.said.at(-1)?.behind;
}

test('a patch that repeats the present state ends being behind', async () => {
  const device = new ScriptedDevice(25_000, 'counter');
  await device.play({ want: 'c' }, ...CONNECT, changes(1, { seen: TWO, state: { value: 2 } }));
  await device.play(changes(2, { seen: ONE, state: { value: 1 } }));
  await device.play(changes(3, { seen: TWO, base: TWO, patch: [[['value'], 2]] }));
  assert.deepEqual([await nextBehind(device), device.mirror.view(COUNTER).value], [[], { value: 2 }]);
});

test('a late patch does not hide that a newer one was skipped', async () => {
  const device = await listeningDevice();
  const skipped = changes(9, { seen: THREE, base: TWO, patch: [[['value'], 3]] });
  await device.play(skipped, changes(2, { seen: TWO, base: ONE, patch: [[['value'], 2]] }));
  assert.deepEqual(await nextBehind(device), [{ type: 'counter', ids: ['c'] }]);
});

test('a response that a removal has overtaken does not bring the state back', async () => {
  const device = new ScriptedDevice(25_000, 'counter');
  const state = { seen: TWO, state: { value: 2 }, groups: ['a'] };
  const welcome = { in: [{ ...WELCOME, can: [...WELCOME.can, 'groups'] }] };
  await device.play({ wantAll: '' }, { pass: 1000 }, { connected: true }, welcome, changes(1, state), { pass: 30_000 });
  await device.play(changes(3, { seen: THREE, gone: true }), changes(2, state));
  assert.equal(device.machine.ledger.states.size, 0);
});

test('a state that a gateway has not seen is removed only once its time is final', async () => {
  const device = new ScriptedDevice(25_000, 'counter');
  const state = { seen: TWO, time: 9, state: { value: 2 }, groups: ['a'] };
  const welcome = { in: [{ ...WELCOME, can: [...WELCOME.can, 'groups'] }] };
  await device.play({ wantAll: '' }, { pass: 1000 }, { connected: true }, welcome, changes(1, state));
  const gone = changes(2, { seen: ONE, gone: true });
  await device.play(gone);
  assert.deepEqual(device.mirror.view(COUNTER).value, { value: 2 });
  await device.play({ in: [{ ...gone.in[0], ask: 3, finalTo: 9 }] });
  assert.equal(device.machine.ledger.states.size, 0);
});
