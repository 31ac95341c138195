// Startup times of this checkout beside those of another commit, in alternating rounds. Both are built beforehand, and a
// first round creates the data on which the others start. Prints a table of medians.
//
//   node benchmarks/startup/beside-release.mjs [COMMIT [ROUNDS [PATTERN]]]    2e80fa0c (release 0.5.0), 3 and all rows
//
// BASELINE names the launcher of an existing checkout, which saves building the commit.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkOut, folder, freePorts, launcher, request, run, start, stopAll } from '../documents/servers.mjs';
import { median } from '../statistics.mjs';

const commit = process.argv[2] ?? '2e80fa0c';
const rounds = Number(process.argv[3] ?? 3);
const NODES = 3;
const port = await freePorts(3 * NODES);
const file = (name) => fileURLToPath(new URL(name, import.meta.url));
const jdk = (tool) => (process.env.JAVA_HOME ? path.join(process.env.JAVA_HOME, 'bin', tool) : tool);

/** Compiles a program against a checkout. It is up when it has printed the result of its last write. */
function program(command, directory, source, usesLauncher = false) {
  const classes = `${execFileSync(command, ['classpath']).toString().trim()}:${directory}`;
  execFileSync(jdk('javac'), ['-proc:none', '-cp', classes, '-d', directory, source]);
  const java = usesLauncher ? [`CONVERGE_CLASSPATH=${directory}`, command, 'java'] : [jdk('java'), '-cp', classes];
  return {
    command: 'env',
    args: ['-C', directory, ...java, path.basename(source, '.java')],
    isUp: async () => fs.readFileSync(path.join(folder, 'started.log'), 'utf8').includes('runs: '),
  };
}

function visits(command, directory, usesLauncher) {
  const source = path.join(directory, 'Visits.java');
  fs.writeFileSync(source, execFileSync(file('../../.ci/blocks'), ['java', file('../../README.md')]));
  return program(command, directory, source, usesLauncher);
}

/** Each returns, for a launcher and a directory, the command and the condition that ends its start. */
const MEASURES = {
  '`converge local` until all nodes are ready': (command, directory) => ({
    command,
    args: ['local', '--data', directory, '--http-port', port, '--remote-port', port + NODES],
    isUp: async () => {
      for (let i = 0; i < NODES; i++) await request('GET', `http://127.0.0.1:${port + i}/health/ready`);
      return true;
    },
  }),
  '`converge node` until the first write': (command, directory) => {
    const config = `${directory}.conf`;
    const node = { name: 'node-1', 'data-dir': directory };
    fs.writeFileSync(config, JSON.stringify({ converge: { node, http: { port }, remote: { port: port + 1 } } }));
    const url = `http://127.0.0.1:${port}/v1/entities/counter/first`;
    return { command, args: ['node', '--config', config], isUp: () => request('POST', url, '{"command":"increment"}') };
  },
  "The README's program, compiled, with `java -cp`": (command, directory) => visits(command, directory, false),
  // Release 0.5.0 has no such command.
  "The README's program, compiled, with `converge java`": (command, directory) =>
    visits(command, directory, command === launcher),
};

/** Returns the median seconds of each start. */
async function measure(starts) {
  const times = starts.map(() => []);
  for (let round = 0; round <= rounds; round++) {
    for (const [side, { command, args, isUp }] of starts.entries()) {
      const began = performance.now();
      await start('started', command, args, {}, isUp);
      times[side].push((performance.now() - began) / 1000);
      await stopAll();
    }
  }
  return times.map((all) => median(all.slice(1)));
}

await run(async () => {
  const sides = [launcher, checkOut(commit)];
  const directory = () => fs.mkdtempSync(path.join(folder, 'data-'));
  console.log(`| Seconds | This checkout | ${commit} | Ratio |\n| --- | --- | --- | --- |`);
  for (const [name, prepare] of Object.entries(MEASURES).filter(([row]) => row.match(process.argv[4] ?? ''))) {
    const [ours, theirs] = await measure(sides.map((command) => prepare(command, directory())));
    console.log(`| ${name} | ${ours.toFixed(1)} | ${theirs.toFixed(1)} | ${(ours / theirs).toFixed(2)} |`);
  }
  const [pekko] = await measure([program(launcher, directory(), file('PekkoVisits.java'))]);
  console.log(`| The same on Pekko Cluster, Distributed Data and Persistence JDBC | ${pekko.toFixed(1)} | | |`);
});
