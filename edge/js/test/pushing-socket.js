/** @import { Frame, Json } from '../client/types.js' */
/** @import { World } from './world.js' */
import { Deltas } from '../client/deltas.js';

/** Fewer than a node sends, so that short histories see windows end. */
const PAGES = 4;

/** @param {Frame[]} frames */
function mayContinue(frames) {
  const { frame, items, more, access, sums } = /** @type {Frame} */ (frames.at(-1));
  if (frame !== 'changes' || more || access || sums || !(items.length || frames.some((it) => it.safe))) return false;
  return items.every((/** @type {Json} */ it) => (it.state || it.patch) && !it.together);
}

/** Returns a WebSocket class that connects to a world's cluster, and pushes pages as a node does. @param {World} world @returns {Json} */
export const pushingSocket = (world) =>
  class {
    readyState = 1;
    onopen = () => {};
    onclose = (/** @type {object} */ _) => {};
    onmessage = (/** @type {object} */ _) => {};
    /** @type {string | null} */
    #session = null;
    #deltas = new Deltas();
    #openedAt = world.time;
    #gateway = world.rotates ? world.random(3) : 0;
    #counts = { hello: 0, got: 0 };
    #freeAt = { up: 0, down: 0 };
    /** @type {Promise<unknown>} */
    #arrivals = Promise.resolve();

    constructor() {
      setTimeout(() => this.onopen(), world.link.latency);
    }

    /** @param {string | Uint8Array<ArrayBuffer>} data */
    send(data) {
      const [frame] = JSON.parse(typeof data === 'string' ? data : new TextDecoder().decode(this.#deltas.decode(data)));
      if (!frame) return this.#carry('up', () => this.#deliver('[]'));
      world.sent.push(frame);
      this.#carry('up', () => this.#respond(frame).catch(() => this.close()));
    }

    /** @param {Frame} frame */
    async #respond(frame) {
      if (frame.frame === 'hello' || frame.frame === 'got') this.#counts[frame.frame]++;
      const [{ hello, got }, end] = [this.#counts, world.time + (frame.delay ?? 0)];
      for (let page = 1, request = frame; ; page++) {
        const frames = await world.answer(this.#gateway, this.#session, request);
        this.#session = frames.find((it) => it.frame === 'welcome')?.sync ?? this.#session;
        const isLatest = hello === this.#counts.hello && got === this.#counts.got;
        const continues = isLatest && page < PAGES && world.time < end && mayContinue(frames);
        const { from } = Object.assign(/** @type {Frame} */ (frames.at(-1)), continues ? { continues } : {});
        const data = JSON.stringify(frames);
        this.#deliver(data);
        if (!continues) return;
        request = { ...frame, from, delay: end - world.time };
      }
    }

    /** @param {string} data */
    #deliver(data) {
      if (world.link.downRate === Infinity) {
        world.received += data.length;
        return this.#carry('down', () => this.onmessage({ data }));
      }
      this.#carry('down', () => {
        this.#arrivals = this.#arrivals
          .then(() => world.whole(world.download(data, () => this.readyState !== 1)))
          .then(() => this.onmessage({ data }), Boolean);
      });
    }

    /** Delays a message without changing the order. A loss ends the connection. @param {'up' | 'down'} way @param {() => void} arrive */
    #carry(way, arrive) {
      const { latency, loss } = world.link;
      if (this.#openedAt < world.silencedAt) return;
      this.#freeAt[way] = Math.max(this.#freeAt[way] + 1, world.time + Math.ceil(latency * (0.5 + Math.random())));
      setTimeout(
        () => (this.readyState === 1 && Math.random() >= loss ? arrive() : this.close()),
        this.#freeAt[way] - world.time,
      );
    }

    close() {
      if (this.readyState !== 1) return;
      this.readyState = 3;
      this.onclose({ code: 1006 });
    }
  };
