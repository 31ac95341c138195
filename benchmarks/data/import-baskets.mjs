// Imports real shopping baskets through a kill, exports and imports them again, and measures the importer's memory.
//   [PARTITIONS=4] node benchmarks/data/import-baskets.mjs baskets.csv.gz [copies]
// Data: Chen, D. (2015). Online Retail. UCI Machine Learning Repository. CC BY 4.0. Reduced to one line of stock codes
// for each invoice.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { folder, launcher, liveHeaps, peakResident, request, run, stopAll } from '../documents/servers.mjs';
import { startNodes } from '../partitions/nodes.mjs';

const [source, copiesArgument = '10'] = process.argv.slice(2);
const partitions = Number(process.env.PARTITIONS ?? 1);
const ITEMS_INTO_CARTS = ['--id', 'invoice', '--command', 'add'];
const COLLECT_EVERY_MILLIS = 5_000;
const running = new Set();
let commands = 0;
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

const cartId = (copy, index) => `invoice-${copy}-${index}`;
const seconds = (since) => ((performance.now() - since) / 1000).toFixed(1);

function readBaskets() {
  const lines = gunzipSync(fs.readFileSync(source)).toString().split('\n');
  const items = (line) => line.split(',').map((item) => item.trim());
  return lines.map((line) => items(line).filter(Boolean)).filter((basket) => basket.length > 0);
}

function writeItems(baskets, copies) {
  const file = path.join(folder, `items-${copies}.csv`);
  fs.writeFileSync(file, 'invoice,item,quantity\n');
  for (let copy = 0; copy < copies; copy++) {
    const rows = baskets.flatMap((basket, index) => basket.map((item) => `${cartId(copy, index)},${item},1\n`));
    fs.appendFileSync(file, rows.join(''));
  }
  return file;
}

function expectedState(basket) {
  const items = {};
  for (const item of basket) items[item] = (items[item] ?? 0) + 1;
  return { items, checkedOut: false };
}

/** Starts a command. The launcher replaces itself with the JVM, so the child's id is that of the JVM. */
function converge(node, ...args) {
  const gcLog = path.join(folder, `gc-command-${++commands}.log`);
  const env = { ...process.env, JAVA_TOOL_OPTIONS: `-Xlog:gc:file=${gcLog}::filecount=0` };
  const child = spawn(launcher, [...args, '--url', node.url], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  running.add(child);
  const closed = once(child, 'close').finally(() => running.delete(child));
  return {
    child,
    gcLog,
    closed,
    isRunning: () => running.has(child),
    output: () => output,
    async succeeded() {
      const [code] = await closed;
      assert.equal(code, 0, `converge ${args.join(' ')}:\n${output}`);
      return output;
    },
  };
}

async function emptyNode() {
  await stopAll();
  const [node] = await startNodes({ partitions });
  return node;
}

const stateOf = async (node, id) => JSON.parse(await request('GET', `${node.url}/v1/entities/cart/${id}`)).state;

/** Exports all carts as JSON Lines, compares them with the baskets, and returns the file. */
async function verify(node, baskets) {
  const file = path.join(folder, `carts-${commands}.jsonl`);
  await converge(node, 'export', 'cart', '--out', file).succeeded();
  const lines = fs.readFileSync(file, 'utf8').trimEnd().split('\n');
  const states = new Map(lines.map((line) => JSON.parse(line)).map(({ id, state }) => [id, state]));
  assert.equal(lines.length, baskets.length, 'the number of exported carts');
  for (const [index, basket] of baskets.entries()) {
    assert.deepEqual(states.get(cartId(0, index)), expectedState(basket), `cart ${cartId(0, index)}`);
  }
  return file;
}

function middleBasket(baskets, rows) {
  let before = 0;
  return baskets.findIndex((basket) => {
    before += basket.length;
    return before >= rows / 2;
  });
}

async function importThroughKill(node, baskets, rows) {
  const file = writeItems(baskets, 1);
  const middle = cartId(0, middleBasket(baskets, rows));
  const started = performance.now();
  const first = converge(node, 'import', 'cart', file, ...ITEMS_INTO_CARTS);
  while (Object.keys((await stateOf(node, middle)).items).length === 0) {
    assert.ok(first.isRunning(), `the importer ended before the kill:\n${first.output()}`);
    await pause(10);
  }
  first.child.kill('SIGKILL');
  assert.equal((await first.closed)[1], 'SIGKILL', 'the importer must still be running at the kill');
  const { batches } = JSON.parse(fs.readFileSync(`${file}.progress`, 'utf8'));
  console.log(`Killed after ${seconds(started)} s and ${batches} recorded batches.`);
  const resumed = performance.now();
  assert.match(await converge(node, 'import', 'cart', file, ...ITEMS_INTO_CARTS).succeeded(), /Resuming/);
  console.log(`Resumed and finished in ${seconds(resumed)} s.`);
}

async function roundTrip(file, baskets) {
  const node = await emptyNode();
  const started = performance.now();
  await converge(node, 'import', 'cart', file).succeeded();
  const time = seconds(started);
  await verify(node, baskets);
  console.log(`The export as ${path.extname(file)} imports to equal states, in ${time} s.`);
}

async function memory(baskets, rows, copies) {
  const file = writeItems(baskets, copies);
  const node = await emptyNode();
  const started = performance.now();
  const importer = converge(node, 'import', 'cart', file, ...ITEMS_INTO_CARTS);
  const { pid } = importer.child;
  let resident = 0;
  let collected = started;
  while (importer.isRunning()) {
    try {
      resident = peakResident(pid);
    } catch {
      // The process has just ended, and the previous sample is its peak.
    }
    if (performance.now() - collected > COLLECT_EVERY_MILLIS) {
      collected = performance.now();
      execFile('jcmd', [String(pid), 'GC.run'], () => {}); // fails only if the process has just ended
    }
    await pause(100);
  }
  await importer.succeeded();
  const time = seconds(started);
  const last = baskets.length - 1;
  assert.deepEqual(await stateOf(node, cartId(copies - 1, last)), expectedState(baskets[last]));
  const heaps = liveHeaps(importer.gcLog);
  const size = (fs.statSync(file).size / 2 ** 20).toFixed(0);
  console.log(
    `${rows * copies} rows, ${size} MB: ${time} s; live heap at most ${Math.max(...heaps)} MB; ` +
      `peak resident memory ${resident.toFixed(0)} MB.`,
  );
}

await run(async () => {
  const copies = Number(copiesArgument);
  assert.ok(source && Number.isInteger(copies) && copies > 0, 'usage: import-baskets.mjs baskets.csv.gz [copies]');
  const baskets = readBaskets();
  const rows = baskets.reduce((sum, basket) => sum + basket.length, 0);
  console.log(`${baskets.length} carts, ${rows} rows, partitions: ${partitions}.`);

  const node = await emptyNode();
  await importThroughKill(node, baskets, rows);
  const jsonLines = await verify(node, baskets);
  console.log('Each row was applied once.');

  const csv = path.join(folder, 'carts.csv');
  const started = performance.now();
  await converge(node, 'export', 'cart', '--out', csv).succeeded();
  console.log(`Exported as CSV in ${seconds(started)} s.`);
  for (const file of [jsonLines, csv]) await roundTrip(file, baskets);

  for (const each of new Set([1, copies])) await memory(baskets, rows, each);
});
