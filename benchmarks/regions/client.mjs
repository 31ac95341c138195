// Runs ClientLoad.java, which sends requests to a region with the Java client.
import { execFileSync, spawn } from 'node:child_process';
import path from 'node:path';
import readline from 'node:readline';
import { fileURLToPath } from 'node:url';
import { launcher } from '../documents/servers.mjs';
import { PARTITIONS } from './workers.mjs';

const SOURCE = fileURLToPath(new URL('ClientLoad.java', import.meta.url));
/** The client shares the cores with the workers. On two cores, the JDK would start a thread for each response. */
const OPTIONS = [
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-Xms256m',
  '-Djava.util.concurrent.ForkJoinPool.common.parallelism=2',
];

export class JavaClient {
  #child;
  #lines;

  /** Starts the process, which reads the given numbers of `entities` and `keys`. */
  constructor(region, { entities, keys }) {
    const java = process.env.JAVA_HOME ? path.join(process.env.JAVA_HOME, 'bin/java') : 'java';
    const classpath = execFileSync(launcher, ['classpath']).toString().trim();
    const urls = region.workers.map((worker) => worker.url);
    const args = [...OPTIONS, '-cp', classpath, SOURCE, entities, keys, PARTITIONS, ...urls];
    this.#child = spawn(java, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#lines = readline.createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    process.once('exit', () => this.#child.kill());
  }

  /**
   * Sends requests by the route `client` or `balancer`, in the order `mixed` or `grouped`; without a rate, as fast as
   * possible.
   */
  send(route, count, rate = 0, order = 'mixed') {
    this.#child.stdin.write(`${route} ${order} ${count} ${rate}\n`);
    return this.#done();
  }

  /** Ends the process, and rejects if a write was lost or doubled. */
  verify() {
    this.#child.stdin.end();
    return this.#done();
  }

  async #done() {
    for (;;) {
      const { value, done } = await this.#lines.next();
      if (done) throw new Error('the Java client has failed');
      if (value === 'done') return;
      console.error(value);
    }
  }
}
