// @ts-check
// Compares this checkout with the last release and etcd, with three nodes each. Needs Linux, wrk and etcd.
//
//   node benchmarks/compare/compare.mjs [NAME=VALUE...]
//
// sides=checkout,release,etcd   The first is compared with the others. A side can also be the path of a launcher, and be
//                               followed by JVM options: "checkout -Xshare:auto" runs without the cache.
// rows=counters,majority-32,majority-256,baskets   Or all, or others of workloads.mjs.
// compiler=full                 That of `converge local`; with "default", it chooses.
// first=0                       The seconds for which a new cluster of each side runs the first row, in steps of 15.
// warm=180 turns=5 seconds=3    The seconds of each side's warm-up, and the number and length of its turns in each row.
import { run, stopAll } from '../documents/servers.mjs';
import { hasLost, median, ratios } from '../statistics.mjs';
import { launcherOf } from './packages.mjs';
import { Side } from './side.mjs';
import { WORKLOADS } from './workloads.mjs';

/** @typedef {import('./side.mjs').Turn} Turn */

const STEP_SECONDS = 15;
const WARM_TURN_SECONDS = 5;
const ETCD_WARM_SECONDS = 1;

const DEFAULTS = {
  sides: 'checkout,release,etcd',
  rows: 'counters,majority-32,majority-256,baskets',
  compiler: 'full',
  first: '0',
  warm: '180',
  turns: '5',
  seconds: '3',
};
const ROWS = ['baskets', ...Object.keys(WORKLOADS)];
const options = { ...DEFAULTS, ...Object.fromEntries(process.argv.slice(2).map((it) => it.split(/=(.*)/, 2))) };
/** @type {string[]} */
const names = options.sides.split(',');
const rows = options.rows === 'all' ? ROWS : options.rows.split(',');

/** @param {string} kind @param {string[]} given @param {string[]} known */
function check(kind, given, known) {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown) throw new Error(`There is no ${kind} '${unknown}'. Use one of ${known.join(', ')}.`);
}

/** @param {unknown[]} cells */
const print = (cells) => console.log(`| ${cells.join(' | ')} |`);

/** @param {string[]} titles */
function heading(titles) {
  console.log();
  print(titles);
  print(titles.map(() => '---'));
}

/** @param {number} value */
const shown = (value) => (Number.isNaN(value) ? '' : value.toFixed(value < 10 ? 1 : 0));

/** @param {number[]} sorted */
const withSpread = (sorted) => `${median(sorted).toFixed(2)} (${sorted[0].toFixed(2)}-${sorted.at(-1)?.toFixed(2)})`;

/** @param {string} name */
function start(name) {
  if (name === 'etcd') return Side.etcd(launcherOf(names[0].split(' ')[0]));
  const [source, ...javaOptions] = name.split(' ');
  return Side.converge(
    launcherOf(source),
    javaOptions,
    options.compiler === 'default' ? [] : ['--compiler', options.compiler],
  );
}

/** Runs one new cluster at a time, and loads it from the moment that it is ready. @param {string} row */
async function measureStarts(row) {
  const ages = Array.from({ length: Number(options.first) / STEP_SECONDS }, (_, i) => (i + 1) * STEP_SECONDS);
  heading([`${row}, requests/s after a start`, ...ages.map((age) => `until ${age} s`)]);
  for (const name of names) {
    const side = await start(name);
    const rates = [];
    for (const _ of side.has(row) ? ages : []) rates.push((await side.load(row, STEP_SECONDS)).rate);
    print([name, ...rates.map(shown)]);
    side.client.kill();
    await stopAll();
  }
}

/** In turns, because an idle node gives up its entities and its heap. @param {Side[]} sides */
async function warmUp(sides) {
  for (let turn = 0; turn < Number(options.warm) / WARM_TURN_SECONDS; turn++) {
    const row = rows[turn % rows.length];
    for (const side of sides.filter((it) => it.has(row))) {
      // Only its Java client needs more than one turn.
      const isEtcd = side.kind === 'etcd';
      if (!isEtcd || turn < rows.length || row === 'baskets') {
        // A cold node may shed load.
        await side.load(row, isEtcd ? ETCD_WARM_SECONDS : WARM_TURN_SECONDS).catch(console.error);
      }
    }
  }
}

/** Returns each side's turns. The order alternates, so that a drift in speed favors none. @param {Side[]} sides @param {string} row */
async function measure(sides, row) {
  const turns = new Map(sides.map((side) => [side, /** @type {Turn[]} */ ([])]));
  const failed = new Set();
  for (let round = 0; round < Number(options.turns); round++) {
    for (const side of round % 2 ? sides.toReversed() : sides) {
      if (!side.has(row) || failed.has(side)) continue;
      try {
        turns.get(side)?.push(await side.turn(row, Number(options.seconds)));
      } catch (error) {
        console.error(`The side ${names[sides.indexOf(side)]} is left out of this row.`, error);
        failed.add(side);
        process.exitCode = 1;
      }
    }
  }
  return sides.map((side) => (failed.has(side) ? [] : (turns.get(side) ?? [])));
}

async function measureWarm() {
  const sides = [];
  for (const name of names) sides.push(await start(name));
  await warmUp(sides);
  const figures = /** @type {const} */ (['rate', 'p99', 'cpu', 'client', 'bytes', 'switches']);
  const ofFirst = ['Rate of the first side', 'Its CPU time'];
  heading(['Row', 'Side', 'Requests/s', 'p99, ms', 'CPU µs', 'Client µs', 'Bytes written', 'Switches', ...ofFirst]);
  const losses = [];
  for (const row of rows) {
    const all = await measure(sides, row);
    for (const [i, turns] of all.entries()) {
      if (turns.length === 0) {
        if (sides[i].has(row)) losses.push(`${row} is not compared, because ${names[i]} has failed in it.`);
        continue;
      }
      const [rate, cpu] = [ratios(all[0], turns, 'rate'), ratios(all[0], turns, 'cpu')];
      const medians = figures.map((figure) => shown(median(turns.map((turn) => turn[figure]))));
      print([
        row,
        names[i],
        ...medians,
        ...[rate, cpu].map((it) => (i === 0 || it.length === 0 ? '' : withSpread(it))),
      ]);
      if (names[i] !== 'etcd' && rate.length > 0 && hasLost(rate))
        losses.push(`${row} has ${withSpread(rate)} of its rate in ${names[i]}.`);
    }
  }
  const hasBaseline = names.slice(1).some((name) => name !== 'etcd');
  if (hasBaseline) console.log(`\n${losses.join('\n') || 'No row has lost more than its spread explains.'}`);
}

await run(async () => {
  check('option', Object.keys(options), Object.keys(DEFAULTS));
  check('row', rows, ROWS);
  if (Number(options.first) > 0) await measureStarts(rows[0]);
  if (Number(options.turns) > 0) await measureWarm();
});
