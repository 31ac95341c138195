// Startup times of this checkout beside those of another commit, in alternating rounds with empty data directories.
// Both are built and started once beforehand. Prints a table of medians.
//
//   node benchmarks/startup/beside-release.mjs [COMMIT [ROUNDS]]    bf356546 (release 3) and 3 by default
//
// BASELINE names the launcher of an existing checkout, which saves building the commit.
import fs from 'node:fs';
import path from 'node:path';
import { checkOut, folder, freePorts, launcher, request, run, start, stopAll } from '../documents/servers.mjs';
import { median } from '../statistics.mjs';

const commit = process.argv[2] ?? 'bf356546';
const rounds = Number(process.argv[3] ?? 3);
const NODES = 3;

/** For each measure: the launcher's arguments, and the request that ends it by succeeding. */
const MEASURES = {
  '`converge local` until all nodes are ready': (data, port) => ({
    args: ['local', '--data', data, '--http-port', port, '--remote-port', port + NODES],
    isUp: async () => {
      for (let i = 0; i < NODES; i++) await request('GET', `http://127.0.0.1:${port + i}/health/ready`);
      return true;
    },
  }),
  '`converge node` until the first write': (data, port) => {
    const config = `${data}.conf`;
    const node = { name: 'node-1', 'data-dir': data };
    fs.writeFileSync(config, JSON.stringify({ converge: { node, http: { port }, remote: { port: port + 1 } } }));
    const url = `http://127.0.0.1:${port}/v1/entities/counter/first`;
    return { args: ['node', '--config', config], isUp: () => request('POST', url, '{"command": "increment"}') };
  },
};

async function seconds(command, measure) {
  const port = await freePorts(3 * NODES);
  const { args, isUp } = measure(path.join(folder, `data-${process.hrtime.bigint()}`), port);
  const began = performance.now();
  await start('converge', command, args, {}, isUp);
  const elapsed = (performance.now() - began) / 1000;
  await stopAll();
  return elapsed;
}

await run(async () => {
  const sides = [launcher, checkOut(commit)];
  console.log(`| Seconds | This checkout | ${commit} | Ratio |\n| --- | --- | --- | --- |`);
  for (const [name, measure] of Object.entries(MEASURES)) {
    const times = sides.map(() => []);
    for (let round = 0; round <= rounds; round++) {
      for (const [side, command] of sides.entries()) times[side].push(await seconds(command, measure));
    }
    const [ours, theirs] = times.map((all) => median(all.slice(1)));
    console.log(`| ${name} | ${ours.toFixed(1)} | ${theirs.toFixed(1)} | ${(ours / theirs).toFixed(2)} |`);
  }
});
