// A large database on a node of `converge local`, which has 512 MB, beside 0.4.0. Linux only.
//
//   node benchmarks/growth/large.mjs [PART...] [OPTION=VALUE...]    all parts by default
//
//   feed       writes interleaved events, restarts, and reads the whole feed; gives the disk space too
//   changes    the same with CouchDB and its _changes; needs couchdb on the PATH or in COUCHDB
//   memory     the peak resident memory through a bulk load and random reads; needs wrk
//
//   entities=100000 events=20     the data of `feed` and `changes`
//   seconds=600                   the longest time that the feed is read for
//   documents=200000 reads=120    the data of `memory`, and its seconds of reads
//   sides=both                    or ours, or baseline
//
// BASELINE names the launcher of an existing checkout, which saves building 0.4.0.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import {
  cpu,
  folder,
  peakResident,
  request,
  run,
  startConverge,
  startCouchDb,
  stopAll,
} from '../documents/servers.mjs';
import { load, read, writeConverge } from '../documents/workload.mjs';
import { change, feedOf, inBulk, interleave } from './requests.mjs';
import { parseArguments, shown, sidesOf, Trial } from './trial.mjs';

const DEFAULTS = { entities: 100_000, events: 20, seconds: 600, documents: 200_000, reads: 120, database: ['sqlite'] };
let directories = 0;

const megabytesIn = (name) => Number.parseInt(execFileSync('du', ['-sk', path.join(folder, name)]), 10) / 1024;

/** Writes to a new server, restarts it, and reads so many entries with the steps of `reader(server)`. */
async function writeAndRead(options, start, write, entries, reader) {
  const name = `data-${++directories}`;
  const trial = new Trial(undefined, options);
  let server = await start(name);
  trial.nodes = [{ cpu: () => cpu(server.pid) }];
  const writing = await trial.each(1, () =>
    write(server)
      .then(() => trial.rest())
      .then(() => 1),
  );
  const peak = peakResident(server.pid);
  await stopAll();
  const disk = megabytesIn(name);
  server = await start(name);
  const each = await trial.each(entries, reader(server));
  return {
    'Writing, CPU s': writing / 1000,
    [`Reading, CPU s${trial.isPartial ? ', extrapolated' : ''}`]: (each * entries) / 1000,
    'Entries in the feed': entries,
    'Reading an entry, CPU µs': each * 1000,
    'Reading / writing': (each * entries) / writing,
    'Disk after writing, MB': disk,
    'Peak resident memory, MB': Math.max(peak, peakResident(server.pid)),
  };
}

function feed(options, command) {
  const { entities, events } = options;
  const write = (node) => interleave(node, 'profile', entities, events);
  return writeAndRead(
    options,
    (name) => startConverge({ name, command }),
    write,
    entities * events,
    (node) => feedOf(node, 'profile', false),
  );
}

/** CouchDB lists only the last revision of each document. */
function changes(options) {
  const write = async ({ url }) => {
    const [revisions, fields] = [new Map(), {}];
    const next = (n) => ({ _id: `d${n}`, _rev: revisions.get(`d${n}`), ...fields });
    for (let round = 0; round < options.events; round++) {
      Object.assign(fields, change(round));
      await inBulk(options.entities, next, async (docs) => {
        for (const result of JSON.parse(
          await request('POST', `${url}/documents/_bulk_docs`, JSON.stringify({ docs })),
        )) {
          assert.ok(result.ok, result.reason);
          revisions.set(result.id, result.rev);
        }
      });
    }
  };
  let since = 0;
  return writeAndRead(options, startCouchDb, write, options.entities, ({ url }) => async () => {
    const page = JSON.parse(
      await request('GET', `${url}/documents/_changes?include_docs=true&limit=1000&since=${since}`),
    );
    since = page.last_seq;
    assert.ok(page.results.length, 'the changes have ended early');
    return page.results.length;
  });
}

async function memory({ documents, reads }, command) {
  const name = `data-${++directories}`;
  const node = await startConverge({ name, command });
  await load(node, writeConverge, 0, documents);
  const loaded = peakResident(node.pid);
  const { rate, cpuEach } = await read(node, '/v1/entities/note/', documents, reads);
  const peak = peakResident(node.pid);
  await stopAll();
  return {
    'Peak resident memory after the load, MB': loaded,
    'Peak resident memory after the reads, MB': peak,
    'Reads a second': rate,
    'Read, CPU µs': cpuEach,
    'Disk, MB': megabytesIn(name),
  };
}

await run(async () => {
  const parts = { feed, changes, memory };
  const { names, options } = parseArguments(parts, DEFAULTS);
  let sides;
  console.log('| Part | Server | Figure | Value |\n| --- | --- | --- | --- |');
  for (const part of names) {
    if (part !== 'changes') sides ??= sidesOf(options);
    for (const { name, command } of part === 'changes' ? [{ name: 'CouchDB' }] : sides) {
      const figures = await parts[part](options, command);
      for (const [figure, value] of Object.entries(figures))
        console.log(`| ${part} | ${name} | ${figure} | ${shown(value)} |`);
      await stopAll();
    }
  }
});
