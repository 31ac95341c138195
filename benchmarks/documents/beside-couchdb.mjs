// A bulk load, random reads and replication to an empty node: one node of Converge, then one of CouchDB. Prints a table.
// Needs wrk, and couchdb on the PATH or in COUCHDB. Any failed request fails the run.
//
//   node benchmarks/documents/beside-couchdb.mjs [DOCUMENTS [READ_SECONDS]]    200000 and 60 by default
import { cpu, joinConverge, peakResident, request, run, startConverge, startCouchDb, stopAll } from './servers.mjs';
import { load, read, writeConverge, writeCouchDb } from './workload.mjs';

const count = Number(process.argv[2] ?? 200_000);
const seconds = Number(process.argv[3] ?? 60);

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

async function measure(side) {
  const first = await side.start();
  const half = Math.floor(count / 2);
  const early = await load(first, side.write, 0, half);
  const late = await load(first, side.write, half, count);
  await read(first, side.prefix, count, Math.ceil(seconds / 2)); // warms up the JIT compiler and the caches
  const reads = await read(first, side.prefix, count, seconds);
  const resident = peakResident(first.pid);

  const [started, before] = [performance.now(), cpu(first.pid)];
  const second = await side.replicate(first);
  const replication = (performance.now() - started) / 1000;
  const replicationCpu = cpu(first.pid) - before + cpu(second.pid);
  const found = await side.count(second);
  if (found !== count) throw new Error(`the new node has ${found} of ${count} documents`);
  await read(second, side.prefix, count, 2);
  await stopAll();
  return {
    'bulk load: documents a second': count / (early.seconds + late.seconds),
    'bulk load: CPU µs a document': (early.cpu + late.cpu) / count,
    'bulk load, second half: CPU µs a document': late.cpu / (count - half),
    'random reads a second': reads.rate,
    'random read: CPU µs': reads.cpuEach,
    'random read: p50, ms': reads.p50,
    'random read: p99, ms': reads.p99,
    'peak resident memory, MB': resident,
    'new node: seconds from its start until it has everything': replication,
    'new node: CPU µs a document, both nodes': replicationCpu / count,
  };
}

await run(async () => {
  const ours = await measure(converge);
  const theirs = await measure(couchDb);
  const shown = (value) => value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 });
  console.log(`| ${shown(count)} documents | Converge | CouchDB | ratio |\n| --- | --- | --- | --- |`);
  for (const [row, value] of Object.entries(ours)) {
    console.log(`| ${row} | ${shown(value)} | ${shown(theirs[row])} | ${(value / theirs[row]).toFixed(2)} |`);
  }
});
