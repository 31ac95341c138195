// How long finality waits when one node of three fails, and when it returns: this checkout with suspend-after = 10s,
// beside release 0.4.0 with retire-after = 10s.
//
//   node benchmarks/releases/node-down.mjs [ENTITIES]    100000 by default
//
// BASELINE names the launcher of an existing checkout of the release, which saves building it.
import { setTimeout as pause } from 'node:timers/promises';
import { checkOut, launcher, request, run, stopAll } from '../documents/servers.mjs';
import { startWebhook } from '../documents/webhook.mjs';
import { startNodes } from '../partitions/nodes.mjs';

const ENTITIES = Number(process.argv[2] ?? 100_000);
const TAIL = 1000;
const BULK = 1000;
const LIMIT_SECONDS = 600;
const PATCH = { command: 'patch', fields: { title: 'A document', done: false } };

/** The ids of the orders that the webhook has received. */
const delivered = new Set();
let ids = 0;

const seconds = (since) => (performance.now() - since) / 1000;
const get = async (node, route) => JSON.parse(await request('GET', `${node.url}/v1/${route}`));
const post = (node, route, body, headers) => request('POST', `${node.url}/v1/${route}`, JSON.stringify(body), headers);
const claim = (node) => post(node, `entities/claim/c${++ids}?write=final`, { command: 'take', owner: 'ada' });
const isolate = (node) => post(node, 'faults/partition', { from: ['node-1', 'node-2'] });
const heal = (node) => request('DELETE', `${node.url}/v1/faults`);

const FAULTS = {
  'a stop': { begin: (node) => node.stop('SIGTERM'), end: (node) => node.startAgain() },
  '`kill -9`': { begin: (node) => node.stop('SIGKILL'), end: (node) => node.startAgain() },
  'a network partition': { begin: isolate, end: heal },
};

/** Repeats an attempt until it yields a true value, and returns the seconds that this took. */
async function until(what, attempt) {
  const began = performance.now();
  let cause;
  while (seconds(began) < LIMIT_SECONDS) {
    try {
      if (await attempt()) return seconds(began);
    } catch (error) {
      cause = error;
    }
    await pause(100);
  }
  throw new Error(`waited ${LIMIT_SECONDS} s for ${what}`, { cause });
}

const awaitClaim = (node) => until(`a claim at ${node.url}`, () => claim(node));

async function create(node, type, count) {
  for (let done = 0; done < count; done += BULK) {
    const commands = Array.from({ length: Math.min(BULK, count - done) }, () => ({
      id: `e${++ids}`,
      key: 'create',
      body: PATCH,
    }));
    await until('a bulk write', async () => {
      const errors = await post(node, `entities/${type}`, { commands }, { prefer: 'return=minimal' });
      if (errors !== '') throw new Error(`a bulk write had errors: ${/"detail":"[^"]*"/.exec(errors)}`);
      return true;
    });
  }
}

/** Writes an order, and returns the seconds until each feature has resumed. */
async function resumption(node) {
  const id = `o${++ids}`;
  const [claims, feed, webhooks] = await Promise.all([
    awaitClaim(node),
    until('the feed', async () => (await get(node, 'feed?type=order')).events.some((event) => event.id === id)),
    until('the webhook', () => delivered.has(id)),
    post(node, `entities/order/${id}`, PATCH),
  ]);
  return { Claims: claims, 'The feed': feed, 'Final webhooks': webhooks };
}

async function returnWithTail(survivor, victim) {
  await create(survivor, 'item', ENTITIES);
  await awaitClaim(victim);
  await isolate(victim);
  await create(victim, 'tail', TAIL);
  await awaitClaim(survivor);
  await heal(victim);
  let [isBack, longest] = [false, 0];
  const probe = async () => {
    for (; !isBack; await pause(100)) longest = Math.max(longest, await awaitClaim(survivor));
  };
  const hasReturned = async () => {
    isBack = (await get(survivor, 'entities/tail?count=true')).count === TAIL && Boolean(await claim(victim));
    return isBack;
  };
  const [total] = await Promise.all([until('the tail', hasReturned), probe()]);
  return { [`A return to ${ENTITIES} entities`]: total, 'The longest pause of finality during it': longest };
}

async function measure(command, setting, webhook) {
  const [survivor, , victim] = await startNodes({
    nodes: 3,
    command,
    documents: { order: {}, item: {}, tail: {} },
    database: { durability: 'power' },
    replicas: { [setting]: '10s' },
    faults: { enabled: true },
    webhooks: { orders: webhook },
  });
  await resumption(survivor);
  const rows = {};
  for (const [fault, { begin, end }] of Object.entries(FAULTS)) {
    await begin(victim);
    for (const [feature, time] of Object.entries(await resumption(survivor))) rows[`${feature} after ${fault}`] = time;
    await end(victim);
    await awaitClaim(victim);
  }
  Object.assign(rows, await returnWithTail(survivor, victim));
  await stopAll();
  return rows;
}

await run(async () => {
  if (!Number.isInteger(ENTITIES) || ENTITIES < 0) throw new Error('usage: node-down.mjs [ENTITIES]');
  const webhook = await startWebhook(['order'], (event) => delivered.add(event.subject));
  const theirs = await measure(checkOut('64047ab4'), 'retire-after', webhook);
  const ours = await measure(launcher, 'suspend-after', webhook);
  console.log('| Seconds | This checkout, `suspend-after` | 0.4.0, `retire-after` |\n| --- | --- | --- |');
  for (const row of Object.keys(ours)) console.log(`| ${row} | ${ours[row].toFixed(1)} | ${theirs[row].toFixed(1)} |`);
});
