// Splits a node's backup into a region on two database servers, and then interrupts the move of a partition.
//
//   node benchmarks/regions/split.mjs [events=1000000] [entities=10000]
//   node benchmarks/regions/split.mjs events=20000 entities=500       a short trial
//
// With BASELINE set to the launcher of a release, that release writes the backup.
import { execFile } from 'node:child_process';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual, promisify } from 'node:util';
import { folder, launcher, stopAll } from '../documents/servers.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import {
  createRegions,
  figure,
  header,
  incrementAll,
  inParallel,
  json,
  Ledger,
  Load,
  PARTITIONS,
  range,
  runParts,
  since,
  sum,
  until,
} from './workers.mjs';

const sizes = { events: 1_000_000, entities: 10_000 };
const [BATCH, KEYS] = [250, 1000];
const execute = promisify(execFile);
const backup = path.join(folder, 'node.backup');

/** Returns the state of every entity and the value of every key that `writeBackup` creates. */
async function statesAt(nextUrl) {
  const paths = [
    ...range(sizes.entities).map((i) => `entities/counter/e${i}`),
    ...range(KEYS).map((i) => `data/k${i}`),
  ];
  const states = [];
  await inParallel(paths.length, 8, async (i) => {
    const { state, value } = await until(`${paths[i]} is readable`, () => json(`${nextUrl()}/v1/${paths[i]}`), 60);
    states[i] = state ?? value;
  });
  return states;
}

/** Fills a node that has one partition, backs it up, and returns its states. */
async function writeBackup() {
  const command = process.env.BASELINE ?? launcher;
  const [{ url }] = await startNodes({ partitions: 1, command });
  await inParallel(Math.ceil(sizes.events / BATCH), 4, (batch) => {
    const numbers = range(BATCH)
      .map((i) => batch * BATCH + i)
      .filter((n) => n < sizes.events);
    return incrementAll(
      url,
      numbers.map((n) => ({ id: `e${n % sizes.entities}`, key: `n${n}` })),
    );
  });
  const { results } = await json(`${url}/v1/data`, {
    body: { operations: range(KEYS).map((i) => ({ key: `k${i}`, type: 'lwwregister', op: 'set', value: i })) },
  });
  const failed = results.find((result) => result.value === undefined);
  if (failed) throw new Error(`a key was not stored: ${JSON.stringify(failed)}`);
  const states = await statesAt(() => url);
  const began = performance.now();
  await execute(command, ['backup', '--url', url, '--out', backup, '--complete']);
  figure('Backup, s', since(began).toFixed(1));
  await stopAll();
  return states;
}

async function compare(title, region, expected) {
  const states = await statesAt(() => region.next().url);
  const different = states.filter((state, i) => !isDeepStrictEqual(state, expected[i])).length;
  figure(`${title}: different states among ${states.length}`, different, 0, different === 0);
  if (different > 0) throw new Error(`${different} states differ from those of the node`);
}

/** Returns the bytes of the tables, without indexes, of the partitions whose numbers match a pattern. */
function tableBytes(server, numbers = '[0-9]+') {
  const tables = `pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r' AND nspname ~ '_p${numbers}$'`;
  return Number(server.query(`SELECT coalesce(sum(pg_table_size(pg_class.oid)), 0) FROM ${tables}`));
}

/** Kills the command once the target has grown by half of the partition, and then runs it again. */
async function moveWithKill(region) {
  const [source, target] = region.servers;
  const partition = range(PARTITIONS).find((number) => tableBytes(source, number) > 0);
  const bytes = tableBytes(source, partition);
  // Unlike the tables, the size of a database includes what is not yet committed.
  const targetSize = () => Number(target.query('SELECT pg_database_size(current_database())'));
  const args = [
    'partition',
    'move',
    String(partition),
    '--to',
    region.databases[1],
    '--config',
    region.workers[0].config,
  ];
  const before = targetSize();
  const first = execute(launcher, args);
  const outcome = first.then(
    () => 'finished',
    (error) => error,
  );
  let grown = 0;
  while (first.child.exitCode === null && first.child.signalCode === null && grown < bytes / 2) {
    await pause(5);
    grown = targetSize() - before;
  }
  first.child.kill('SIGKILL');
  const ended = await outcome;
  if (ended !== 'finished' && ended.signal !== 'SIGKILL') throw ended;
  const progress =
    ended === 'finished' ? 'finished before the kill; use more events' : Math.round((100 * grown) / bytes);
  figure(
    `Move of partition ${partition}: killed when the target had grown by, % of its tables`,
    progress,
    'about 50',
    ended !== 'finished',
  );
  const began = performance.now();
  if (ended !== 'finished') {
    await execute(launcher, args);
    figure('Repeated move, s', since(began).toFixed(1));
  }
  if (tableBytes(target, partition) === 0) throw new Error(`partition ${partition} is not on the second server`);
}

async function split() {
  header(`${sizes.events} events into ${PARTITIONS} partitions`, 'Measured', 'Target');
  const expected = await writeBackup();
  const [region] = await createRegions({ workers: 2, servers: 2 });
  const began = performance.now();
  await execute(launcher, [
    'restore-from',
    backup,
    '--config',
    region.workers[0].config,
    '--partitions',
    String(PARTITIONS),
  ]);
  figure('Restore, s', since(began).toFixed(1));
  const bytes = region.servers.map((server) => tableBytes(server));
  const shares = bytes.map((own) => Math.round((100 * own) / sum(bytes)));
  figure(
    "Each server's share of the tables, %",
    shares.join('; '),
    '40 to 60',
    shares.every((share) => share >= 40 && share <= 60),
  );
  await region.settle();
  await compare('After the split', region, expected);

  const ledger = new Ledger();
  // Few writes, so that the growth of the target is that of the move.
  const load = new Load(region, ledger, { rate: PARTITIONS });
  await load.secondsUntilWritable();
  await moveWithKill(region);
  figure('Writable after the move, s', (await load.secondsUntilWritable()).toFixed(1));
  await load.stop();
  await ledger.verify(region);
  await compare('After the move', region, expected);
}

await runParts({ split }, sizes);
