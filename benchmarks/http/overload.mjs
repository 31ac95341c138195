// Finds a node's peak rate, offers a multiple of it in an open loop, and reports what the node completes, how fast it
// refuses the rest, and when it is back to normal. Exits with 1 if a request fails in any other way than 429.
//
//   node benchmarks/http/overload.mjs [--url URL] [--work counters|documents|store] [--batch 100] [--factor 3]
//                                     [--warm-up 40] [--seconds 20] [--pool 0]
//
// --pool opens so many connections in advance, as a load balancer or a client's connection pool has them.
import net from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { run, startConverge } from '../documents/servers.mjs';
import { percentile } from '../statistics.mjs';

const defaults = { url: '', work: 'counters', batch: '100', factor: '3', 'warm-up': '40', seconds: '20', pool: '0' };
const { values: options } = parseArgs({
  options: Object.fromEntries(
    Object.entries(defaults).map(([name, value]) => [name, { type: 'string', default: value }]),
  ),
});
const [batch, factor, seconds] = [options.batch, options.factor, options.seconds].map(Number);
const KEYS = 1000;
const MAX_CONNECTIONS = 3000;
const NORMAL_LOAD = 0.5;
const SLOT_MS = 500;

const increment = { command: 'increment' };
const patch = (n) => ({ command: 'patch', fields: { n, text: 'x'.repeat(200) } });
const operation = { type: 'pncounter', op: 'increment' };
/** For each workload: the path, the batch's field, a batch item and a single command. */
const WORK = {
  counters: ['/v1/entities/counter', 'commands', (id) => ({ id, body: increment }), () => increment],
  documents: ['/v1/entities/profile', 'commands', (id, n) => ({ id, body: patch(n) }), patch],
  store: ['/v1/data', 'operations', (key) => ({ key, ...operation }), () => operation],
};

/** Builds the requests in advance, so that the generator takes little of the machine. */
function requests(host) {
  if (!WORK[options.work]) throw new Error(`--work is one of ${Object.keys(WORK).join(', ')}`);
  const [path, field, item, single] = WORK[options.work];
  const key = (n) => `overload-${n % KEYS}`;
  return Array.from({ length: Math.ceil(KEYS / batch) }, (_, i) => {
    const items = Array.from({ length: batch }, (_, j) => item(key(i * batch + j), j));
    const body = JSON.stringify(batch === 1 ? single(i) : { [field]: items });
    return Buffer.from(
      `POST ${batch === 1 ? `${path}/${key(i)}` : path} HTTP/1.1\r\nHost: ${host}\r\nPrefer: return=minimal\r\n` +
        `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
    );
  });
}

/** Sends each request on an idle connection, or on a new one: a slow answer delays no other request. */
class Client {
  idle = [];
  open = 0;
  sent = 0;

  constructor(url) {
    this.url = new URL(url);
    this.requests = requests(this.url.host);
  }

  connect() {
    const socket = net.connect({ port: this.url.port, host: this.url.hostname, noDelay: true }).setEncoding('latin1');
    let text = '';
    const finish = (outcome) => {
      const { done } = socket;
      socket.done = undefined;
      done?.(outcome);
    };
    this.open++;
    socket.on('error', (error) => finish(error.code));
    socket.on('close', () => {
      this.open--;
      this.idle = this.idle.filter((other) => other !== socket);
      finish('connection closed');
    });
    socket.on('data', (chunk) => {
      text += chunk;
      const end = text.indexOf('\r\n\r\n');
      if (end < 0) return;
      const head = text.slice(0, end);
      if (text.length < end + 4 + Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0)) return;
      const status = head.slice(9, 12);
      const isDone = status < '300' && !text.includes('/problems/');
      const isRefused = status === '429' && /retry-after: \d/i.test(head);
      const outcome = isDone ? 'done' : isRefused ? 'refused' : `${status} ${/"detail":"([^"]*)/.exec(text)?.[1]}`;
      text = '';
      if (!/connection: close/i.test(head)) this.idle.push(socket);
      finish(outcome);
    });
    return socket;
  }

  /** Sends the next request. Its latency counts from `due`, so a generator that lags cannot hide any. */
  send(due = performance.now()) {
    if (!this.idle.length && this.open >= MAX_CONNECTIONS) return Promise.resolve({ due, at: due, outcome: 'unsent' });
    const socket = this.idle.pop() ?? this.connect();
    return new Promise((resolve) => {
      socket.done = (outcome) => resolve({ due, at: performance.now(), outcome });
      socket.write(this.requests[this.sent++ % this.requests.length]);
    });
  }

  /** Opens connections until there are `size`, and uses each once. */
  async fill(size) {
    const ready = this.idle.splice(0);
    while (ready.length < size) {
      await Promise.all(Array.from({ length: 4 }, () => this.send()));
      ready.push(...this.idle.splice(0));
    }
    this.idle = ready;
  }

  /** Returns the requests a second that so many callers complete, each waiting for its answer. */
  async closedLoop(callers, duration) {
    const began = performance.now();
    let done = 0;
    const caller = async () => {
      while (performance.now() < began + 1000 * duration) {
        const { outcome } = await this.send();
        if (outcome === 'done') done++;
        else if (outcome === 'refused') await pause(1000);
        else throw new Error(`A request failed: ${outcome}`);
      }
    };
    await Promise.all(Array.from({ length: callers }, caller));
    return (1000 * done) / (performance.now() - began);
  }

  /** Offers a rate whatever the answers are. Resolves when all is sent, to the answers that are still to come. */
  async openLoop(rate, duration) {
    const began = performance.now();
    const answers = [];
    while (answers.length < rate * duration) {
      const due = began + (1000 * answers.length) / rate;
      if (due > performance.now()) await pause(1);
      else answers.push(this.send(due));
    }
    return { began, answers };
  }
}

const having = (answers, outcome) => answers.filter((answer) => answer.outcome === outcome);
const latencies = (answers) => answers.map(({ due, at }) => at - due).sort((a, b) => a - b);
const number = (value) => Math.round(value).toLocaleString('en');
const spread = (sorted) =>
  `p50 ${number(percentile(sorted, 0.5))} ms, p99 ${number(percentile(sorted, 0.99))} ms, max ${number(percentile(sorted, 1))} ms`;

/** Returns after how many milliseconds every slot is without refusals and has a median latency of at most `limit`. */
function recovery(answers, began, limit) {
  const slots = [];
  for (const answer of answers) {
    const slot = Math.floor((answer.due - began) / SLOT_MS);
    slots[slot] ??= [];
    slots[slot].push(answer);
  }
  const isBad = (slot = []) => having(slot, 'done').length < slot.length || percentile(latencies(slot), 0.5) > limit;
  const bad = slots.findLastIndex(isBad) + 1;
  return bad === slots.length ? Infinity : bad * SLOT_MS;
}

await run(async () => {
  const client = new Client(options.url || (await startConverge()).url);
  const callers = batch === 1 ? [16, 64, 256] : [4, 16, 64];
  await client.fill(Number(options.pool));
  await client.closedLoop(callers[1], Number(options['warm-up']));
  let peak = 0;
  for (const count of callers) peak = Math.max(peak, await client.closedLoop(count, seconds / 2));
  console.log(`${options.work}, ${batch} a request. Peak: ${number(peak * batch)} commands a second`);

  const before = await Promise.all((await client.openLoop(NORMAL_LOAD * peak, seconds / 2)).answers);
  const overload = await client.openLoop(factor * peak, seconds);
  const after = await client.openLoop(NORMAL_LOAD * peak, Math.max(10, seconds / 2));
  const [during, later] = await Promise.all([overload, after].map(({ answers }) => Promise.all(answers)));

  const [done, refused, unsent] = ['done', 'refused', 'unsent'].map((outcome) => having(during, outcome));
  const completed = (1000 * done.filter(({ at }) => at <= after.began).length) / (after.began - overload.began);
  // Twice the usual median, with room for the noise of medians of a few milliseconds.
  const back = recovery(later, after.began, 2 * percentile(latencies(before), 0.5) + 20);
  console.log(`At half the peak: ${spread(latencies(before))}; ${having(before, 'refused').length} refused`);
  console.log(`Offered: ${number(factor * peak * batch)} commands a second for ${seconds} s`);
  console.log(
    `Completed: ${number(completed * batch)} a second, ${number((100 * completed) / peak)} % of the peak; ${spread(latencies(done))}`,
  );
  console.log(`Refused: ${number(refused.length)} of ${number(during.length)} requests; ${spread(latencies(refused))}`);
  if (unsent.length)
    console.log(`Not sent, as ${number(MAX_CONNECTIONS)} connections were waiting: ${number(unsent.length)}`);
  console.log(`Back to normal: ${back === Infinity ? 'not within the run' : `${back / 1000} s after the load ended`}`);
  const failed = [...before, ...during, ...later].filter(
    ({ outcome }) => !['done', 'refused', 'unsent'].includes(outcome),
  );
  if (failed.length) throw new Error(`${failed.length} requests failed, the first with: ${failed[0].outcome}`);
});
