// The client outside browsers: the option `platform`, and what `@converge/edge/expo` makes of a phone's events.
/** @import { Platform } from '../client/types.js' */
import './phone/resolve.js';
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { WEB } from '../client/platform.js';
import { phone } from './phone/native-modules.js';
import { addTag, World } from './world.js';

for (const [title, platform, expected] of /** @type {[string, Platform, string[]][]} */ ([
  ['a phone that was suspended during a request reconnects without a timeout', { ...WEB, onWake: () => Boolean }, []],
  ['elsewhere, a late timer is a timeout', WEB, ['timeout']],
]))
  test(title, async (t) => {
    const world = new World(t);
    const client = await world.open({ platform });
    await world.until(client.sync());
    const codes = new Set();
    client.on('status', ({ code }) => code && codes.add(code));
    world.link.latency = 1e9;
    const write = await addTag(client, 'a', 'x');
    await world.pass(1000);
    // All clocks advance, but no timer fires.
    performance.now = () => world.time + 60_000;
    world.offsets.wall += 60_000;
    world.offsets.cluster += 60_000;
    world.link.latency = 20;
    await world.until(client.verdict(write));
    assert.deepEqual([[...codes], world.cluster.item('a').state.tags], [expected, ['x']]);
    await client.close();
  });

test('a wake does not resume a paused client', async (t) => {
  const world = new World(t);
  let wake = () => {};
  /** @param {() => void} listener */
  const onWake = (listener) => {
    wake = listener;
    return Boolean;
  };
  const client = await world.open({ platform: { ...WEB, onWake }, paused: true });
  await world.pass(1000);
  wake();
  await world.pass(60_000);
  assert.deepEqual([client.status.phase, world.sent], ['paused', []]);
});

test('a system dialog and a repeated report of the network are no reasons to reconnect', async () => {
  const { platform } = await import('../expo/index.js');
  let wakes = 0;
  const stop = platform.onWake?.(() => wakes++);
  for (const state of ['inactive', 'active']) phone.emit('change', state);
  assert.equal(wakes, 0);
  for (const type of ['WIFI', 'WIFI', 'CELLULAR']) phone.emit('network', { type, isConnected: true });
  assert.equal(wakes, 2);
  stop?.();
});

test('without a platform, React Native gets an error with the remedy', () => {
  const script = `import './phone/globals.js'; import { EdgeClient } from '../client/index.js';
    await EdgeClient.open({ gateways: ['http://unused.invalid'] }).catch((error) => console.log(error.message));`;
  const options = { cwd: new URL('.', import.meta.url), encoding: /** @type {const} */ ('utf8'), input: script };
  assert.match(spawnSync(process.execPath, ['--input-type=module'], options).stdout, /pass the options of expo\(\)/);
});
