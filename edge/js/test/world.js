// Runs whole clients against a model of the cluster, in simulated time and with seeded randomness.
/** @import { TestContext } from 'node:test' */
/** @import { Change, Frame, Json, Model, Options } from '../client/types.js' */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { EdgeClient } from '../client/index.js';
// Simulated time would race ahead while a client loads this module.
import '../client/losses.js';
import { MemoryStore } from '../client/memory.js';
import { ModelCluster } from './model-cluster.js';
import { pushingSocket } from './pushing-socket.js';

/** @type {Model} */
const TAGS = { empty: { tags: [] }, predict: (state, { tag }) => ({ ...state, tags: [...state.tags, tag].sort() }) };

const PACKET = 1400;

/** A store whose disk can be full. */
export class Disk extends MemoryStore {
  isFull = false;

  /** @param {Change} change */
  async commit(change) {
    if (this.isFull) throw new DOMException('the disk is full', 'QuotaExceededError');
    return super.commit(change);
  }
}

export class World {
  /** The devices' steady clock. Their wall clock and the cluster's are ahead of it by the offsets. */
  time = 0;
  offsets = { wall: 1.8e12, cluster: 1.8e12 };
  cluster = new ModelCluster(() => this.time + this.offsets.cluster);
  /** The network: milliseconds one way, the bytes a millisecond up and down, and the share of lost messages. */
  link = { latency: 20, rate: Infinity, downRate: Infinity, loss: 0 };
  /** The bytes that have been sent to devices. */
  received = 0;
  /** The sockets that were opened before this time lose all messages, and do not close. */
  silencedAt = 0;
  /** True if each request reaches the next gateway. */
  rotates = false;
  /** @type {Frame[]} all that devices have sent */
  sent = [];
  /** @type {Set<{ at: number, action(): void }>} */
  #timers = new Set();
  #uplinkFreeAt = 0;
  #downlinkFreeAt = 0;
  /** @type {Error | undefined} what the model has found wrong with a message */
  #violation;
  #seed;

  /** Takes over the clocks, randomness and `fetch` until the test ends. @param {TestContext} t */
  constructor(t, seed = 1, pushes = false) {
    /** True if devices have WebSockets with pushed pages in place of HTTP. */
    this.pushes = pushes;
    this.#seed = seed;
    /** @type {[Json, string, (...args: Json[]) => unknown][]} */
    const stubs = [
      [globalThis, 'setTimeout', (action, delay) => this.#later(delay, action)],
      [globalThis, 'clearTimeout', (timer) => void this.#timers.delete(timer)],
      [globalThis, 'fetch', (_, request) => this.#fetch(request)],
      [performance, 'now', () => this.time],
      [Date, 'now', () => this.time + this.offsets.wall],
      [Math, 'random', () => this.random(1e9) / 1e9],
      [crypto, 'getRandomValues', (array) => array.map(() => this.random(65536))],
      [crypto.subtle, 'digest', async (_, bytes) => createHash('sha256').update(bytes).digest()],
    ];
    for (const [owner, name, stub] of stubs) {
      const original = owner[name];
      owner[name] = stub;
      t.after(() => Reflect.set(owner, name, original));
    }
    const replicate = () => {
      this.cluster.replicate();
      this.#later(700, replicate);
    };
    replicate();
  }

  /** @param {number} bound */
  random(bound) {
    this.#seed = (this.#seed + 0x6d2b79f5) | 0; // Mulberry32
    let bits = Math.imul(this.#seed ^ (this.#seed >>> 15), this.#seed | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) % bound;
  }

  /** @param {number} delay @param {(value?: Json) => void} action */
  #later(delay, action) {
    const timer = { at: this.time + Math.max(1, Math.ceil(delay)), action };
    this.#timers.add(timer);
    return timer;
  }

  /** @param {number} delay */
  async #travel(delay) {
    await new Promise((resolve) => this.#later(delay + this.link.latency * (0.5 + Math.random()), resolve));
    if (Math.random() < this.link.loss) throw new TypeError('fetch failed');
  }

  /** @param {{ body: string, headers: Headers, signal: AbortSignal }} request */
  async #fetch({ body, headers, signal }) {
    const [frame] = JSON.parse(body);
    const gateway = this.rotates ? this.sent.length % 3 : 0;
    this.sent.push(frame);
    this.#uplinkFreeAt = Math.max(this.#uplinkFreeAt, this.time) + body.length / this.link.rate;
    await this.#travel(this.#uplinkFreeAt - this.time);
    const answer = JSON.stringify(await this.answer(gateway, headers.get('X-Session-Id'), frame));
    await this.#travel(0);
    if (signal.aborted) throw new DOMException('the request was aborted', 'AbortError');
    const packets = this.download(answer, () => signal.aborted);
    const isSlow = this.link.downRate < Infinity;
    if (!isSlow) this.received += answer.length;
    return {
      ok: true,
      headers: new Map(),
      text: async () => (isSlow ? this.whole(packets) : answer),
      body: isSlow && { getReader: () => ({ read: () => packets.next() }) },
    };
  }

  /** Yields the packets of a message as they arrive. @param {string} message @param {() => boolean} isClosed */
  async *download(message, isClosed) {
    const bytes = Buffer.from(message);
    for (let at = 0; at < bytes.length; at += PACKET) {
      const packet = bytes.subarray(at, at + PACKET);
      this.received += packet.length;
      this.#downlinkFreeAt = Math.max(this.#downlinkFreeAt, this.time) + packet.length / this.link.downRate;
      await new Promise((resolve) => this.#later(this.#downlinkFreeAt - this.time, resolve));
      if (isClosed()) throw new DOMException('the request was aborted', 'AbortError');
      yield packet;
    }
  }

  /** @param {AsyncIterable<Buffer>} packets */
  async whole(packets) {
    const all = [];
    for await (const packet of packets) all.push(packet);
    return `${Buffer.concat(all)}`;
  }

  /** @param {number} gateway @param {string | null} session @param {Frame} frame */
  answer(gateway, session, frame) {
    return this.cluster.answer(gateway, session, frame).catch((error) => {
      // The client would take this for a lost connection.
      if (error instanceof assert.AssertionError) this.#violation = error;
      throw error;
    });
  }

  /** @param {Options} options */
  open(options = {}) {
    return EdgeClient.open({
      gateways: ['http://model.invalid'],
      transport: this.pushes ? 'websocket' : 'http',
      WebSocket: pushingSocket(this),
      types: { tags: TAGS },
      store: new Disk(),
      ...options,
    });
  }

  /** Lets time pass, until a condition holds if there is one. @param {number} millis @param {() => unknown} isDone */
  async pass(millis, isDone = () => false) {
    const end = this.time + millis;
    for (await setImmediate(); !isDone(); await setImmediate()) {
      if (this.#violation) throw this.#violation;
      const next = [...this.#timers].reduce((first, timer) => (timer.at < first.at ? timer : first));
      this.time = Math.min(next.at, end);
      if (next.at > end) return false;
      this.#timers.delete(next);
      next.action();
    }
    return true;
  }

  /** Lets time pass until a promise settles, and fails if it does not. @template T @param {Promise<T>} promise */
  async until(promise, limit = 600_000) {
    let isSettled = false;
    const settle = () => {
      isSettled = true;
    };
    promise.then(settle, settle);
    assert.ok(await this.pass(limit, () => isSettled), `not settled within ${limit} ms`);
    return promise;
  }

  /** Counts the frames of a kind that devices have sent. @param {string} kind */
  count(kind) {
    return this.sent.filter(({ frame }) => frame === kind).length;
  }
}

/** @param {EdgeClient} client @param {string} id @param {string} tag @param {object} [more] */
export const addTag = (client, id, tag, more) => client.entity('tags', id).write({ command: 'add', tag, ...more });
/** Adds tags in one batch. @param {EdgeClient} client @param {Record<string, string>} tags by id */
export const addTags = (client, tags) =>
  client.batch((batch) => {
    for (const [id, tag] of Object.entries(tags)) batch.entity('tags', id).write({ command: 'add', tag });
  });
/** @param {EdgeClient} client @param {string} id @returns {string[]} */
export const tagsOf = (client, id) => client.entity('tags', id).view().value.tags;
