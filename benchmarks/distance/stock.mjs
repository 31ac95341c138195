// Real shopping baskets as the demand for escrows at three distant sites, with half the necessary stock. The latency is
// beside that of a linearizable type. Linux only.
//
//   node benchmarks/distance/stock.mjs baskets.csv.gz [ROUND_TRIP_MS]    80 by default
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Agent, request as send } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { request, run } from '../documents/servers.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { Links } from './links.mjs';

const [file, roundTrip = 80] = process.argv.slice(2);
const BUYERS = 64;
const TIMED_TAKES = 300;
const agent = new Agent({ keepAlive: true });

/** Each basket as its items with their quantities. */
const baskets = String(gunzipSync(readFileSync(file)))
  .trim()
  .split('\n')
  .map((line) => line.split(',').reduce((items, code) => items.set(code, (items.get(code) ?? 0) + 1), new Map()));
const demand = new Map();
for (const basket of baskets) for (const [code, amount] of basket) demand.set(code, (demand.get(code) ?? 0) + amount);
const stockOf = (code) => Math.ceil(demand.get(code) / 2);

/** Resolves with the response's body, and fails for anything but a success or a refusal. */
const post = ({ url }, type, id, command, headers = {}) =>
  new Promise((resolve, reject) => {
    const options = { method: 'POST', agent, headers: { 'Content-Type': 'application/json', ...headers } };
    send(`${url}/v1/entities/${type}/${encodeURIComponent(id)}?timeout=60s`, options, async (response) => {
      const body = Buffer.concat(await response.toArray()).toString();
      if ([200, 422].includes(response.statusCode)) resolve(JSON.parse(body));
      else reject(new Error(body));
    })
      .on('error', reject)
      .end(JSON.stringify(command));
  });

async function inParallel(items, task) {
  const each = items.entries();
  const worker = async () => {
    for (const [index, item] of each) await task(item, index);
  };
  await Promise.all(Array.from({ length: BUYERS }, worker));
}

async function salesOf(nodes) {
  const counts = { local: 0, waited: 0, refused: 0 };
  for (const { url } of nodes) {
    const metrics = await request('GET', `${url}/metrics`);
    for (const [, outcome, count] of metrics.matchAll(/^converge_escrow_sales_total\{.*outcome="(\w+)".*\} (\S+)/gm))
      counts[outcome] += Number(count);
  }
  return counts;
}

/** Prints the latencies of commands that are sent one at a time. */
async function time(name, command, count = TIMED_TAKES) {
  const millis = [];
  for (let i = 0; i < count; i++) {
    const began = performance.now();
    await command(i);
    millis.push(performance.now() - began);
  }
  millis.sort((a, b) => a - b);
  console.log(`| ${name} | ${millis[count >> 1].toFixed(1)} | ${millis[Math.floor(count * 0.99)].toFixed(1)} |`);
}

await run(async () => {
  const links = new Links();
  const nodes = await startNodes({
    partitions: 1,
    nodes: 3,
    links,
    documents: { stock: { resolver: 'linearizable' } },
  });
  const take = (at, id, amount, headers) => post(nodes[at % 3], 'escrow', id, { command: 'take', amount }, headers);
  const add = (id, amount) => post(nodes[0], 'escrow', id, { command: 'add', amount });
  links.roundTrip = Number(roundTrip);
  await inParallel([...demand.keys()], (code) => add(code, stockOf(code)));
  await add('plenty', 1e6);
  for (let i = 0; i < 100; i++) await add(`scarce-${i}`, 30);

  const sold = new Map();
  const gone = new Set();
  const began = performance.now();
  await inParallel(baskets, async (basket, number) => {
    if (number % 1000 === 0) console.error(`basket ${number}:`, await salesOf(nodes));
    for (const [code, amount] of basket) {
      // A shop stops offering an item that is gone.
      if (gone.has(code)) continue;
      const { state, detail } = await take(number, code, amount, { 'Idempotency-Key': `basket-${number}` });
      if (state) sold.set(code, (sold.get(code) ?? 0) + amount);
      else assert.match(detail, /^sold-out: /);
      if (detail?.startsWith('sold-out: 0 ')) gone.add(code);
    }
  });
  const seconds = (performance.now() - began) / 1000;
  const { local, waited, refused } = await salesOf(nodes);
  let unsold = 0;
  await inParallel([...demand.keys()], async (code) => {
    const url = `${nodes[1].url}/v1/entities/escrow/${encodeURIComponent(code)}?read=linearizable&timeout=60s`;
    const { state } = JSON.parse(await request('GET', url));
    assert.equal(state.sold, sold.get(code) ?? 0, code);
    assert.ok(state.sold <= stockOf(code), `${code} is oversold`);
    unsold += state.available;
  });
  console.log(
    `${baskets.length} baskets, ${demand.size} items, ${seconds.toFixed(0)} s; none oversold, ${unsold} unsold`,
  );
  console.log(`${local} takes were local, ${waited} waited for another node, and ${refused} were sold out`);
  console.log(`Local: ${((100 * local) / (local + waited)).toFixed(1)}% of the successful takes\n`);

  console.log(`| At ${roundTrip} ms | Median, ms | p99, ms |\n| --- | --- | --- |`);
  await time('Take within the share', (i) => take(i, 'plenty', 1));
  await time('Take beyond the share', (i) => take(i, `scarce-${i}`, 30), 100);
  await time('Take that is sold out', (i) => take(i, `scarce-${i}`, 1), 100);
  const decrement = { command: 'edit', edits: [{ op: 'increment', path: 'count', value: -1 }] };
  await time('Linearizable decrement', (i) => post(nodes[i % 3], 'stock', `item-${i % 10}`, decrement), 100);
  agent.destroy();
});
