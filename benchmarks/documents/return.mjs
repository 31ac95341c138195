// What the return of a suspended node with ten unreplicated writes costs, by the size of the database. It reports CPU
// time and bytes, so the machine need not be idle. It fails if the larger size takes over 1.5 times the CPU time
// or the bytes between the nodes.
//
//   node benchmarks/documents/return.mjs [sqlite|postgresql] [DOCUMENTS...]    10000 and 1000000 by default
//
// INDEXED=10000 gives the further documents a type without an index, which fills the journals several times faster.
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { startNodes } from '../partitions/nodes.mjs';
import { folder, request, run } from './servers.mjs';

const [database = 'sqlite', ...given] = process.argv.slice(2);
const SIZES = given.length > 0 ? given.map(Number) : [10_000, 1_000_000];
const INDEXED = Number(process.env.INDEXED ?? Infinity);
const TAIL = 10;
const BULK = 1000;
const RETURNS = 3;
const MAX_RATIO = 1.5;
const LIMIT_MILLIS = 3_600_000;

/** Has no limit: it varies with the depth of B-trees, and with the up to 32,768 rows that a start reads again. */
const ALL_IO = 'All reads and writes of the nodes, also of cached files, kB';

/** Work that a node continues in the background after its return counts too. */
const AFTERWARDS_MILLIS = 5000;

const get = async (node, route) => JSON.parse(await request('GET', `${node.url}/v1/${route}`));
const post = (node, route, body, headers) => request('POST', `${node.url}/v1/${route}`, JSON.stringify(body), headers);
const patch = (state) => ({ command: 'patch', fields: { state } });
const count = async (node, state) =>
  (await get(node, `entities/note?index=by-state&equal="${state}"&count=true`)).count;
const sum = (values) => values.reduce((a, b) => a + b, 0);

async function until(what, attempt) {
  let cause;
  for (const end = Date.now() + LIMIT_MILLIS; Date.now() < end; await pause(500)) {
    try {
      if (await attempt()) return;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`timed out waiting for ${what}`, { cause });
}

async function fill(nodes, from, to) {
  for (let first = from; first < to; first += BULK) {
    const commands = Array.from({ length: Math.min(BULK, to - first) }, (_, i) => ({
      id: String(first + i).padStart(9, '0'),
      key: 'create',
      body: patch('old'),
    }));
    const write = () =>
      post(nodes[0], `entities/${first < INDEXED ? 'note' : 'item'}`, { commands }, { prefer: 'return=minimal' });
    await until('a bulk write', async () => (await write()) === '');
  }
  await until('replication', () => post(nodes[0], 'entities/item/last?write=3', patch(to)));
  const indexed = Math.min(to, INDEXED);
  for (const node of nodes) await until('the index', async () => (await count(node, 'old')) >= indexed - TAIL);
}

const costs = (nodes) => ({
  'CPU time of the returning node, ms': nodes[2].cpu() / 1000,
  'CPU time of the other two, ms': sum(nodes.slice(0, 2).map((node) => node.cpu())) / 1000,
  'Traffic between the nodes, kB': sum(nodes.map((node) => node.linkBytes())) / 1000,
  [ALL_IO]: sum(nodes.map((node) => node.bytes())) / 1000,
});

/** Half of the writes change old documents, and the others create new ones. */
async function returnOnce(nodes, round) {
  const [member, , node] = nodes;
  const state = `round-${round}`;
  await until('finality', () => post(node, `entities/note/${state}?write=final`, patch('final')));
  await post(node, 'faults/partition', { from: ['node-1', 'node-2'] });
  for (let i = 0; i < TAIL; i++) {
    await post(node, `entities/note/${i % 2 ? `${state}-${i}` : String(i).padStart(9, '0')}`, patch(state));
  }
  await until('the suspension', async () => (await get(member, 'replicas')).members.some((it) => it.suspended));
  const before = costs(nodes);
  await request('DELETE', `${node.url}/v1/faults`);
  await until('the return', async () => (await count(member, state)) === TAIL && (await count(node, state)) === TAIL);
  await pause(AFTERWARDS_MILLIS);
  return Object.entries(costs(nodes)).map(([name, value]) => [name, value - before[name]]);
}

function requireNoCopy() {
  for (const log of fs.readdirSync(folder).filter((name) => /^node-.*\.log$/.test(name))) {
    const found = /.*(copies the journal|rebuilding ).*/.exec(fs.readFileSync(path.join(folder, log), 'utf8'));
    if (found) throw new Error(`${log}: ${found[0]}`);
  }
}

await run(async () => {
  if (!['sqlite', 'postgresql'].includes(database) || !SIZES.every((size) => Number.isInteger(size) && size > TAIL)) {
    throw new Error('usage: return.mjs [sqlite|postgresql] [DOCUMENTS...]');
  }
  const nodes = await startNodes({
    nodes: 3,
    isMetered: true,
    isOnPostgresql: database === 'postgresql',
    documents: { note: {}, item: {} },
    indexes: { note: { 'by-state': 'fields.state' } },
    replicas: { 'suspend-after': '10s' },
    faults: { enabled: true },
  });
  const rows = {};
  let round = 0;
  for (const [i, size] of SIZES.entries()) {
    await fill(nodes, SIZES[i - 1] ?? 0, size);
    // New processes, so that the compiler has had the same work at each size.
    for (const node of nodes) {
      await node.stop('SIGTERM');
      await node.startAgain();
    }
    const returns = [];
    while (returns.length < RETURNS) returns.push(await returnOnce(nodes, ++round));
    requireNoCopy();
    for (const [at, [name]] of returns[0].entries()) {
      const values = returns.map((one) => Math.round(one[at][1]));
      console.error(`${size} documents, ${name}: ${values.join(', ')}`);
      rows[name] = [...(rows[name] ?? []), values.toSorted((a, b) => a - b)[RETURNS >> 1]];
    }
  }
  const ratio = (values) => values.at(-1) / values[0];
  console.log(`| Median of ${RETURNS} returns | ${SIZES.join(' | ')} | Ratio |\n${'| --- '.repeat(SIZES.length + 2)}|`);
  for (const [name, row] of Object.entries(rows))
    console.log(`| ${name} | ${row.join(' | ')} | ${ratio(row).toFixed(2)} |`);
  const growing = Object.keys(rows).filter((name) => name !== ALL_IO && ratio(rows[name]) > MAX_RATIO);
  if (growing.length > 0) throw new Error(`these grow with the database: ${growing.join('; ')}`);
});
