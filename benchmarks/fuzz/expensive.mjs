// Sends valid but expensive sync messages and HTTP requests to a node with 256 MB of heap, as callers with few rights,
// while a second client works as usual. Fails if the node ends, logs an error or fails a request of that client.
//
//   node benchmarks/fuzz/expensive.mjs [--seconds 600] [--seed N] [--max-p99 MILLISECONDS] [--writer] [--only KIND]
//     [--verbose] [--in-turn]
//
// The callers are a device that may not write and a narrow token of the role read; --writer adds one of the role write.
// The seed fixes the sequence of bursts, but not their timing. --in-turn sends one kind after the other, and prints the
// delays that each causes.
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { run, startGuardedNode } from '../documents/servers.mjs';
import { percentile } from '../statistics.mjs';
import { frameBytes, openAll, outcomes, requestBytes, send, upgradeBytes } from './connection.mjs';
import { INDEXES, load, range, tokenLines, tokenOf } from './data.mjs';
import { hello, MESSAGES, REQUESTS, seeded, subscriptions } from './requests.mjs';

const BURSTS_AT_ONCE = 2;
const CONNECTIONS = [1, 8, 64, 64, 300];
const FLOOD = 2500;
const RECOVERY_MILLIS = 500;

const { values: options } = parseArgs({
  options: {
    seconds: { type: 'string', default: '600' },
    seed: { type: 'string', default: String(Date.now() % 1e6) },
    'max-p99': { type: 'string', default: 'Infinity' },
    writer: { type: 'boolean' },
    only: { type: 'string' },
    verbose: { type: 'boolean' },
    'in-turn': { type: 'boolean' },
  },
});
/** The kind and the start of each burst. */
const begun = [];

/** Each kind of burst returns what its connections send. */
function kindsOfBurst(url, deviceToken) {
  const overHttp = (bytes) => ({ first: bytes, repeats: true });
  const message = (kind, random, token) => {
    const device = token === deviceToken ? 'fuzzer' : `fuzzer-${random.below(3)}`;
    return gzipSync(JSON.stringify([hello(random, device), ...MESSAGES[kind](random, device)]), { level: 1 });
  };
  const kinds = {
    subscriptions: (random, token) => ({
      first: upgradeBytes(url, token, '/v1/stream'),
      next: Buffer.concat(subscriptions(random).map(frameBytes)),
    }),
    'idle connections': () => ({ connections: FLOOD }),
    'idle sockets': (_, token) => ({
      first: upgradeBytes(url, token, '/v1/sync', 'converge-sync.1'),
      connections: FLOOD,
    }),
  };
  for (const [kind, request] of Object.entries(REQUESTS)) {
    kinds[kind] = (random, token) => overHttp(requestBytes(url, token, request(random)));
  }
  for (const kind of Object.keys(MESSAGES)) {
    kinds[`${kind} by POST`] = (random, token) => {
      const headers = { 'content-encoding': 'gzip', 'accept-encoding': random.pick(['gzip', 'identity']) };
      return overHttp(
        requestBytes(url, token, { method: 'POST', path: '/v1/sync', headers, body: message(kind, random, token) }),
      );
    };
    kinds[`${kind} by WebSocket`] = (random, token) => ({
      first: upgradeBytes(url, token, '/v1/sync', 'converge-sync.1'),
      next: Buffer.concat(Array(20).fill(frameBytes(message(kind, random, token)))),
    });
  }
  return Object.entries(kinds).filter(([kind]) => new RegExp(options.only ?? '').test(kind));
}

async function fuzz(node, deviceToken, random, until) {
  const url = new URL(node.url);
  const kinds = kindsOfBurst(url, deviceToken);
  let bursts = 0;
  for (; performance.now() < until && node.isAlive(); bursts++) {
    const [kind, draw] = options['in-turn'] ? kinds[bursts % kinds.length] : random.pick(kinds);
    begun.push({ kind, at: performance.now() });
    // The device may use nothing but /v1/sync.
    const isSync = / by |sockets|sync/.test(kind);
    const isWrite = /batch|command|operations/.test(kind);
    const writer = options.writer ? 'writer' : 'reader';
    const caller = random.pick(isSync ? ['device', 'device', 'reader', writer] : isWrite ? [writer] : ['reader']);
    const burst = draw(random, caller === 'device' ? deviceToken : tokenOf(caller));
    const count = burst.connections ?? random.pick(CONNECTIONS);
    const reads = random.below(3) > 0;
    const millis = 500 + random.below(3000);
    const connections = await openAll(url, count);
    if (options.verbose) console.log(`${process.uptime().toFixed(1)} ${caller}: ${count} × ${kind}, reads: ${reads}`);
    for (const connection of connections) send(connection, { ...burst, reads });
    await pause(millis);
    for (const { socket } of connections) socket.destroy();
    if (options['in-turn']) await pause(RECOVERY_MILLIS);
  }
  return bursts;
}

function reportKinds(calls) {
  const delays = new Map(begun.map(({ kind }) => [kind, []]));
  for (const { sent, millis } of calls) delays.get(begun.findLast(({ at }) => at <= sent)?.kind)?.push(millis);
  console.log("| Burst | The second client's requests | p50 ms | p99 ms |\n| --- | --- | --- | --- |");
  for (const [kind, millis] of delays) {
    millis.sort((a, b) => a - b);
    const [p50, p99] = [0.5, 0.99].map((share) => Math.round(percentile(millis, share)));
    console.log(`| ${kind} | ${millis.length} | ${p50} | ${p99} |`);
  }
}

function report(node, bursts, calls) {
  const millis = calls.map((call) => call.millis).sort((a, b) => a - b);
  const millisAt = (share) => Math.round(percentile(millis, share));
  const failures = calls.filter((call) => call.failure);
  const collections = [...node.gcLog().matchAll(/Pause (\w+).* ([\d.]+)ms/g)];
  const full = collections.filter((match) => match[1] === 'Full').length;
  const longest = Math.round(Math.max(...collections.map((match) => match[2])));
  const errors = node.log().match(/^.* ERROR .*$(?:\n(?!\d{4}-).+$)*/gm) ?? []; // with their stack traces
  console.log(
    `${bursts} bursts: ${[...outcomes]
      .sort()
      .map(([what, count]) => `${what} × ${count}`)
      .join(', ')}`,
  );
  console.log(`${collections.length} pauses for garbage collection, ${full} of them full; the longest ${longest} ms`);
  console.log(
    `second client: ${calls.length} requests, ${failures.length} failed;`,
    `p50 ${millisAt(0.5)} ms, p99 ${millisAt(0.99)} ms, slowest ${millisAt(1)} ms`,
  );
  if (!node.isAlive()) throw new Error('the node has ended');
  if (outcomes.has('500') || outcomes.has('bad-frame')) throw new Error('a request was invalid or failed the node');
  if (errors.length > 0) throw new Error(`the node logged ${errors.length} errors, the first: ${errors[0]}`);
  if (failures.length > 0)
    throw new Error(`the second client failed, first at ${failures[0].path}: ${failures[0].failure}`);
  if (millisAt(0.99) > Number(options['max-p99'])) throw new Error(`the p99 exceeds ${options['max-p99']} ms`);
}

await run(async () => {
  console.log(`--seed ${options.seed}`);
  const node = await startGuardedNode('256m', tokenLines, INDEXES);
  const deviceToken = await load(node.url);
  const millis = 1000 * options.seconds;
  const calls = [];
  const second = new Worker(new URL('second-client.mjs', import.meta.url), { workerData: { url: node.url, millis } });
  await once(second, 'message');
  second.on('message', (call) => {
    calls.push({ ...call, sent: performance.now() - call.millis });
    if (options.verbose && (call.failure || call.millis > 1000) && node.isAlive()) {
      console.log(
        `${process.uptime().toFixed(1)}   second client: ${call.path} ${Math.round(call.millis)} ms ${call.failure ?? ''}`,
      );
    }
  });
  const ended = once(second, 'exit');
  const until = performance.now() + millis;
  const fuzzers = range(options['in-turn'] ? 1 : BURSTS_AT_ONCE, (i) =>
    fuzz(node, deviceToken, seeded(options.seed * BURSTS_AT_ONCE + i), until),
  );
  const bursts = (await Promise.all(fuzzers)).reduce((a, b) => a + b);
  if (node.isAlive()) await ended;
  if (options['in-turn']) reportKinds(calls);
  report(node, bursts, calls);
});
