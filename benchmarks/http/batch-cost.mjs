// The CPU time of ten commands on one node: as single requests, as one request of independent commands, and as an
// all-or-nothing batch. The three take turns, and the table has the medians. Linux only.
//
//   node benchmarks/http/batch-cost.mjs [ROUNDS]    9 by default
import { request, run } from '../documents/servers.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { turn } from '../releases/turn.mjs';
import { median } from '../statistics.mjs';

const rounds = Number(process.argv[2] ?? 9);
const WARM_UP_ROUNDS = 6;
const ENTITIES = 1000;
const PARTS = 10;
const body = { command: 'increment' };

const idOf = (n) => `c${n % ENTITIES}`;
const commands = (first, more) =>
  JSON.stringify({ commands: Array.from({ length: PARTS }, (_, i) => ({ ...more, id: idOf(first + i), body })) });

const WAYS = {
  'Ten single commands': {
    each: 1,
    send: (node, n) => request('POST', `${node.url}/v1/entities/counter/${idOf(n)}`, JSON.stringify(body)),
  },
  'Ten independent commands in one request': {
    each: PARTS,
    send: (node, n) => request('POST', `${node.url}/v1/entities/counter`, commands(n, {})),
  },
  'A batch of ten': {
    each: PARTS,
    send: (node, n) => request('POST', `${node.url}/v1/batch`, commands(n, { type: 'counter' })),
  },
};

await run(async () => {
  const [node] = await startNodes({ partitions: 1 });
  const ways = Object.entries(WAYS).map(([name, way]) => ({ name, way, costs: [] }));
  for (let round = 0; round < WARM_UP_ROUNDS + rounds; round++) {
    // The order alternates, because the background work of one turn can run into the next.
    for (const { way, costs } of round % 2 ? ways.toReversed() : ways) {
      costs.push(PARTS * (await turn(node, { ...way, writes: 15_000, callers: 32 }, round)));
    }
  }
  const medians = ways.map(({ costs }) => median(costs.slice(WARM_UP_ROUNDS)));
  console.log('| Request | CPU µs | Ratio |\n| --- | --- | --- |');
  ways.forEach(({ name }, i) => {
    console.log(`| ${name} | ${medians[i].toFixed(0)} | ${(medians[i] / medians[0]).toFixed(2)} |`);
  });
});
