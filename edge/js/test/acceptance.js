// What the client must do over each transport. `BrowserClientTest` runs this on Node.js against a real node, with the
// modules that the node serves. CONTROL_URL stops that node, and copies or replaces its files.
/** @import { TestContext } from 'node:test' */
/** @import { Json, Options, Traffic, Write } from '../client/types.js' */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { atNode, eventually, NODE, post } from './node.js';
import { startProxy } from './proxy.js';

const TRANSPORTS = /** @type {const} */ (['websocket', 'http']);
const folder = mkdtempSync(join(tmpdir(), 'converge-client-'));
after(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
const modules = await (await fetch(`${NODE}/client/modules.js`)).text();
for (const [file] of modules.matchAll(/[\w-]+\.js/g))
  writeFileSync(join(folder, file), await (await fetch(`${NODE}/client/${file}`)).text());
/** @type {typeof import('../client/index.js') & typeof import('../client/memory.js')} */
const { EdgeClient, MemoryStore } = {
  ...(await import(`${pathToFileURL(folder)}/index.js`)),
  ...(await import(`${pathToFileURL(folder)}/memory.js`)),
};

/** @param {TestContext} t @param {Options} options */
async function openClient(t, options) {
  const settings = { debounce: 0, firstBackoff: 20, longestBackoff: 300 };
  const client = await EdgeClient.open({ gateways: [NODE], documents: ['profile'], settings, ...options });
  t.after(() => client.close());
  return client;
}

/** @param {string} id @param {object} fields */
const patch = (id, fields) => atNode('profile', id, { command: 'patch', fields });
/** @param {string} id */
const fieldsAtNode = async (id) => (await atNode('profile', id))?.fields;
/** @param {Awaited<ReturnType<typeof openClient>>} client */
const idsOf = (client) => client.query({ type: 'profile' }).map(({ id }) => id.slice(37));
/** @param {InstanceType<typeof MemoryStore>} store */
const contentsOf = async (store) => inspect(await store.load(), { depth: null });

for (const transport of TRANSPORTS) {
  /** Runs a test with a prefix of its own. @param {string} title @param {(at: string, open: (options?: Options) => ReturnType<typeof openClient>) => Promise<void>} body */
  const check = (title, body) =>
    test(title, { timeout: 120_000 }, (t) =>
      body(`${randomUUID()}/`, (options) => openClient(t, { transport, ...options })),
    );

  describe(transport, { concurrency: 4 }, () => {
    check('writes go up once through cuts, and changes come live', async (at, open) => {
      const proxy = await startProxy(NODE);
      const client = await open({ gateways: [proxy.origin] });
      const counter = client.entity('counter', at);
      for (let number = 0; number < 6; number++) {
        const write = await counter.write({ command: 'increment' });
        number % 2 ? await client.verdict(write) : proxy.cut(false);
      }
      await atNode('counter', at, { command: 'increment', by: 10 });
      await eventually(() => [counter.view().value, counter.view().pending], [{ value: 16 }, 0]);
      assert.deepEqual([await counter.read(), client.status.transport], [{ value: 16 }, transport]);
      proxy.cut();
      await eventually(() => client.status.code, 'offline');
    });

    check('a narrowed scope refuses its writes and deletes its states, while the rest syncs', async (at, open) => {
      const device = `d-${at.slice(0, 8)}`;
      /** @param {string[]} teams */
      const enrol = async (...teams) =>
        (await post('/v1/devices', { device, types: teams.map((team) => `profile:${at}${team}/`) })).token;
      let token = await enrol('g', 'h');
      await patch(`${at}g/2`, { secret: 'of the team' });
      const store = new MemoryStore();
      const client = await open({ device, store, token: () => token });
      for (const team of 'gh') await client.want({ type: 'profile', prefix: `${at}${team}/` });
      await client.verdict(await client.document('profile', `${at}g/3`).patch({ secret: 'written earlier' }));
      await eventually(() => [idsOf(client), client.queue()[0]?.status], [['g/2', 'g/3'], 'safe']);
      await client.pause();
      const writes = await Promise.all(
        [...'gh'].map((it) => client.document('profile', `${at}${it}/1`).patch({ n: 1 })),
      );
      /** @type {Write[]} */
      const refused = [];
      client.on('refused', (write) => refused.push(write));
      token = await enrol('h');
      await client.resume();
      await Promise.all(writes.map((write) => client.verdict(write)));
      assert.equal((await client.sync()).error, undefined);
      assert.deepEqual(
        refused.map(({ id, rule }) => [id, rule]),
        [[`${at}g/1`, 'not-allowed']],
      );
      assert.deepEqual([await fieldsAtNode(`${at}h/1`), idsOf(client)], [{ n: 1 }, ['h/1']]);
      assert.deepEqual(
        [client.status.setAside[0]?.prefix, client.status.setAside[0]?.code],
        [`${at}g/`, 'not-allowed'],
      );
      assert.doesNotMatch(await contentsOf(store), /secret/);

      token = await enrol('g', 'h');
      await eventually(() => [idsOf(client), client.status.setAside], [['g/2', 'g/3', 'h/1'], []]);
    });

    check('a foreign entity or room is denied alone', async (at, open) => {
      const client = await open({ token: 'token-of-north' });
      const foreign = client.document('profile', at);
      const stop = foreign.watch(Boolean);
      const denial = new Promise((resolve) => foreign.join({}, (_, code) => code && resolve(code)));
      assert.ok((await client.verdict(await client.document('profile', `north/${at}`).patch({ n: 1 }))).place);
      assert.deepEqual([foreign.view().code, await denial], ['not-allowed', 'not-allowed']);
      await assert.rejects(foreign.read(), { code: 'not-allowed' });
      await assert.rejects(foreign.update(Boolean), { code: 'not-allowed' });
      stop();
      await client.sync();
      assert.deepEqual(client.status.setAside, []);
    });

    check('a user who may only read gets states, and refusals', async (at, open) => {
      await patch(at, { n: 1 });
      const client = await open({ token: 'token-of-reader' });
      const { status, rule } = await client.verdict(await client.document('profile', at).patch({ n: 2 }));
      await client.sync();
      assert.deepEqual(
        [status, rule, client.document('profile', at).view().value.fields],
        ['refused', 'not-allowed', { n: 1 }],
      );
    });

    check("queued writes are not sent in another user's name", async (at, open) => {
      const store = new MemoryStore();
      const ada = await open({ store, token: 'token-of-ada' });
      await ada.sync();
      await ada.pause();
      const write = await ada.document('profile', at).patch({ n: 1 });
      await ada.close();
      const bob = await open({ store, token: 'token-of-bob' });
      await assert.rejects(bob.verdict(write), { code: 'wrong-user' });
      assert.deepEqual([bob.status.phase, bob.status.user, (await bob.signOut()).length], ['stopped', 'ada', 1]);
      assert.notDeepEqual(await fieldsAtNode(at), { n: 1 });
    });

    check('a token of another name takes the queue over once the application accepts it', async (at, open) => {
      let token = 'token-of-ada';
      const client = await open({ token: () => token });
      await client.sync();
      await client.pause();
      await client.document('profile', at).patch({ n: 1 });
      token = 'token-of-bob';
      await client.resume();
      assert.equal((await client.sync()).code, 'wrong-user');
      await client.acceptNewUser();
      assert.deepEqual([(await client.sync()).code, client.status.user], [undefined, 'bob']);
      assert.deepEqual(await fieldsAtNode(at), { n: 1 });
    });

    check('a missing token has a code, and the sync goes on with the next one', async (at, open) => {
      let token = 'expired';
      const client = await open({ token: () => token, settings: { firstBackoff: 60_000, longestBackoff: 60_000 } });
      await client.document('profile', at).patch({ n: 1 });
      assert.deepEqual([(await client.sync()).code, client.status.code], ['unauthenticated', 'unauthenticated']);
      token = 'token-of-ada';
      assert.deepEqual([(await client.sync()).code, await fieldsAtNode(at)], [undefined, { n: 1 }]);
    });

    check('two offline additions to a short or missing array both stay', async (at, open) => {
      await patch(at, { lines: [] });
      const clients = [await open(), await open()];
      for (const client of clients) {
        await client.document('profile', at).update(Boolean);
        await client.pause();
      }
      for (const [id, client] of clients.entries()) {
        const write = await client.document('profile', at).update((draft) => {
          draft.lines.push({ id });
          draft.tags = [...(draft.tags ?? []), id];
        });
        await client.resume();
        await client.verdict(write ?? assert.fail());
      }
      assert.deepEqual(await fieldsAtNode(at), { lines: [{ id: 0 }, { id: 1 }], tags: [0, 1] });
    });

    check('a document that is not loaded is not taken for missing', async (at, open) => {
      for (const id of 'abc') await patch(at + id, { n: 1 });
      await atNode('profile', `${at}c`, { command: 'delete' });
      const client = await open();
      await client.document('profile', `${at}a`).update((draft) => Object.assign(draft, { n: (draft.n ?? 0) + 1 }));
      await client.document('profile', `${at}b`).delete();
      const refused = await client.verdict(await client.document('profile', `${at}c`).patch({ n: 3 }));
      await client.sync();
      assert.deepEqual([await fieldsAtNode(`${at}a`), (await atNode('profile', `${at}b`)).deleted], [{ n: 2 }, true]);
      assert.equal(refused.rule, 'not-loaded');
      await client.retry(refused);
      await eventually(() => fieldsAtNode(`${at}c`), { n: 3 });
    });

    check('a large write goes in pieces behind small ones, and a large paste in several writes', async (at, open) => {
      const client = await open({ paused: true });
      const photo = await client.document('profile', `${at}a`).patch({ photo: 'é'.repeat(100_000) });
      const small = await client.document('profile', `${at}b`).patch({ n: 1 });
      await client.text(at).splice(0, 0, 'x'.repeat(270_000));
      await client.text(at).splice(0, 0, 'typed ');
      await client.resume();
      assert.equal((await Promise.race([client.verdict(photo), client.verdict(small)])).seq, small.seq);
      await eventually(() => client.queue().every(({ place }) => place), true);
      assert.ok((await fieldsAtNode(`${at}a`)).photo === 'é'.repeat(100_000));
      assert.ok((await atNode('text', at)).text === `typed ${'x'.repeat(270_000)}`);
      const oversized = () => client.document('profile', `${at}a`).patch({ photo: 'x'.repeat(270_000) });
      assert.throws(oversized, { code: 'too-large', message: /at most 262144 bytes/ });
    });

    check('an ended watch or write releases an entity, and leave waits for its write', async (at, open) => {
      for (const id of 'ab') await patch(`${at}job/${id}`, { mine: true });
      const client = await open();
      await client.want({ type: 'profile', prefix: `${at}job/`, where: { 'fields.mine': true } });
      const stop = client.document('profile', `${at}job/a`).watch(Boolean);
      await client.document('profile', `${at}job/b`).patch({ n: 1 });
      await client.sync();
      for (const id of 'ab') await patch(`${at}job/${id}`, { mine: false });
      await eventually(() => idsOf(client), ['job/a']);
      stop();
      await eventually(() => idsOf(client), []);

      await client.pause();
      client.document('profile', `${at}left`).patch({ n: 1 });
      await client.leave({ type: 'profile', ids: [`${at}left`] });
      await client.document('profile', `${at}kept`).patch({ n: 1 });
      await client.resume();
      await eventually(() => [idsOf(client), client.queue().every(({ isIn }) => isIn)], [['kept'], true]);
      assert.deepEqual(await fieldsAtNode(`${at}left`), { n: 1 });

      const lean = await open({ keepUsed: false });
      await lean.verdict(await lean.document('profile', at).patch({ n: 1 }));
      await eventually(() => idsOf(lean), []);
    });

    check('ten texts that are opened one by one share one connection', async (at, open) => {
      let connections = 0;
      const token = () => {
        connections++;
        return 'token-of-ada';
      };
      const client = await open({ token });
      for (let id = 0; id < 10; id++)
        await new Promise((resolve) => client.text(at + id).watch(({ isLoaded }) => isLoaded && resolve(true)));
      await atNode('text', `${at}9`, { command: 'splice', index: 0, text: 'live' });
      await eventually(() => client.text(`${at}9`).view().value.text, 'live');
      assert.equal(connections, 1);
    });

    check('a type that the node lacks is named in the status and by sync', async (at, open) => {
      const client = await open({ documents: ['profile', 'profiles'] });
      for (const type of ['profiles', 'profile']) await client.document(type, at).patch({ n: 1 });
      assert.match(String((await client.sync()).error), /unknown entity type 'profiles'/);
      assert.deepEqual(
        client.status.setAside.map(({ type, code }) => [type, code]),
        [['profiles', 'unknown-type']],
      );
      assert.deepEqual(await fieldsAtNode(at), { n: 1 });
    });

    check('erased contents leave the database, and an unsent write is offered once', async (at, open) => {
      const store = new MemoryStore();
      const client = await open({ store });
      await client.verdict(await client.document('profile', at).patch({ secret: 1 }));
      await client.sync();
      await client.pause();
      await client.document('profile', at).patch({ secret: 2 });
      await post(`/v1/entities/profile/${encodeURIComponent(at)}/erase`, { reason: 'asked for' });
      /** @type {Promise<Write>} */
      const offered = new Promise((resolve) => client.on('refused', resolve));
      await client.resume();
      assert.deepEqual([(await offered).rule, (await offered).command.fields], ['erased', { secret: 2 }]);
      await eventually(() => client.document('profile', at).view().erased !== undefined, true);
      assert.doesNotMatch(await contentsOf(store), /secret/);
    });
  });
}

test('a small write over an open WebSocket costs at most 300 bytes', async (t) => {
  const proxy = await startProxy(NODE);
  const client = await openClient(t, { gateways: [proxy.origin], transport: 'websocket' });
  const job = client.document('profile', randomUUID());
  /** @type {Traffic | undefined} */
  let last;
  client.on('traffic', (traffic) => {
    last = traffic;
  });
  const costs = [];
  for (let n = 0; n < 9; n++) {
    const before = proxy.bytes;
    await job.patch({ n });
    await eventually(
      () => [client.queue().every((it) => it.isIn && it.status === 'safe'), last?.frames],
      [true, ['got']],
    );
    costs.push(proxy.bytes - before);
  }
  t.diagnostic(`bytes of each write: ${costs}`);
  assert.ok(Number(costs.sort((a, b) => a - b)[4]) <= 300, `${costs}`);
});

test('after a copy of its files is put back, devices reload and send what the node has lost', async (t) => {
  const at = `${randomUUID()}/`;
  /** @param {string} action */
  const control = async (action) => assert.ok((await fetch(`${process.env.CONTROL_URL}/${action}`)).ok);
  const clients = await Promise.all(TRANSPORTS.map((transport) => openClient(t, { transport })));
  const increment = () =>
    Promise.all(
      clients.map(async (it) =>
        it.verdict(await it.document('profile', `${at}old`).edit({ op: 'increment', path: 'n', value: 1 })),
      ),
    );
  for (const client of clients) await client.want({ type: 'profile', prefix: at });
  await increment();
  await control('copy');
  await patch(`${at}lost`, { n: 1 });
  for (let round = 0; round < 3; round++) await increment();
  for (const client of clients) await client.sync().then(() => client.pause());
  await control('put-back');
  for (let id = 0; id < 9; id++) await patch(at + id, { n: id });
  for (const client of clients) await client.resume();
  /** @param {Json} view */
  const row = ({ id, value, pending }) => [id.slice(37), value.fields.n, pending];
  const expected = [...[...Array(9).keys()].map((n) => [`${n}`, n, 0]), ['old', 8, 0]];
  for (const client of clients) await eventually(() => client.query({ type: 'profile' }).map(row), expected);
  assert.deepEqual(await fieldsAtNode(`${at}old`), { n: 8 });
});
