// The writes and checks that `release.js` and `release-sqlite.js` share. Both take a step and a node's URL first.
/** @import { EdgeClient } from '../client/index.js' */
import assert from 'node:assert/strict';

const node = process.argv[3];

/** @param {string} type @param {string} id @param {object} [command] */
export async function atNode(type, id, command) {
  const post = { method: 'POST', body: JSON.stringify(command), headers: { 'Content-Type': 'application/json' } };
  return (await (await fetch(`${node}/v1/entities/${type}/${encodeURIComponent(id)}`, command && post)).json()).state;
}

/** Makes one write of each kind. Runs in the page. @param {EdgeClient} it @param {string} id */
export async function writeAll(it, id) {
  await it.document('profile', id).edit({ op: 'increment', path: 'visits', value: 1 });
  await it.entity('counter', id).write({ command: 'increment', by: 2 });
  await it.text(id).splice(0, 0, 'a😀');
  await it.list(id).push(it.list(id).view().value.elements.length);
  await it.value(id).do('pncounter', 'increment', { by: 3 });
}

/** Waits for the verdicts on all writes, and returns why some were not applied. Runs in the page. @param {EdgeClient} it */
export async function drain(it) {
  await it.resume();
  const open = it.queue().filter(({ status }) => status === 'pending' || status === 'sending');
  const writes = await Promise.all(open.map((write) => it.verdict(write)));
  await it.sync();
  return writes.filter(({ status }) => status !== 'applied' && status !== 'safe').map(({ why }) => why);
}

/** Returns what an application sees of the stored data. Runs in the page. @param {EdgeClient} it */
export function snapshot(it) {
  const views = ['profile', 'counter', 'text', 'list', 'value'].flatMap((type) => it.query({ type }));
  const queue = it.queue().filter(({ status }) => status !== 'safe');
  return {
    device: it.device,
    views: views.map(({ type, id, value, pending }) => ({ type, id, value, pending })),
    queue: queue.map(({ name, type, id, command, status, why = '' }) => ({ name, type, id, command, status, why })),
  };
}

/** Asserts that the node has counted `writeAll` exactly this often. @param {string} id @param {number} times */
export async function assertCounted(id, times) {
  assert.equal((await atNode('profile', id)).fields.visits, times);
  assert.equal((await atNode('counter', id)).value, 2 * times);
  assert.equal((await atNode('text', id)).text, 'a😀'.repeat(times));
  assert.deepEqual((await atNode('list', id)).elements, [...Array(times).keys()]);
  assert.equal((await atNode('value', id)).value, 3 * times);
}

/** Makes a batch, and a write that depends on a creation. Runs in the page. @param {EdgeClient} it @param {string} shop */
export async function sell(it, shop) {
  await it.batch((batch) => {
    batch.entity('counter', `${shop}/sold`).write({ command: 'increment' });
    batch.entity('counter', `${shop}/stock`).write({ command: 'decrement' });
  });
  const order = await it.document('profile', `${shop}/${crypto.randomUUID()}`).patch({ item: 'tea' });
  await it.entity('counter', `${shop}/orders`).after(order).priority('high').write({ command: 'increment' });
}

/** Asserts that the node has counted `sell` exactly this often. @param {string} shop @param {number} times */
export async function assertSold(shop, times) {
  const counters = await Promise.all(['sold', 'stock', 'orders'].map((id) => atNode('counter', `${shop}/${id}`)));
  assert.deepEqual(
    counters.map(({ value }) => value),
    [times, -times, times],
  );
  const { events } = await (await fetch(`${node}/v1/entities/counter/${shop}%2Fsold/history`)).json();
  assert.ok(events.every((/** @type {object} */ event) => 'batch' in event));
}
