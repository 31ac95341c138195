// Random histories of three devices. SEED is the first, and SEEDS says how many follow.
/** @import { EdgeClient } from '../client/index.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lacksVerdict } from '../client/queue.js';
import { addTags, Disk, World } from './world.js';

const FIRST = Number(process.env.SEED ?? 1);
const SEEDS = Number(process.env.SEEDS ?? (process.env.SEED ? 1 : 4));
const STEPS = 150;
const IDS = ['north/', 'south/'].flatMap((prefix) => [0, 1, 2, 3, 4, 5].map((number) => prefix + number));
/** What each device wants beside the entities that it writes. */
const PREFIXES = ['', 'north/', undefined];
/** @type {import('../client/types.js').Priority[]} */
const PRIORITIES = ['normal', 'low', 'normal', 'critical', 'high'];

class Device {
  disk = new Disk();
  /** @type {string[]} */
  faults = [];
  /** A second gateway's copy of a write may have outlived the rollback, and then shows beside the retry for a moment. */
  #retried = new Set();

  /** @param {World} world @param {string | undefined} prefix */
  constructor(world, prefix) {
    this.world = world;
    this.prefix = prefix;
  }

  async start() {
    await this.running?.close();
    const client = await this.world.open({ store: this.disk, settings: { keepSynced: 2e9, batch: 5 } });
    this.running = client;
    client.watch({ type: 'tags' }, (views) => {
      for (const { id, value } of views) {
        const tags = value.tags.filter((/** @type {string} */ tag) => !this.#retried.has(tag));
        if (new Set(tags).size < tags.length) this.faults.push(`${id} shows a write twice: ${tags}`);
      }
    });
    this.ask();
  }

  get client() {
    return /** @type {EdgeClient} */ (this.running);
  }

  /** Asks for the device's filter, and for a new try of what an operator has rolled back. */
  ask() {
    const { client, prefix } = this;
    const asked = client.queue().filter(({ status }) => status === 'asked');
    for (const { command } of asked) this.#retried.add((command.c ?? command).tag);
    return Promise.allSettled([
      prefix !== undefined && client.want({ type: 'tags', prefix }),
      ...asked.map((write) => client.retry(write)),
    ]);
  }
}

/** Plays random events, and returns the ids of the stored writes by their tags. @param {World} world @param {Device[]} devices @param {string[][]} [batches] gets the tags of each batch */
async function play(world, devices, batches) {
  const { cluster, offsets } = world;
  /** @type {Map<string, string>} */
  const written = new Map();
  /** @template T @param {T[]} all */
  const any = (all) => /** @type {T} */ (all[world.random(all.length)]);
  let number = 0;
  /** @param {string} kind @param {object} [more] */
  const write = (kind, more) => {
    const [id, tag] = [any(IDS), `${kind}-${++number}`];
    const priority = PRIORITIES[number % PRIORITIES.length] ?? 'normal';
    return any(devices)
      .client.entity('tags', id)
      .priority(priority)
      .write({ command: 'add', tag, ...more })
      .then(
        () => written.set(tag, id),
        (error) => assert.equal(error.code, 'storage-full'),
      );
  };
  /** @param {string} kind of the last part */
  const batch = (kind) => {
    const ids = [...new Set([any(IDS), any(IDS), any(IDS)])].sort();
    // A batch is as acceptable as its worst part.
    const rest = kind === 'good' && ids.every((id) => id < 'south') ? 'good' : 'part';
    const parts = ids.map((id, at) => [id, `${kind === 'bad' && at === ids.length - 1 ? kind : rest}-${++number}`]);
    batches?.push(parts.map(([, tag]) => String(tag)));
    return addTags(any(devices).client, Object.fromEntries(parts)).then(
      () => parts.map(([id = '', tag = '']) => written.set(tag, id)),
      (error) => assert.equal(error.code, 'storage-full'),
    );
  };
  const events = {
    write: () => write('good'),
    burst: () => Promise.all(Array.from({ length: 8 }, () => write('good'))),
    largeWrite: () => write('good', { padding: 'x'.repeat(40_000) }),
    unacceptableWrite: () => write('bad'),
    watch: () => setTimeout(any(devices).client.entity('tags', any(IDS)).watch(Boolean), world.random(20_000)),
    leave: () =>
      void any(devices)
        .client.leave({ type: 'tags', ids: [any(IDS)] })
        .catch(Boolean),
    sync: () => void any(devices).client.sync().catch(Boolean),
    reload: () => any(devices).start(),
    loss: () => Object.assign(world.link, { loss: any([0, 0, 0.2]), latency: any([5, 100, 900]) }),
    partition: () => Object.assign(cluster, { isPartitioned: world.random(3) === 0 }),
    gatewayOnEveryRequest: () => Object.assign(world, { rotates: world.random(4) > 0 }),
    fullDisk: () => Object.assign(any(devices).disk, { isFull: world.random(3) === 0 }),
    scope: () => Object.assign(cluster, { scope: any(['', 'north/']) }).restart(),
    typeUpgrade: () => Object.assign(cluster, { version: cluster.version + 1 }).restart(),
    restore: () => cluster.restore(Math.max(0, cluster.events.length - world.random(30)), world.random(4) === 0),
    clockStep: () => Object.assign(offsets, { wall: offsets.wall + any([-7_200_000, -3000, 3000, 7_200_000]) }),
    // A virtual machine that is suspended may notice nothing.
    suspend: () => Object.assign(offsets, { cluster: offsets.cluster + 20_000, wall: offsets.wall + any([0, 20_000]) }),
  };
  for (let step = 0; step < STEPS; step++) {
    await (world.random(3) ? any(Object.values(events)) : events.write)();
    if (batches && world.random(2)) await batch(world.random(6) ? 'good' : 'bad');
    await world.pass(any([0, 30, 300, 3000]));
  }
  return written;
}

/** Seeds that have found a fault: a digest that left out an entity which was allowed again. */
const REGRESSIONS = process.env.SEED ? [] : [15];

const seeds = Array.from({ length: SEEDS }, (_, index) => FIRST + index);
const runs = [
  ...[...seeds, ...REGRESSIONS].map((seed) => ({ seed, kind: 'write' })),
  ...seeds.slice(0, Math.ceil(SEEDS / 2)).map((seed) => ({ seed, kind: 'batch' })),
];

for (const { seed, kind } of runs)
  for (const pushes of [false, true]) {
    test(`every acceptable ${kind} arrives once, and all views end equal to the cluster's (SEED=${seed}${pushes ? ', with push' : ''})`, async (t) => {
      const world = new World(t, seed, pushes);
      const { cluster } = world;
      const devices = PREFIXES.map((prefix) => new Device(world, prefix));
      for (const device of devices) await device.start();
      /** @type {string[][]} */
      const batches = [];
      const written = await play(world, devices, kind === 'batch' ? batches : undefined);

      world.link.loss = 0;
      cluster.isPartitioned = false;
      for (const { disk } of devices) disk.isFull = false;
      for (let round = 0; round < 3; round++) {
        await world.until(Promise.all(devices.map((device) => device.ask())));
        await world.pass(70_000);
      }
      // After losses, large writes go in small pieces, which takes many minutes on a link with a long delay.
      await world.pass(1_200_000, () => devices.every(({ client }) => !client.queue().some(lacksVerdict)));
      // Entities that are still watched when they are denied must lose their contents too.
      for (const { client } of devices) client.entity('tags', 'south/0').watch(Boolean);
      await world.pass(10_000);
      if (seed % 2) Object.assign(cluster, { scope: 'north/' }).restart();
      await world.pass(10_000);

      const arrived = IDS.flatMap((id) => cluster.item(id).state.tags);
      assert.deepEqual(arrived, [...new Set(arrived)], 'a write counts twice');
      assert.deepEqual(
        arrived.filter((tag) => !written.has(tag) || tag.startsWith('bad')),
        [],
      );
      for (const tags of batches)
        assert.equal(new Set(tags.map((it) => arrived.includes(it))).size, 1, `${tags} are split`);
      // A write to the south is acceptable only while the scope is wide.
      const lost = [...written].filter(([tag, id]) => tag.startsWith('good') && id < 'south' && !arrived.includes(tag));
      assert.deepEqual(lost, []);
      assert.equal(cluster.digests.wrong, 0);
      for (const { client, prefix, faults } of devices) {
        assert.equal(faults[0], undefined);
        assert.equal((await world.until(client.sync())).error, undefined);
        const open = client.queue().filter(({ status, isIn }) => status !== 'refused' && !(status === 'safe' && isIn));
        assert.deepEqual(open, []);
        for (const id of IDS) {
          const view = client.entity('tags', id).view();
          const { time, state } = cluster.item(id);
          const isWanted = prefix !== undefined && id.startsWith(prefix) && time;
          if (!id.startsWith(cluster.scope)) assert.deepEqual(view.value.tags, [], `${id} is denied`);
          else if (view.isLoaded || isWanted)
            assert.deepEqual(time ? view.value : view.value.tags, time ? state : [], id);
        }
        await client.close();
      }
    });
  }
