// Each worker's share of a region's memory and CPU time, and the cost of a hop.
//
//   node benchmarks/regions/shares.mjs [shares] [cpu] [capacity] [overflow] [hop] [entities=150000] [keys=1000000]
//     [rate=600] [seconds=30] [runs=3] [warmUp=40000]
//   node benchmarks/regions/shares.mjs cpu entities=2000 keys=10000 seconds=20     the CPU shares without the large data
//   node benchmarks/regions/shares.mjs hop rate=100 seconds=2       a short trial
import { setTimeout as pause } from 'node:timers/promises';
import { stopAll } from '../documents/servers.mjs';
import { JavaClient } from './client.mjs';
import {
  figure,
  header,
  idsIn,
  incrementAll,
  inParallel,
  json,
  Ledger,
  Load,
  range,
  row,
  runParts,
  since,
  startRegions,
  sum,
  until,
} from './workers.mjs';

/** `warmUp` counts requests for each worker, because a JVM compiles a method only after thousands of calls. */
const sizes = { entities: 150_000, keys: 1_000_000, rate: 600, seconds: 30, runs: 3, warmUp: 40_000 };
const BATCH = 250;
/** An entity that was used only once or twice is evicted early, and its creation in bulk does not count. */
const USES = 4;
const HEAP_MB = 768;

const entityId = (i) => `e${i}`;
const total = async (region, name) => sum(await Promise.all(region.workers.map((worker) => worker.metric(name))));
const percent = (part, whole) => Math.round((100 * part) / whole);

/** The default budget, half of the heap, would evict a seventh of the entities. */
async function startRegion(workers, heapMb, budgetMb = Math.round((2 * heapMb) / 3)) {
  const settings = `converge.memory.budget = ${budgetMb}MiB
    converge.entities { idle-time = 2h, max-live = ${2 * sizes.entities + 10_000} }`;
  return (await startRegions({ workers, heap: `${heapMb}m`, settings }))[0];
}

async function stop(region) {
  await Promise.all(region.workers.map((worker) => worker.end('SIGKILL')));
  await stopAll();
}

function inBatches(count, task) {
  const numbers = (batch) => range(Math.min(BATCH, count - batch * BATCH)).map((i) => batch * BATCH + i);
  return inParallel(Math.ceil(count / BATCH), 2, (batch) => task(numbers(batch)));
}

/** Writes all keys and entities. Rejects if the region keeps refusing a batch. */
async function fill(region) {
  await inBatches(sizes.keys, (numbers) => {
    const operations = numbers.map((i) => ({ key: `k${i}`, type: 'lwwregister', op: 'set', value: i }));
    const attempt = async () => {
      const { results } = await json(`${region.next().url}/v1/data`, { body: { operations } });
      const failed = results.find((result) => result.value === undefined);
      if (failed) throw new Error(JSON.stringify(failed));
      return true;
    };
    return until('a batch of keys is stored', attempt, 60);
  });
  await inBatches(sizes.entities, async (numbers) => {
    for (const use of range(USES))
      await incrementAll(
        region.next().url,
        numbers.map((i) => ({ id: entityId(i), key: `use-${use}` })),
      );
  });
}

/** Returns how many entities and keys are in the workers' memory. */
async function held(region) {
  return { entities: await total(region, 'converge_entities_live'), keys: await total(region, 'converge_store_keys') };
}

/** Reads about 1,000 entities and 1,000 keys, and rejects if one has a wrong value. */
async function checkSample(region) {
  await inParallel(1000, 4, async (n) => {
    const [i, k] = [sizes.entities, sizes.keys].map((count) => Math.floor((n * count) / 1000));
    const { state } = await json(`${region.next().url}/v1/entities/counter/${entityId(i)}`);
    if (state.value !== USES) throw new Error(`${entityId(i)} is ${state.value} after ${USES} writes`);
    const { value } = await json(`${region.next().url}/v1/data/k${k}`);
    if (value !== k) throw new Error(`k${k} is ${value}`);
  });
}

/** Prints how much of the data is in memory. */
async function printFit(region, heapMb) {
  const { entities, keys } = await held(region);
  const fits = entities >= sizes.entities && keys >= sizes.keys;
  const mustFit = region.workers.length * heapMb > HEAP_MB;
  const title = `${region.workers.length} × ${heapMb} MB: live entities; keys`;
  figure(title, `${entities}; ${keys}`, mustFit ? 'fit' : 'do not fit', fits === mustFit);
}

/** Gives one worker the data that `shares` gives to four of its size. */
async function capacity() {
  header(`${sizes.entities} live entities and ${sizes.keys} keys`, 'Measured', 'Target');
  // The store is outside the budget, and takes more than half of this heap.
  const region = await startRegion(1, HEAP_MB, HEAP_MB / 2);
  const refusal = await fill(region).catch((error) => error);
  if (refusal) {
    const outcome = region.workers[0].isRunning ? `refused: ${(refusal.cause ?? refusal).message}` : 'it exited';
    figure(`1 × ${HEAP_MB} MB`, outcome, 'do not fit');
  } else {
    await printFit(region, HEAP_MB);
    figure('Live heap, MB', region.workers[0].liveHeap());
    await checkSample(region);
  }
}

/** Writes far more entities than two small workers can keep in memory, with default settings, and kills one worker. */
async function overflow() {
  const count = 2 * sizes.entities;
  header(`${count} entities in 2 × 256 MB`, 'Measured', 'Target');
  const [region] = await startRegions({ workers: 2, heap: '256m' });
  const began = performance.now();
  await inBatches(count, (numbers) =>
    incrementAll(
      region.next().url,
      numbers.map((i) => ({ id: entityId(i), key: 'first' })),
    ),
  );
  figure('New entities per second', Math.round(count / since(began)));
  const ledger = new Ledger();
  const load = new Load(region, ledger, { rate: 50 });
  await load.secondsUntilWritable();
  await region.byAge()[0].end('SIGKILL');
  const seconds = await load.secondsUntilWritable();
  figure('Writable after a kill, s', seconds.toFixed(1), 'at most 20', seconds <= 20);
  await load.stop();
  await inParallel(count / 50, 8, async (n) => {
    const { state } = await json(`${region.next().url}/v1/entities/counter/${entityId(50 * n)}`);
    if (state.value !== 1) throw new Error(`${entityId(50 * n)} is ${state.value} after one write`);
  });
  figure(`The survivor's live heap after reading ${count / 50} of them, MB`, region.next().liveHeap());
  await ledger.verify(region);
}

/** Calls `task` at a constant rate, and returns the CPU microseconds per second of each worker and of PostgreSQL. */
async function cpuAtRate(region, task) {
  const processes = [...region.workers, region.servers[0]];
  const [began, before] = [performance.now(), processes.map((each) => each.cpu())];
  await inParallel(sizes.rate * sizes.seconds, 32, async (i) => {
    await pause(Math.max(0, began + (1000 * i) / sizes.rate - performance.now()));
    await task(i);
  });
  const used = processes.map((each, i) => (each.cpu() - before[i]) / sizes.seconds);
  if (since(began) > 1.1 * sizes.seconds)
    row(`The rate was not reached: the next figure took ${since(began).toFixed(0)} s`);
  return { workers: used.slice(0, -1), postgresql: used.at(-1) };
}

const ROUTES = {
  client: { title: 'the Java client', limit: 35 },
  balancer: { title: 'a load balancer', limit: 50 },
};

/** The orders of the requests; see ClientLoad.java. Shares compare the same order. */
const ORDERS = ['mixed', 'grouped'];

/** Returns the CPU milliseconds per second of each worker, of their compilers and of PostgreSQL during `load`. */
async function cpuDuring(region, load) {
  const calls = () => total(region, 'converge_region_calls_total');
  const read = () => [
    sum(region.workers.map((worker) => worker.compilerCpu())),
    region.servers[0].cpu(),
    ...region.workers.map((worker) => worker.cpu()),
  ];
  const callsBefore = await calls();
  const [began, before] = [performance.now(), read()];
  await load();
  const seconds = since(began);
  const [compilers, postgresql, ...workers] = read().map((micros, i) => (micros - before[i]) / seconds / 1000);
  return { workers, compilers, postgresql, seconds, calls: ((await calls()) - callsBefore) / seconds };
}

/** Prints a row of `compareCpu`. Shares compare the CPU time for the same requests, however long they took. */
function printCpu(title, own, lone, limit) {
  const rate = (own.requests ?? 0) / own.seconds;
  const shares = lone ? own.workers.map((each) => percent(each * own.seconds, lone.workers[0] * lone.seconds)) : [];
  const target = limit ? `at most ${limit}${Math.max(...shares) > limit ? ' (missed)' : ''}` : '';
  const others = [own.compilers, own.postgresql, own.calls].map(Math.round);
  row(title, Math.round(rate), own.workers.map(Math.round).join(', '), ...others, shares.join(', '), target);
}

/** Fills regions of these sizes one after the other, and compares their CPU time with that of the first. */
async function compareCpu(counts, prepare) {
  const lone = { mixed: [], grouped: [] };
  const columns = ['Requests/s', 'CPU ms/s of each', 'Of all JIT compilers', 'Of PostgreSQL', 'Calls/s', 'Shares, %'];
  for (const workers of counts) {
    // The total heap is the same, so that one worker can hold everything.
    const heapMb = (4 * HEAP_MB) / workers;
    const region = await startRegion(workers, heapMb);
    await prepare(region, heapMb);
    const client = new JavaClient(region, sizes);
    const routes = workers === 1 ? ['client'] : Object.keys(ROUTES);
    for (const route of routes.toReversed())
      await client.send(route, Math.ceil((workers * sizes.warmUp) / routes.length));
    const measure = async (route, rate, order) => {
      const requests = rate * sizes.seconds;
      return { requests, ...(await cpuDuring(region, () => client.send(route, requests, rate, order))) };
    };
    header(`Workers: ${workers}`, ...columns, 'Target');
    for (const run of range(sizes.runs)) {
      for (const order of ORDERS) {
        for (const route of routes) {
          const own = await measure(route, sizes.rate, order);
          const { title, limit } = ROUTES[route];
          lone[order][run] ??= own;
          printCpu(`Run ${run + 1}, ${title}, ${order}`, own, lone[order][run], workers === 4 && limit);
        }
      }
      if (workers === 1) {
        // A control: even without other workers, a quarter of the requests takes more than a quarter of the time.
        const quarter = await measure('client', Math.round(sizes.rate / 4), 'mixed');
        printCpu(`Run ${run + 1}, a quarter of the requests`, quarter, lone.mixed[run]);
      }
    }
    printCpu('Without requests', await cpuDuring(region, () => pause(1000 * sizes.seconds)));
    await client.verify();
    await stop(region);
  }
}

async function shares() {
  let lone;
  await compareCpu([1, 2, 4], async (region, heapMb) => {
    const empty = region.workers.map((worker) => worker.liveHeap());
    await fill(region);
    header(`Workers: ${region.workers.length}`, 'Measured', 'Target');
    await printFit(region, heapMb);
    const heaps = region.workers.map((worker, i) => worker.liveHeap() - empty[i]);
    await checkSample(region);
    lone ??= heaps[0];
    const largest = percent(Math.max(...heaps), lone);
    figure('Live data of each, MB', heaps.join(', '));
    figure(
      "Largest share of a lone worker's, %",
      largest,
      ...(heaps.length === 4 ? ['at most 35', largest <= 35] : []),
    );
  });
}

/** Measures only the CPU shares of four workers. It takes less time, above all with fewer `entities` and `keys`. */
const cpu = () => compareCpu([1, 4], fill);

async function hop() {
  header('CPU µs per request, above idle', 'Host', 'Other worker', 'PostgreSQL');
  const region = await startRegion(2, HEAP_MB);
  const [host, other] = region.workers;
  const ids = (await region.partitionsOf(host)).flatMap((partition) => idsIn(partition, 'h', 100));
  const ledger = new Ledger();
  const write = (first) => (i) => ledger.write(region, ids[i % ids.length], { first });
  const read = (worker) => (i) => ledger.read(region, ids[i % ids.length], { worker, timeout: 30_000 });
  const cases = Object.entries({
    'Write at the host': write(host),
    'Write through the other worker': write(other),
    'Read at the host': read(host),
    'Read through the other worker': read(other),
  });
  for (const [, task] of cases) await cpuAtRate(region, task); // warm-up
  const cells = ({ workers, postgresql }) => [...workers, postgresql];
  const idle = cells(await cpuAtRate(region, () => {}));
  for (const [title, task] of cases) {
    const busy = cells(await cpuAtRate(region, task));
    row(title, ...busy.map((micros, i) => Math.round((micros - idle[i]) / sizes.rate)));
  }
  row('Idle, µs per second', ...idle.map(Math.round));
  header('Checks', 'Measured', 'Target');
  figure('Failed requests', ledger.failedAttempts, 0, ledger.failedAttempts === 0);
  await ledger.verify(region);
}

await runParts({ shares, cpu, capacity, overflow, hop }, sizes);
