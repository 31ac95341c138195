import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { newProfile, openClient } from './fixture.js';
import { atNode, eventually, NODE } from './node.js';
import { startProxy } from './proxy.js';

test('the client comes from the node within its budget', async (t) => {
  const { page } = await openClient(await newProfile(), NODE);
  const sizes = await page.evaluate(() =>
    performance
      .getEntriesByType('resource')
      .filter(({ name }) => name.includes('/client/'))
      .map((it) => it.toJSON().encodedBodySize),
  );
  const bytes = sizes.reduce((sum, size) => sum + size);
  t.diagnostic(`${sizes.length} modules, ${bytes} bytes`);
  const { entryBytes } = JSON.parse(readFileSync(new URL('../budget.json', import.meta.url), 'utf8'));
  assert.ok(sizes.every(Boolean) && bytes <= entryBytes, `${bytes} bytes`);
});

test('three tabs share one connection, and another leads when the leader is killed', async () => {
  const [id, proxy, profile] = [randomUUID(), await startProxy(NODE), await newProfile()];
  const openTab = () => openClient(profile, proxy.origin, { transport: 'websocket' });
  const first = await openTab();
  await first.client.evaluate((it) => it.sync());
  const tabs = [first, await openTab(), await openTab()];
  const increment = () =>
    Promise.all(
      tabs.map(({ client }) =>
        client.evaluate((it, id) => it.entity('counter', id).write({ command: 'increment' }), id),
      ),
    );
  const views = () =>
    Promise.all(
      tabs.map(({ client }) =>
        client.evaluate((it, id) => {
          const { value, pending } = it.entity('counter', id).view();
          return `${value.value}, ${pending} pending`;
        }, id),
      ),
    );
  await increment();
  await eventually(views, Array(3).fill('3, 0 pending'));
  await eventually(() => proxy.webSockets.size, 1);

  proxy.cut();
  await increment();
  await eventually(views, Array(3).fill('6, 3 pending'));
  const leads = await Promise.all(tabs.map(({ client }) => client.evaluate((it) => it.status.isLeader)));
  assert.equal(leads.filter(Boolean).length, 1);
  const { page } = tabs.splice(leads.indexOf(true), 1)[0] ?? assert.fail();
  const crashed = page.waitForEvent('crash');
  (await profile.newCDPSession(page)).send('Page.crash').catch(() => {}); // a dead page does not answer
  await crashed;
  proxy.isDown = false;
  await increment();
  await eventually(views, Array(2).fill('8, 0 pending'));
  await eventually(() => proxy.webSockets.size, 1);
  assert.deepEqual(await atNode('counter', id), { value: 8 });
});

test('a visible tab takes over from a leader in the background', async () => {
  const profile = await newProfile();
  const hidden = await openClient(profile, NODE);
  await hidden.client.evaluate((it) => {
    Object.defineProperty(document, 'hidden', { value: true });
    return it.sync();
  });
  const visible = await openClient(profile, NODE);
  await eventually(
    () => Promise.all([hidden, visible].map(({ client }) => client.evaluate((it) => it.status.isLeader))),
    [false, true],
  );
  const write = await hidden.client.evaluate(async (it) =>
    it.verdict(await it.text(crypto.randomUUID()).splice(0, 0, 'x')),
  );
  assert.ok(write.place);
});

test('a live query follows a filter by field, over HTTP alone', async () => {
  const prefix = `${randomUUID()}/`;
  /** @param {string} id @param {object} fields */
  const patch = (id, fields) => atNode('profile', prefix + id, { command: 'patch', fields });
  await patch('a', { open: true, rank: 10 });
  await patch('b', { open: true, rank: 9 });
  await patch('c', { open: false, rank: 8 });
  await patch('d', { open: true, rank: 1 });
  const { page, client } = await openClient(await newProfile(), NODE, { transport: 'http' });
  const filter = { type: 'profile', prefix, where: { 'fields.open': true } };
  await client.evaluate((it, filter) => {
    it.watch({ type: 'profile', where: { 'fields.rank': { gt: 1 } }, orderBy: 'fields.rank' }, (views) => {
      document.title = views.map(({ id }) => id.at(-1)).join('');
    });
    return it.want(filter);
  }, filter);
  await eventually(() => page.title(), 'ba');
  await patch('c', { open: true });
  await patch('b', { open: false });
  await eventually(() => page.title(), 'ca');
  await client.evaluate((it, filter) => it.leave(filter), filter);
  await eventually(() => page.title(), '');
});

test('refusals, a full disk and bad input leave no wrong state', async () => {
  const id = randomUUID();
  await atNode('cart', id, { command: 'checkout' });
  const { client } = await openClient(await newProfile(), NODE);
  await client.evaluate((it) => it.sync());
  const refused = await client.evaluate(
    async (it, id) => it.verdict(await it.entity('cart', id).write({ command: 'add', item: 'tea' })),
    id,
  );
  assert.match(`${refused.status} ${refused.why}`, /refused .*checked out/);
  await client.evaluate((it, write) => it.drop(write), refused);
  assert.deepEqual(await client.evaluate((it, id) => [it.queue(), it.entity('cart', id).view().value.items], id), [
    [],
    {},
  ]);
  assert.equal((await client.evaluate((it, id) => it.entity('cart', id).read(), id)).checkedOut, true);

  await client.evaluate((it) => it.pause());
  await assert.rejects(
    client.evaluate((it) => it.text('t').read()),
    /cannot read t: paused/,
  );
  await assert.rejects(
    client.evaluate((it) => it.document('profil', 'p')),
    /unknown type 'profil'/,
  );
  await assert.rejects(
    client.evaluate((it) => it.document('profile', 'p').patch({ n: Number.NaN })),
    /NaN is not a JSON/,
  );
  await assert.rejects(
    client.evaluate((it) => it.text('t').splice(1, 0, 'x')),
    /out of range for length 0/,
  );
  await assert.rejects(
    client.evaluate((it) => {
      IDBObjectStore.prototype.put = () => {
        throw new DOMException('the disk is full', 'QuotaExceededError');
      };
      return it.text('t').splice(0, 0, 'lost');
    }),
    /disk is full/,
  );
  assert.equal(await client.evaluate((it) => it.text('t').view().value.text), '');
});

test('a database of version 1 opens with its states, and its queue is sent', async () => {
  const id = randomUUID();
  const { library } = await openClient(await newProfile(), NODE, { paused: true });
  const shown = await library.evaluate(async ({ EdgeClient }, id) => {
    const write = { seq: 1, name: 'r.1', type: 'counter', id, command: { command: 'increment' }, status: 'pending' };
    const times = { at: 1, steady: 1, tried: 0, tries: 0, lastTry: 0, notBefore: 0 };
    const request = indexedDB.open('old', 1);
    request.onupgradeneeded = () => {
      const { result } = request;
      result
        .createObjectStore('sync_metadata')
        .put({ device: 'old', revision: 2, seq: 1, progress: { areas: [], lastSync: 0 } }, 'head');
      result.createObjectStore('sync_queue').put({ ...write, ...times, seen: 'AQA', version: 1 }, 1);
      result
        .createObjectStore('local_data')
        .put({ type: 'counter', id: 'c', seen: 'AQA', time: 1, state: { value: 7 } }, 'counter|c');
    };
    request.onsuccess = () => request.result.close();
    return (await EdgeClient.open({ name: 'old' })).entity('counter', 'c').view().value;
  }, id);
  assert.deepEqual(shown, { value: 7 });
  await eventually(() => atNode('counter', id), { value: 1 });
});

test('a sign-out reports the unsent writes of all tabs, closes them, and deletes the database', async () => {
  const profile = await newProfile();
  const first = await openClient(profile, NODE, { user: 'ada', paused: true });
  const second = await openClient(profile, NODE, { user: 'ada', paused: true });
  await second.client.evaluate((it) => it.document('profile', 'p').patch({ name: 'Ada' }));
  await assert.rejects(openClient(profile, NODE, { user: 'bob' }), /belongs to 'ada'/);
  await assert.rejects(
    first.client.evaluate((it) => it.signOut()),
    /1 writes are unsent/,
  );
  const unsent = await first.client.evaluate((it) => it.signOut({ discardUnsent: true }));
  assert.deepEqual(unsent[0]?.command.fields, { name: 'Ada' });
  await eventually(() => second.client.evaluate((it) => it.status.code), 'closed');
  await eventually(() => first.page.evaluate(() => indexedDB.databases()), []);
  const { client } = await openClient(profile, NODE, { user: 'bob', paused: true });
  assert.deepEqual(await client.evaluate((it) => it.queue()), []);
});

test("another tab's watcher keeps an entity until that tab is closed", async () => {
  const [id, profile] = [randomUUID(), await newProfile()];
  await atNode('profile', id, { command: 'patch', fields: { n: 1 } });
  const leader = await openClient(profile, NODE, { keepUsed: false });
  await leader.client.evaluate((it) => it.sync());
  const other = await openClient(profile, NODE, { keepUsed: false });
  await other.client.evaluate((it, id) => void it.document('profile', id).watch(Boolean), id);
  const count = () => leader.client.evaluate((it) => it.query({ type: 'profile' }).length);
  await eventually(count, 1);
  await other.client.evaluate((it) => it.close());
  await eventually(count, 0);
});

test('an origin that the node does not list is told from a lost network', async () => {
  const proxy = await startProxy(NODE);
  const page = await (await newProfile()).newPage(); // its console reports the refused requests
  await page.goto(`${proxy.origin}/health/live`);
  const { code, error } = await page.evaluate(
    async ({ path, gateways }) => (await (await import(path)).EdgeClient.open({ gateways })).sync(),
    { path: '/client/index.js', gateways: [NODE] },
  );
  assert.equal(code, 'origin-not-allowed', error);
});

const seed = Number(process.env.SEED ?? 1);

test(`devices that edit at random through cuts and restarts agree with the node (SEED=${seed})`, async () => {
  const [id, proxy] = [randomUUID(), await startProxy(NODE)];
  const { page, library } = await openClient(await newProfile(), proxy.origin, { paused: true });
  await page.exposeFunction('cut', () => proxy.cut(false));
  const steps = Number(process.env.STEPS ?? 60);
  const devices = await library.evaluateHandle(
    async ({ EdgeClient }, { id, seed, steps }) => {
      let state = seed;
      /** @param {number} bound */
      const random = (bound) => {
        state = (state * 48271) % 2147483647;
        return state % bound;
      };
      const written = [0, 0, 0];
      /** @param {number} index */
      const open = async (index) => {
        const client = await EdgeClient.open({
          name: `d${index}`,
          documents: ['profile'],
          transport: index ? 'auto' : 'http',
          settings: { debounce: 0, firstBackoff: 5, longestBackoff: 50 },
        });
        client.document('profile', id).watch(({ value }) => {
          if ((value.fields[index] ?? 0) !== written[index])
            throw new Error(`${value.fields[index]} of ${written[index]} own writes show`);
        });
        return client;
      };
      const clients = await Promise.all([0, 1, 2].map(open));
      for (let step = 0; step < steps; step += 3) {
        for (const [index, client] of clients.entries()) {
          const { length } = client.text(id).view().value.text;
          const at = random(Math.min(length, 6) + 1);
          client.text(id).splice(at, random(Math.min(length - at, 2) + 1), `${step + index},`);
          written[index] = step / 3 + 1;
          await client.document('profile', id).edit({ op: 'increment', path: `${index}`, value: 1 });
          const fault = random(16);
          if (fault < 5) await client.sync();
          if (fault === 5) await Reflect.get(window, 'cut')();
          if (fault === 6) clients[index] = await client.close().then(() => open(index));
        }
      }
      return clients;
    },
    { id, seed, steps },
  );
  const count = Math.ceil(steps / 3);
  const fields = { 0: count, 1: count, 2: count };
  await eventually(() => devices.evaluate((all) => all.flatMap((it) => it.queue()).filter((write) => !write.isIn)), []);
  assert.deepEqual((await atNode('profile', id)).fields, fields);
  // Spans are ordered by the client's own FugueMax, the text by the node's.
  const shown = () =>
    devices.evaluate(
      (all, id) =>
        all.map((it) => [
          it.document('profile', id).view().value.fields,
          it
            .text(id)
            .spans()
            .map((span) => span.text)
            .join(''),
        ]),
      id,
    );
  await eventually(shown, Array(3).fill([fields, (await atNode('text', id)).text]));
});

test('sealed fields reach the node encrypted, in the order of their writes, and take a new key', async () => {
  const id = randomUUID();
  await atNode('profile', id, { command: 'patch', fields: { name: 'Ada Lovelace' } });
  const { client } = await openClient(await newProfile(), NODE);
  const seen = await client.evaluate(
    async (it, { id, path }) => {
      const { Sealing } = /** @type {typeof import('../client/sealed.js')} */ (await import(path));
      const first = { id: 'k1', key: crypto.getRandomValues(new Uint8Array(32)) };
      const second = {
        id: 'k2',
        key: await crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, ['encrypt', 'decrypt']),
      };
      /** @param {ConstructorParameters<typeof Sealing>[1]} keys */
      const open = (...keys) => new Sealing(['name', 'chart'], keys).document(it.document('profile', id));
      const patient = open(first);
      const before = await new Promise((resolve) => patient.watch((view) => view.isLoaded && resolve(view.unreadable)));
      await Promise.all([
        patient.sealPlaintext(),
        patient.patch({ chart: { pulse: 60 }, ward: 3 }),
        patient.edit({ op: 'increment', path: 'chart.pulse', value: 1 }),
        patient.update((fields) => fields.chart.pulse++),
      ]);
      const resealed = await open(second, first).reseal();
      if (resealed) await it.verdict(resealed);
      return [before, (await open(second).read()).value.fields, (await patient.view()).unreadable];
    },
    { id, path: '/client/sealed.js' },
  );
  assert.deepEqual(seen, [
    { name: 'NOT_ENCRYPTED' },
    { name: 'Ada Lovelace', chart: { pulse: 62 }, ward: 3 },
    { name: 'NO_KEY', chart: 'NO_KEY' },
  ]);
  const { fields } = await atNode('profile', id);
  for (const value of [fields.name, fields.chart]) assert.match(value, /^sealed:1:k2:[\w+/]{80}$/);
});
