// Replication between two regions: after a network partition, after a move, and its traffic.
//
//   node benchmarks/regions/link.mjs [outage] [move] [traffic] [seconds=300] [rate=100] [writes=10000]
//   node benchmarks/regions/link.mjs outage seconds=20 rate=20       a short trial
import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { stopAll } from '../documents/servers.mjs';
import {
  dropPackets,
  figure,
  header,
  heal,
  idsIn,
  isRoot,
  json,
  Ledger,
  Load,
  runParts,
  since,
  startRegions,
  sum,
  until,
} from './workers.mjs';

const sizes = { seconds: 300, rate: 100, writes: 10_000 };
const names = ['eu', 'us'];

/** Waits until every region has every write. */
function untilEqual(regions, ledger) {
  const isComplete = async (region) => (await ledger.differences(region)).lost === 0;
  return until('the regions are equal', async () => (await Promise.all(regions.map(isComplete))).every(Boolean));
}

async function outage() {
  header('Two regions of two workers', 'Measured', 'Target');
  if (!isRoot) return figure('Network partition', 'skipped: requires root');
  const regions = await startRegions({ names, workers: 2 });
  const [eu, us] = regions;
  const ledger = new Ledger();
  // Both regions write to the same counters.
  const loads = regions.map((region) => new Load(region, ledger, sizes));
  await Promise.all(loads.map((load) => load.secondsUntilWritable()));
  dropPackets(eu.workers, us.workers);
  const cutAt = performance.now();
  await pause((sizes.seconds * 1000) / 3);
  const [victim] = eu.byAge();
  await victim.end('SIGKILL');
  figure('Writable after a kill during the partition, s', (await loads[0].secondsUntilWritable()).toFixed(1));
  await eu.settle();
  await loads[1].until(() => since(cutAt) >= sizes.seconds);
  await Promise.all(loads.map((load) => load.stop()));
  const missing = (await ledger.differences(us)).lost;
  if (missing === 0) throw new Error('us has all writes of eu, so the packets were not dropped');
  figure('Duration of the partition, s; writes that us lacks', `${since(cutAt).toFixed(0)}; ${missing}`);
  heal();
  const healedAt = performance.now();
  await untilEqual(regions, ledger);
  const seconds = since(healedAt);
  figure('Equal after, s', seconds.toFixed(1), 'at most 60', seconds <= 60);
  for (const region of regions) await ledger.verify(region);
}

/** Returns the seconds from the acknowledgement of a write in one region until the other returns it. */
async function lag(ledger, from, to, id) {
  await ledger.write(from, id, { timeout: 60_000 });
  const began = performance.now();
  await until(
    `${to.name} has ${id}`,
    async () => (await json(`${to.next().url}/v1/entities/counter/${id}`)).state.value > 0,
  );
  return since(began);
}

async function move() {
  header('Replication after partitions move', 'Measured', 'Target');
  const regions = await startRegions({ names, workers: 2 });
  const [eu, us] = regions;
  const ledger = new Ledger();
  for (const leaving of eu.byAge()) {
    const staying = eu.workers.find((worker) => worker !== leaving);
    const resume = async (partition) => {
      const [out, back] = idsIn(partition, `${leaving.name}-`, 2);
      await until(`partition ${partition} has moved`, async () => (await eu.partitionsOf(staying)).includes(partition));
      return Math.max(...(await Promise.all([lag(ledger, eu, us, out), lag(ledger, us, eu, back)])));
    };
    const moving = await eu.partitionsOf(leaving);
    const [, ...lags] = await Promise.all([leaving.end('SIGTERM'), ...moving.map(resume)]);
    const seconds = Math.max(...lags);
    figure(
      `${leaving.name} stops: the longest lag in either direction, s`,
      seconds.toFixed(1),
      'at most 3',
      seconds <= 3,
    );
    await eu.settle();
  }
  for (const region of regions) await ledger.verify(region);
}

/** Returns the bytes so far, in both directions, of each connection to the workers' replication ports. */
function linkBytes(regions) {
  const ports = regions.flatMap((region) => region.workers.map((worker) => `sport = :${worker.remotePort}`));
  const listing = execFileSync('ss', ['-tinHO', 'state', 'established', `( ${ports.join(' or ')} )`], {
    encoding: 'utf8',
  });
  const entry = (line) => [
    line.match(/\S+:\d+\s+\S+:\d+/)[0].replace(/\s+/, ' '),
    sum([...line.matchAll(/bytes_(?:acked|received):(\d+)/g)].map((match) => Number(match[1]))),
  ];
  return new Map(listing.split('\n').filter(Boolean).map(entry));
}

async function bytesPerWrite(workers) {
  // Eight optimizing compilers would leave two cores no time for the load.
  const regions = await startRegions({ names, workers, jit: '-XX:TieredStopAtLevel=1' });
  const ledger = new Ledger();
  const loads = regions.map((region) => new Load(region, ledger, sizes));
  await loads[0].until(() => ledger.acknowledged >= sizes.writes / 5);
  const [first, began, before] = [ledger.acknowledged, performance.now(), linkBytes(regions)];
  // Sampled, so that a connection that closes still counts.
  const latest = new Map();
  while (ledger.acknowledged < first + sizes.writes) {
    const sampledAt = performance.now();
    await loads[0].until(() => since(sampledAt) >= 1);
    for (const [connection, bytes] of linkBytes(regions)) latest.set(connection, bytes - (before.get(connection) ?? 0));
  }
  const writes = ledger.acknowledged - first;
  const result = { bytes: sum([...latest.values()]) / writes, rate: writes / since(began) };
  await Promise.all(loads.map((load) => load.stop()));
  await untilEqual(regions, ledger);
  for (const region of regions) await ledger.verify(region);
  await Promise.all(regions.flatMap((region) => region.workers.map((worker) => worker.end('SIGKILL'))));
  await stopAll();
  return result;
}

async function traffic() {
  header('Traffic between two regions', 'Measured', 'Target');
  let baseline;
  for (const workers of [1, 2, 4]) {
    const { bytes, rate } = await bytesPerWrite(workers);
    baseline ??= bytes;
    const title = `Workers in each: ${workers}. Writes per second; bytes per write; ratio to one worker`;
    figure(
      title,
      `${rate.toFixed(0)}; ${bytes.toFixed(0)}; ${(bytes / baseline).toFixed(2)}`,
      'ratio at most 1.2',
      bytes <= 1.2 * baseline,
    );
  }
}

await runParts({ outage, move, traffic }, sizes);
