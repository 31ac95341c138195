// Work whose cost must not depend on the number of stored events.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { startWebhook } from '../documents/webhook.mjs';
import { change, feedOf, get, interleave, patch, post, sessionOf, until, write } from './requests.mjs';
import { SMALL_BUDGET } from './trial.mjs';

const WARM = { documents: 300, events: 5 };

/** Reads documents after a restart. Those of another type warm up the code, but none of the caches. */
async function cold(trial, documents, events, read) {
  const node = await trial.start(SMALL_BUDGET);
  await interleave(node, 'warm', WARM.documents, WARM.events);
  await interleave(node, 'doc', documents, events);
  await trial.restart();
  await read(trial, 'warm', WARM.documents, WARM.events);
  return read(trial, 'doc', documents, events);
}

const feed = (states) => (trial, type, documents, events) =>
  trial.each(documents * events, feedOf(trial.nodes[0], type, states));

async function download(trial, type, documents) {
  const next = await sessionOf(trial.nodes[0], type, { type });
  return trial.each(documents, async () => (await next()).items.length);
}

async function downloadNew(trial, documents) {
  const node = await trial.start();
  await interleave(node, 'warm', WARM.documents, 1);
  await download(trial, 'warm', WARM.documents);
  await interleave(node, 'doc', documents, 1);
  return download(trial, 'doc', documents);
}

async function webhook(trial, documents) {
  const delivered = new Set();
  let isUp = false;
  const hook = await startWebhook(['doc'], (event) => isUp && delivered.add(event.id));
  const node = await trial.start({ ...SMALL_BUDGET, webhooks: { backlog: hook } });
  await interleave(node, 'doc', documents, 150);
  await trial.restart();
  return trial.each(documents * 150, async (done) => {
    if (!isUp) {
      isUp = true;
      await until('the first retry', () => delivered.size);
    }
    await pause(20);
    return delivered.size - done;
  });
}

async function history(trial, events) {
  const node = await trial.start();
  await interleave(node, 'doc', 1, events);
  await trial.restart();
  const limit = Math.min(100, events >> 1);
  return trial.repeated(30, async (n) => {
    const from = Math.floor(((n * 0.618_034) % 1) * (events - limit));
    assert.equal((await get(node, `entities/doc/d0/history?from=${from}&limit=${limit}`)).events.length, limit);
  });
}

async function past(trial, events) {
  const node = await trial.start();
  await interleave(node, 'doc', 1, events);
  await trial.restart();
  const [middle] = (await get(node, `entities/doc/d0/history?from=${events >> 1}&limit=1`)).events;
  const route = `entities/doc/d0/past?at=${new Date(Number.parseInt(middle.time, 10)).toISOString()}`;
  const first = await get(node, route);
  assert.ok(first.final);
  const time = await trial.repeated(500, async () => assert.deepEqual(await get(node, route), first));
  return [time, await node.heap()];
}

async function hot(trial, events) {
  const node = await trial.start();
  await interleave(node, 'doc', 1, events);
  return trial.repeated(500, (n) => post(node, 'entities/doc/d0', patch(change(n))));
}

async function late(trial, missed) {
  const node = await trial.start();
  const writeLate = async (type, events) => {
    const contexts = [];
    for (let n = 0; n < 10; n++) {
      const response = await post(node, `entities/${type}`, { commands: [{ id: 'd0', body: patch({ early: n }) }] });
      contexts.push(JSON.parse(response).results[0].context);
    }
    await interleave(node, type, 1, events);
    return trial.each(30, async (n) => {
      const headers = { 'converge-context': contexts[n % 10] };
      const response = await post(node, `entities/${type}/d0?seen=context&timeout=60s`, patch({ late: n }), headers);
      assert.equal(JSON.parse(response).state.fields.late, n);
      return 1;
    });
  };
  await writeLate('warm', 300);
  return writeLate('doc', missed);
}

async function restart(trial, events) {
  const node = await trial.start(SMALL_BUDGET);
  await write(node, 'doc', events, (n) => ({ id: `d${Math.floor(n / 10)}`, body: patch(change(n)) }));
  return trial.restart();
}

export const HISTORY = {
  feed: {
    units: ['Feed event'],
    n: 200,
    of: 'documents of 40 events',
    measure: (trial, size) => cold(trial, size, 40, feed(false)),
  },
  'feed-states': {
    units: ['Feed event with its state'],
    n: 20,
    of: 'documents of 40 events',
    measure: (trial, size) => cold(trial, size, 40, feed(true)),
  },
  'feed-depth': {
    units: ['Feed event with its state'],
    n: 4,
    of: 'events in each of 2,000 documents',
    measure: (trial, size) => cold(trial, 2000, size, feed(true)),
  },
  download: {
    units: ['Document of a first download'],
    n: 4,
    of: 'events in each of 2,000 documents',
    measure: (trial, size) => cold(trial, 2000, size, download),
  },
  'download-new': { units: ['Document of a first download'], n: 2000, of: 'new documents', measure: downloadNew },
  webhook: { units: ['Event of a webhook backlog'], n: 10, of: 'documents of 150 events', measure: webhook },
  history: { units: ['Random history page of 100'], n: 2000, of: 'events', measure: history },
  past: {
    units: ['Repeated read of a state in the middle', 'Live heap, in MB'],
    n: 100_000,
    of: 'events',
    measure: past,
  },
  hot: { units: ['Command to a hot entity'], n: 2000, of: 'events', measure: hot },
  late: { units: ['Write with one of ten old contexts'], n: 2000, of: 'missed events', measure: late },
  restart: { units: ['Restart'], n: 10_000, of: 'events', measure: restart },
};
