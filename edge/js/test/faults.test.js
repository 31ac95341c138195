// One fault at a time, in simulated time.
/** @import { Json, Write } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tokenOf } from './model-cluster.js';
import { addTag, Disk, tagsOf, World } from './world.js';

/** Opens a client that is in step. @param {World} world @param {Parameters<World['open']>[0]} [options] */
async function synced(world, options) {
  const client = await world.open(options);
  await client.want({ type: 'tags' });
  await world.until(client.sync());
  return client;
}

test('a view becomes final without a new state, and a write makes it tentative again', async (t) => {
  const world = new World(t);
  const client = await synced(world, { finality: true });
  const entity = client.entity('tags', 'a');
  let shown = entity.view();
  entity.watch((view) => {
    shown = view;
  });
  world.cluster.add('a', 'first');
  assert.ok(await world.pass(5000, () => tagsOf(client, 'a').length));
  assert.equal(shown.isFinal, false);

  world.cluster.announcedFinalTo = world.cluster.now();
  await world.until(client.sync());
  assert.equal(shown.isFinal, true);

  await world.pass(1000);
  const write = addTag(client, 'a', 'second');
  assert.equal(entity.view().isFinal, false);
  await world.until(client.verdict(await write));
  await world.until(client.sync());
  assert.deepEqual([shown.pending, shown.isFinal], [0, false]);
});

test('without the option finality, no listener is called when a state becomes final', async (t) => {
  const world = new World(t);
  world.cluster.add('a', 'first');
  const client = await synced(world);
  const entity = client.entity('tags', 'a');
  const listener = t.mock.fn();
  entity.watch(listener);
  client.watch({ type: 'tags' }, listener);
  await world.pass(1000);
  await world.until(client.sync());
  const view = entity.view();
  client.on('change', listener);
  listener.mock.resetCalls();

  world.cluster.announcedFinalTo = world.cluster.now();
  await world.until(client.sync());
  assert.equal(listener.mock.callCount(), 0);
  assert.equal(entity.view(), view);
  assert.ok(view.isLoaded && !('isFinal' in view));
});

test('a photo on a slow link arrives in pieces, while other writes and states pass it', async (t) => {
  const world = new World(t);
  const client = await synced(world);
  world.link.rate = 8; // 64 kbit/s
  const photo = client.verdict(await addTag(client, 'photo', 'p', { bytes: 'x'.repeat(200_000) }));
  await world.pass(1000);
  await world.until(client.verdict(await addTag(client, 'job', 'done')), 8000);
  world.cluster.add('other', 'news');
  assert.ok(await world.pass(15_000, () => tagsOf(client, 'other').length));
  assert.deepEqual(world.cluster.item('photo').state.tags, []);
  assert.ok((await world.until(photo, 60_000)).place);
});

test('after a suspend that no clock shows, a write soon arrives', async (t) => {
  const world = new World(t);
  const client = await synced(world);
  world.offsets.cluster += 20_000;
  assert.ok((await world.until(client.verdict(await addTag(client, 'a', 'x')), 10_000)).place);
  assert.equal(world.count('write'), 2);
});

test('entities that are opened one by one share few sessions', async (t) => {
  const world = new World(t);
  let connections = 0;
  const client = await world.open({ token: () => `token-${++connections}` });
  for (let id = 0; id < 10; id++) {
    client.entity('tags', `${id}`).watch(Boolean);
    assert.ok(await world.pass(1000, () => client.entity('tags', `${id}`).view().isLoaded));
  }
  world.cluster.add('9', 'live');
  assert.ok(await world.pass(1000, () => tagsOf(client, '9').length));
  assert.equal(connections, 1);
});

test('a malformed token is not quoted in the error, and a final newline is ignored', async (t) => {
  const world = new World(t);
  let token = 'secret\nsecret';
  const client = await world.open({ token: () => token });
  const failed = await world.until(client.sync());
  assert.equal(failed.code, 'unauthenticated');
  assert.doesNotMatch(JSON.stringify([failed, client.status]), /secret/);
  token = 'secret\n';
  assert.equal((await world.until(client.sync())).code, undefined);
});

test('a write that is always late is retried with back-off, and then set aside alone', async (t) => {
  const world = new World(t);
  const client = await synced(world);
  const { now } = world.cluster;
  world.cluster.now = () => now() + 20_000 * world.count('write');
  const { status, rule } = await world.until(client.verdict(await addTag(client, 'a', 'x')));
  assert.deepEqual([status, rule, world.count('write')], ['asked', 'too-slow', 6]);
  assert.ok(world.time > 10_000);
});

test('states come while a device keeps writing to new entities', async (t) => {
  const world = new World(t);
  world.link.latency = 150;
  const client = await world.open();
  for (let id = 0; id < 12; id++) world.cluster.add(`job/${id}`, 'old');
  await client.want({ type: 'tags', prefix: 'job/' });
  for (let key = 0; key < 100; key++) {
    if (key === 40) world.cluster.add('job/0', 'new');
    await addTag(client, `own/${key}`, `${key}`);
    await world.pass(100);
  }
  assert.deepEqual([tagsOf(client, 'job/0'), tagsOf(client, 'job/9')], [['new', 'old'], ['old']]);
});

test('states come while a long queue goes up', async (t) => {
  const world = new World(t);
  world.link.latency = 150;
  world.cluster.add('job', 'news');
  const client = await world.open({ paused: true, settings: { batch: 1 } });
  await client.want({ type: 'tags' });
  for (let number = 0; number < 60; number++) await addTag(client, 'log', `${number}`);
  await client.resume();
  assert.ok(await world.pass(5000, () => tagsOf(client, 'job').length));
  assert.equal((await world.until(client.sync())).error, undefined);
  assert.equal(world.cluster.item('log').state.tags.length, 60);
  assert.ok(world.sent.every(({ items = [] }) => (items[0]?.own?.length ?? 0) <= 1));
});

test('a write goes up during a long first load', async (t) => {
  const world = new World(t);
  for (let id = 0; id < 100; id++) world.cluster.add(`${id}`, 'old');
  const client = await world.open();
  await client.want({ type: 'tags' });
  await world.pass(60_000, () => client.query({ type: 'tags' }).length);
  await world.until(client.verdict(await addTag(client, 'mine', 'x')));
  assert.ok(client.query({ type: 'tags' }).length < 50);
});

test('sync covers what was wanted before the call, at whichever moment of another sync', async (t) => {
  const world = new World(t);
  world.link.latency = 50;
  world.cluster.add('y/1', 'x');
  world.cluster.add('z', 'x');
  for (let delay = 0; delay < 400; delay += 30) {
    const client = await world.open();
    await world.pass(delay);
    client.want({ type: 'tags', prefix: 'y/' });
    client.entity('tags', 'z').watch(Boolean);
    await world.until(client.sync());
    assert.equal(client.query({ type: 'tags' }).length, 2, `after ${delay} ms`);
    await client.close();
  }
});

test('an entity that is watched in the middle of a sync does not wait for the next regular one', async (t) => {
  const world = new World(t);
  const client = await synced(world);
  client.sync();
  await world.pass(1);
  client.entity('tags', 'new').watch(Boolean);
  assert.ok(await world.pass(2000, () => client.entity('tags', 'new').view().isLoaded));
});

test('a write for which the gateway refuses the whole message is set aside alone', async (t) => {
  const world = new World(t);
  const client = await synced(world);
  const writes = await Promise.all([
    addTag(client, 'a', 'before'),
    addTag(client, 'b', 'poison', { breaksFrame: true }),
    addTag(client, 'b', 'after'),
  ]);
  const verdicts = await world.until(Promise.all(writes.map((write) => client.verdict(write))));
  assert.deepEqual(
    verdicts.map(({ place, rule }) => rule ?? !!place),
    [true, 'bad-frame', true],
  );
});

test('a write that an older client stored and no node reads is set aside alone', async (t) => {
  const world = new World(t);
  const store = new Disk();
  const old = await world.open({ store, paused: true });
  const stored = await addTag(old, 'a', 'x');
  const command = { ...stored.command, number: 10n ** 1000n };
  await store.commit({ writes: new Map([[stored.seq, { ...stored, command }]]) });
  await old.close();
  const client = await world.open({ store });
  assert.ok((await world.until(client.verdict(await addTag(client, 'a', 'y')))).place);
  assert.equal(client.queue()[0]?.rule, 'unreadable');
});

test('an entity that the gateway cannot load is reported, keeps its state, and comes later', async (t) => {
  const world = new World(t);
  world.cluster.add('a', '1');
  const client = await synced(world);
  world.cluster.damaged.add('a');
  world.cluster.add('a', '2');
  world.cluster.add('b', '3');
  await world.pass(10_000);
  assert.deepEqual(client.status.setAside, [{ type: 'tags', id: 'a', code: 'unavailable', error: 'no' }]);
  assert.deepEqual([tagsOf(client, 'a'), tagsOf(client, 'b')], [['1'], ['3']]);
  assert.ok(world.count('got') < 8);
  world.cluster.damaged.clear();
  await world.pass(40_000);
  assert.deepEqual([tagsOf(client, 'a'), client.status.setAside], [['1', '2'], []]);
});

test('a full disk is reported with a code, ends all calls, and is retried with back-off', async (t) => {
  const world = new World(t);
  const store = new Disk();
  const client = await world.open({ store, paused: true });
  const write = await addTag(client, 'a', 'x');
  await world.pass(0);
  store.isFull = true;
  await client.resume();
  await assert.rejects(addTag(client, 'a', 'y'), { code: 'storage-full', name: 'QuotaExceededError' });
  assert.equal((await world.until(client.sync())).code, 'storage-full');
  await assert.rejects(world.until(client.want({ type: 'tags' })), { code: 'storage-full' });
  await world.pass(120_000);
  assert.equal(client.status.code, 'storage-full');
  assert.ok(world.count('hello') < 12, `${world.count('hello')} connections`);
  store.isFull = false;
  await world.until(client.verdict(write));
  assert.deepEqual(world.cluster.item('a').state.tags, ['x']);
});

test('writes that an operator has rolled back are offered to the application, and not sent again', async (t) => {
  const world = new World(t);
  const client = await synced(world);
  /** @type {Write[]} */
  const offered = [];
  client.on('refused', (write) => offered.push(write));
  for (const tag of ['kept', 'gone']) await world.until(client.verdict(await addTag(client, 'a', tag)));
  await world.pass(2000);
  world.cluster.restore(1, true);
  await world.pass(60_000);
  assert.deepEqual(
    offered.map(({ status, rule, command }) => [status, rule, command.tag]),
    [['asked', 'rolled-back', 'gone']],
  );
  assert.deepEqual([tagsOf(client, 'a'), world.cluster.item('a').state.tags], [['kept'], ['kept']]);
});

test('a digest finds a state that the database has lost', async (t) => {
  const world = new World(t);
  const store = new Disk();
  world.cluster.add('a', 'x');
  await (await synced(world, { store })).close();
  await store.open('repair');
  await store.commit({ states: new Map([['tags|a', null]]) });
  store.close();
  const client = await world.open({ store });
  assert.ok(await world.pass(120_000, () => tagsOf(client, 'a').length));
  await world.pass(120_000);
  assert.deepEqual(world.cluster.digests, { compared: 1, wrong: 1 });
});

test('cached states are fetched again when the cluster has a new version of their type', async (t) => {
  const world = new World(t);
  world.cluster.add('a', 'x');
  const client = await synced(world);
  Object.assign(world.cluster, { version: 2 }).restart();
  await world.pass(5000);
  assert.equal(client.entity('tags', 'a').view().value.version, 2);
});

test('a write of a version that no node reads says so, and can be dropped', async (t) => {
  const world = new World(t);
  const client = await world.open({ types: { tags: { version: 3, empty: {}, predict: (state) => state } } });
  const write = await addTag(client, 'a', 'x');
  const { code, error } = await world.until(client.sync());
  assert.deepEqual([code, client.status.setAside[0]?.code], ['waiting', 'schema']);
  assert.match(String(error), /supports versions 1 to 1 of 'tags', not 3/);
  const verdict = assert.rejects(client.verdict(write), { code: 'not-queued' });
  await client.drop(write);
  await verdict;
});

test('a message that reaches a gateway which cannot forward it is repeated in the same session', async (t) => {
  const world = new World(t);
  const client = await synced(world);
  const { session } = client.status;
  world.rotates = world.cluster.isPartitioned = true;
  for (const tag of 'xyz') await world.until(client.verdict(await addTag(client, 'a', tag)), 1000);
  assert.equal(client.status.session, session);
});

test('a client that is opened paused sends nothing before it is resumed', async (t) => {
  const world = new World(t);
  const client = await world.open({ paused: true });
  await addTag(client, 'a', 'x');
  await world.pass(60_000);
  assert.deepEqual([client.status.phase, world.sent], ['paused', []]);
});

test('close ends all promises while a gateway does not answer', async (t) => {
  const world = new World(t);
  world.link.latency = 1e6;
  const client = await world.open({ documents: ['job'] });
  const waiting = [
    client.verdict(await addTag(client, 'a', 'x')),
    client.sync(),
    client.entity('tags', 'a').read(),
    client.document('job', 'a').update(Boolean),
  ].map((promise) => assert.rejects(promise, { code: 'closed' }));
  await world.pass(1000);
  await client.close();
  await world.until(Promise.all(waiting), 1);
});

test("a write that two gateways took shows once, although a list has a state with only the other's copy", async (t) => {
  const world = new World(t);
  const { cluster } = world;
  for (let at = 0; at < 12; at++) cluster.add(`a${at}`, 'x');
  const client = await world.open({ paused: true });
  await client.want({ type: 'tags' });
  const write = await addTag(client, 'z', 'once');
  const answer = cluster.answer.bind(cluster);
  let attempts = 0;
  cluster.answer = async (gateway, id, frame) => {
    const frames = await answer(gateway, id, frame);
    if (frame.frame === 'write' && !attempts++) {
      cluster.add('z', 'once', 1, write.name);
      cluster.replicate();
      throw new TypeError('fetch failed');
    }
    // Later pages have the state from the start of the list, which the other gateway has begun.
    for (const page of frames.filter((it) => it.more)) {
      page.items = page.items.filter((/** @type {{ k: string }} */ it) => it.k !== 'z');
      if (frame.from) page.items.push({ ...cluster.item('z'), seen: tokenOf([0, 1, 0]) });
    }
    return frames;
  };
  const shown = new Set();
  client.entity('tags', 'z').watch(({ value }) => shown.add(value.tags.join()));
  await client.resume();
  assert.ok(await world.pass(60_000, () => client.queue()[0]?.isIn));
  assert.deepEqual([...shown], ['once']);
});

test('a refused write keeps the code of its refusal until it is retried', async (t) => {
  const world = new World(t);
  const { cluster } = world;
  const answer = cluster.answer.bind(cluster);
  const refusal = { is: 'refused', rule: 'command', code: 'full' };
  cluster.answer = async (gateway, id, frame) =>
    frame.frame === 'write'
      ? [{ ...frame, frame: 'verdicts', items: [{ n: frame.items[0].n, ...refusal }] }]
      : answer(gateway, id, frame);
  const store = new Disk();
  const first = await world.open({ store });
  const refused = await world.until(first.verdict(await addTag(first, 'a', 'new')));
  assert.deepEqual([refused.rule, refused.refusalCode], ['command', 'full']);
  await first.close();

  const client = await world.open({ store });
  assert.equal(client.queue()[0]?.refusalCode, 'full');
  cluster.answer = answer;
  await client.retry(refused);
  assert.equal((await world.until(client.verdict(refused))).refusalCode, undefined);
});

for (const rule of ['not-loaded', 'stale-context'])
  for (const restarts of [false, true])
    test(`a write refused as ${rule} is retried on the present state, which no filter matches${restarts ? ', after a restart' : ''}`, async (t) => {
      const world = new World(t);
      const { cluster } = world;
      cluster.add('a', 'old');
      const answer = cluster.answer.bind(cluster);
      cluster.answer = async (gateway, id, frame) =>
        frame.seen?.[0] === tokenOf([])
          ? [{ ...frame, frame: 'verdicts', items: [{ n: frame.items[0].n, is: 'refused', rule }] }]
          : answer(gateway, id, frame);
      const store = new Disk();
      let client = await world.open({ store });
      await client.want({ type: 'tags', where: { version: 7 } });
      const refused = await world.until(client.verdict(await addTag(client, 'a', 'new')));
      assert.equal(refused.rule, rule);
      if (restarts) client = await client.close().then(() => world.open({ store }));
      await world.until(client.sync());
      await client.retry(refused);
      await world.pass(5000);
      assert.deepEqual(cluster.item('a').state.tags, ['new', 'old']);
      assert.deepEqual((await store.load()).states, [], 'the state is kept only for the write');
    });

for (const removed of [false, true])
  test(`a ${removed ? 'rollback' : 'restore'} keeps the states until their replacements arrive, also offline`, async (t) => {
    const world = new World(t);
    const { cluster, link } = world;
    const store = new Disk();
    let client = await synced(world, { store });
    const ids = [...'abcdefghij'];
    for (const id of ids) cluster.add(id, `${id}-kept`);
    cluster.add('a', 'lost');
    cluster.add('vanished', 'only');
    await addTag(client, 'b', 'own');
    await world.pass(5000);
    const shown = () => client.query({ type: 'tags' }).map(({ value }) => `${value.tags}`);
    const before = shown();
    const answer = cluster.answer.bind(cluster);
    cluster.answer = async (...request) => {
      if (request[2].history?.startsWith('[1,') && link.latency === 20) link.loss = 1;
      return answer(...request);
    };
    cluster.restore(ids.length, removed);
    await world.pass(60_000);
    await client.close();
    client = await world.open({ store });
    assert.deepEqual([link.loss, shown()], [1, before]);

    await addTag(client, 'a', 'offline');
    let fewest = Infinity;
    client.watch({ type: 'tags' }, (rows) => {
      fewest = Math.min(fewest, rows.length);
    });
    const start = world.sent.length;
    Object.assign(link, { loss: 0, latency: 21 });
    await world.pass(45_000);
    assert.deepEqual(
      shown(),
      ids.map((id) => `${cluster.item(id).state.tags}`),
    );
    assert.deepEqual(
      [tagsOf(client, 'a'), tagsOf(client, 'b').length, fewest],
      [['a-kept', 'offline'], removed ? 1 : 2, 10],
    );
    const named = world.sent
      .slice(start)
      .flatMap(({ behind = [] }) => behind.flatMap((/** @type {Json} */ it) => it.ids ?? []));
    assert.deepEqual(named, ['vanished']);
  });

test('a held write is sent again at once if its pause has ended during the sync', async (t) => {
  const world = new World(t);
  const { cluster } = world;
  const client = await synced(world);
  const answer = cluster.answer.bind(cluster);
  cluster.answer = async (gateway, id, frame) =>
    frame.frame === 'write' && world.count('write') === 1
      ? [{ ...frame, frame: 'verdicts', items: [{ n: frame.items[0].n, is: 'wait', rule: 'held', after: 500 }] }]
      : answer(gateway, id, frame);
  world.link.latency = 600;
  await addTag(client, 'a', 'x');
  assert.ok(await world.pass(8000, () => cluster.events.length));
});
