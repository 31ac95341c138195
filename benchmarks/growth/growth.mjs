// The cost of one unit of work with N and with 10 N of data, in this checkout and in 0.4.0. Each ratio should be at most
// 2. Every figure has new nodes. A failed request or a wrong result fails its row and, at the end, the run. Linux only.
//
//   node benchmarks/growth/growth.mjs [NAME...] [OPTION=VALUE...]    all rows by default; `list` prints their names
//
//   factor=10          the larger size, as a multiple of N; 1 measures only N
//   scale=1            multiplies N
//   seconds=120        the longest time that one figure is measured for
//   database=sqlite    or postgresql
//   sides=both         or ours, or baseline
//   compiler=c1        or default
//
// BASELINE names the launcher of an existing checkout, which saves building 0.4.0.
import { run, stopAll } from '../documents/servers.mjs';
import { CLUSTER } from './cluster.mjs';
import { DEVICES } from './devices.mjs';
import { HISTORY } from './history.mjs';
import { STATES } from './states.mjs';
import { parseArguments, shown, sidesOf, Trial } from './trial.mjs';

/** Each has its `n`, what that counts (`of`), the `units` of its figures, and `measure(trial, size)`. */
const SCENARIOS = { ...HISTORY, ...STATES, ...DEVICES, ...CLUSTER };
const DEFAULTS = { factor: 10, scale: 1, seconds: 120, compiler: ['c1', 'default'] };

await run(async () => {
  if (process.argv[2] === 'list') {
    for (const [name, { units }] of Object.entries(SCENARIOS)) console.log(`${name.padEnd(18)}${units.join('; ')}`);
    return;
  }
  const { names, options } = parseArguments(SCENARIOS, DEFAULTS);
  // The optimizing compiler would still be at work with N, and finished with 10 N.
  if (options.compiler === 'c1')
    process.env.CONVERGE_JAVA_OPTS = `-XX:TieredStopAtLevel=1 ${process.env.CONVERGE_JAVA_OPTS ?? ''}`;
  const sides = sidesOf(options);
  const heads = [
    'Name',
    'CPU ms for each',
    'N',
    ...sides.flatMap(({ name }) => [`${name}: N`, `${options.factor} N`, 'Ratio']),
  ];
  console.log(`| ${heads.join(' | ')} |\n|${' --- |'.repeat(heads.length)}`);
  const failures = [];
  for (const name of names) {
    const { n, of, units, measure } = SCENARIOS[name];
    const size = Math.ceil(n * options.scale);
    const rows = units.map((unit) => [`\`${name}\``, unit, `${size.toLocaleString('en')} ${of}`]);
    for (const side of sides) {
      const at = async (amount) => {
        const trial = new Trial(side.command, options);
        try {
          return { figures: [await measure(trial, amount)].flat(), mark: trial.isPartial ? '†' : '' };
        } catch (cause) {
          failures.push(new Error(`${name} failed with ${amount} ${of} (${side.name})`, { cause }));
          return { figures: [], mark: '' };
        } finally {
          await trial.close();
          await stopAll();
        }
      };
      const small = await at(size);
      const both = [small, options.factor === 1 ? small : await at(size * options.factor)];
      for (const [i, row] of rows.entries()) {
        row.push(...both.map((it) => shown(it.figures[i]) + it.mark), shown(both[1].figures[i] / both[0].figures[i]));
      }
    }
    for (const row of rows) console.log(`| ${row.join(' | ')} |`);
  }
  console.log(`\n† Only the part that was done within ${options.seconds} s.`);
  if (failures.length) throw new AggregateError(failures, 'some rows have failed');
});
