// The cost of partitions, each figure beside a node with one partition in the same run.
//
//   node benchmarks/partitions/beside-one.mjs [writes] [idle] [finality]    all three by default
//
// With BASELINE set to the launcher of another checkout, `writes` also compares the default node with that one.
import { setTimeout as pause } from 'node:timers/promises';
import { checksum } from '../../edge/js/client/json.js';
import { request, run, stopAll } from '../documents/servers.mjs';
import { median } from '../statistics.mjs';
import { startNodes } from './nodes.mjs';

const ENTITIES = 1000;
const [REQUESTS, BATCH] = [4, 64];
const [WARM_UP, ROUNDS, EVENTS] = [Number(process.env.WARM_UP ?? 200_000), 11, 30_000];
const [SETTLE_MILLIS, IDLE_MILLIS] = [180_000, 60_000];
const DATABASES = { SQLite: false, PostgreSQL: true };

const row = (...cells) => console.log(`| ${cells.join(' | ')} |`);
const post = async (url, body, headers) => JSON.parse(await request('POST', url, JSON.stringify(body), headers));

function header(...cells) {
  console.log();
  row(...cells);
  row(...cells.map(() => '---'));
}

/** Increments counters with 256 commands in flight, and returns the CPU microseconds for each. */
async function write(node, events) {
  const before = node.cpu();
  let sent = 0;
  const caller = async () => {
    while (sent < events) {
      const commands = Array.from({ length: BATCH }, () => ({
        id: `c${sent++ % ENTITIES}`,
        body: { command: 'increment' },
      }));
      const { results } = await post(`${node.url}/v1/entities/counter`, { commands });
      const failed = results.find((result) => !result.state);
      if (failed) throw new Error(`a command failed: ${JSON.stringify(failed)}`);
    }
  };
  await Promise.all(Array.from({ length: REQUESTS }, caller));
  return (node.cpu() - before) / sent;
}

async function compareWrites(title, options, baselineOptions) {
  const sides = [...(await startNodes(options)), ...(await startNodes(baselineOptions))];
  const costs = sides.map(() => []);
  for (const side of sides) await write(side, WARM_UP);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [i, side] of sides.entries()) costs[i].push(await write(side, EVENTS));
  }
  const [cost, baseline] = costs.map(median);
  row(title, cost.toFixed(0), baseline.toFixed(0), (cost / baseline).toFixed(2), sides[0].server?.connections() ?? '');
  await stopAll();
}

async function writes() {
  header('CPU µs per event', 'Measured', 'Baseline', 'Ratio', 'Connections');
  for (const [database, isOnPostgresql] of Object.entries(DATABASES)) {
    const one = { partitions: 1, isOnPostgresql };
    await compareWrites(`16 partitions beside one, ${database}`, { ...one, partitions: 16 }, one);
    if (process.env.BASELINE) {
      await compareWrites(`One partition beside BASELINE, ${database}`, one, { ...one, command: process.env.BASELINE });
    }
  }
}

async function idle() {
  header('Idle: 64 partitions / one', 'Threads', 'Heap, MB', '% of a core', 'Connections');
  const pairs = new Map();
  for (const [database, isOnPostgresql] of Object.entries(DATABASES)) {
    for (const nodes of [1, 2]) {
      const sides = [];
      for (const partitions of [64, 1]) sides.push((await startNodes({ partitions, nodes, isOnPostgresql }))[0]);
      for (const side of sides) await write(side, ENTITIES);
      pairs.set(`${database}, ${nodes === 1 ? 'alone' : 'with a peer'}`, sides);
    }
  }
  // Until then, entities are evicted and the periodic tasks are compiled.
  await pause(SETTLE_MILLIS);
  const all = [...pairs.values()].flat();
  const before = all.map((side) => side.cpu());
  await pause(IDLE_MILLIS);
  const loads = new Map(all.map((side, i) => [side, (side.cpu() - before[i]) / IDLE_MILLIS / 10]));
  for (const [title, sides] of pairs) {
    const both = (measure) => sides.map(measure).join(' / ');
    row(
      title,
      both((side) => side.threads()),
      both((side) => side.heap()),
      both((side) => loads.get(side).toFixed(1)),
      both((side) => side.server?.connections() ?? 0),
    );
  }
  await stopAll();
}

/** Writes to one entity for 20 seconds, and returns the milliseconds from each response to its feed entry. */
async function feedLags(writer, reader) {
  const acknowledged = [];
  const lags = [];
  let { next } = JSON.parse(await request('GET', `${reader.url}/v1/feed?from=end`));
  const end = performance.now() + 20_000;
  let isWriting = true;
  const writing = async () => {
    while (performance.now() < end) {
      await post(`${writer.url}/v1/entities/counter/busy`, { command: 'increment' });
      acknowledged.push(performance.now());
      await pause(10);
    }
    isWriting = false;
  };
  const reading = async () => {
    while (isWriting || lags.length < acknowledged.length) {
      const page = JSON.parse(
        await request('GET', `${reader.url}/v1/feed?type=counter&from=${encodeURIComponent(next)}`),
      );
      for (const _ of page.events) lags.push(performance.now() - (acknowledged[lags.length] ?? performance.now()));
      next = page.next;
      await pause(50);
    }
  };
  await Promise.all([writing(), reading()]);
  return lags;
}

/** Returns the milliseconds until a quiet cluster refuses a write that another gateway may have accepted. */
async function refusal(node, id) {
  await post(`${node.url}/v1/entities/cart/${id}`, { command: 'checkout' });
  await pause(4000);
  const sync = `${node.url}/v1/sync`;
  const want = [{ type: 'cart', ids: [id] }];
  const [welcome] = await post(sync, [
    { frame: 'hello', protocol: [1, 1], device: id, run: 'r', now: Date.now(), want },
  ]);
  const say = (frame) => post(sync, [frame], { 'x-session-id': welcome.sync });
  const { seen } = (await say({ frame: 'got', ask: 1 })).at(-1).items[0];
  const c = { command: 'add', item: 'tea' };
  const item = {
    n: 1,
    t: 'cart',
    k: id,
    c,
    s: 0,
    at: Date.now(),
    tried: Date.now(),
    sum: await checksum('cart', id, c),
  };
  const began = performance.now();
  for (let batch = 1; ; batch++) {
    const answer = await say({
      frame: 'write',
      batch,
      until: Date.now() + 15_000,
      run: 'r',
      seen: [seen],
      items: [item],
    });
    const verdict = answer.find((frame) => frame.frame === 'verdicts')?.items[0];
    if (verdict?.is === 'refused') return performance.now() - began;
    if (verdict?.is !== 'wait') throw new Error(`unexpected response: ${JSON.stringify(answer)}`);
    await pause(50);
  }
}

async function finality() {
  header('Three nodes, ms', 'Feed lag, median', 'Feed lag, maximum', 'Refusal in a quiet cluster, maximum of 3');
  for (const partitions of [4, 1]) {
    const [first, second] = await startNodes({ partitions, nodes: 3 });
    const lags = await feedLags(first, second);
    const refusals = [];
    for (const id of ['a', 'b', 'c']) refusals.push(await refusal(first, id));
    row(`Partitions: ${partitions}`, ...[median(lags), Math.max(...lags), Math.max(...refusals)].map(Math.round));
    await stopAll();
  }
}

const PARTS = { writes, idle, finality };

await run(async () => {
  const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PARTS);
  for (const name of names) {
    if (!Object.hasOwn(PARTS, name))
      throw new Error(`unknown part ${name}; choose from ${Object.keys(PARTS).join(', ')}`);
    await PARTS[name]();
  }
});
