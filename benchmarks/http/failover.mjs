// How long linearizable commands stop when one of three nodes fails, with the default settings,
// beside etcd's puts when its leader is killed. Then overloads the nodes, and counts their suspensions.
// Needs etcd (Debian: etcd-server). Linux only.
//
//   node benchmarks/http/failover.mjs [TURNS [OVERLOAD_SECONDS]]    3 and 600 by default
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { base64, leaderOf, startEtcd } from '../distance/etcd.mjs';
import { request, run, stopAll } from '../documents/servers.mjs';
import { fieldsOf } from '../documents/workload.mjs';
import { startNodes } from '../partitions/nodes.mjs';

const [turns = 3, overloadSeconds = 600] = process.argv.slice(2).map(Number);
const PROBE_MILLIS = 50;
const CONNECTIONS = 300;
const BUSY_LOOPS = 4;
let ids = 0;

const post = (url, body) => request('POST', url, JSON.stringify(body));
const command = ({ url }, type = 'stock', query = '') =>
  post(`${url}/v1/entities/${type}/s${++ids % 20_000}?${query}`, { command: 'replace', fields: fieldsOf(ids) });
const replicas = async ({ url }) => JSON.parse(await request('GET', `${url}/v1/replicas`));

/** Sends new requests at an interval, since one that was sent before the failover may wait for its timeout. */
async function secondsUntil(send) {
  const began = performance.now();
  let ended;
  await pause(PROBE_MILLIS); // lets the fault take effect
  while (!ended) {
    assert.ok(performance.now() - began < 60_000, 'no request has succeeded for a minute');
    send().then(() => (ended ??= performance.now()), Boolean);
    await pause(PROBE_MILLIS);
  }
  return ((ended - began) / 1000).toFixed(1);
}

/** Waits until every node has completed a command, which a suspended one cannot. */
async function awaitAll(nodes) {
  for (const node of nodes) {
    while (!(await command(node).catch(() => false))) await pause(100);
  }
}

const signal = (name) => (node) => process.kill(node.pid(), name);
const FAULTS = {
  '`kill -9`': { begin: (node) => node.stop('SIGKILL'), end: (node) => node.startAgain() },
  'a pause': { begin: signal('SIGSTOP'), end: signal('SIGCONT') },
  'a silent network partition': {
    begin: ({ url }, others) => post(`${url}/v1/faults/partition`, { from: others }),
    end: ({ url }) => request('DELETE', `${url}/v1/faults`),
  },
};

async function failovers(nodes) {
  for (const [name, { begin, end }] of Object.entries(FAULTS)) {
    const times = [];
    for (let turn = 0; turn < turns; turn++) {
      const [failing, survivor] = [nodes[turn % 3], nodes[(turn + 1) % 3]];
      await awaitAll(nodes);
      for (let i = 0; i < 200; i++) await command(nodes[i % 3]);
      const others = [1, 2].map((step) => `node-${1 + ((turn + step) % 3)}`);
      await begin(failing, others);
      times.push(await secondsUntil(() => command(survivor)));
      await end(failing);
    }
    console.log(`| Converge, after ${name} | ${times.join(', ')} |`);
  }
}

/** Saturates the nodes with requests, while other processes compete for the cores. */
async function overload(nodes) {
  await awaitAll(nodes);
  const before = (await replicas(nodes[0])).epoch;
  const loops = Array.from({ length: BUSY_LOOPS }, () => spawn(process.execPath, ['-e', 'for (;;);']));
  const end = performance.now() + 1000 * overloadSeconds;
  const counts = { done: 0, failed: 0, slowest: 0 };
  const client = async (_, i) => {
    for (let began = performance.now(); began < end; began = performance.now()) {
      const sent = i % 2 === 0 ? command(nodes[i % 3]) : command(nodes[i % 3], 'note', 'write=majority');
      counts[await sent.then(() => 'done').catch(() => 'failed')]++;
      counts.slowest = Math.max(counts.slowest, Math.round(performance.now() - began));
    }
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, client)).finally(() => loops.map((loop) => loop.kill()));
  await awaitAll(nodes);
  const changes = (await replicas(nodes[0])).epoch - before;
  console.log(`${overloadSeconds} s of overload: ${changes} changes of the replica set; ${JSON.stringify(counts)}`);
}

await run(async () => {
  console.log('| Writes resume | Seconds |\n| --- | --- |');
  const times = [];
  for (let turn = 0; turn < turns; turn++) {
    const members = await startEtcd();
    const leader = await leaderOf(members);
    const { url } = members.find((member) => member !== leader);
    const put = () => post(`${url}/v3/kv/put`, { key: base64(`s${++ids}`), value: base64('value') });
    for (let i = 0; i < 200; i++) await put();
    leader.process.kill('SIGKILL');
    times.push(await secondsUntil(put));
    for (const member of members) member.process.kill('SIGKILL');
    await stopAll();
  }
  console.log(`| etcd, after \`kill -9\` of its leader | ${times.join(', ')} |`);

  const nodes = await startNodes({
    partitions: 1,
    nodes: 3,
    database: { durability: 'power' },
    documents: { stock: { resolver: 'linearizable' }, note: { resolver: 'last-writer-wins' } },
    faults: { enabled: true },
  });
  await failovers(nodes);
  if (overloadSeconds > 0) await overload(nodes);
});
