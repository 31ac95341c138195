// Twelve writers of one linearizable entity between three distant sites, beside twelve writers of one key in etcd.
// Needs etcd (Debian: etcd-server). Linux only.
//
//   node benchmarks/distance/one-entity.mjs [ROUND_TRIP_MS [SECONDS]]    80 and 20 by default
import assert from 'node:assert/strict';
import { request, run, stopAll } from '../documents/servers.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { base64, leaderOf, startEtcd } from './etcd.mjs';
import { Links } from './links.mjs';

const [roundTrip = 80, seconds = 20] = process.argv.slice(2).map(Number);
const WRITERS = 12;
const WARM_UP_SECONDS = 20;
const INCREMENT = JSON.stringify({ command: 'edit', edits: [{ op: 'increment', path: 'count', value: 1 }] });
const PUT = JSON.stringify({ key: base64('one'), value: base64('value') });

/** Divides the writers among the members, and returns the count of each member and the slowest request. */
async function load(members, write, duration) {
  const counts = members.map(() => 0);
  const end = performance.now() + 1000 * duration;
  let slowest = 0;
  const writer = async (at) => {
    for (let began = performance.now(); began < end; began = performance.now()) {
      await write(members[at]);
      counts[at]++;
      slowest = Math.max(slowest, performance.now() - began);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, (_, i) => writer(i % members.length)));
  return { counts, total: counts.reduce((sum, count) => sum + count), slowest };
}

async function row(name, members, write) {
  const began = performance.now();
  const { counts, total, slowest } = await load(members, write, seconds);
  const rate = (1000 * total) / (performance.now() - began);
  const shares = counts.map((count) => Math.round((100 * count) / total)).join(', ');
  console.log(`| ${name} | ${rate.toFixed(0)} | ${shares} | ${slowest.toFixed(0)} |`);
  return total;
}

await run(async () => {
  console.log(`| At ${roundTrip} ms | Commands/s | Shares, % | Slowest, ms |\n| --- | --- | --- | --- |`);
  const links = new Links();
  const nodes = await startNodes({
    partitions: 1,
    nodes: 3,
    links,
    database: { durability: 'power' },
    replicas: { 'suspend-after': '2s' },
    documents: { stock: { resolver: 'linearizable' } },
  });
  const increment = ({ url }) => request('POST', `${url}/v1/entities/stock/one?timeout=60s`, INCREMENT);
  let { total } = await load(nodes, increment, WARM_UP_SECONDS);
  links.roundTrip = roundTrip;
  total += await row('Converge, at one node', nodes.slice(0, 1), increment);
  total += await row('Converge, at three nodes', nodes, increment);
  const { state } = JSON.parse(await request('GET', `${nodes[1].url}/v1/entities/stock/one?read=linearizable`));
  assert.equal(state.fields.count, total);
  await stopAll();

  const etcdLinks = new Links();
  const members = await startEtcd(etcdLinks);
  const put = ({ url }) => request('POST', `${url}/v3/kv/put`, PUT);
  await load(members, put, 2);
  etcdLinks.roundTrip = roundTrip;
  const leader = await leaderOf(members);
  await row('etcd, at the leader', [leader], put);
  await row('etcd, at a follower', [members.find((member) => member !== leader)], put);
  await row('etcd, at three members', members, put);
});
