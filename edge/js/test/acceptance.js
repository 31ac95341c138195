// What the client must do over each transport. `BrowserClientTest` runs this on Node.js against a real node, with the
// modules that the node serves. CONTROL_URL stops that node, and copies or replaces its files. On the other
// runtimes of `runtime.js`, the client is that of the npm package.
/** @import { TestContext } from 'node:test' */
/** @import { Json, Options, Storage, Traffic, Write } from '../client/types.js' */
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
import { newDurableStore, platform, RUNTIME } from './runtime.js';

const TRANSPORTS = /** @type {const} */ (['websocket', 'http']);
const { JWT_OF_EVE = '', JWT_OF_EVE_FOR_NORTH = '', JWT_OF_MAX = '' } = process.env;
/** No periodic sync and no poll of the token supplier comes within a test's timeout. */
const SLOW = { debounce: 0, firstBackoff: 600_000, longestBackoff: 600_000, every: 600_000 };
const folder = mkdtempSync(join(tmpdir(), 'converge-client-'));
after(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
const modules = await (await fetch(`${NODE}/client/modules.js`)).text();
for (const [file] of modules.matchAll(/[\w-]+\.js/g))
  writeFileSync(join(folder, file), await (await fetch(`${NODE}/client/${file}`)).text());
/** @type {typeof import('../client/index.js') & typeof import('../client/memory.js')} */
const { EdgeClient, MemoryStore } = {
  ...(await import(RUNTIME === 'memory' ? `${pathToFileURL(folder)}/index.js` : '../client/index.js')),
  ...(await import(`${pathToFileURL(folder)}/memory.js`)),
};
const newStore = () => newDurableStore() ?? new MemoryStore();

/** @param {TestContext} t @param {Options} options */
async function openClient(t, options) {
  const settings = { debounce: 0, firstBackoff: 20, longestBackoff: 300 };
  const runtime = { store: newStore(), platform };
  const client = await EdgeClient.open({ gateways: [NODE], documents: ['profile'], settings, ...runtime, ...options });
  t.after(() => client.close());
  return client;
}

/** @param {string} id @param {object} fields */
const patch = (id, fields) => atNode('profile', id, { command: 'patch', fields });
/** @param {string} id */
const fieldsAtNode = async (id) => (await atNode('profile', id))?.fields;
/** @param {Awaited<ReturnType<typeof openClient>>} client */
const idsOf = (client) => client.query({ type: 'profile' }).map(({ id }) => id.slice(37));
/** @param {Storage} store */
const contentsOf = async (store) => inspect(await store.load(), { depth: null });

/** Returns a `fetch` that makes a device store its user as under a gateway of 0.3.0. @param {string} user @returns {typeof fetch} */
const asRelease3 = (user) => async (url, request) => {
  /** @type {Json[]} */
  const frames = await (await fetch(url, request)).json();
  return Response.json(frames.map((frame) => (frame.frame === 'welcome' ? { ...frame, user } : frame)));
};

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
      assert.deepEqual(await counter.read({ linearizable: true }), { value: 16 });
      proxy.cut();
      await eventually(() => client.status.code, 'offline');
    });

    check('batches count once through cuts, are refused whole, and no view shows a part', async (at, open) => {
      const proxy = await startProxy(NODE);
      const clients = [await open({ gateways: [proxy.origin] }), await open()];
      const accounts = { type: 'counter', prefix: at };
      const sums = new Set();
      for (const client of clients) {
        await client.want(accounts).then(() => client.sync());
        client.watch(accounts, (rows) => sums.add(rows.reduce((sum, { value }) => sum + value.value, 0)));
      }
      /** @param {Json} client @param {number} to @returns {Promise<Write>} */
      const transfer = (client, to) =>
        client.batch((/** @type {Json} */ batch) => {
          batch.entity('counter', `${at}0`).write({ command: 'decrement' });
          batch.entity('counter', at + to).write({ command: 'increment' });
        });
      for (let number = 0; number < 10; number++) {
        for (const client of clients) {
          const write = await transfer(client, 1 + (number % 2));
          number % 3 ? await client.verdict(write) : proxy.cut(false);
        }
      }
      for (const client of clients) {
        const rows = () => client.query(accounts).map(({ value, pending }) => [value.value, pending]);
        await eventually(rows, [
          [-20, 0],
          [10, 0],
          [10, 0],
        ]);
      }
      assert.deepEqual([...sums], [0]);

      const north = await open({ token: 'token-of-north' });
      const write = await north.batch((batch) => {
        for (const team of ['north', 'south']) batch.document('profile', `${team}/${at}`).patch({ n: 1 });
      });
      const { id, status, rule } = await north.verdict(write);
      assert.deepEqual([id, status, rule], [`south/${at}`, 'refused', 'not-allowed']);
      assert.deepEqual(await fieldsAtNode(`north/${at}`), {});
    });

    check('a narrowed scope refuses its writes and deletes its states, while the rest syncs', async (at, open) => {
      const device = `d-${at.slice(0, 8)}`;
      /** @param {string[]} teams */
      const enrol = async (...teams) =>
        (await post('/v1/devices', { device, types: teams.map((team) => `profile:${at}${team}/`) })).token;
      let token = await enrol('g', 'h');
      await patch(`${at}g/2`, { secret: 'of the team' });
      const store = newStore();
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
      const store = newStore();
      const eve = await open({ store, token: JWT_OF_EVE });
      await eve.sync();
      await eve.pause();
      const write = await eve.document('profile', at).patch({ n: 1 });
      await eve.close();
      const max = await open({ store, token: JWT_OF_MAX });
      await assert.rejects(max.verdict(write), { code: 'wrong-user' });
      assert.deepEqual(
        [max.status.phase, max.status.user, (await max.signOut({ discardUnsent: true })).length],
        ['stopped', 'eve', 1],
      );
      assert.notDeepEqual(await fieldsAtNode(at), { n: 1 });
    });

    check('another subject takes the queue over once the application accepts it', async (at, open) => {
      let token = JWT_OF_EVE;
      const client = await open({ token: () => token });
      await client.sync();
      await client.pause();
      await client.document('profile', at).patch({ n: 1 });
      token = JWT_OF_MAX;
      await client.resume();
      assert.equal((await client.sync()).code, 'wrong-user');
      await client.acceptNewUser();
      assert.deepEqual([(await client.sync()).code, client.status.user], [undefined, 'max']);
      assert.deepEqual(await fieldsAtNode(at), { n: 1 });
    });

    for (const [title, bound, tokens, outcomes] of /** @type {const} */ ([
      ['a rotated token is not another user', undefined, ['token-of-ada', 'token-of-bob'], ['nobody', 'nobody']],
      [
        'a subject owns the database across static tokens',
        undefined,
        ['token-of-ada', JWT_OF_EVE, 'token-of-bob', JWT_OF_MAX],
        ['nobody', 'eve', 'eve', 'wrong-user'],
      ],
      ['a token name that release 3 stored is dropped', 'ada', ['token-of-bob', JWT_OF_EVE], ['nobody', 'eve']],
      [
        'a subject that release 3 stored stays',
        'eve',
        [JWT_OF_MAX, JWT_OF_EVE, 'token-of-ada'],
        ['wrong-user', 'eve', 'eve'],
      ],
    ]))
      check(title, async (_, open) => {
        const store = newStore();
        if (bound) {
          const client = await open({ store, transport: 'http', fetch: asRelease3(bound) });
          await client.sync();
          assert.equal(client.status.user, bound);
          await client.close();
        }
        const found = [];
        for (const token of tokens) {
          const client = await open({ store, token });
          found.push((await client.sync()).code ?? client.status.user ?? 'nobody');
          await client.close();
        }
        assert.deepEqual(found, outcomes);
      });

    check('a new subscription gets the newest token', async (at, open) => {
      await patch(`${at}c`, { n: 1 });
      let token = JWT_OF_EVE_FOR_NORTH;
      const client = await open({ token: () => token, settings: SLOW });
      await client.sync();
      token = JWT_OF_EVE;
      await client.want({ type: 'profile', prefix: at });
      assert.deepEqual([(await client.sync()).code, idsOf(client), client.status.setAside], [undefined, ['c'], []]);
    });

    check(
      'a denied subscription starts when the supplier has a wider token, and only then reconnects',
      async (at, open) => {
        await patch(`${at}c`, { n: 1 });
        let [token, calls] = [JWT_OF_EVE_FOR_NORTH, 0];
        const supplier = () => {
          calls++;
          return token;
        };
        const client = await open({ token: supplier });
        await client.want({ type: 'profile', prefix: at });
        await client.sync();
        const [{ session, setAside }, before] = [client.status, calls];
        await eventually(() => calls >= before + 3, true);
        assert.deepEqual([client.status.session, setAside[0]?.code], [session, 'not-allowed']);
        token = JWT_OF_EVE;
        await eventually(() => [idsOf(client), client.status.setAside], [['c'], []]);
      },
    );

    check('a write or read is denied only to the newest token', async (at, open) => {
      let token = 'token-of-reader';
      const client = await open({ token: () => token, settings: SLOW });
      /** @param {string} id @param {number} value */
      const add = (id, value) => client.document('profile', id).edit({ op: 'increment', path: 'n', value });
      await client.want({ type: 'profile', prefix: `north/${at}` });
      await client.sync();
      assert.equal((await client.verdict(await add(`north/${at}`, 10))).rule, 'not-allowed');
      await client.sync();
      token = 'token-of-north';
      await Promise.all([add(`north/${at}`, 1), add(`north/${at}`, 2)]);
      assert.deepEqual([(await client.sync()).code, await fieldsAtNode(`north/${at}`)], [undefined, { n: 3 }]);
      await patch(at, { n: 1 });
      token = 'token-of-ada';
      assert.deepEqual((await client.document('profile', at).read()).fields, { n: 1 });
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

    check('a deletion is undone by a device that does not have the document', async (at, open) => {
      for (const id of 'ab') {
        await patch(at + id, { n: 1 });
        await atNode('profile', at + id, { command: 'delete' });
      }
      const client = await open({ paused: true });
      await client.document('profile', `${at}a`).restore();
      await client.document('profile', `${at}b`).replace({ n: 1 });
      for (const id of 'ab') await client.document('profile', at + id).patch({ more: true });
      await client.resume();
      for (const id of 'ab') await eventually(() => fieldsAtNode(at + id), { n: 1, more: true });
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
      const store = newStore();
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
  const isPolling = () => `${last?.frames}` === 'got' || last?.text.includes('"continues":true');
  const costs = [];
  for (let n = 0; n < 9; n++) {
    const before = proxy.bytes;
    await job.patch({ n });
    await eventually(() => [client.queue().every((it) => it.isIn && it.status === 'safe'), isPolling()], [true, true]);
    costs.push(proxy.bytes - before);
  }
  t.diagnostic(`bytes of each write: ${costs}`);
  assert.ok(Number(costs.sort((a, b) => a - b)[4]) <= 300, `${costs}`);
});

test('a node returns the empty message with which an idle device tests its socket', async (t) => {
  const client = await openClient(t, { transport: 'websocket', settings: { answer: 2000 } });
  /** @type {string[]} */
  const empty = [];
  client.on('traffic', ({ direction, frames }) => frames.length || empty.push(direction));
  await eventually(() => empty.join().includes('up,down'), true);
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
