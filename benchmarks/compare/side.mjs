// @ts-check
// A cluster of three nodes, and the load on it.
import { execFile, execFileSync, spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import readline from 'node:readline';
import { promisify } from 'node:util';
import { leaderOf, startEtcd } from '../distance/etcd.mjs';
import { childrenOf, folder, freePorts, request, start } from '../documents/servers.mjs';
import { meter, untilIdle } from './usage.mjs';
import { SETTINGS, WORKLOADS } from './workloads.mjs';

/**
 * The figures of a turn: requests per second, the p99 in ms, and the usage of all nodes and the client's CPU time for
 * each request.
 *
 * @typedef {import('./usage.mjs').Usage & { rate: number, p99: number, client: number }} Turn
 * @typedef {{ count: number, rate: number, p99: number, client: number }} Load
 */

const BASKETS = '../../examples/src/main/resources/dev/converge/examples/onlineretail/baskets.csv.gz';
/** The client shares the cores with the servers, so it has the quick compiler. */
const CLIENT_OPTIONS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
/** @type {Record<string, number>} */
const MILLIS = { us: 0.001, ms: 1, s: 1_000 };
let clusters = 0;
let seed = 0;

export class Side {
  /** @type {Set<string>} */
  #prepared = new Set();

  /**
   * Starts the cluster's Java client.
   *
   * @param {'converge' | 'etcd'} kind
   * @param {string[]} urls
   * @param {number[]} pids
   * @param {string} launcher of the package with the client's jars
   */
  constructor(kind, urls, pids, launcher) {
    this.kind = kind;
    this.urls = urls;
    this.pids = pids;
    const classes = execFileSync(launcher, ['classpath'], { encoding: 'utf8' }).trim();
    const [program, data] = ['Baskets.java', BASKETS].map((file) => path.join(import.meta.dirname, file));
    const args = [...CLIENT_OPTIONS, '-cp', classes, program, data, kind, ...urls];
    this.client = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.lines = readline.createInterface(this.client.stdout)[Symbol.asyncIterator]();
  }

  /** @param {string} launcher @param {string[]} javaOptions @param {string[]} options of `converge local` */
  static async converge(launcher, javaOptions, options) {
    const name = `cluster-${++clusters}`;
    const port = await freePorts(6);
    const urls = [0, 1, 2].map((i) => `http://127.0.0.1:${port + i}`);
    const config = path.join(folder, 'settings.conf');
    fs.writeFileSync(config, SETTINGS);
    const args = ['local', '--data', path.join(folder, name), '--http-port', port, '--remote-port', port + 3];
    // It is the default, except in 0.7.0.
    const env = { CONVERGE_JAVA_OPTS: ['-Dconverge.database.durability=power', ...javaOptions].join(' ') };
    const isUp = async () => fs.readFileSync(path.join(folder, `${name}.log`), 'utf8').includes('The cluster is up');
    const side = new Side('converge', urls, [], launcher);
    await side.lines.next();
    const supervisor = await start(name, launcher, [...args, '--config', config, ...options], env, isUp);
    side.pids = childrenOf(supervisor.pid);
    return side;
  }

  /** The leader is the first node, because it is the fastest. @param {string} launcher */
  static async etcd(launcher) {
    const members = await startEtcd();
    const urls = new Set([await leaderOf(members), ...members].map(({ url }) => url));
    const pids = members.map(({ process }) => Number(process.pid));
    const side = new Side('etcd', [...urls], pids, launcher);
    await side.lines.next();
    return side;
  }

  /** @param {string} row */
  has(row) {
    return row === 'baskets' || WORKLOADS[row][this.kind] !== undefined;
  }

  /**
   * @param {string} row
   * @param {number} seconds
   * @returns {Promise<Turn>}
   */
  async turn(row, seconds) {
    await this.#prepare(row);
    const used = meter(this.pids);
    const { count, ...load } = await this.load(row, seconds);
    await untilIdle(this.pids);
    const { cpu, bytes, switches } = used();
    return { ...load, cpu: cpu / count, bytes: bytes / count, switches: switches / count };
  }

  /** Sends a workload, and fails if a request does. @param {string} row @param {number} seconds */
  async load(row, seconds) {
    await this.#prepare(row);
    return row === 'baskets' ? this.#baskets(seconds) : this.#wrk(row, seconds);
  }

  /** @param {string} row */
  async #prepare(row) {
    const first = WORKLOADS[row]?.[this.kind]?.first;
    if (!first || this.#prepared.has(row)) return;
    this.#prepared.add(row);
    const numbers = Array(WORKLOADS[row].ids).keys();
    const send = async () => {
      for (const number of numbers) {
        const filled = (/** @type {string} */ text) => text.replaceAll('#', String(number).padStart(8, '0'));
        await request('POST', this.urls[0] + filled(first.path), filled(JSON.stringify(first.body)));
      }
    };
    await Promise.all(Array.from({ length: 32 }, send));
  }

  /** @param {number} seconds @returns {Promise<Load>} */
  async #baskets(seconds) {
    const used = meter([Number(this.client.pid)]);
    this.client.stdin.write(`${seconds}\n`);
    const { value, done } = await this.lines.next();
    if (done) throw new Error(`The client of ${this.kind} has failed; see its output above.`);
    const [count, rate, p99] = value.split(' ').map(Number);
    return { count, rate, p99, client: used().cpu / count };
  }

  /** @param {string} row @param {number} seconds @returns {Promise<Load>} */
  async #wrk(row, seconds) {
    const { connections, ids, [this.kind]: sent } = WORKLOADS[row];
    const script = path.join(import.meta.dirname, 'request.lua');
    const args = [
      '-t1',
      `-c${connections}`,
      `-d${seconds}`,
      '--timeout',
      '30',
      '--latency',
      '-s',
      script,
      this.urls[0],
    ];
    const env = { TARGET: sent?.path, BODY: JSON.stringify(sent?.body) ?? '', IDS: `${ids}`, SEED: `${++seed}` };
    const { stdout } = await promisify(execFile)('wrk', args, { env: { ...process.env, ...env } });
    const figures = /99%\s+([\d.]+)(\w+)\s+(\d+) requests in.*Requests\/sec:\s+([\d.]+)/s.exec(stdout);
    if (!figures || /Non-2xx|Socket errors/.test(stdout))
      throw new Error(`${row} has failed in ${this.kind}: ${stdout}`);
    const [, p99, unit, count, rate] = figures;
    return { count: Number(count), rate: Number(rate), p99: Number(p99) * MILLIS[unit], client: Number.NaN };
  }
}
