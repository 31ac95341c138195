// Random histories of a device under access rules, with failovers, suspensions, restarts and lost groups. The
// application never calls `sync`. SEED is the first history, and SEEDS says how many follow.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FailoverCluster, folderOf, teamOf, typeOf } from './failover-cluster.js';
import { endOf, tokenOf } from './model-cluster.js';
import { Disk, World } from './world.js';

const FIRST = Number(process.env.SEED ?? 1);
const SEEDS = Number(process.env.SEEDS ?? (process.env.SEED ? 1 : 20));
const TYPES = ['folder', 'card'];
/** Far below the setting `every`. */
const PROMPTLY = 3000;

for (let seed = FIRST; seed < FIRST + SEEDS; seed++)
  test(`a device becomes current by itself, without fragments or wrong refusals (SEED=${seed})`, async (t) => {
    const world = new World(t, seed, seed % 4 < 2);
    const cluster = Object.assign(new FailoverCluster(world.cluster.now), { isOld: seed % 2 === 0 });
    world.cluster = cluster;
    for (const id of ['home-0', 'guest-0', 'guest-0/0']) cluster.add(id, 'title', 1, id);
    cluster.replicate();
    const options = { store: new Disk(), documents: TYPES };
    let client = await world.open(options);
    for (const type of TYPES) await client.want({ type });
    await world.pass(PROMPTLY);

    const rows = () => TYPES.flatMap((type) => client.query({ type }));
    /** @type {Set<string>} */
    const faults = new Set();
    const check = () => {
      if (!rows().some(({ id }) => id === 'home-0')) faults.add('the screen was emptied');
      for (const { id, value } of rows()) if (!value.fields.title) faults.add(`${id} was a fragment`);
      for (const { id, status } of client.queue())
        if (status === 'refused' && teamOf(id) === 'home') faults.add(`a permitted write to ${id} was refused`);
    };
    client.on('change', check);
    const checkCurrent = async () => {
      await world.pass(PROMPTLY);
      assert.deepEqual(
        new Map(rows().map(({ id, seen }) => [id, seen])),
        new Map([...cluster.readable()].map(([id, events]) => [id, tokenOf(endOf(events))])),
        'an idle device is not current',
      );
    };

    /** @template T @param {T[]} all */
    const any = (all) => /** @type {T} */ (all[world.random(all.length)]);
    let number = 0;
    /** @param {string} id @param {string} field */
    const set = (id, field) => client.document(typeOf(id), id).patch({ [field]: true });
    const toggleGuest = () => Object.assign(cluster, { groups: cluster.groups[1] ? ['home'] : ['guest', 'home'] });
    const addCard = () => set(`${folderOf(any(rows()).id)}/${++number}`, 'title');
    const writes = [() => set(`home-${++number}`, 'title'), addCard, () => set(any(rows()).id, 'liked')];
    const failOver = () => {
      Object.assign(cluster, { gateway: cluster.isOld && cluster.isPartitioned ? 1 : world.random(3) }).restart();
      return addCard();
    };
    const events = [
      ...writes,
      ...writes,
      // An old gateway cannot wait for what another user has written, nor for what a majority has stored.
      () => cluster.add(`home-${++number}`, 'title', cluster.isOld ? 1 : world.random(3), `other-${number}`),
      failOver,
      failOver,
      toggleGuest,
      () => Object.assign(cluster, { isSuspended: cluster.isPartitioned, isPartitioned: true }),
      () => (client.status.phase === 'paused' ? client.resume() : client.pause()),
      async () => {
        await client.close();
        client = await world.open(options);
        client.on('change', check);
      },
    ];
    for (let round = 0; round < 3; round++) {
      Object.assign(cluster, { gateway: 0, isPartitioned: !world.random(2) }).restart();
      for (let step = 0; step < 25; step++) {
        await any(events)();
        await world.pass(any([0, 0, 100, 300, 2000]));
        assert.deepEqual([...faults], []);
      }
      cluster.isPartitioned = false;
      await client.resume();
      await world.pass(70_000 + world.random(30_000));
      const open = client.queue().filter(({ status, isIn }) => status !== 'refused' && !(status === 'safe' && isIn));
      assert.deepEqual([...faults, ...open], []);
      for (let change = 0; change < 3; change++) {
        toggleGuest();
        await checkCurrent();
        cluster.add('home-0', 'liked', 1, `other-${++number}`);
        await checkCurrent();
      }
    }
    await client.close();
  });
