// The CPU time of writes on a node of this checkout, beside that of another commit. The two nodes take turns, and the
// table has the medians. Linux only.
//
//   node benchmarks/releases/write-cost.mjs [COMMIT [ROUNDS]]    bf356546 (release 3) and 15 by default
//
// BASELINE names the launcher of an existing checkout, which saves building the commit.
import { checkOut, launcher, request, run, stopAll } from '../documents/servers.mjs';
import { writeConverge } from '../documents/workload.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { median } from '../statistics.mjs';
import { turn } from './turn.mjs';

const commit = process.argv[2] ?? 'bf356546';
const rounds = Number(process.argv[3] ?? 15);
const WARM_UP_ROUNDS = 10;
const ENTITIES = 1000;
const BATCH = 500;

/** For each measure: the writes of one turn, the concurrent callers, the writes of one request, and the request. */
const MEASURES = {
  'Command over HTTP': {
    writes: 15_000,
    callers: 32,
    each: 1,
    send: (node, n) => request('POST', `${node.url}/v1/entities/counter/c${n % ENTITIES}`, '{"command": "increment"}'),
  },
  'New document in a bulk write': {
    writes: 15_000,
    callers: 2,
    each: BATCH,
    send: (node, first) =>
      writeConverge(
        node,
        Array.from({ length: BATCH }, (_, i) => first + i),
      ),
  },
};

await run(async () => {
  const commands = [launcher, checkOut(commit)];
  console.log(`| CPU µs per write | This checkout | ${commit} | Ratio |\n| --- | --- | --- | --- |`);
  for (const [name, measure] of Object.entries(MEASURES)) {
    const sides = [];
    for (const command of commands) {
      const [node] = await startNodes({
        partitions: 1,
        command,
        documents: { note: { resolver: 'last-writer-wins' } },
      });
      sides.push({ node, costs: [] });
    }
    for (let round = 0; round < WARM_UP_ROUNDS + rounds; round++) {
      // The order alternates, because a node's background work can run into the other's turn.
      for (const side of round % 2 ? sides.toReversed() : sides) side.costs.push(await turn(side.node, measure, round));
    }
    const [ours, theirs] = sides.map((side) => median(side.costs.slice(WARM_UP_ROUNDS)));
    console.log(`| ${name} | ${ours.toFixed(0)} | ${theirs.toFixed(0)} | ${(ours / theirs).toFixed(2)} |`);
    await stopAll();
  }
});
