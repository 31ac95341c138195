// A photo over a slow link that breaks twice, with small writes meanwhile. Starts its own node, and takes three minutes.
//
//   node --experimental-websocket benchmarks/files/slow-link.mjs [BYTES [BITS_PER_SECOND]]
//
// Fails if the photo is damaged, if more than 10% of it is sent twice, or if a write takes more than 3 s.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { uploadOverSlowLink } from '../../edge/js/test/slow-link.js';
import { folder, freePorts, launcher, request, run, start } from '../documents/servers.mjs';

const [bytes = 5_000_000, bitsPerSecond = 256_000] = process.argv.slice(2).map(Number);

async function startNode() {
  const port = await freePorts(2);
  const config = path.join(folder, 'node.conf');
  const converge = {
    node: { name: 'node-1', 'data-dir': path.join(folder, 'data') },
    http: { host: '127.0.0.1', port },
    remote: { host: '127.0.0.1', port: port + 1 },
    documents: { profile: { resolver: 'field-merge' } },
    files: { enabled: true },
  };
  fs.writeFileSync(config, JSON.stringify({ converge }));
  const url = `http://127.0.0.1:${port}`;
  await start('node', launcher, ['node', '--config', config], {}, () => request('GET', `${url}/health/ready`));
  return url;
}

await run(async () => {
  const result = await uploadOverSlowLink({ node: await startNode(), bytes, bitsPerSecond, writePause: 500 });
  const millis = result.writes.map((write) => write.millis).sort((a, b) => a - b);
  const repeated = (100 * (result.sentBytes - bytes)) / bytes;
  const least = (8 * bytes) / bitsPerSecond;
  console.log(
    `Upload: ${result.seconds.toFixed(0)} s with ${result.cuts} disconnects; the link needs ${least.toFixed(0)} s`,
  );
  console.log(`Intact: ${result.isIntact}`);
  console.log(`Sent twice: ${repeated.toFixed(1)}%`);
  console.log(
    `${millis.length} writes: median ${millis[millis.length >> 1].toFixed(0)} ms, slowest ${millis.at(-1).toFixed(0)} ms`,
  );
  assert.ok(result.isIntact, 'the photo is damaged');
  assert.ok(repeated <= 10, 'more than 10% was sent twice');
  assert.ok(millis.at(-1) <= 3000, 'a write took more than 3 s');
});
