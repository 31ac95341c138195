// Random transfers among 100 accounts, whose sum no view may ever show changed. SEED is the first history, and SEEDS says
// how many follow. A tag such as `7:-3` is one side of transfer 7.
/** @import { EdgeClient } from '../client/index.js' */
/** @import { View } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDevice } from '../client/memory.js';
import { tabOf } from './query-history.js';
import { addTag, addTags, tagsOf, World } from './world.js';

const FIRST = Number(process.env.SEED ?? 1);
const SEEDS = Number(process.env.SEEDS ?? 1);
const STEPS = 200;
const ACCOUNTS = Array.from({ length: 100 }, (_, number) => `${number % 2 ? 'north' : 'south'}/${number}`);
const ALL = { type: 'tags' };

/** @param {string[]} tags */
const sumOf = (tags) => tags.reduce((sum, tag) => sum + Number(tag.split(':')[1] ?? 0), 0);
/** @param {View[]} rows */
const totalOf = (rows) => sumOf(rows.flatMap(({ value }) => value.tags));

/** A device with two tabs, which checks the sum whenever a listener is called. */
class Device {
  #profile = new MemoryDevice();
  /** @type {EdgeClient[]} */
  tabs = [];
  /** @type {number[]} */
  totals = [];
  isFull = false;

  /** @param {World} world */
  constructor(world) {
    this.world = world;
  }

  /** Opens a tab, after the crash of the previous one. @param {number} at */
  async open(at) {
    const old = this.tabs[at];
    if (old) tabOf(old).close('crashed');
    const options = this.#profile.options();
    const commit = options.store.commit.bind(options.store);
    options.store.commit = (...args) =>
      this.isFull ? Promise.reject(new DOMException('the disk is full', 'QuotaExceededError')) : commit(...args);
    const client = await this.world.until(this.world.open({ ...options, settings: { batch: 5 } }));
    this.tabs[at] = client;
    if (!old) await this.world.until(client.want(ALL).then(() => client.sync()));
    client.watch(ALL, (rows) => this.totals.push(totalOf(rows)));
    for (const id of ACCOUNTS.slice(0, 4))
      client.entity('tags', id).watch(() => this.totals.push(sumOf(ACCOUNTS.flatMap((it) => tagsOf(client, it)))));
  }
}

/** @param {import('node:test').TestContext} t @param {number} seed */
async function openBank(t, seed, pushes = false) {
  const world = new World(t, seed, pushes);
  for (const id of ACCOUNTS) world.cluster.add(id, `opened ${id}`);
  world.cluster.replicate();
  const devices = [new Device(world), new Device(world)];
  for (const device of devices) for (const at of [0, 1]) await device.open(at);
  t.after(() => Promise.all(devices.flatMap(({ tabs }) => tabs.map((tab) => tab.close()))));
  let number = 0;
  /** Returns the tags of a transfer by account. Half of them are among few accounts, so that they collide. */
  const transfer = (isBad = false) => {
    const range = world.random(2) ? 4 : ACCOUNTS.length;
    const from = world.random(range);
    const [to, amount] = [(from + 1 + world.random(range - 1)) % range, 1 + world.random(1000)];
    number++;
    return {
      [`${ACCOUNTS[from]}`]: `${number}:${-amount}`,
      [`${ACCOUNTS[to]}`]: `${isBad ? 'bad' : ''}${number}:${amount}`,
    };
  };
  return { world, devices, transfer };
}

for (let seed = FIRST; seed < FIRST + SEEDS; seed++)
  for (const pushes of [false, true]) {
    test(`no view shows part of a transfer, and each stored one counts once (SEED=${seed}${pushes ? ', with push' : ''})`, async (t) => {
      const { world, devices, transfer } = await openBank(t, seed, pushes);
      const { cluster } = world;
      const north = await world.open();
      t.after(() => north.close());
      await north.want({ type: 'tags', prefix: 'north/' });
      /** @template T @param {T[]} all */
      const any = (all) => /** @type {T} */ (all[world.random(all.length)]);
      /** @type {string[]} */
      const stored = [];
      const write = (isBad = false, client = any(any(devices).tabs)) => {
        const tags = transfer(isBad);
        return addTags(client, tags).then(
          () => isBad || stored.push(...Object.values(tags)),
          (error) => assert.equal(error.code, 'storage-full'),
        );
      };
      let notes = 0;
      const events = {
        burst: () => Promise.all(Array.from({ length: 6 }, () => write())),
        refusal: () => write(true),
        partialReader: () => write(false, north),
        overHttp: () => cluster.addAll(Object.entries(transfer()), world.random(3)),
        singleWrite: () => addTag(any(any(devices).tabs), any(ACCOUNTS.slice(0, 4)), `note ${++notes}`).catch(Boolean),
        crash: () => any(devices).open(world.random(2)),
        loss: () => Object.assign(world.link, { loss: any([0, 0, 0.3]), latency: any([5, 100, 900]) }),
        partition: () => Object.assign(cluster, { isPartitioned: world.random(2) === 0 }),
        gatewayOnEveryRequest: () => Object.assign(world, { rotates: world.random(4) > 0 }),
        restart: () => cluster.restart(),
        fullDisk: () => Object.assign(any(devices), { isFull: world.random(4) === 0 }),
      };
      for (let step = 0; step < STEPS; step++) {
        await (world.random(3) ? any(Object.values(events)) : write)();
        await world.pass(any([0, 30, 300, 3000]));
        for (const { totals } of devices) assert.equal(totals.find(Boolean), undefined, `at step ${step}`);
      }

      world.link.loss = 0;
      cluster.isPartitioned = false;
      for (const device of devices) device.isFull = false;
      await world.pass(150_000);
      const arrived = ACCOUNTS.flatMap((id) => cluster.item(id).state.tags);
      assert.equal(sumOf(arrived), 0);
      assert.deepEqual(
        stored.filter((tag) => !arrived.includes(tag)),
        [],
      );
      for (const { totals, tabs } of devices) {
        assert.ok(totals.length > STEPS);
        assert.equal(totals.find(Boolean), undefined);
        for (const tab of tabs)
          for (const id of ACCOUNTS) assert.deepEqual(tagsOf(tab, id), cluster.item(id).state.tags);
      }
      for (const id of ACCOUNTS.filter((it) => it < 'south'))
        assert.deepEqual(tagsOf(north, id), cluster.item(id).state.tags);
    });
  }

test('steady batches of the device and of others do not hold its view back', async (t) => {
  const { world, devices, transfer } = await openBank(t, 1);
  const [client, other] = devices[0]?.tabs ?? [];
  assert.ok(client && other);
  world.link.latency = 150;
  /** @type {[string, string][]} */
  const foreign = [];
  for (let step = 0; step < 300; step++) {
    await addTags(client, transfer());
    const parts = Object.entries(transfer());
    world.cluster.addAll(parts);
    foreign.push(parts[0] ?? ['', '']);
    await world.pass(100);
    const [id, tag] = foreign[step - 60] ?? [];
    if (id) assert.ok(tagsOf(other, id).includes(String(tag)), `transfer ${tag} is not shown after 6 s`);
  }
  for (const { totals } of devices) assert.equal(totals.find(Boolean), undefined);
});
