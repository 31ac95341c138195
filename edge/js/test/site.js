// A hub and its terminals on loopback, for tests and benchmarks.
/** @import { AddressInfo } from 'node:net' */
/** @import { Json, Options, Storage, Write } from '../client/types.js' */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import { WebSocket } from 'ws';
import { EdgeClient } from '../client/index.js';
import { newWrite } from '../client/queue.js';
import { NOTHING } from '../client/tokens.js';
import { hub, serveTerminals } from '../site/hub.js';
import { terminal } from '../site/terminal.js';

export const TOKEN = 'token-of-a-till';

/** Opens a hub, by default one that does not sync. @param {Storage} store @param {Options} [options] @param {Json} [serving] */
export async function startHub(store, options = { gateways: ['http://hub.invalid'], paused: true }, serving = {}) {
  const client = await EdgeClient.open({ ...hub(store), documents: ['profile'], WebSocket, ...options });
  const server = createServer();
  // A loaded machine may stall for longer than the default allows.
  serveTerminals(client, { server, authenticate: (token) => token === TOKEN, heartbeat: 120_000, ...serving });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = async () => {
    server.close();
    await client.close();
  };
  return { client, close, server, origin: `http://127.0.0.1:${/** @type {AddressInfo} */ (server.address()).port}` };
}

/** @param {string} origin @param {Options} [options] @param {object} [connection] options of `terminal` */
export const openTerminal = (origin, options = {}, connection = {}) =>
  EdgeClient.open({
    ...terminal(origin.replace('http', 'ws'), { token: TOKEN, WebSocket, ...connection }),
    documents: ['profile'],
    ...options,
  });

/** @param {string} path */
export const increment = (path) => ({ command: 'edit', edits: [{ op: 'increment', path, value: 1 }] });

/**
 * Stores pending increments of the field `n`, as an outage leaves them, and closes the store.
 * @param {Storage} store @param {number} count @param {(at: number) => Pick<Write, 'id' | 'name'>} namesOf
 */
export async function fill(store, count, namesOf) {
  const now = { wall: Date.now(), steady: 0, chance: 0 };
  const made = { type: 'profile', command: increment('n'), seen: NOTHING, version: 1 };
  await store.open('hub', undefined, () => {});
  await store.commit({ added: Array.from({ length: count }, (_, at) => newWrite({ ...made, ...namesOf(at) }, now)) });
  store.close();
  await store.whenClosed;
}

/** Starts `hub-process.js`. @param {string[]} args @param {number} [age] */
export async function spawnHub(args, age = 0) {
  const script = fileURLToPath(new URL('hub-process.js', import.meta.url));
  const env = { ...process.env, AGE: String(age) };
  const child = spawn(process.execPath, [script, ...args], { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  const failed = exited.then(([code]) => Promise.reject(new Error(`the hub has exited with ${code}`)));
  const [line] = await Promise.race([once(child.stdout, 'data'), failed]);
  const kill = async () => {
    child.kill('SIGKILL');
    await exited;
  };
  return { origin: String(line).trim(), kill };
}
