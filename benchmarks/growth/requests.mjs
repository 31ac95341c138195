// The requests that several growth benchmarks send.
import { setTimeout as pause } from 'node:timers/promises';
import { request } from '../documents/servers.mjs';

const BULK = 500;

export const range = (length, item) => Array.from({ length }, (_, i) => item(i));
export const patch = (fields) => ({ command: 'patch', fields });
export const get = async (node, route, headers) =>
  JSON.parse(await request('GET', `${node.url}/v1/${route}`, undefined, headers));
export const post = (node, route, body, headers) =>
  request('POST', `${node.url}/v1/${route}`, JSON.stringify(body), headers);

/** Calls `send` with the results of `item(0)` to `item(count - 1)`, some hundred at a time. */
export async function inBulk(count, item, send) {
  for (let first = 0; first < count; first += BULK)
    await send(range(Math.min(BULK, count - first), (i) => item(first + i)));
}

/** Runs the commands `{ id, body }` that `command(n)` returns, without getting their states back. */
export const write = (node, type, count, command, headers) =>
  inBulk(count, command, async (commands) => {
    const errors = await post(node, `entities/${type}`, { commands }, { ...headers, prefer: 'return=minimal' });
    if (errors !== '') throw new Error(`a bulk write had errors: ${/"detail":"[^"]*"/.exec(errors)}`);
  });

/** Returns the change of a document in a round: one of five fields gets a new value. */
export const change = (round) => ({ [`field${round % 5}`]: `value ${round}` });

/** Gives the documents `d0`, `d1`, … one event each, round after round, and waits until all are final. */
export async function interleave(node, type, documents, events) {
  await write(node, type, documents * events, (n) => ({
    id: `d${n % documents}`,
    body: patch(change(Math.floor(n / documents))),
  }));
  await post(node, 'entities/counter/last?write=final&timeout=30s', { command: 'increment' });
}

/** Returns a function that reads the next page of a type's feed, and returns the number of its events. */
export function feedOf(node, type, states) {
  let page = { next: 'start' };
  return async () => {
    if (page.end) throw new Error(`the feed of ${type} has ended early`);
    page = await get(node, `feed?type=${type}&states=${states}&from=${encodeURIComponent(page.next)}`);
    const wrong = page.events.find((event) => event.decision !== 'applied' || (states && !event.state));
    if (wrong) throw new Error(`the feed has the entry ${JSON.stringify(wrong)}`);
    return page.events.length;
  };
}

/** Opens a device's session. Returns a function that gets the next page, and waits up to `delay` ms for a change. */
export async function sessionOf(node, device, filter, credentials) {
  const headers = { ...credentials };
  const ask = async (frame, kind) => {
    const frames = JSON.parse(await post(node, 'sync', [frame], headers));
    return (
      frames.find((it) => it.frame === kind) ?? Promise.reject(new Error(`${device} got ${JSON.stringify(frames)}`))
    );
  };
  const hello = {
    frame: 'hello',
    protocol: [1, 1],
    device,
    run: 'r',
    now: Date.now(),
    can: ['batches', 'groups', 'held', 'history', 'patch', 'problems'],
  };
  headers['x-session-id'] = (await ask({ ...hello, want: [{ prefix: '', ...filter }] }, 'welcome')).sync;
  let [page, asks] = [{}, 0];
  return async (delay = 0) => {
    page = await ask({ frame: 'got', ask: ++asks, from: page.from, delay }, 'changes');
    return page;
  };
}

/** Waits up to two minutes for a condition, which it checks every `interval` ms. */
export async function until(what, isMet, interval = 100) {
  for (const deadline = performance.now() + 120_000; !(await isMet()); await pause(interval)) {
    if (performance.now() > deadline) throw new Error(`waited two minutes for ${what}`);
  }
}
