// Live sync for a fleet: devices in teams of five write at a fixed total rate, and each write has to show on the four
// teammates' devices. Finds the highest rate with a p99 under 250 ms. The sides run one after the other, because
// even an idle fleet uses much of a small machine. Linux only.
//
//   node benchmarks/devices/live-sync.mjs [OPTION=VALUE...]
//
//   sides=checkout,release   also hocuspocus, which belongs beside nodes=1
//   release=2e80fa0c         BASELINE names the launcher of an existing checkout, which saves building it
//   devices=5000 nodes=3
//   rules=on                 a user for each device, whose documents inherit their readers from a parent
//   push=on                  the capability of that name
//   warmup=150 seconds=20    the latter for each rate
//   rates=search             or a list, such as 2000,500
//   overload=on              then offers three times the highest rate that was shown
//   restart=on               ends with killing a node of the checkout while devices write
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { checkOut, cpu, launcher, run, stopAll } from '../documents/servers.mjs';
import { percentile } from '../statistics.mjs';
import { Fleet } from './live-fleet.mjs';
import { startFleetNodes } from './live-nodes.mjs';

const options = {
  sides: 'checkout,release',
  release: '2e80fa0c',
  devices: 5000,
  nodes: 3,
  rules: 'on',
  push: 'on',
  warmup: 150,
  seconds: 20,
  rates: 'search',
  overload: 'on',
  restart: 'on',
};
for (const [name, value] of process.argv.slice(2).map((option) => option.split('='))) {
  if (!(name in options && value)) throw new Error(`cannot use '${name}'; the options are ${Object.keys(options)}`);
  options[name] = typeof options[name] === 'number' ? Number(value) : value;
}
const P99 = 250;
const LOWEST_RATE = 10;
const IDLE_SECONDS = 25;
/** Each starts its servers, and returns their `pids()`, how to `open` a device, and possibly a `restart()`. */
const SIDES = {
  checkout: () => startFleetNodes(launcher, options),
  release: () => startFleetNodes(checkOut(options.release), options),
  hocuspocus: async () => (await import('./hocuspocus/side.mjs')).startHocuspocus(),
};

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
async function measure(fleet, side, load) {
  const pids = side.pids();
  const total = (of) => pids.reduce((sum, pid) => sum + of(pid), 0);
  const times = () => [total(cpu), total(compilers), cpu(process.pid), ...(side.collected?.() ?? [0, 0])];
  const [before, written, began] = [times(), fleet.counts.written, performance.now()];
  await load();
  if (!(await fleet.reaches('shown', fleet.counts.written))) fleet.problem('writes did not reach their teams');
  const writes = fleet.counts.written - written;
  const [nodes, jit, devices, allocated, promoted] = times().map((time, i) => (time - before[i]) / writes);
  const sorted = Float64Array.from(fleet.latencies).sort();
  const [p50, p99] = [0.5, 0.99].map((share) => percentile(sorted, share));
  return { rate: (writes * 1000) / (performance.now() - began), p50, p99, nodes, jit, devices, allocated, promoted };
}

async function idleCores(pids) {
  const used = () => pids.reduce((sum, pid) => sum + cpu(pid) - compilers(pid), 0);
  const before = used();
  await pause(IDLE_SECONDS * 1000);
  return (used() - before) / IDLE_SECONDS / 1e6;
}

const cells = ({ rate, p50, p99, nodes, jit, devices, allocated, promoted }) =>
  [rate, p50, p99, nodes, jit, devices, allocated, promoted].map((figure) => Math.round(figure)).join(' | ');

/** Returns the highest rate that `isMet`, to within 10%; 0 if there is none. */
async function search(first, isMet) {
  let [met, missed] = [0, Infinity];
  for (let rate = Math.max(LOWEST_RATE, first); missed > 1.1 * met && rate >= LOWEST_RATE;) {
    if (await isMet(rate)) met = rate;
    else missed = rate;
    rate = Math.round(missed === Infinity ? 1.5 * met : (met + missed) / 2);
  }
  return met;
}

/** Returns the seconds from a killed node's return until all devices are online and have all writes. */
async function restart(fleet, side, rate) {
  fleet.isRestarting = true;
  await fleet.write(rate, 2);
  const writing = fleet.write(rate, 5);
  await side.restart();
  const began = performance.now();
  await writing;
  const isCurrent =
    (await fleet.reaches('online', options.devices)) && (await fleet.reaches('shown', fleet.counts.written));
  if (!isCurrent) fleet.problem('devices were not current after the restart');
  return (performance.now() - began) / 1000;
}

async function measureSide(name) {
  const side = await SIDES[name]();
  const pids = side.pids();
  const [empty, fleet, began] = [side.isJvm && liveHeap(pids[0]), new Fleet(), Date.now()];
  await fleet.connect(options.devices, side.open);
  console.error(
    `${name}: ${options.devices} devices online after ${Date.now() - began} ms, at processes ${pids.join(' ')}`,
  );
  if (side.isJvm) {
    const kibibytes = (liveHeap(pids[0]) - empty) / (options.devices / options.nodes) / 1024;
    console.error(`${name}: ${kibibytes.toFixed(1)} KiB of heap for each idle device, with its documents`);
  }
  let warm = { rate: 200 };
  for (let left = options.warmup; left > 0; left -= 10) {
    // Without a backlog, since writes that pile up are sent and delivered together, by other code.
    warm = await measure(fleet, side, () => fleet.write(5000, Math.min(10, left), options.devices / 25));
    console.error(`${name} | warm-up | ${cells(warm)}`);
  }
  const shown = [warm.rate];
  async function isMet(rate) {
    const figures = await measure(fleet, side, () => fleet.write(rate, options.seconds));
    console.log(`| ${name} | ${rate} | ${cells(figures)} |`);
    shown.push(figures.rate);
    return figures.p99 < P99 && fleet.counts.shown === fleet.counts.written;
  }
  let best = 0;
  if (options.rates === 'search') best = await search(Math.round(warm.rate / 2), isMet);
  else for (const rate of options.rates.split(',').map(Number)) if (await isMet(rate)) best = Math.max(best, rate);
  const lines = [
    `${best} writes/s with a p99 under ${P99} ms`,
    `${(await idleCores(pids)).toFixed(2)} cores when idle`,
  ];
  if (options.overload === 'on' && side.isJvm) {
    const peak = Math.max(...shown);
    await isMet(Math.round(3 * peak));
    lines.push(`${(shown.at(-1) / peak).toFixed(2)} of the peak under overload`);
  }
  if (options.restart === 'on' && name === 'checkout') {
    const seconds = await restart(fleet, side, Math.max(LOWEST_RATE, best / 2));
    lines.push(`all devices current ${seconds.toFixed(1)} s after a killed node was ready again`);
  }
  if (!(await fleet.reaches('safe', fleet.counts.written))) fleet.problem('writes were not confirmed');
  for (const [what, count] of [...fleet.interruptions, ...fleet.problems]) lines.push(`${count} times: ${what}`);
  for (const device of fleet.devices) device.close();
  await stopAll();
  console.error(`${name}: ${lines.join('; ')}`);
  return { hasFailed: fleet.problems.size > 0 };
}

await run(async () => {
  const names = options.sides.split(',');
  if (!names.every((name) => name in SIDES)) throw new Error(`the sides are ${Object.keys(SIDES)}`);
  const costs = 'Servers, µs per write | Of that, JIT | Devices, µs | Bytes allocated | Promoted';
  console.log(`| Side | Offered/s | Shown/s | p50 ms | p99 ms | ${costs} |\n${'| --- '.repeat(10)}|`);
  const results = [];
  for (const name of names) results.push(await measureSide(name));
  if (results.some((it) => it.hasFailed)) throw new Error('Devices had problems');
});
