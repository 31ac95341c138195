// The documents of the benchmarks, and the requests that write and read them.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { cpu, request } from './servers.mjs';

const BATCH = 500;
const CONNECTIONS = 2;

// IDS=scattered multiplies by a number coprime to the modulus, which keeps ids distinct. reads.lua does the same.
const STRIDE = process.env.IDS === 'scattered' ? 61_803_399 : 1;
export const idOf = (n) => `doc-${String((n * STRIDE) % 100_000_000).padStart(8, '0')}`;

/** Returns document `n`: about 250 bytes of JSON. */
export function fieldsOf(n) {
  const word = (salt) => (Math.imul(n + 1, 2_654_435_761 + salt * 2) >>> 0).toString(36);
  return {
    name: `Customer ${word(1)}`,
    email: `${word(2)}@example.com`,
    city: `City ${n % 1000}`,
    orders: n % 97,
    active: n % 3 > 0,
    notes: Array.from({ length: 19 }, (_, i) => word(1000 * i + 3)).join(' '),
  };
}

/** Writes documents by their numbers. The response has a body only if a command has failed. */
export async function writeConverge(server, numbers) {
  const commands = numbers.map((n) => ({ id: idOf(n), body: { command: 'replace', fields: fieldsOf(n) } }));
  const minimal = { prefer: 'return=minimal' };
  const body = await request('POST', `${server.url}/v1/entities/note`, JSON.stringify({ commands }), minimal);
  if (body !== '') throw new Error(`a batch had errors: ${/"detail":"[^"]*"/.exec(body) ?? body.slice(0, 500)}`);
}

export async function writeCouchDb(server, numbers) {
  const docs = numbers.map((n) => ({ _id: idOf(n), ...fieldsOf(n) }));
  const body = await request('POST', `${server.url}/documents/_bulk_docs`, JSON.stringify({ docs }));
  if (body.includes('"error"')) throw new Error(`a batch had errors: ${/"reason":"[^"]*"/.exec(body)}`);
}

/** Creates the documents from `from` up to `to`; returns the seconds and the server's CPU microseconds. */
export async function load(server, write, from, to) {
  const [started, before] = [performance.now(), cpu(server.pid)];
  let next = from;
  const connection = async () => {
    while (next < to) {
      const first = next;
      next = Math.min(to, next + BATCH);
      await write(
        server,
        Array.from({ length: next - first }, (_, i) => first + i),
      );
    }
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, connection));
  return { seconds: (performance.now() - started) / 1000, cpu: cpu(server.pid) - before };
}

/** Reads random documents with wrk over 32 connections. Every response must contain a document. */
export async function read(server, prefix, count, seconds) {
  const script = fileURLToPath(new URL('reads.lua', import.meta.url));
  const args = ['-t1', '-c32', `-d${seconds}`, '--timeout', '30', '-s', script, server.url];
  const before = cpu(server.pid);
  const { stdout } = await promisify(execFile)('wrk', [...args, '--', prefix, String(count), String(STRIDE)]);
  const result = JSON.parse(stdout.slice(stdout.indexOf('{')));
  if (result.errors > 0 || result.requests === 0) throw new Error(`reads of ${server.url} had errors:\n${stdout}`);
  return { ...result, rate: result.requests / seconds, cpuEach: (cpu(server.pid) - before) / result.requests };
}

/** Returns the state of every 1,000th of a node's first `count` documents. */
export async function sampleStates(node, count) {
  const states = [];
  for (let number = 999; number < count; number += 1000) {
    states.push(JSON.parse(await request('GET', `${node.url}/v1/entities/note/${idOf(number)}`)).state);
  }
  return states;
}
