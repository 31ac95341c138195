// The CPU time of a command to a custom entity type, by the kind of its state, beside another commit. The two embedded
// nodes take turns, and the table has the medians.
//
//   node benchmarks/releases/state-cost.mjs [COMMIT [ROUNDS]]    2e80fa0c (0.5.0) and 15 by default
//
// BASELINE names the launcher of an existing checkout, which saves building the commit.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { checkOut, launcher, run } from '../documents/servers.mjs';
import { median } from '../statistics.mjs';

const commit = process.argv[2] ?? '2e80fa0c';
const rounds = Number(process.argv[3] ?? 15);
/** For each type of StateCost.java: the commands of one turn, and the turns that only warm up. */
const MEASURES = {
  small: [20_000, 15],
  large: [20_000, 3],
  mutable: [4_000, 3],
  opaque: [4_000, 3],
  rebuilt: [50, 3],
};

/** @param {string} command @param {number} index */
function start(command, index) {
  const data = mkdtempSync(join(tmpdir(), 'state-cost-'));
  const classPath = execFileSync(command, ['classpath'], { encoding: 'utf8' }).trim();
  const program = [join(import.meta.dirname, 'StateCost.java'), data, `${9581 + 2 * index}`];
  const java = spawn('java', ['-Xms1g', '-XX:+UseSerialGC', '-cp', classPath, ...program], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(java, 'exit').then(() => rmSync(data, { recursive: true }));
  const lines = createInterface(java.stdout)[Symbol.asyncIterator]();
  /** @param {string} request */
  const turn = async (request) => {
    java.stdin.write(`${request}\n`);
    for (;;) {
      const { value, done } = await lines.next();
      if (done) throw new Error(`The node of ${command} has exited.`);
      if (value.startsWith('cost ')) return Number(value.slice(5));
    }
  };
  return { turn, input: java.stdin, ended };
}

await run(async () => {
  const sides = [launcher, checkOut(commit)].map(start);
  console.log(`| CPU µs per command | This checkout | ${commit} | Ratio |\n| --- | --- | --- | --- |`);
  for (const [type, [commands, warmUp]] of Object.entries(MEASURES)) {
    const costs = [[], []];
    for (let round = 0; round < warmUp + rounds; round++) {
      for (const side of round % 2 ? [1, 0] : [0, 1]) costs[side].push(await sides[side].turn(`${type} ${commands}`));
    }
    const [ours, theirs] = costs.map((it) => median(it.slice(warmUp)));
    console.log(`| ${type} | ${ours.toFixed(1)} | ${theirs.toFixed(1)} | ${(ours / theirs).toFixed(2)} |`);
  }
  for (const side of sides) side.input.end();
  await Promise.all(sides.map((side) => side.ended));
});
