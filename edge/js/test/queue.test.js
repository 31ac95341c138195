import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledger } from '../client/ledger.js';
import { beyond, isBeyond, isDone, lacksVerdict, newWrite, Queue } from '../client/queue.js';
import { randomOf } from './random.js';
import { addTag, World } from './world.js';

/** Returns the token of two logs, `a` and `b`. @param {number} a @param {number} b */
const tokenOf = (a, b) => Buffer.from([1, 2, 1, 97, 0, a, 1, 98, 0, b]).toString('base64url');
const STATUSES = /** @type {const} */ (['pending', 'sending', 'applied', 'safe', 'safe', 'refused', 'asked']);

test('the open writes and those beyond a token equal a scan, whatever happens to the writes', () => {
  const random = randomOf(1);
  const head = { device: 'd', revision: 0, seq: 0, progress: { areas: [], lastSync: 0 } };
  const ledger = new Ledger({ head, writes: [], states: [] });
  const { queue } = ledger;
  const anyToken = () => tokenOf(random(4), random(4));
  for (let seq = 1; seq <= 300; seq++) {
    const made = { type: 't', id: `${random(3)}`, name: `r.${seq}`, command: { command: 'x' }, seen: '', version: 1 };
    queue.put({ ...newWrite(made, { wall: 0, steady: 0, chance: 0 }), seq });
    for (let changes = 3; changes--;) {
      const write = queue.get(1 + random(seq));
      const fields = { status: STATUSES[random(7)], isIn: !random(2), place: random(5) ? anyToken() : undefined };
      if (write) ledger.update(write, random(10) ? fields : null);
    }
    const [all, token] = [queue.all(), anyToken()];
    assert.deepEqual(
      queue.open(),
      all.filter((write) => !isDone(write)),
    );
    assert.deepEqual(
      all.map(beyond(token)),
      all.map((write) => isBeyond(write, token)),
    );
  }
});

test('sending a write parses no more tokens after a hundred earlier writes to its entity', async (t) => {
  const world = new World(t);
  const client = await world.open();
  const parsing = t.mock.method(globalThis, 'atob');
  const counts = [];
  for (let at = 0; at <= 100; at++) {
    parsing.mock.resetCalls();
    await addTag(client, 'a', `t${at}`);
    await world.until(client.sync());
    counts.push(parsing.mock.callCount());
  }
  assert.ok(client.queue().length > 100, 'synced writes are kept for a restore');
  assert.ok(Math.max(...counts.slice(-10)) <= 2 * Math.max(...counts.slice(0, 10)), `${counts}`);
});

for (const priorities of /** @type {const} */ ([['normal'], ['low', 'high', 'normal']])) {
  test(`a longer queue with ${priorities.length} priorities is not scanned more often`, async (t) => {
    const world = new World(t);
    const scans = t.mock.method(Queue.prototype, 'eachOpen');
    const counts = [];
    for (const length of [30, 300]) {
      const client = await world.open({ paused: true, settings: { batch: 5 } });
      for (let at = 0; at < length; at++) {
        const tags = client.entity('tags', `${length}-${at}`);
        await tags.priority(priorities[at % priorities.length] ?? 'normal').write({ command: 'add', tag: 'x' });
      }
      scans.mock.resetCalls();
      await client.resume();
      assert.equal((await world.until(client.sync())).error, undefined);
      assert.ok(!client.queue().some(lacksVerdict));
      counts.push(scans.mock.callCount());
      await client.close();
    }
    assert.ok(Math.max(...counts) <= 2 * Math.min(...counts), `${counts}`);
  });
}
