// One region under faults. No write may be lost or doubled, and no read may be stale.
//
//   node benchmarks/regions/failover.mjs [faults] [rolling] [pair] [body] [writes=100000] [rate=400]
//   node benchmarks/regions/failover.mjs pair body rate=50       a short trial
import { setTimeout as pause } from 'node:timers/promises';
import { dropPackets, figure, header, heal, isRoot, json, Ledger, Load, runParts, startRegions } from './workers.mjs';

const sizes = { writes: 100_000, rate: 400 };
const MAX_BODY = 1 << 20;

const FAULTS = {
  'kill -9': { begin: (victim) => victim.end('SIGKILL'), end() {} },
  SIGSTOP: { begin: (victim) => victim.child.kill('SIGSTOP'), end: (victim) => victim.child.kill('SIGCONT') },
  'dropped packets': { begin: (victim, others) => dropPackets([victim], others), end: heal, needsRoot: true },
};

/** Keeps sending requests to a failed worker, where they wait until it wakes. Returns a function that ends this. */
function keepCalling(victim, region, ledger, ids) {
  const calls = [];
  const timer = setInterval(() => {
    const id = ids[(calls.length * 7) % ids.length];
    const both = [
      ledger.read(region, id, { worker: victim, timeout: 120_000 }),
      ledger.write(region, id, { first: victim }),
    ];
    calls.push(Promise.allSettled(both));
  }, 100).unref();
  return async () => {
    clearInterval(timer);
    const failed = (await Promise.all(calls)).flat().find((call) => call.status === 'rejected');
    if (failed) throw failed.reason;
  };
}

/** Injects a fault into a worker until the others have taken over, and then restores the region. */
async function survive(title, fault, victim, { region, ledger, load }) {
  const ids = (await region.partitionsOf(victim)).flatMap((partition) => load.ids[partition]);
  victim.isInRotation = false;
  await fault.begin(
    victim,
    region.workers.filter((worker) => worker !== victim),
  );
  const stopCalling = keepCalling(victim, region, ledger, ids);
  const seconds = await load.secondsUntilWritable();
  figure(`${title}: writable after, s`, seconds.toFixed(1), 'at most 20', seconds <= 20);
  // Only a read that begins after writes at the new hosts can expose an outdated state.
  await pause(3000);
  fault.end(victim);
  await pause(1000);
  await stopCalling();
  await region.settle();
  // A worker that has rejoined without exiting is the youngest member too.
  victim.startedAt = performance.now();
}

async function underLoad(options, timeout) {
  const [region] = await startRegions(options);
  const ledger = new Ledger();
  const load = new Load(region, ledger, { rate: sizes.rate, timeout });
  await load.until(() => ledger.acknowledged >= 5 * sizes.rate);
  return { region, ledger, load };
}

async function faults() {
  header('Three workers', 'Measured', 'Target');
  const scene = await underLoad({ workers: 3 });
  const { region, ledger, load } = scene;
  const possible = Object.entries(FAULTS).filter(([, fault]) => isRoot || !fault.needsRoot);
  if (!isRoot) figure('Dropped packets', 'skipped: requires root');
  const start = ledger.acknowledged;
  let injected = 0;
  for (const [name, fault] of possible) {
    for (const [whom, age] of [
      ['the coordinator', 0],
      ['another worker', 1],
    ]) {
      await survive(`${name} at ${whom}`, fault, region.byAge()[age], scene);
      // Spreads the faults evenly over the writes.
      const due = start + (++injected * sizes.writes) / (2 * possible.length);
      await load.until(() => ledger.acknowledged >= due);
    }
  }
  await load.stop();
  await ledger.verify(region);
}

async function rolling() {
  header('Rolling restart of three workers', 'Measured', 'Target');
  const { region, ledger, load } = await underLoad({ workers: 3, settings: 'converge.node.drain-time = 2s' }, 60_000);
  Object.assign(ledger, { failedAttempts: 0, longestWrite: 0 });
  for (const worker of region.byAge()) {
    await worker.end('SIGTERM');
    await region.settle();
  }
  await load.stop();
  figure('Failed requests', ledger.failedAttempts, 0, ledger.failedAttempts === 0);
  figure('Longest write, s', ledger.longestWrite.toFixed(1), 'at most 5', ledger.longestWrite <= 5);
  await ledger.verify(region);
}

async function pair() {
  header('Two workers', 'Measured', 'Target');
  const scene = await underLoad({ workers: 2 });
  const { region, ledger, load } = scene;
  await survive('kill -9 at the younger', FAULTS['kill -9'], region.byAge()[1], scene);
  await survive('kill -9 at the older', FAULTS['kill -9'], region.byAge()[0], scene);
  await load.stop();
  await ledger.verify(region);
}

async function body() {
  header('The largest body', 'Measured', 'Target');
  const [region] = await startRegions({ workers: 2, settings: 'converge.documents.note.resolver = last-writer-wins' });
  const command = (text) => ({ command: 'replace', fields: { text } });
  // A document holds a million characters, so characters of two bytes fill the body.
  const room = MAX_BODY - JSON.stringify(command('')).length;
  for (const [i, writer] of region.workers.entries()) {
    const text = 'éü'[i].repeat(room >> 1) + 'x'.repeat(room & 1);
    await json(`${writer.url}/v1/entities/note/large`, { body: command(text) });
    for (const reader of region.workers) {
      const { state } = await json(`${reader.url}/v1/entities/note/large`);
      if (state.fields.text !== text)
        throw new Error(`${reader.name} returned another document than ${writer.name} received`);
    }
  }
  figure('Bytes written and read intact through both workers', MAX_BODY, MAX_BODY);
}

await runParts({ faults, rolling, pair, body }, sizes);
