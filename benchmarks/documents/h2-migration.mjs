// Times the start that migrates a node from H2 to SQLite. Fails unless every 1,000th document is unchanged.
//
//   node benchmarks/documents/h2-migration.mjs [DOCUMENTS]    200000 by default; a multiple of 1000
import assert from 'node:assert/strict';
import path from 'node:path';
import { folder, megabytes, run, startConverge, stopAll } from './servers.mjs';
import { load, sampleStates, writeConverge } from './workload.mjs';

const count = Number(process.argv[2] ?? 200_000);
const dataDir = path.join(folder, 'converge', 'node-1');

await run(async () => {
  const onH2 = await startConverge({ javaOptions: '-Dconverge.database.kind=h2' });
  await load(onH2, writeConverge, 0, count);
  const expected = await sampleStates(onH2, count);
  await stopAll();
  console.log(`H2: ${megabytes(path.join(dataDir, 'journal.mv.db'))} MB`);

  for (const what of ['start with the migration', 'next start']) {
    const started = performance.now();
    const node = await startConverge();
    console.log(`${what}: ${((performance.now() - started) / 1000).toFixed(1)} s`);
    assert.deepEqual(await sampleStates(node, count), expected);
    await stopAll();
  }
  console.log(`SQLite: ${megabytes(path.join(dataDir, 'journal.db'))} MB`);
});
