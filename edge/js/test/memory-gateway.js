// One gateway in this process for the built-in types, with presence. It decides commands with the client's models.
/** @import { TestContext } from 'node:test' */
/** @import { Command, Filter, Frame, Json, JsonObject, Options, Write } from '../client/types.js' */
/** @typedef {{ hello: Frame, rooms: Map<string, Frame>, news: Map<string, Frame> }} Session */

import { EdgeClient } from '../client/index.js';
import { MemoryStore } from '../client/memory.js';
import { modelsOf } from '../client/models.js';
import { ydoc } from '../yjs/chunks.js';

const MODELS = modelsOf({ documents: ['job'], types: { ydoc } });

/** @param {number} number @returns {number[]} */
const varint = (number) => (number < 128 ? [number] : [128 + (number % 128), ...varint(number >> 7)]);
/** @param {number} position */
const tokenOf = (position) =>
  Buffer.from(position ? [1, 1, 1, 97, 0, ...varint(position)] : [1, 0]).toString('base64url');
/** @param {Filter[]} filters @param {JsonObject} entity */
const names = (filters, { t, k }) =>
  filters.some(({ type, ids, prefix = '' }) => type === t && (ids ? ids.includes(k) : k.startsWith(prefix)));

export class MemoryGateway {
  /** @type {(command: Command) => boolean} */
  refuses = () => false;
  takesFiles = false;
  /** @type {Map<string, string>} the user of each device that has one */
  users = new Map();
  /** @type {string[] | undefined} the user's groups; states name none, so a device would delete them */
  groups;
  /** @type {Map<string, { t: string, k: string, at: number, state: Json, notice?: JsonObject }>} */
  #entities = new Map();
  /** @type {Map<string, Session>} */
  #sessions = new Map();
  /** @type {Set<() => void>} */
  #polls = new Set();
  #position = 0;
  #t;

  /** Answers all requests of this process until the test ends. @param {TestContext} t */
  constructor(t) {
    this.#t = t;
    t.mock.method(globalThis, 'fetch', async (/** @type {string} */ url, /** @type {Json} */ { body, headers }) => {
      if (!url.includes('/files/'))
        return Response.json(await this.#answer(headers.get('X-Session-Id'), JSON.parse(body)[0]));
      const progress = { offset: 0, complete: true, safe: true };
      return this.takesFiles ? Response.json(progress) : Response.json({}, { status: 503 });
    });
  }

  /** Opens a client that is closed with the test. @param {Options} [options] @returns {Promise<EdgeClient>} */
  async open(options) {
    const defaults = { gateways: ['http://gateway.invalid'], documents: ['job'], settings: { debounce: 0 } };
    const client = await EdgeClient.open({
      ...defaults,
      transport: 'http',
      store: globalThis.indexedDB ? undefined : new MemoryStore(),
      .../** @type {object} */ (options),
    });
    this.#t.after(() => client.close());
    return client;
  }

  /** @param {string} t @param {string} k */
  state(t, k) {
    return this.#entities.get(`${t}|${k}`)?.state ?? MODELS.get(t)?.empty;
  }

  /** Changes an entity as a concurrent write would, and reports a write to it. @param {Write} write @param {string | undefined} code @param {Json} state */
  lose({ type: t, id: k, name: n }, code, state) {
    this.#entities.set(`${t}|${k}`, { t, k, state, at: ++this.#position, notice: { n, code } });
    this.#wake();
  }

  /** Returns the members of a room. @param {string} t @param {string} k @param {Session} [except] */
  members(t, k, except) {
    return [...this.#sessions.values()].flatMap((session) => {
      const { device, run } = session.hello;
      const joined = session !== except && session.rooms.get(`${t}|${k}`);
      return joined ? { device, run, user: this.users.get(device), state: joined.state } : [];
    });
  }

  /** @param {string | null} id @param {Frame} frame @returns {Promise<Frame[]>} */
  async #answer(id, frame) {
    const session = this.#sessions.get(id ?? '');
    if (frame.frame === 'hello') return [this.#hello(session && id ? id : crypto.randomUUID(), frame)];
    if (!session) return [{ frame: 'problem', code: 'hello-first' }];
    if (frame.frame === 'got') return this.#got(session, frame);
    const frames = frame.frame === 'write' ? [this.#write(frame)] : this.#presence(session, frame);
    this.#wake();
    return frames;
  }

  #wake() {
    for (const poll of [...this.#polls]) poll();
  }

  /** @param {string} sync @param {Frame} hello @returns {Frame} */
  #hello(sync, hello) {
    for (const [id, old] of this.#sessions)
      if (id !== sync && old.hello.device === hello.device) this.#sessions.delete(id);
    this.#sessions.set(
      sync,
      Object.assign(this.#sessions.get(sync) ?? { rooms: new Map(), news: new Map() }, { hello }),
    );
    this.#wake();
    return {
      frame: 'welcome',
      protocol: 1,
      node: 'node-1',
      sync,
      now: Date.now(),
      types: Object.fromEntries([...MODELS.keys()].map((type) => [type, [1, 1]])),
      want: hello.want,
      limits: { items: 500, item: 1 << 18, message: 1 << 20 },
      remember: 1e12,
      can: ['batches', 'history', 'lost', 'parts', 'presence', 'runs', ...(this.groups ? ['groups'] : [])],
    };
  }

  /** @param {Frame} write @returns {Frame} */
  #write({ batch, run, items }) {
    /** @type {JsonObject[]} */
    const verdicts = items.map((/** @type {JsonObject} */ { n, t, k, c }) => {
      try {
        if (this.refuses(c)) throw new Error('refused by the test');
        const state = MODELS.get(t)?.predict(this.state(t, k), c);
        this.#entities.set(`${t}|${k}`, { t, k, state, at: ++this.#position });
        return { n, is: 'applied', place: tokenOf(this.#position) };
      } catch (error) {
        return { n, is: 'refused', rule: 'command', why: String(error) };
      }
    });
    const safe = verdicts.filter(({ place }) => place).map(({ n }) => n);
    return { frame: 'verdicts', batch, run, items: verdicts, safe };
  }

  /** @param {Session} session @param {Frame} frame */
  #presence(session, frame) {
    const { t, k, state } = frame;
    const room = `${t}|${k}`;
    if (state === undefined) session.rooms.delete(room);
    else session.rooms.set(room, frame);
    for (const other of this.#sessions.values())
      if (other.rooms.has(room)) other.news.set(room, { frame: 'peers', t, k, peers: this.members(t, k, other) });
    return [];
  }

  /** @param {Session} session @param {Frame} got @returns {Promise<Frame[]>} */
  async #got(session, { ask, from = '0', behind = [], delay }) {
    const { hello } = session;
    /** @type {{ t: string, k: string, at?: number }[]} */
    const unwritten = behind
      .flatMap((/** @type {Filter} */ { type, ids = [] }) => ids.map((k) => ({ t: type, k })))
      .filter((/** @type {JsonObject} */ { t, k }) => !this.#entities.has(`${t}|${k}`));
    for (;;) {
      const changed = [...this.#entities.values()].filter(
        (it) => names(behind, it) || (it.at > +from && names(hello.want ?? [], it)),
      );
      const items = [...changed, ...unwritten].map(({ t, k, at = 0 }) => ({
        t,
        k,
        seen: tokenOf(at),
        time: at,
        state: this.state(t, k),
      }));
      if (items.length || session.news.size || !delay || hello !== session.hello) {
        const news = [...session.news.values()];
        session.news.clear();
        const access = this.groups && { groups: this.groups };
        const lost = { frame: 'lost', items: changed.flatMap(({ notice }) => notice ?? []) };
        return [...news, lost, { frame: 'changes', ask, items, access, from: `${this.#position}` }];
      }
      await new Promise((resolve) => {
        const wake = () => resolve(this.#polls.delete(wake));
        this.#polls.add(wake);
      });
    }
  }
}
