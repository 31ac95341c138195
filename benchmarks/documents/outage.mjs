// Cuts one of three nodes off, writes to the others, restarts a survivor, and lets the absent node return with old
// events of its own. Fails if a request fails or the nodes end up different.
//
//   node benchmarks/documents/outage.mjs counters|note [EVENTS]    10000000 by default; a multiple of 10000
//
// "counters" spreads increments over 1,000 entities; "note" patches one document, whose type has a resolver.
import { setTimeout as pause } from 'node:timers/promises';
import { cpu, peakResident, request, run, startCluster } from './servers.mjs';

const BATCH = 1000;
const STEPS = 10;
const OLD_EVENTS = 10_000;
const isNote = process.argv[2] === 'note';
const count = Number(process.argv[3] ?? 10_000_000);
const type = isNote ? 'note' : 'counter';
const ids = isNote ? ['one'] : Array.from({ length: 1000 }, (_, i) => `c${i}`);
let written = 0;

const seconds = (since) => (performance.now() - since) / 1000;

async function write(node, events) {
  const commands = Array.from({ length: events }, () => {
    const n = written++;
    const body = isNote ? { command: 'patch', fields: { [`f${n % 5}`]: n } } : { command: 'increment' };
    return { id: ids[n % ids.length], body };
  });
  const url = `${node.url}/v1/entities/${type}`;
  const errors = await request('POST', url, JSON.stringify({ commands }), { prefer: 'return=minimal' });
  if (errors !== '') throw new Error(`a batch at ${node.name} had errors: ${/"detail":"[^"]*"/.exec(errors)}`);
}

const read = async (node, id) => JSON.parse(await request('GET', `${node.url}/v1/entities/${type}/${id}`));

/** Returns the number of events in a node's view of an entity. */
async function size(node, id) {
  const { version } = await read(node, id);
  return Object.values(version).reduce((sum, sequence) => sum + sequence, 0);
}

async function isolate(absent, survivors) {
  const cut = (node, from) =>
    request('POST', `${node.url}/v1/faults/partition`, JSON.stringify({ from: from.map((one) => one.name) }));
  await cut(absent, survivors);
  for (const node of survivors) await cut(node, [absent]);
}

async function outage(cluster) {
  const [first, second, absent] = cluster.nodes;
  const batches = count / BATCH;
  const rates = [];
  console.log('| events | a second | CPU µs each, node 1 | heap after collection, MB |\n| --- | --- | --- | --- |');
  for (let step = 0; step < STEPS; step++) {
    const [started, before] = [performance.now(), cpu(first.pid())];
    for (let batch = (step * batches) / STEPS; batch < ((step + 1) * batches) / STEPS; batch++) {
      await write(first, BATCH);
      const due = Math.floor(((batch + 1) * OLD_EVENTS) / batches) - Math.floor((batch * OLD_EVENTS) / batches);
      if (due > 0) await write(absent, due);
    }
    const events = count / STEPS;
    rates.push(events / seconds(started));
    const cells = [(step + 1) * events, rates[step], (cpu(first.pid()) - before) / events, first.heap()];
    console.log(`| ${cells.map(Math.round).join(' | ')} |`);
    if (step === STEPS / 2) {
      const killed = performance.now();
      await second.restart();
      await write(second, ids.length);
      console.log(`| node 2 was killed, and wrote to every entity again after ${seconds(killed).toFixed(1)} s | | | |`);
      await isolate(absent, [first, second]);
    }
  }
  console.log(`\nthe last tenth ran at ${((100 * rates.at(-1)) / rates[0]).toFixed(0)} % of the rate of the first`);
}

async function merge({ nodes }) {
  const healed = performance.now();
  for (const node of nodes) await request('DELETE', `${node.url}/v1/faults`);
  const due = await Promise.all([size(nodes[0], ids[0]), size(nodes[2], ids[0])]).then(([a, b]) => a + b);
  const missing = async () => (await Promise.all(nodes.map((node) => size(node, ids[0])))).some((n) => n < due);
  let [writes, slowest] = [0, 0];
  while (await missing()) {
    for (const node of nodes) {
      const started = performance.now();
      await write(node, 1);
      [writes, slowest] = [writes + 1, Math.max(slowest, seconds(started))];
    }
    await pause(100);
  }
  let total = 0;
  for (const id of ids) {
    const views = () => Promise.all(nodes.map((node) => read(node, id)));
    let all = await views();
    while (!all.every((view) => view.final && JSON.stringify(view.version) === JSON.stringify(all[0].version))) {
      await pause(200);
      all = await views();
    }
    if (new Set(all.map((view) => JSON.stringify(view.state))).size > 1) throw new Error(`${id} differs`);
    total += await size(nodes[0], id);
  }
  if (total !== written) throw new Error(`${written} events were written, and the nodes have ${total}`);
  console.log(`all three were equal and final ${seconds(healed).toFixed(0)} s after the partition healed`);
  console.log(`${writes} writes meanwhile, at all nodes; the slowest took ${slowest.toFixed(2)} s`);
  for (const node of nodes) {
    console.log(
      `${node.name}: ${node.heap()} MB of heap after collection, ${peakResident(node.pid()).toFixed(0)} MB resident at most`,
    );
  }
}

await run(async () => {
  if (!['counters', 'note'].includes(process.argv[2]) || !(count > 0 && count % (BATCH * STEPS) === 0)) {
    throw new Error('usage: outage.mjs counters|note [EVENTS, a multiple of 10000]');
  }
  const cluster = await startCluster();
  await isolate(cluster.nodes[2], cluster.nodes.slice(0, 2));
  await outage(cluster);
  await merge(cluster);
});
