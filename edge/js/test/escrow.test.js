// The sales of an offline device. The tills example and EscrowTest have real nodes.
/** @import { TestContext } from 'node:test' */
/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { escrow, shareOf } from '../client/escrow.js';
import { EdgeClient } from '../client/index.js';
import { MemoryDevice, MemoryStore } from '../client/memory.js';
import { keyOf } from '../client/queue.js';
import { eventually } from './node.js';
import { PAUSED, tabOf } from './query-history.js';
import { openTerminal, startHub } from './site.js';

const OPTIONS = { ...PAUSED, device: 'gate', types: { escrow } };
const TICKETS = { type: 'escrow', id: 'tickets' };

/** @param {TestContext} t @param {Json} [options] @returns {Promise<EdgeClient>} */
async function open(t, options) {
  const client = /** @type {EdgeClient} */ (
    await EdgeClient.open({ ...OPTIONS, store: new MemoryStore(), ...options })
  );
  t.after(() => client.close());
  return client;
}

/** Stores a confirmed state in which the device holds some of 100 units. @param {Json} store @param {number} share */
async function confirm(store, share, more = {}) {
  const shares = { 'device:gate': share, 'node:node-1': 100 - share };
  const state = { added: 100, sold: 0, available: 100, oversold: 0, shares, ...more };
  await store.open('gate');
  await store.commit({ states: new Map([[keyOf(TICKETS), { ...TICKETS, state, seen: '', time: 1, isNamed: true }]]) });
  store.close();
  return store;
}

/** @param {EdgeClient} client */
const shareAt = (client) => shareOf(client, client.entity('escrow', 'tickets').view().value);
/** @param {Json} client or a batch @param {string} command @param {Json} amount */
const run = async (client, command, amount) => client.entity('escrow', 'tickets').write({ command, amount });

test('a device sells its share and no more, also after a restart', async (t) => {
  const store = await confirm(new MemoryStore(), 10);
  const client = await open(t, { store });
  await assert.rejects(run(client, 'take', 101), {
    refusalCode: 'sold-out',
    message: /^sold-out: this device holds 10 units/,
  });
  await run(client, 'take', 6);
  await run(client, 'release', 1);
  await run(client, 'acquire', 50);
  await run(client, 'return', 6);
  await client.close();

  const again = await open(t, { store });
  assert.equal(shareAt(again), 3);
  await assert.rejects(run(again, 'take', 4), { code: 'command', message: /^held-elsewhere: this device holds 3/ });
  await assert.rejects(run(again, 'release', 4), /holds 3 units/);
  await assert.rejects(run(again, 'add', 1), /add stock at a node/);
  for (const amount of [0, -1, 1.5, '1', undefined, 1e13]) await assert.rejects(run(again, 'take', amount));
  await run(again, 'take', 3);
});

test('a device obeys a closure, but still writes off, returns and releases', async (t) => {
  const client = await open(t, { store: await confirm(new MemoryStore(), 10, { closed: true }) });
  const tickets = client.entity('escrow', 'tickets');
  await assert.rejects(run(client, 'take', 1), { refusalCode: 'closed' });
  await assert.rejects(run(client, 'writeOff', 11), { refusalCode: 'held-elsewhere' });
  await run(client, 'writeOff', 6);
  await run(client, 'release', 1);
  await tickets.write({ command: 'return', amount: 1, sale: 'order-1' });
  await assert.rejects(async () => tickets.write({ command: 'return', amount: 1, sale: 7 }), /'sale' must be/);
  await assert.rejects(async () => tickets.write({ command: 'release', amount: 1, sale: 'order-1' }), /sale/);
  await assert.rejects(async () => tickets.write({ command: 'reopen' }), /a device can/);
  const { sold, writtenOff, available } = tickets.view().value;
  assert.deepEqual([sold, writtenOff, available, shareAt(client)], [0, 6, 94, 3]);
});

test('a queued sale counts even if the confirmed share no longer covers it', async (t) => {
  const store = await confirm(new MemoryStore(), 10);
  const client = await open(t, { store });
  await run(client, 'take', 8);
  await client.close();
  const again = await open(t, { store: await confirm(store, 5) });
  await assert.rejects(run(again, 'take', 1), /holds 0 units/);
});

test('the units of a refused sale stay sold until the application drops it', async (t) => {
  const client = await open(t, { store: await confirm(new MemoryStore(), 3) });
  const write = await run(client, 'take', 3);
  await tabOf(client).commit({ writes: new Map([[write.seq, { ...write, status: 'refused' }]]) });
  assert.equal(client.entity('escrow', 'tickets').view().pending, 0);
  await assert.rejects(run(client, 'take', 1), /holds 0 units/);
  await tabOf(client).commit({ writes: new Map([[write.seq, null]]) });
  assert.equal(shareAt(client), 3);
});

/** Lets each seller try five orders at once, and returns how many were accepted. @param {EdgeClient[]} sellers */
async function rush(sellers) {
  const orders = sellers.flatMap((seller, at) =>
    [1, 2, 3, 4, 5].map((number) =>
      seller.batch(async (batch) => {
        batch.document('job', `order-${at}-${number}`).patch({ number });
        await run(batch, 'take', 1);
      }),
    ),
  );
  const results = await Promise.allSettled(orders);
  for (const it of results) if (it.status === 'rejected') assert.equal(it.reason.refusalCode, 'held-elsewhere');
  return results.filter(({ status }) => status === 'fulfilled').length;
}

test('tabs that sell at the same moment share one share', async (t) => {
  const device = new MemoryDevice();
  await confirm(device.options().store, 7);
  const tabs = [await open(t, device.options()), await open(t, device.options()), await open(t, device.options())];
  assert.equal(await rush(tabs), 7);
  await eventually(() => tabs.map((tab) => [shareAt(tab), tab.count({ type: 'job' })]), Array(3).fill([0, 7]));
});

test('so do the terminals of a hub', async (t) => {
  const site = await startHub(await confirm(new MemoryStore(), 7), OPTIONS);
  t.after(site.close);
  const options = { documents: ['job'], types: { escrow } };
  const tills = [await openTerminal(site.origin, options), await openTerminal(site.origin, options)];
  t.after(() => Promise.all(tills.map((till) => till.close())));
  assert.equal(await rush(tills), 7);
  assert.deepEqual([shareAt(site.client), site.client.count({ type: 'job' })], [0, 7]);
});
