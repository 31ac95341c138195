// The latency and the traffic of each consistency level between three distant sites, beside those of etcd.
// Needs etcd (Debian: etcd-server). Linux only.
//
//   node benchmarks/distance/levels.mjs [ROUND_TRIP_MS [REQUESTS]]    80 and 20 by default
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { request, run, stopAll } from '../documents/servers.mjs';
import { fieldsOf, writeConverge } from '../documents/workload.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { median } from '../statistics.mjs';
import { base64, leaderOf, startEtcd } from './etcd.mjs';
import { Links } from './links.mjs';

const [roundTrip = 80, requests = 20] = process.argv.slice(2).map(Number);
const WARM_UP = 60;
const IDLE_MILLIS = 5000;
/** Lets acknowledgements and watermarks that follow a request be counted with it. */
const AFTERMATH_MILLIS = 1000;
const BULK = 1000;

const post = (url, body) => request('POST', url, JSON.stringify(body));
let next = 0;

function convergeRows([first, second]) {
  const write = (type, query, n) =>
    post(`${first.url}/v1/entities/${type}/d${n}?${query}`, { command: 'replace', fields: fieldsOf(n) });
  const read = (level) => request('GET', `${first.url}/v1/entities/stock/known?read=${level}`);
  const set = (level, n) =>
    post(`${first.url}/v1/data/k${n % 10}?write=${level}`, { type: 'lwwregister', op: 'set', value: fieldsOf(n) });
  const isAtPeer = async (n) =>
    (await request('GET', `${second.url}/v1/entities/note/d${n}`).catch(() => '')).includes(fieldsOf(n).email);
  return {
    'Default write': (n) => write('note', '', n),
    'Default write, until a peer has it': async (n) => {
      await write('note', '', n);
      while (!(await isAtPeer(n))) await pause(2);
    },
    'Majority write': (n) => write('note', 'write=majority', n),
    'Final write': (n) => write('note', 'write=final', n),
    'Linearizable command': (n) => write('stock', '', n),
    'Batch with a linearizable part': (n) =>
      post(`${first.url}/v1/batch`, {
        commands: [
          ...['stock', 'note'].map((type) => ({
            type,
            id: `d${n}`,
            body: { command: 'replace', fields: fieldsOf(n) },
          })),
          { type: 'escrow', id: 'tea', body: { command: 'take', amount: 1 } },
        ],
      }),
    'Majority read': () => read('majority'),
    'Linearizable read': () => read('linearizable'),
    'Store: default write': (n) => set('local', n),
    'Store: majority write': (n) => set('majority', n),
    'Store: majority read': () => request('GET', `${first.url}/v1/data/k0?read=majority`),
  };
}

function etcdRows(leader, follower) {
  const put = ({ url }, n) =>
    post(`${url}/v3/kv/put`, { key: base64(`d${n}`), value: base64(JSON.stringify(fieldsOf(n))) });
  const read = ({ url }) => post(`${url}/v3/kv/range`, { key: base64('known') });
  return {
    'etcd: put at the leader': (n) => put(leader, n),
    'etcd: put at a follower': (n) => put(follower, n),
    'etcd: linearizable read at the leader': () => read(leader),
    'etcd: linearizable read at a follower': () => read(follower),
  };
}

/** Returns the bytes that cross the links from now until the aftermath of an action, without the idle traffic. */
async function trafficOf(links, idle, action) {
  const [before, began] = [links.bytes, performance.now()];
  await action();
  await pause(AFTERMATH_MILLIS);
  return links.bytes - before - idle * (performance.now() - began);
}

/** Prints the rows, and returns the idle traffic in bytes per millisecond. */
async function measure(name, links, rows) {
  for (const send of Object.values(rows)) for (let i = 0; i < WARM_UP; i++) await send(next++);
  links.roundTrip = roundTrip;
  // The first comparison that finds a store's write in flight transfers all digests, once for each connection.
  for (let i = 0; i < requests; i++) await Promise.all(Object.values(rows).map((send) => send(next++)));
  await pause(2 * AFTERMATH_MILLIS);
  const before = links.bytes;
  await pause(IDLE_MILLIS);
  const idle = (links.bytes - before) / IDLE_MILLIS;
  for (const [row, send] of Object.entries(rows)) {
    const millis = [];
    const bytes = await trafficOf(links, idle, async () => {
      for (let i = 0; i < requests; i++) {
        const began = performance.now();
        await send(next++);
        millis.push(performance.now() - began);
        // Requests that follow closely would share their messages.
        await pause(Math.max(0, 1.5 * roundTrip - millis.at(-1)));
      }
    });
    const each = Math.round(bytes / requests / 2);
    console.log(`| ${row} | ${median(millis).toFixed(0)} | ${Math.max(...millis).toFixed(0)} | ${each} |`);
    assert.ok(row.includes('efault write') || median(millis) >= roundTrip, `${row} has bypassed the relays`);
  }
  console.log(`| ${name}: idle, a second between two members | | | ${Math.round((idle * 1000) / 3)} |`);
  return idle;
}

await run(async () => {
  console.log(`| At ${roundTrip} ms | Median, ms | Slowest, ms | Bytes for each peer |\n| --- | --- | --- | --- |`);
  const links = new Links();
  const nodes = await startNodes({
    partitions: 1,
    nodes: 3,
    links,
    database: { durability: 'power' },
    documents: { note: { resolver: 'last-writer-wins' }, stock: { resolver: 'linearizable' } },
  });
  await post(`${nodes[0].url}/v1/entities/stock/known?timeout=60s`, { command: 'replace', fields: fieldsOf(0) });
  await post(`${nodes[0].url}/v1/entities/escrow/tea`, { command: 'add', amount: 1e6 });
  const idle = await measure('Converge', links, convergeRows(nodes));
  const numbers = Array.from({ length: BULK }, (_, i) => i);
  const bytes = await trafficOf(links, idle, async () => {
    await writeConverge(nodes[0], numbers);
    await post(`${nodes[0].url}/v1/entities/counter/last?write=3&timeout=60s`, { command: 'increment' });
  });
  console.log(`| Document of a bulk write | | | ${Math.round(bytes / BULK / 2)} |`);
  await stopAll();

  const etcdLinks = new Links();
  const members = await startEtcd(etcdLinks);
  const leader = await leaderOf(members);
  await post(`${leader.url}/v3/kv/put`, { key: base64('known'), value: base64(JSON.stringify(fieldsOf(0))) });
  await measure(
    'etcd',
    etcdLinks,
    etcdRows(
      leader,
      members.find((member) => member !== leader),
    ),
  );
  assert.equal(await leaderOf(members), leader, 'etcd has elected another leader meanwhile');
});
