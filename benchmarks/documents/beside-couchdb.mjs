// A bulk load, random reads and replication to an empty node: one node of Converge, then one of CouchDB. Prints a table.
// Needs wrk, and couchdb on the PATH or in COUCHDB. Any failed request fails the run.
//
//   node benchmarks/documents/beside-couchdb.mjs [DOCUMENTS [READ_SECONDS]]    200000 and 60 by default
//
// Zero seconds omit the reads. SKIP=idle,replication omits either of these rows, or both.
import { setTimeout as pause } from 'node:timers/promises';
import { cpu, joinConverge, peakResident, request, resident, run, startConverge, startCouchDb } from './servers.mjs';
import { load, read, writeConverge, writeCouchDb } from './workload.mjs';

const count = Number(process.argv[2] ?? 200_000);
const seconds = Number(process.argv[3] ?? 60);
const skipped = (process.env.SKIP ?? '').split(',').filter(Boolean);
if (!skipped.every((name) => name === 'idle' || name === 'replication')) {
  throw new Error(`SKIP must list idle, replication or both, but is ${process.env.SKIP}`);
}
const IDLE_MILLIS = 120_000;

const couchDb = {
  start: () => startCouchDb('couchdb-1'),
  write: writeCouchDb,
  prefix: '/documents/',
  async replicate(first) {
    const second = await startCouchDb('couchdb-2');
    const job = { source: `${first.url}/documents`, target: `${second.admin}/documents` };
    await request('POST', `${second.admin}/_replicate`, JSON.stringify(job));
    return second;
  },
  count: async (server) => JSON.parse(await request('GET', `${server.url}/documents`)).doc_count,
};

const converge = {
  start: startConverge,
  write: writeConverge,
  prefix: '/v1/entities/note/',
  replicate: joinConverge,
  async count(server) {
    let [found, after] = [0, ''];
    for (;;) {
      const { ids } = JSON.parse(await request('GET', `${server.url}/v1/entities/note?limit=1000${after}`));
      if (ids.length === 0) return found;
      found += ids.length;
      after = `&after=${ids.at(-1)}`;
    }
  },
};

/** Starts a server, loads and reads it, and leaves it idle. `idle` yields its memory two minutes later. */
async function measure(side) {
  const server = await side.start();
  const half = Math.floor(count / 2);
  const early = await load(server, side.write, 0, half);
  const late = await load(server, side.write, half, count);
  const rows = {
    'bulk load: documents a second': count / (early.seconds + late.seconds),
    'bulk load: CPU µs a document': (early.cpu + late.cpu) / count,
    'bulk load, second half: CPU µs a document': late.cpu / (count - half),
  };
  if (seconds > 0) {
    await read(server, side.prefix, count, Math.ceil(seconds / 2)); // warms up the JIT compiler and the caches
    const reads = await read(server, side.prefix, count, seconds);
    rows['random reads a second'] = reads.rate;
    rows['random read: CPU µs'] = reads.cpuEach;
    rows['random read: p50, ms'] = reads.p50;
    rows['random read: p99, ms'] = reads.p99;
  }
  rows['peak resident memory, MB'] = peakResident(server.pid);
  const idle = skipped.includes('idle') ? null : pause(IDLE_MILLIS).then(() => resident(server.pid));
  return { side, server, rows, idle };
}

async function requireAll(side, server) {
  const found = await side.count(server);
  if (found !== count) throw new Error(`${server.url} has ${found} of ${count} documents`);
}

async function replicate({ side, server, rows }) {
  const [started, before] = [performance.now(), cpu(server.pid)];
  const second = await side.replicate(server);
  rows['new node: seconds from its start until it has everything'] = (performance.now() - started) / 1000;
  rows['new node: CPU µs a document, both nodes'] = (cpu(server.pid) - before + cpu(second.pid)) / count;
  await requireAll(side, second);
  await read(second, side.prefix, count, 2);
}

await run(async () => {
  const ours = await measure(converge);
  const theirs = await measure(couchDb);
  for (const { rows, idle } of [ours, theirs]) {
    if (idle) rows['resident memory after two idle minutes, MB'] = await idle;
  }
  // CouchDB first, so that its turn does not share the processors with a new JVM that is still compiling.
  for (const each of [theirs, ours]) {
    await (skipped.includes('replication') ? requireAll(each.side, each.server) : replicate(each));
  }
  const shown = (value) => value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 });
  console.log(`| ${shown(count)} documents | Converge | CouchDB | ratio |\n| --- | --- | --- | --- |`);
  for (const [row, value] of Object.entries(ours.rows)) {
    console.log(`| ${row} | ${shown(value)} | ${shown(theirs.rows[row])} | ${(value / theirs.rows[row]).toFixed(2)} |`);
  }
});
