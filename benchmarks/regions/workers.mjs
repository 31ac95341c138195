// Starts regions of real processes, injects faults into them, and checks named writes. Linux only.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { collectedHeap, cpu, folder, freePorts, launcher, run, start, stopAll } from '../documents/servers.mjs';
import { startPostgresql } from '../partitions/nodes.mjs';

export const PARTITIONS = 16;
export const isRoot = process.getuid() === 0;
const TABLE = `inet converge_benchmark_${process.pid}`;
/** The options of `converge local`. With the default inlining, JVMs that share two cores compile for many minutes. */
const LESS_INLINING = '-XX:FreqInlineSize=70 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6';
const RETRIABLE = [0, 429, 503];
const agent = new http.Agent({ keepAlive: true });
const running = new Set();
let started = 0;
let isDropping = false;

export const range = (length) => Array.from({ length }, (_, i) => i);
export const sum = (values) => values.reduce((total, value) => total + value, 0);
export const since = (began) => (performance.now() - began) / 1000;
export const row = (...cells) => console.log(`| ${cells.join(' | ')} |`);
export const partitionOf = (id) => (createHash('sha256').update(id).digest()[0] * PARTITIONS) >> 8;

export function header(...cells) {
  console.log();
  row(...cells);
  row(...cells.map(() => '---'));
}

/** Prints a figure beside its target. A missed target does not fail the run. */
export function figure(title, measured, target = '', isMet = true) {
  row(title, measured, isMet ? target : `${target} (missed)`);
}

/** Runs the parts named on the command line, or all. An argument such as `writes=2000` changes that entry of `sizes`. */
export async function runParts(parts, sizes) {
  const endWorkers = () => {
    for (const worker of running) worker.child.kill('SIGKILL');
    heal();
  };
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, endWorkers);
  process.once('exit', endWorkers);
  await run(async () => {
    const chosen = [];
    for (const argument of process.argv.slice(2)) {
      const [name, value] = argument.split('=');
      if (value === undefined && Object.hasOwn(parts, name)) chosen.push(name);
      else if (Object.hasOwn(sizes, name) && /^[1-9]\d*$/.test(value)) sizes[name] = Number(value);
      else
        throw new Error(
          `invalid argument ${argument}; use ${Object.keys(parts).join(', ')} or ${Object.keys(sizes).join('=N, ')}=N`,
        );
    }
    for (const name of chosen.length > 0 ? chosen : Object.keys(parts)) {
      try {
        await parts[name]();
      } finally {
        endWorkers();
        await stopAll();
      }
    }
  });
}

/** Sends a request, a POST if it has a body. Never rejects: the status is 0 after a timeout or a connection failure. */
export function send(url, { body, headers, timeout = 30_000 } = {}) {
  return new Promise((resolve) => {
    const failed = (error) => resolve({ status: 0, text: error.message });
    const method = body === undefined ? 'GET' : 'POST';
    const options = {
      method,
      agent,
      headers: { 'content-type': 'application/json', ...headers },
      signal: AbortSignal.timeout(timeout),
    };
    const sent = http.request(url, options, (response) => {
      const chunks = [];
      response.on('data', (chunk) => chunks.push(chunk)).on('error', failed);
      response.on('end', () => resolve({ status: response.statusCode, text: Buffer.concat(chunks).toString() }));
    });
    sent.on('error', failed).end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/** Returns the JSON of a successful response, and rejects otherwise. */
export async function json(url, options) {
  const { status, text } = await send(url, options);
  if (status !== 200) throw new Error(`${url}: ${status} ${text.slice(0, 500)}`);
  return JSON.parse(text);
}

/** Polls until `condition` yields a true value, and returns it. An error counts as false. */
export async function until(what, condition, seconds = 300) {
  const began = performance.now();
  for (let cause; ; await pause(100)) {
    try {
      const value = await condition();
      if (value) return value;
    } catch (error) {
      cause = error;
    }
    if (since(began) > seconds) throw new Error(`timed out after ${seconds} s waiting until ${what}`, { cause });
  }
}

/** Calls `task` with each number below `count`, with `width` calls in flight. */
export async function inParallel(count, width, task) {
  let next = 0;
  const caller = async () => {
    while (next < count) await task(next++);
  };
  await Promise.all(range(width).map(caller));
}

/** Sends a batch of named commands to counters, until all have succeeded. */
export async function incrementAll(url, commands, seconds = 60) {
  let pending = commands.map((command) => ({ ...command, body: { command: 'increment' } }));
  const attempt = async () => {
    const { results } = await json(`${url}/v1/entities/counter`, { body: { commands: pending } });
    pending = pending.filter((_, i) => !results[i].state);
    if (pending.length > 0) throw new Error(JSON.stringify(results.find((result) => !result.state)));
    return true;
  };
  await until('a batch of commands succeeds', attempt, seconds);
}

/** Returns ids that begin with `prefix` and lie in one partition. */
export function idsIn(partition, prefix, count) {
  const ids = [];
  for (let i = 0; ids.length < count; i++) if (partitionOf(prefix + i) === partition) ids.push(prefix + i);
  return ids;
}

/** Drops all packets between two sets of workers, until `heal`. It affects only their ports, and requires root. */
export function dropPackets(some, others) {
  // Outgoing connections have arbitrary ports, so the group id identifies the sender.
  const rule = (from, to) =>
    `ip daddr 127.0.0.1 meta skgid { ${from.map((worker) => worker.group)} } ` +
    `tcp dport { ${to.flatMap((worker) => [worker.remotePort, worker.actorsPort])} } drop`;
  const rules = ['type filter hook output priority 0;', rule(some, others), rule(others, some)].join('\n');
  const file = path.join(folder, 'rules.nft');
  fs.writeFileSync(file, `table ${TABLE} {\nchain dropped {\n${rules}\n}\n}\n`);
  execFileSync('nft', ['-f', file]);
  isDropping = true;
}

export function heal() {
  if (isDropping) execFileSync('nft', ['delete', 'table', ...TABLE.split(' ')]);
  isDropping = false;
}

function isCompiler(thread) {
  try {
    return /^C[12] Compiler/.test(fs.readFileSync(`${thread}/comm`, 'utf8'));
  } catch {
    return false; // the thread has just ended
  }
}

class Worker {
  /** Whether a load balancer would send requests to it. */
  isInRotation = false;
  #compilers;

  constructor(name, port, options) {
    Object.assign(this, {
      name,
      options,
      httpPort: port,
      remotePort: port + 1,
      actorsPort: port + 2,
      group: 100_000 + port,
    });
    this.url = `http://127.0.0.1:${port}`;
    this.directory = path.join(folder, `${name}-${++started}`);
    this.config = `${this.directory}.conf`;
  }

  get isRunning() {
    return running.has(this);
  }

  async start() {
    const name = `${this.name}-run-${++started}`;
    this.gcLog = path.join(folder, `gc-${name}.log`);
    const options = `${this.options} -XX:+UseG1GC -Xlog:gc:file=${this.gcLog}::filecount=0 ${process.env.CONVERGE_JAVA_OPTS ?? ''}`;
    const group = isRoot ? ['setpriv', `--regid=${this.group}`, '--keep-groups'] : [];
    const [command, ...args] = [...group, launcher, 'node', '--config', this.config];
    this.child = await start(name, command, args, { CONVERGE_JAVA_OPTS: options }, async () => true);
    this.startedAt = performance.now();
    this.#compilers = undefined;
    running.add(this);
    this.closed = once(this.child, 'close').then(() => running.delete(this));
    await until(`${this.name} is ready`, async () => !this.isRunning || (await this.isReady()));
    if (!this.isRunning) throw new Error(`${this.name} did not start`);
    this.isInRotation = true;
  }

  async isReady() {
    return (await send(`${this.url}/health/ready`, { timeout: 2000 })).status === 200;
  }

  /** Sends a signal that ends the process, and waits for that. */
  async end(signal) {
    this.isInRotation = false;
    this.child.kill(signal);
    await this.closed;
  }

  /** Returns the CPU time of the process in microseconds, without that of the JIT compilers. */
  cpu() {
    return cpu(this.child.pid) - this.compilerCpu();
  }

  compilerCpu() {
    const threads = `/proc/${this.child.pid}/task`;
    this.#compilers ??= fs.readdirSync(threads).filter((id) => isCompiler(`${threads}/${id}`));
    return sum(this.#compilers.map((id) => cpu(`${this.child.pid}/task/${id}`)));
  }

  /** Forces a full collection, and returns the MB of heap that it leaves. */
  liveHeap() {
    return collectedHeap(this.child.pid, this.gcLog);
  }

  /** Returns the sum of a metric's series. */
  async metric(name) {
    const { text } = await send(`${this.url}/metrics`);
    const series = [...text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)`, 'gm'))];
    if (series.length === 0) throw new Error(`${this.name} reports no ${name}: ${text.slice(0, 200)}`);
    return sum(series.map((match) => Number(match[1])));
  }
}

class Region {
  #turn = 0;

  constructor(name, workers, servers) {
    Object.assign(this, { name, workers, servers });
    this.databases = servers.map((server) => server.settings.url);
    this.sharedDir = fs.mkdtempSync(path.join(folder, `${name}-shared-`));
  }

  /** Returns the next worker in rotation. */
  next() {
    const available = this.workers.filter((worker) => worker.isInRotation);
    return available[this.#turn++ % available.length];
  }

  /** Returns the workers by age. The oldest runs the shard coordinator. */
  byAge() {
    return this.workers.toSorted((a, b) => a.startedAt - b.startedAt);
  }

  /** Returns the name (`worker`) and `partitions` of each member, as one worker sees them. */
  async members(at = this.next()) {
    return (await json(`${at.url}/v1/region`, { timeout: 2000 })).workers;
  }

  async partitionsOf(worker) {
    return (await this.members(worker)).find((member) => member.worker === worker.name).partitions;
  }

  /** Starts the workers that are not running, one at a time, and waits until all have an equal share. */
  async settle() {
    const isBalancedAt = async (worker) => {
      const shares = (await this.members(worker)).map((member) => member.partitions.length);
      const isEven = sum(shares) === PARTITIONS && Math.max(...shares) - Math.min(...shares) <= 1;
      return shares.length === this.workers.length && isEven && (await worker.isReady());
    };
    // A worker that the others have removed can exit at any time during the wait.
    const hasExited = () => this.workers.some((worker) => !worker.isRunning);
    const isBalanced = async () => (await Promise.all(this.workers.map(isBalancedAt))).every(Boolean);
    do {
      for (const worker of this.workers) if (!worker.isRunning) await worker.start();
      await until(`the workers of ${this.name} share the partitions`, () => hasExited() || isBalanced());
    } while (hasExited());
    for (const worker of this.workers) worker.isInRotation = true;
  }
}

/**
 * Starts the database servers of regions, and writes their workers' configuration.
 *
 * @param options the regions' `names`; the `workers` and `servers` of each; a worker's `heap` and `jit` options;
 *     further `settings` in HOCON
 */
export async function createRegions({
  names = ['eu'],
  workers,
  servers = 1,
  heap = '512m',
  jit = LESS_INLINING,
  settings = '',
}) {
  const options = `-Xmx${heap} ${jit} -XX:-UseDynamicNumberOfCompilerThreads`;
  const databases = [];
  for (const _ of range(names.length * servers)) databases.push(await startPostgresql('-c', 'max_connections=300'));
  const port = await freePorts(3 * workers * names.length);
  const regions = names.map((name, r) => {
    const members = range(workers).map((w) => new Worker(`${name}-${w + 1}`, port + 3 * (r * workers + w), options));
    return new Region(name, members, databases.slice(r * servers, (r + 1) * servers));
  });
  const contact = (region) => ({ contact: region.workers.map((worker) => `127.0.0.1:${worker.remotePort}`) });
  for (const region of regions) {
    for (const worker of region.workers) {
      const converge = {
        node: { name: worker.name, 'data-dir': worker.directory },
        http: { port: worker.httpPort },
        remote: { port: worker.remotePort },
        actors: { port: worker.actorsPort },
        database: { kind: 'postgresql', user: 'postgres' },
        partitions: { count: PARTITIONS },
        region: { name: region.name, databases: region.databases, 'shared-dir': region.sharedDir },
        regions: Object.fromEntries(regions.map((other) => [other.name, contact(other)])),
      };
      fs.writeFileSync(worker.config, `converge ${JSON.stringify(converge)}\n${settings}\n`);
    }
  }
  return regions;
}

/** Works like `createRegions`, and starts the workers. */
export async function startRegions(options) {
  const regions = await createRegions(options);
  await Promise.all(regions.map((region) => region.settle()));
  return regions;
}

/** Named increments of counters, each retried until it is acknowledged, and what the responses must show. */
export class Ledger {
  acknowledged = 0;
  reads = 0;
  failedAttempts = 0;
  longestWrite = 0;
  #issued = new Map();
  /** The highest value that each region has returned for each counter. */
  #seen = new Map();
  #stale = [];

  /** Increments a counter. The first attempt can go to a given worker, with a long timeout. */
  async write(region, id, { first, timeout = 2000 } = {}) {
    const number = (this.#issued.get(id) ?? 0) + 1;
    this.#issued.set(id, number);
    const request = { body: { command: 'increment' }, headers: { 'idempotency-key': `${id}-${number}` } };
    const began = performance.now();
    for (let worker = first ?? region.next(); ; worker = region.next()) {
      const limit = worker === first ? 120_000 : timeout;
      const { status, text } = await send(`${worker.url}/v1/entities/counter/${id}`, { ...request, timeout: limit });
      if (status === 200) {
        this.#observe(region, id, JSON.parse(text).state.value);
        this.acknowledged++;
        this.longestWrite = Math.max(this.longestWrite, since(began));
        return;
      }
      if (!RETRIABLE.includes(status) || since(began) > 300)
        throw new Error(`a write to ${id} failed at ${worker.name}: ${status} ${text}`);
      this.failedAttempts++;
      await pause(50);
    }
  }

  /** Reads a counter once. The read may fail, but must not return less than the region had returned before it began. */
  async read(region, id, { worker = region.next(), timeout = 2000 } = {}) {
    const least = this.#seen.get(`${region.name} ${id}`) ?? 0;
    const { status, text } = await send(`${worker.url}/v1/entities/counter/${id}`, { timeout });
    if (status !== 200) {
      if (!RETRIABLE.includes(status)) throw new Error(`a read of ${id} failed at ${worker.name}: ${status} ${text}`);
      this.failedAttempts++;
      return;
    }
    const { value } = JSON.parse(text).state;
    if (value < least) this.#stale.push(`${worker.name} returned ${value} for ${id} after ${least}`);
    this.#observe(region, id, value);
    this.reads++;
  }

  #observe(region, id, value) {
    const key = `${region.name} ${id}`;
    this.#seen.set(key, Math.max(value, this.#seen.get(key) ?? 0));
  }

  /** Returns the numbers of lost and doubled writes in a region. No write may be in flight. */
  async differences(region) {
    const issued = [...this.#issued];
    const found = { lost: 0, doubled: 0 };
    await inParallel(issued.length, 8, async (i) => {
      const [id, count] = issued[i];
      const { state } = await until(`${id} is readable`, () => json(`${region.next().url}/v1/entities/counter/${id}`));
      found[state.value < count ? 'lost' : 'doubled'] += Math.abs(state.value - count);
    });
    return found;
  }

  /** Prints the outcome, and throws if a write was lost or doubled or a read was stale. */
  async verify(region) {
    const { lost, doubled } = await this.differences(region);
    const isRight = lost + doubled + this.#stale.length === 0;
    const title = `Of ${this.acknowledged} writes and ${this.reads} reads, in ${region.name}: lost; doubled; stale`;
    figure(title, `${lost}; ${doubled}; ${this.#stale.length}`, '0; 0; 0', isRight);
    if (!isRight) throw new Error([`${region.name} returned wrong values`, ...this.#stale.slice(0, 10)].join('\n'));
  }
}

/** A caller for each partition, which alternately writes and reads that partition's counters. */
export class Load {
  ids = range(PARTITIONS).map((partition) => idsIn(partition, 'c', 4));
  /** For each partition, when its last acknowledged write began. */
  #lastBegan = range(PARTITIONS).map(() => 0);
  #isStopped = false;
  #failure;
  #callers;

  /** @param options the `rate` of writes per second, at most; the `timeout` of an attempt */
  constructor(region, ledger, { rate, timeout }) {
    const caller = async (ids, partition) => {
      for (let i = 0; !this.#isStopped; i++) {
        const began = performance.now();
        await ledger.write(region, ids[i % ids.length], { timeout });
        this.#lastBegan[partition] = began;
        await ledger.read(region, ids[i % ids.length], { timeout });
        await pause(Math.max(0, began + (1000 * PARTITIONS) / rate - performance.now()));
      }
    };
    this.#callers = Promise.all(this.ids.map(caller)).catch((error) => {
      this.#failure = error;
      this.#isStopped = true;
    });
  }

  /** Waits until `condition` holds, and rejects as soon as a caller has failed. */
  async until(condition) {
    while (!condition() && !this.#failure) await pause(20);
    if (this.#failure) throw this.#failure;
  }

  /** Returns the seconds from now until each partition has acknowledged a write that began afterwards. */
  async secondsUntilWritable() {
    const now = performance.now();
    await this.until(() => this.#lastBegan.every((began) => began > now));
    return since(now);
  }

  async stop() {
    this.#isStopped = true;
    await this.#callers;
    if (this.#failure) throw this.#failure;
  }
}
