// A site against a real node, whose token `token-of-north` has the scope `profile:north/`. `SiteHubTest` runs this.
// KILLS is the number of killed hubs, and SEED varies them.
/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { tabs } from '../client/tab.js';
import { atNode, eventually, NODE, post } from './node.js';
import { startProxy } from './proxy.js';
import { randomOf } from './random.js';
import { increment, openTerminal, spawnHub, startHub } from './site.js';
import { newFile, openSqlite } from './sqlite.js';

const KILLS = Number(process.env.KILLS ?? 20);
const DAY = 86_400_000;
const settings = { debounce: 0, firstBackoff: 20, longestBackoff: 300 };

/** @param {Json} client */
const isSettled = (client) =>
  client.queue().every((/** @type {Json} */ it) => it.status === 'refused' || (it.status === 'safe' && it.isIn));

test("the history has the time at which a hub stored a terminal's write", async (t) => {
  const id = randomUUID();
  const site = await startHub(openSqlite(), { gateways: [NODE], settings, paused: true });
  const till = await openTerminal(site.origin);
  t.after(() => Promise.all([till.close(), site.close()]));
  const before = Date.now();
  await till.entity('profile', id).write(increment('n'));
  const stored = Date.now();
  await setTimeout(3000);
  site.client.resume();
  const history = async () => (await post(`/v1/entities/profile/${id}/history`)).events;
  await eventually(async () => (await history()).length, 1);
  const made = Date.parse((await history())[0].deviceTime);
  // The correction of the clock is exact only to half a round trip.
  assert.ok(made > before - 1400 && made < stored + 1400, `${made} is not near ${before} to ${stored}`);
});

test('terminals work together without the uplink, and the cluster gets their writes when it returns', async (t) => {
  const id = randomUUID();
  const uplink = await startProxy(NODE);
  const site = await startHub(openSqlite(), { gateways: [uplink.origin], settings });
  const link = await startProxy(site.origin);
  const [one, two] = [await openTerminal(site.origin), await openTerminal(link.origin)];
  const office = await EdgeClient.open({
    store: new MemoryStore(),
    gateways: [NODE],
    documents: ['profile'],
    settings,
    WebSocket,
  });
  t.after(() => Promise.all([one, two, site, office].map((it) => it.close())));
  const fieldsAt = (/** @type {Json} */ client) => client.document('profile', id).view().value.fields;

  await atNode('profile', id, { command: 'patch', fields: { price: 1 } });
  one.document('profile', id).watch(() => {});
  await eventually(() => fieldsAt(two), { price: 1 });
  assert.deepEqual((await two.document('profile', id).read()).fields, { price: 1 });
  /** @type {Json[]} */
  let peers = [];
  office.document('profile', id).join({}, (all) => (peers = all.map(({ state }) => state)));
  const member = one.document('profile', id).join({ till: 1 }, () => {});
  await eventually(() => peers, [{ till: 1 }]);
  member.leave();
  await eventually(() => peers, []);

  uplink.cut();
  await atNode('profile', id, { command: 'patch', fields: { price: 2 } });
  await one.text(id).splice(0, 0, 'tea');
  await eventually(() => two.text(id).view().value.text, 'tea');
  await two.text(id).splice(3, 0, ' and cake');
  link.cut();
  const write = await one.document('profile', id).write(increment('sold'));
  link.isDown = false;
  await eventually(() => fieldsAt(two), { price: 1, sold: 1 });
  await two.batch((batch) => [id, `${id}/receipt`].map((it) => batch.document('profile', it).write(increment('sold'))));
  assert.deepEqual((await atNode('profile', id)).fields, { price: 2 });

  uplink.isDown = false;
  assert.match((await one.verdict(write)).status, /^(applied|safe)$/);
  for (const it of [one, two]) await eventually(() => [fieldsAt(it), isSettled(it)], [{ price: 2, sold: 2 }, true]);
  assert.deepEqual((await atNode('profile', id)).fields, { price: 2, sold: 2 });
  assert.deepEqual((await atNode('profile', `${id}/receipt`)).fields, { sold: 1 });
  assert.equal((await atNode('text', id)).text, 'tea and cake');
});

for (const command of ['replace', 'patch'])
  test(`simultaneous terminals get the verdicts of ordinary devices for ${command} under first-wins`, async (t) => {
    const documents = ['bill'];
    const options = { gateways: [NODE], documents, settings, WebSocket, paused: true };
    const site = await startHub(openSqlite(), options);
    const tills = [await openTerminal(site.origin, { documents }), await openTerminal(site.origin, { documents })];
    const devices = [
      await EdgeClient.open({ ...options, store: new MemoryStore() }),
      await EdgeClient.open({ ...options, store: new MemoryStore() }),
    ];
    t.after(() => Promise.all([...tills, ...devices, site].map((it) => it.close())));

    /** Each client makes two writes before it hears of the other's. @param {Json[]} clients @param {Json[]} uploaders @param {string} id @param {number} round */
    async function race(clients, uploaders, id, round) {
      for (const it of uploaders) await it.pause();
      const made = clients.map((client, at) => {
        const bill = client.document('bill', id);
        return Promise.all([bill.write({ command, fields: { item: [round, at] } }), bill.patch({ note: [round, at] })]);
      });
      const writes = await Promise.all(made);
      for (const it of [...uploaders, ...uploaders]) await it.resume().then(() => it.sync());
      const { fields } = await atNode('bill', id);
      const outcomes = clients.map(async (client, at) => {
        await eventually(() => client.document('bill', id).view().value.fields, fields);
        const verdicts = await Promise.all((writes[at] ?? []).map((write) => client.verdict(write)));
        return [fields.item[1] === at, fields.note[1] === at, verdicts.map((it) => [it.status === 'refused', it.rule])];
      });
      return (await Promise.all(outcomes)).sort();
    }
    const id = randomUUID();
    // The first round creates the bill, and the second changes it.
    for (const round of [1, 2])
      assert.deepEqual(
        await race(tills, [site.client], `${id}-a`, round),
        await race(devices, devices, `${id}-b`, round),
      );
  });

test(`after 14 days and ${KILLS} kills, every acknowledged write is applied once or listed as refused`, async (t) => {
  const random = randomOf(Number(process.env.SEED ?? 1));
  const [file, run] = [newFile(), randomUUID()];
  const ids = [0, 1, 2].map((it) => `north/${run}/${it}`);
  const foreign = `south/${run}`;
  await atNode('profile', foreign, { command: 'patch', fields: { secret: 'of the other site' } });
  const office = await EdgeClient.open({
    store: new MemoryStore(),
    gateways: [NODE],
    documents: ['profile'],
    settings,
    WebSocket,
  });
  t.after(() => office.close());
  await office.want({ type: 'profile', prefix: foreign });
  const finalTime = async () => (await office.sync()) && Number(tabs.get(office)?.mirror.progress.finalTo);

  const uplink = await startProxy(NODE);
  const start = (/** @type {number} */ age) => spawnHub([file, uplink.origin, 'token-of-north'], age);
  let hub = await start(14 * DAY);
  t.after(() => hub.kill());
  const links = [await startProxy(hub.origin), await startProxy(hub.origin)];
  /** @type {(() => void) | undefined} while set, the next acknowledgment is lost */
  let onLoss;
  // A kill rarely falls between a commit and its acknowledgment by itself.
  class LossySocket extends WebSocket {
    /** @override @param {string} name @param {Json[]} args */
    emit(name, ...args) {
      if (!onLoss || name !== 'message' || !String(args[0]).startsWith('{"kind":"stored"'))
        return super.emit(name, ...args);
      onLoss();
      onLoss = undefined;
      return true;
    }
  }
  const tills = await Promise.all(links.map(({ origin }) => openTerminal(origin, {}, { WebSocket: LossySocket })));
  t.after(() => Promise.all(tills.map((till) => till.close())));
  const [first = assert.fail()] = tills;
  first.document('profile', foreign).watch(() => {});
  await eventually(() => first.document('profile', foreign).view().code, 'not-allowed');
  uplink.cut();
  await eventually(() => first.status.phase, 'offline');

  /** @type {Map<string, string>} the entity of each acknowledged increment, by its field */
  const acknowledged = new Map();
  let [count, quota, isOver] = [0, 0, false];
  t.after(() => (isOver = true));
  const sellers = tills.map(async (till) => {
    while (!isOver) {
      if ((acknowledged.size >= quota && !onLoss) || till.status.code === 'hub-unreachable') {
        await setTimeout(10);
        continue;
      }
      const [field, id] = [`w${++count}`, count % 10 ? String(ids[count % 3]) : foreign];
      await till
        .document('profile', id)
        .write(increment(field))
        .then(
          () => acknowledged.set(field, id),
          (error) => assert.equal(error.code, 'hub-unreachable'),
        );
    }
  });
  /** Resolves at a write of the hub, while the next ones are in flight. @param {number} writes */
  const sell = (writes) => {
    const goal = acknowledged.size + writes;
    quota = goal + 6;
    return new Promise((resolve, reject) => {
      const stop = first.on('change', () => acknowledged.size >= goal - 2 && resolve(stop()));
      Promise.all(sellers).catch(reject);
    });
  };

  for (let kill = 1; kill <= KILLS; kill++) {
    const before = await finalTime();
    // The last hubs have an uplink, so that they die during the upload.
    uplink.isDown = kill <= KILLS * 0.8;
    await sell(4 + random(6));
    if (kill % 3 === 0) {
      links[1]?.cut(false);
      await sell(4);
    }
    if (kill % 2) await new Promise((resolve) => (onLoss = () => resolve(0)));
    await hub.kill();
    for (const link of links) link.cut();
    await atNode('profile', foreign, increment('ticks'));
    hub = await start(Math.round(14 * DAY * (1 - kill / KILLS)));
    for (const link of links) Object.assign(link, { target: hub.origin, isDown: false });
    await eventually(async () => (await finalTime()) > before, true);
    if (kill === Math.floor(KILLS * 0.8)) {
      const [oldest] = first.queue();
      assert.ok(Date.now() - Number(oldest?.at) >= 14 * DAY, "a write has the hub's time");
      assert.ok(first.queue().every(({ status }) => status === 'pending'));
    }
  }
  isOver = true;
  await Promise.all(sellers);

  const outside = [...acknowledged].filter(([, id]) => id === foreign).map(([field]) => field);
  assert.ok(outside.length > 0);
  for (const till of tills) {
    await eventually(async () => [(await till.sync()).code, isSettled(till)], [undefined, true]);
    const refused = till.queue().filter(({ status }) => status === 'refused');
    assert.deepEqual(refused.map(({ command }) => command.edits[0].path).sort(), outside.sort());
  }
  for (const id of ids) {
    const expected = Object.fromEntries([...acknowledged].flatMap(([field, at]) => (at === id ? [[field, 1]] : [])));
    assert.deepEqual((await atNode('profile', id)).fields, expected);
    for (const till of tills) assert.deepEqual(till.document('profile', id).view().value.fields, expected);
  }
  assert.deepEqual((await atNode('profile', foreign)).fields, { secret: 'of the other site', ticks: KILLS });

  await hub.kill();
  const database = new DatabaseSync(file);
  const rows = database
    .prepare('SELECT value FROM converge_states')
    .all()
    .map(({ value }) => JSON.parse(String(value)));
  database.close();
  const held = rows
    .filter((/** @type {Json} */ it) => it.state && it.type !== '~terminal')
    .map((/** @type {Json} */ it) => it.id);
  assert.deepEqual(
    held.filter((/** @type {string} */ id) => !id.startsWith('north/')),
    [],
  );
  assert.ok(ids.every((id) => held.includes(id)));
  t.diagnostic(`${acknowledged.size} of ${count} writes were acknowledged, and ${outside.length} of these refused`);
});
