// Queries of a secondary index, and its cost for writes: one node of Converge, then one of CouchDB. Prints a table.
// Needs couchdb on the PATH or in COUCHDB. A failed request or a wrong result fails the run.
//
//   node benchmarks/documents/find.mjs [DOCUMENTS [QUERY_SECONDS]]    1000000 and 30 by default
//
// PARTITIONS=1,4 measures a node with each number of partitions.
// FIELD=email indexes a field whose values are distinct and arrive in random order.
import { setTimeout as pause } from 'node:timers/promises';
import { cpu, peakResident, request, run, startConverge, startCouchDb, stopAll } from './servers.mjs';
import { fieldsOf, load, writeConverge, writeCouchDb } from './workload.mjs';

const ROWS = 100;
const count = Number(process.argv[2] ?? 1_000_000);
const seconds = Number(process.argv[3] ?? 30);
const partitionCounts = (process.env.PARTITIONS ?? '1').split(',');
const field = process.env.FIELD ?? 'city';
const isRange = field === 'email';
if (!isRange && field !== 'city') throw new Error('FIELD must be city or email');
if (count < 1000 * ROWS) throw new Error(`a query for ${ROWS} rows needs at least ${1000 * ROWS} documents`);

/** Returns the value of a random document, but none so late in the order that a range would lack rows. */
function randomValue() {
  const value = fieldsOf(Math.floor(Math.random() * count))[field];
  return isRange && value >= 'x' ? randomValue() : value;
}

const converge = (partitions) => ({
  start: (isIndexed) =>
    startConverge({
      name: `converge-${partitions}-${isIndexed ? 'indexed' : 'plain'}`,
      options: ['--partitions', partitions],
      javaOptions: isIndexed ? `-Dconverge.indexes.note.by-field=fields.${field}` : '',
    }),
  write: writeConverge,
  // A count waits until the index includes every write.
  catchUp: (server) => request('GET', `${server.url}/v1/entities/note?index=by-field&equal=null&count=true`),
  find(server, value) {
    const bound = `${isRange ? 'from' : 'equal'}=${encodeURIComponent(JSON.stringify(value))}`;
    return request('GET', `${server.url}/v1/entities/note?index=by-field&${bound}&states=true&limit=${ROWS}`);
  },
  rows: (body) => body.entities.map((entity) => entity.state.fields),
});

const couchDb = {
  async start(isIndexed) {
    const server = await startCouchDb(isIndexed ? 'couchdb-indexed' : 'couchdb-plain');
    const index = { index: { fields: [field] }, ddoc: 'by-field', type: 'json' };
    if (isIndexed) await request('POST', `${server.admin}/documents/_index`, JSON.stringify(index));
    return server;
  },
  write: writeCouchDb,
  // A query waits until the index includes every write.
  catchUp: (server) => couchDb.find(server, randomValue()),
  find(server, value) {
    const query = { selector: { [field]: isRange ? { $gte: value } : value }, use_index: 'by-field', limit: ROWS };
    return request('POST', `${server.url}/documents/_find`, JSON.stringify(query));
  },
  rows(body) {
    if (body.warning) throw new Error(`CouchDB warns: ${body.warning}`);
    return body.docs;
  },
};

/** Waits for the index. Both servers time out a request while it is far behind. */
async function catchUp(side, server) {
  const deadline = Date.now() + 1_800_000;
  for (;;) {
    try {
      return await side.catchUp(server);
    } catch (error) {
      if (Date.now() > deadline || !/: (503 |500 .*timeout)/.test(error.message)) throw error;
      await pause(100);
    }
  }
}

/** Loads all documents; returns the CPU microseconds for each of the second half, including its indexing. */
async function loadAll(side, server, isIndexed) {
  const half = Math.floor(count / 2);
  await load(server, side.write, 0, half);
  if (isIndexed) await catchUp(side, server);
  const before = cpu(server.pid);
  await load(server, side.write, half, count);
  if (isIndexed) await catchUp(side, server);
  return (cpu(server.pid) - before) / (count - half);
}

/** Sends one query after the other. The time of each ends with its last byte, before it is checked. */
async function query(side, server, duration) {
  const [end, before, times] = [performance.now() + duration * 1000, cpu(server.pid), []];
  while (performance.now() < end) {
    const value = randomValue();
    const started = performance.now();
    const body = await side.find(server, value);
    times.push(performance.now() - started);
    const rows = side.rows(JSON.parse(body));
    const isRight = isRange ? rows[0]?.[field] === value : rows.every((row) => row[field] === value);
    if (rows.length !== ROWS || !isRight) throw new Error(`wrong result for ${value}: ${body.slice(0, 500)}`);
  }
  times.sort((a, b) => a - b);
  const at = (share) => times[Math.ceil(share * times.length) - 1];
  return { p50: at(0.5), p99: at(0.99), cpuEach: (cpu(server.pid) - before) / times.length };
}

async function measure(side) {
  const plain = await loadAll(side, await side.start(false), false);
  await stopAll();
  const server = await side.start(true);
  const indexed = await loadAll(side, server, true);
  await query(side, server, Math.ceil(seconds / 2)); // warms up the JIT compiler and the caches
  const queries = await query(side, server, seconds);
  const resident = peakResident(server.pid);
  await stopAll();
  return {
    'write without an index: CPU µs': plain,
    'write with one index: CPU µs': indexed,
    'CPU that the index adds, %': 100 * (indexed / plain - 1),
    [`query for ${ROWS} documents: p50, ms`]: queries.p50,
    [`query for ${ROWS} documents: p99, ms`]: queries.p99,
    'query: CPU µs': queries.cpuEach,
    'peak resident memory, MB': resident,
  };
}

await run(async () => {
  const columns = [];
  for (const partitions of partitionCounts) {
    columns.push(await measure(converge(partitions)));
    console.error(`partitions: ${partitions}`, columns.at(-1));
  }
  columns.push(await measure(couchDb));
  const shown = (value) => value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 });
  const headings = [...partitionCounts.map((partitions) => `Converge, partitions: ${partitions}`), 'CouchDB'];
  console.log(`| ${shown(count)} documents by ${field} | ${headings.join(' | ')} |`);
  console.log(`| --- |${' --- |'.repeat(columns.length)}`);
  for (const row of Object.keys(columns[0])) {
    console.log(`| ${row} | ${columns.map((column) => shown(column[row])).join(' | ')} |`);
  }
});
