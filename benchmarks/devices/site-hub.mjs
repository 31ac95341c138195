// A site without its uplink: the time until a write shows at nine other terminals, and the time to open a terminal.
// The hub is a process of its own, on SQLite with fsync. The ten terminals share this process.
//
//   node benchmarks/devices/site-hub.mjs [PENDING [WRITES]]
//
// If CONVERGE_URL names a node with no data, the uplink then returns, and the hub uploads the pending writes.

import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { lacksVerdict } from '../../edge/js/client/queue.js';
import { fill, increment, openTerminal, spawnHub } from '../../edge/js/test/site.js';
import { newFile, openSqlite } from '../../edge/js/test/sqlite.js';

const [PENDING = 100_000, WRITES = 200] = process.argv.slice(2).map(Number);
const percentile = (values, share) => values.toSorted((a, b) => a - b)[Math.ceil(values.length * share) - 1];

// The hub keeps trying a gateway that closes each connection.
const gateway = createServer((socket) => socket.destroy());
await once(gateway.listen(0, '127.0.0.1').unref(), 'listening');

/** Resolves with the time at which a terminal shows a value. */
const shownAt = (till, id, value) =>
  new Promise((resolve) => {
    const stop = till.on('change', () => {
      if (till.document('profile', id).view().value.fields.n !== value) return;
      stop();
      resolve(performance.now());
    });
  });

async function measure(pending, entities) {
  const file = newFile();
  const idOf = (at) => `north/${at % entities}`;
  await fill(openSqlite(file), pending, (at) => ({ id: idOf(at), name: `earlier.${at + 1}` }));
  const hub = await spawnHub([file, `http://127.0.0.1:${gateway.address().port}`, 'unused']);
  const [tills, openings, latencies] = [[], [], []];
  try {
    while (tills.length < 10) {
      const start = performance.now();
      const till = await openTerminal(hub.origin);
      // A till is open once it shows its first list.
      till.watch({ type: 'profile', orderBy: 'fields.n', limit: 50 }, () => {});
      openings.push(performance.now() - start);
      tills.push(till);
    }
    for (let at = 0; at < WRITES; at++) {
      const [writer, id] = [tills[at % 10], idOf(at * 97)];
      const document = writer.document('profile', id);
      const value = (document.view().value.fields.n ?? 0) + 1;
      const shown = tills.filter((till) => till !== writer).map((till) => shownAt(till, id, value));
      const start = performance.now();
      await document.write(increment('n'));
      latencies.push(Math.max(...(await Promise.all(shown))) - start);
      await setTimeout(5);
    }
  } finally {
    await Promise.all(tills.map((till) => till.close()));
    await hub.kill();
  }
  const figures = [0.5, 0.95].map((share) => percentile(latencies, share).toFixed(1));
  const opening = [0.5, 1].map((share) => Math.round(percentile(openings, share)));
  console.log(`| ${[`${pending}, to ${entities} documents`, ...figures, ...opening].join(' | ')} |`);
}

async function upload(node, pending, entities) {
  const file = newFile();
  await fill(openSqlite(file), pending, (at) => ({ id: `north/${at % entities}`, name: `earlier.${at + 1}` }));
  const hub = await spawnHub([file, node, 'unused']);
  const start = performance.now();
  const till = await openTerminal(hub.origin);
  try {
    while (till.queue().some(lacksVerdict)) await setTimeout(1000);
    const applied = till.queue().filter(({ status }) => status === 'applied' || status === 'safe').length;
    console.log(`${applied} of ${pending} writes were applied in ${Math.round((performance.now() - start) / 1000)} s`);
  } finally {
    await till.close();
    await hub.kill();
  }
}

console.log('| Pending writes | Write to nine terminals, median ms | p95 | Opening, median ms | Longest of ten |');
await measure(0, WRITES);
await measure(PENDING, Math.ceil(PENDING / 5));
await measure(PENDING, 1);
if (process.env.CONVERGE_URL) await upload(process.env.CONVERGE_URL, PENDING, Math.ceil(PENDING / 5));
