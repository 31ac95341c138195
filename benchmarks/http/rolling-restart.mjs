// Restarts three nodes with the settings of the production template, one after the other, while a load balancer sends
// them commands at half their peak rate. Prints the latencies before and during the restarts. A failed request fails
// the run. The nodes have neither TLS nor tokens. Linux only.
//
//   node benchmarks/http/rolling-restart.mjs [WARM_UP [SECONDS]]
//
// WARM_UP replaces converge.node.warm-up, and SECONDS is the load before the peak is measured, 120 by default.
import fs from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { request, run } from '../documents/servers.mjs';
import { startNodes } from '../partitions/nodes.mjs';
import { percentile } from '../statistics.mjs';

const CALLERS = 32;
const HEALTH_MILLIS = 500;
const STEADY_SECONDS = 20;
/** The time from a node's readiness to the next restart, so that each node's first requests are seen. */
const BETWEEN_SECONDS = 10;

const template = fs.readFileSync(new URL('../../config/production/node.conf', import.meta.url), 'utf8');
const setting = (key) => new RegExp(`\\b${key} = (\\S+)`).exec(template)[1];
const [warmUp = setting('warm-up'), loadSeconds = 120] = process.argv.slice(2);

/** Sends each command to the next node that passes its readiness check. */
class Balancer {
  latencies = [];
  failures = [];
  /** The node that has just become ready, and the latencies of its requests. */
  newest = { url: '', latencies: [] };
  #ready;
  #sent = 0;

  constructor(nodes) {
    this.#ready = nodes;
    const check = (node) => request('GET', `${node.url}/health/ready`).then(Boolean, () => false);
    setInterval(async () => {
      const results = await Promise.all(nodes.map(check));
      this.#ready = nodes.filter((_, i) => results[i]);
    }, HEALTH_MILLIS);
  }

  async send(due) {
    const { url } = this.#ready[this.#sent++ % this.#ready.length];
    const counter = `${url}/v1/entities/counter/c${Math.floor(Math.random() * 1000)}`;
    await request('POST', counter, '{"command":"increment"}').catch((error) => this.failures.push(error.message));
    this.latencies.push(performance.now() - due);
    if (url === this.newest.url) this.newest.latencies.push(performance.now() - due);
  }

  /** Returns the commands per second that are completed if each caller waits for its response. */
  async peak(seconds) {
    const [before, until] = [this.#sent, performance.now() + 1000 * seconds];
    const caller = async () => {
      while (performance.now() < until) await this.send(performance.now());
    };
    await Promise.all(Array.from({ length: CALLERS }, caller));
    return (this.#sent - before) / seconds;
  }

  /** Sends at a fixed rate until `work` ends, so that a stall counts for every request that it delays. */
  async row(name, rate, work) {
    const [began, open] = [performance.now(), new Set()];
    let isOver = false;
    const done = work.finally(() => {
      isOver = true;
    });
    this.latencies = [];
    for (let n = 0; !isOver; await pause(1)) {
      for (; began + (n * 1000) / rate <= performance.now(); n++) {
        const sent = this.send(began + (n * 1000) / rate).then(() => open.delete(sent));
        open.add(sent);
      }
    }
    await Promise.all([done, ...open]);
    this.print(name, this.latencies);
  }

  print(name, latencies) {
    const sorted = Float64Array.from(latencies).sort();
    const [p50, p99, max] = [0.5, 0.99, 1].map((share) => percentile(sorted, share).toFixed(1));
    console.log(`| ${name} | ${sorted.length} | ${this.failures.length} | ${p50} | ${p99} | ${max} |`);
  }
}

async function restartAll(nodes, newest) {
  for (const node of nodes) {
    await node.stop('SIGTERM');
    await node.startAgain();
    newest.url = node.url;
    await pause(1000 * BETWEEN_SECONDS);
    newest.url = '';
  }
}

await run(async () => {
  const nodes = await startNodes({
    partitions: 1,
    nodes: 3,
    node: { 'warm-up': warmUp, 'drain-time': setting('drain-time') },
  });
  const balancer = new Balancer(nodes);
  await balancer.peak(Number(loadSeconds));
  const rate = Math.round((await balancer.peak(10)) / 2);
  console.log(`| At ${rate} commands/s, warm-up = ${warmUp} | Requests | Failed | p50 ms | p99 ms | Maximum |`);
  console.log('| --- | --- | --- | --- | --- | --- |');
  await balancer.row('Steady', rate, pause(1000 * STEADY_SECONDS));
  await balancer.row('Rolling restart', rate, restartAll(nodes, balancer.newest));
  balancer.print(`Of these, to a node in its first ${BETWEEN_SECONDS} s`, balancer.newest.latencies);
  if (balancer.failures.length > 0) throw new Error(`Requests have failed, such as: ${balancer.failures[0]}`);
});
