// Live sync for a fleet: devices in teams of five write at a fixed total rate, and each write has to show on the four
// teammates' devices. Measures `converge local` of this checkout, and then that of release 3. Linux only.
//
//   node benchmarks/devices/live-sync.mjs [devices=5000] [rates=2000,500] [warmup=150] [seconds=20] [nodes=3] [release=COMMIT|none]
//
// BASELINE names the launcher of an existing checkout, which saves building the release.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { checkOut, childrenOf, cpu, folder, freePorts, launcher, run, start, stopAll } from '../documents/servers.mjs';
import { percentile } from '../statistics.mjs';
import { LiveDevice } from './live-device.mjs';

const defaults = { devices: 5000, rates: '2000,500', warmup: 150, seconds: 20, nodes: 3, release: 'bf356546' };
const options = { ...defaults, ...Object.fromEntries(process.argv.slice(2).map((option) => option.split('='))) };
const [DEVICES, WARM_UP, SECONDS, NODES] = [options.devices, options.warmup, options.seconds, options.nodes].map(
  Number,
);
const RATES = options.rates.split(',').map(Number);
const TEAM = 5;
const CONNECTING_AT_ONCE = 200;
/** A wait ends after this many milliseconds without progress. */
const PATIENCE = 30_000;

class Fleet {
  devices = [];
  problems = new Map();
  counts = { online: 0, written: 0, shown: 0, safe: 0 };
  /** The milliseconds until the last teammate had a write, for those that were due in the current period. */
  latencies = [];
  since = 0;

  online() {
    this.counts.online++;
  }

  safe(count) {
    this.counts.safe += count;
  }

  shown(due) {
    this.counts.shown++;
    if (due >= this.since) this.latencies.push(performance.now() - due);
  }

  problem(what) {
    this.problems.set(what, (this.problems.get(what) ?? 0) + 1);
  }

  /** Waits until a count has reached a value; returns false if it stops growing. */
  async reaches(count, value) {
    let [last, deadline] = [-1, 0];
    while (this.counts[count] < value) {
      if (this.counts[count] > last) [last, deadline] = [this.counts[count], Date.now() + PATIENCE];
      if (Date.now() > deadline) return false;
      await pause(5);
    }
    return true;
  }

  /** Spreads each team over the nodes. */
  async connect(port) {
    while (this.devices.length < DEVICES && (await this.reaches('online', this.devices.length - CONNECTING_AT_ONCE))) {
      const team = { name: `team-${this.devices.length / TEAM}`, size: TEAM, devices: [] };
      for (let i = 0; i < TEAM; i++) {
        team.devices.push(new LiveDevice(port + ((this.devices.length + i) % NODES), team, i, this));
      }
      this.devices.push(...team.devices);
    }
    if (!(await this.reaches('online', DEVICES))) throw new Error(`Only ${this.counts.online} devices came online`);
  }

  /** Lets random devices write. With a `backlog`, it skips the writes that would exceed that many unshown ones. */
  async write(rate, seconds, backlog = Infinity) {
    const began = performance.now();
    [this.since, this.latencies] = [began, []];
    for (let n = 0; n < rate * seconds; await pause(1)) {
      for (const now = performance.now(); n < rate * seconds && began + (n * 1000) / rate <= now; n++) {
        if (this.counts.written - this.counts.shown >= backlog) continue;
        this.counts.written++;
        this.devices[Math.floor(Math.random() * this.devices.length)].write(began + (n * 1000) / rate);
      }
    }
  }
}

/** Returns the microseconds that the JIT compilers of a process have used. */
function compilers(pid) {
  let nanos = 0;
  for (const thread of fs.readdirSync(`/proc/${pid}/task`)) {
    try {
      const read = (file) => fs.readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8');
      nanos += read('comm').includes('CompilerThre') ? Number.parseInt(read('schedstat'), 10) : 0;
    } catch {
      // The thread has ended.
    }
  }
  return nanos / 1000;
}

/** Returns the bytes of a JVM's live objects. */
function liveHeap(pid) {
  const histogram = execFileSync('jcmd', [String(pid), 'GC.class_histogram'], { encoding: 'utf8', maxBuffer: 1 << 26 });
  return Number(/^Total\s+\d+\s+(\d+)/m.exec(histogram)[1]);
}

/** Runs `load`, waits for its writes to show, and returns the figures. */
async function measure(fleet, pids, load) {
  const total = (of) => pids.reduce((sum, pid) => sum + of(pid), 0);
  const times = () => [total(cpu), total(compilers), cpu(process.pid)];
  const [before, written, began] = [times(), fleet.counts.written, performance.now()];
  await load();
  if (!(await fleet.reaches('shown', fleet.counts.written))) fleet.problem('writes did not reach their teams');
  const writes = fleet.counts.written - written;
  const [nodes, jit, devices] = times().map((time, i) => (time - before[i]) / writes);
  const sorted = Float64Array.from(fleet.latencies).sort();
  const [p50, p99] = [0.5, 0.99].map((share) => percentile(sorted, share));
  return { rate: (writes * 1000) / (performance.now() - began), p50, p99, nodes, jit, devices };
}

const cells = ({ rate, p50, p99, nodes, jit, devices }) =>
  [rate, p50, p99, nodes, jit, devices].map((figure) => Math.round(figure)).join(' | ');

async function measureSide(name, command) {
  const port = await freePorts(2 * NODES);
  const where = ['--data', path.join(folder, name), '--http-port', port, '--remote-port', port + NODES];
  const isUp = async () => fs.readFileSync(path.join(folder, `${name}.log`), 'utf8').includes('The cluster is up');
  const supervisor = await start(name, command, ['local', '--nodes', NODES, ...where], {}, isUp);
  const pids = childrenOf(supervisor.pid);
  const [empty, fleet, began] = [liveHeap(pids[0]), new Fleet(), Date.now()];
  await fleet.connect(port);
  console.error(`${name}: ${DEVICES} devices online after ${Date.now() - began} ms, at processes ${pids.join(' ')}`);
  const kibibytes = (liveHeap(pids[0]) - empty) / (DEVICES / NODES) / 1024;
  console.error(`${name}: ${kibibytes.toFixed(1)} KiB of heap for each idle device`);
  for (let left = WARM_UP; left > 0; left -= 10) {
    // Without a backlog, since writes that pile up are sent and delivered together, by other code.
    const figures = await measure(fleet, pids, () => fleet.write(RATES[0], Math.min(10, left), DEVICES / 10));
    console.error(`${name} | warm-up | ${cells(figures)}`);
  }
  const results = [];
  for (const rate of RATES) {
    results.push(await measure(fleet, pids, () => fleet.write(rate, SECONDS)));
    console.log(`| ${name} | ${rate} | ${cells(results.at(-1))} |`);
  }
  if (!(await fleet.reaches('safe', fleet.counts.written))) fleet.problem('writes were not confirmed as safe');
  for (const [what, count] of fleet.problems) console.log(`${name}: ${count} times: ${what}`);
  for (const device of fleet.devices) device.close();
  await stopAll();
  return { results, hasFailed: fleet.problems.size > 0 };
}

await run(async () => {
  const baseline = options.release === 'none' ? null : checkOut(options.release);
  console.log('| Nodes | Offered/s | Shown/s | p50 ms | p99 ms | Nodes, µs per write | Of that, JIT | Devices, µs |');
  console.log('| --- | --- | --- | --- | --- | --- | --- | --- |');
  const ours = await measureSide('checkout', launcher);
  if (ours.hasFailed) throw new Error('Devices had problems');
  if (baseline) {
    const { results } = await measureSide('release', baseline);
    for (const [i, rate] of RATES.entries()) {
      const ratio = ours.results[i].nodes / results[i].nodes;
      console.log(`At ${rate} writes/s, the nodes use ${ratio.toFixed(2)} of the release's CPU time per write.`);
    }
  }
});
