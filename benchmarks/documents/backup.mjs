// Backs up a node, checks the file and restores it. Fails unless every 1,000th document is restored unchanged.
//
//   node benchmarks/documents/backup.mjs [DOCUMENTS]    800000 by default; a multiple of 1000
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { folder, launcher, liveHeaps, megabytes, run, startConverge, stopAll } from './servers.mjs';
import { load, sampleStates, writeConverge } from './workload.mjs';

const count = Number(process.argv[2] ?? 800_000);
const execute = promisify(execFile);
const inFolder = (...names) => path.join(folder, ...names);

async function timed(what, ...args) {
  const started = performance.now();
  await execute(launcher, args);
  console.log(`${what}: ${((performance.now() - started) / 1000).toFixed(1)} s`);
}

/** Uses a backup of its own, because the forced collections slow it down. */
async function liveHeapDuringBackup(node) {
  const backup = execute(launcher, ['backup', '--url', node.url, '--out', inFolder('second.backup')]);
  while (await Promise.race([backup.then(() => false), pause(1000, true)])) {
    await execute('jcmd', [String(node.pid), 'GC.run']);
  }
  return Math.max(...liveHeaps(inFolder('gc.log')));
}

await run(async () => {
  await load(await startConverge(), writeConverge, 0, count);
  // The restart empties the caches, so that the heap holds little but the backup's data.
  await stopAll();
  const node = await startConverge();
  const expected = await sampleStates(node, count);
  const file = inFolder('first.backup');
  await timed('backup', 'backup', '--url', node.url, '--out', file);
  console.log(`journal: ${megabytes(inFolder('converge', 'node-1', 'journal.db'))} MB; backup: ${megabytes(file)} MB`);
  console.log(`the node's live heap during a backup: at most ${await liveHeapDuringBackup(node)} MB`);
  await stopAll();

  await timed('check', 'backup', '--check', file);
  const config = inFolder('restored.conf');
  fs.writeFileSync(
    config,
    `include required(classpath("local-cluster.conf"))
    converge { peers = [], node { name = node-1, data-dir = ${JSON.stringify(inFolder('restored', 'node-1'))} } }`,
  );
  await timed('restore', 'restore-from', file, '--config', config);
  assert.deepEqual(await sampleStates(await startConverge({ name: 'restored' }), count), expected);
});
