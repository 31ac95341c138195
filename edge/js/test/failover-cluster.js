// A model of three gateways with access rules, for one device. The folder `TEAM-N` belongs to a team, and the card
// `TEAM-N/M` to that folder. Node 0 can be isolated, and then suspended.
/** @import { Filter, Frame, JsonObject } from '../client/types.js' */
/** @import { Vector } from './model-cluster.js' */
import { covers, each, endOf, ModelCluster, tokenOf, vectorOf } from './model-cluster.js';

/** @param {string} id */
export const teamOf = (id) => id.replace(/-.*/, '');
/** @param {string} id */
export const folderOf = (id) => id.replace(/\/.*/, '');
/** @param {string} id */
export const typeOf = (id) => (id.includes('/') ? 'card' : 'folder');

export class FailoverCluster extends ModelCluster {
  groups = ['guest', 'home'];
  /** The node that the next session begins at. */
  gateway = 0;
  isSuspended = false;
  /** True for the gateways of 0.5.0, which refuse although they lag. */
  isOld = false;
  /** @type {{ id: string, home: number, history: Vector, unsafe: Map<string, Vector> } | undefined} */
  #session;
  /** @type {Set<() => void>} */
  #polls = new Set();
  #count = 0;
  #completeTo = 0;
  #hasReset = false;

  replicate() {
    const joined = each(Math.max, ...this.held.slice(+this.isPartitioned));
    this.held = this.held.map((own, node) => (node || !this.isPartitioned ? joined : own));
    if (!this.isPartitioned) [this.#completeTo, this.isSuspended, this.#hasReset] = [this.now() - 1, false, false];
    for (const poll of [...this.#polls]) poll();
  }

  restart() {
    this.#session = undefined;
    this.replicate();
  }

  /** Returns the events of all that the user may read at a node, by id. An event's tag is the field that it sets. */
  readable(node = 1) {
    /** @type {Map<string, ModelCluster['events']>} */
    const all = new Map();
    for (const event of this.#eventsAt(node))
      if (this.groups.includes(teamOf(event.id))) all.set(event.id, [...(all.get(event.id) ?? []), event]);
    return all;
  }

  /** @param {number} node */
  #eventsAt(node) {
    return this.events.filter(({ origin, at }) => at <= Number(this.held[node]?.[origin]));
  }

  /** @param {number} _gateway @param {string | null} id @param {Frame} frame @returns {Promise<Frame[]>} */
  async answer(_gateway, id, frame) {
    if (frame.frame === 'hello') return [this.#hello(frame)];
    const end = this.now() + (frame.delay ?? 0);
    for (let session = this.#session; session?.id === id; session = this.#session) {
      const frames =
        frame.frame === 'write' ? this.#write(session, frame) : this.#got(session, frame, this.now() < end);
      if (frames) return [{ frame: 'mark', history: tokenOf(session.history) }, ...frames];
      await new Promise((resolve) => {
        const wake = () => resolve(this.#polls.delete(wake));
        this.#polls.add(wake);
      });
    }
    return [{ frame: 'problem', code: 'hello-first' }];
  }

  /** @param {Frame} hello @returns {Frame} */
  #hello({ want, history = tokenOf([]) }) {
    const home = this.gateway;
    if (this.isSuspended && home && !this.#hasReset && !covers(this.held[home] ?? [], vectorOf(history))) {
      this.#hasReset = true;
      return { frame: 'reset', history };
    }
    this.#session = { id: `s${++this.#count}`, home, history: vectorOf(history), unsafe: new Map() };
    return {
      frame: 'welcome',
      protocol: 1,
      node: `node-${home}`,
      sync: this.#session.id,
      now: this.now(),
      types: { folder: [1, 1], card: [1, 1] },
      want,
      limits: { items: 500, item: 1 << 18, message: 1 << 20 },
      remember: 1e12,
      can: ['batches', 'history', 'parts', 'presence', 'runs', 'delta', 'grants', 'grants:folder', 'groups'],
    };
  }

  /** @param {{ home: number, history: Vector, unsafe: Map<string, Vector> }} session @param {Frame} write @returns {Frame[]} */
  #write(session, { batch, run, seen, items }) {
    const { home } = session;
    /** @param {string | number} name */
    const full = (name) => (typeof name === 'number' ? `${run}.${name}` : name);
    /** @param {string | number} name */
    const find = (name) => this.#eventsAt(home).find((event) => event.name === full(name));
    /** @param {JsonObject} item */
    const judge = ({ n, t, k, c, s = 0, own = [], tried = 0 }) => {
      const held = this.held[home] ?? [];
      let event = find(n);
      if (!event) {
        const mayWrite = t === 'folder' ? this.groups.includes(teamOf(k)) : this.readable(home).has(folderOf(k));
        const mayRefuse = tried <= this.#completeTo && (this.isOld || covers(held, session.history));
        if (!covers(held, vectorOf(seen[s])) || !(mayWrite || mayRefuse)) return { n, is: 'wait', after: 500 };
        if (!mayWrite) return { n, is: 'refused', rule: 'not-allowed' };
        if (!own.every(find)) return { n, is: 'again', rule: 'own' };
        event = this.add(k, String(Object.keys(c.fields)), home, full(n));
      }
      session.unsafe.set(event.name, endOf([event]));
      session.history = each(Math.max, session.history, endOf([event]));
      return { n, is: 'applied', place: tokenOf(endOf([event])) };
    };
    return [{ frame: 'verdicts', batch, run, items: items.map(judge) }];
  }

  /** @param {{ home: number, history: Vector, unsafe: Map<string, Vector> }} session @param {Frame} got @param {boolean} mayWait @returns {Frame[] | undefined} */
  #got(session, { ask, from = '[[]]', behind = [] }, mayWait) {
    const { home, unsafe } = session;
    const { groups } = this;
    const [since, told] = JSON.parse(from);
    const [held = [], readable] = [this.held[home], this.readable(home)];
    const ids = new Set(behind.flatMap((/** @type {Filter} */ it) => it.ids ?? []));
    for (const [id, events] of readable) if (!covers(since, endOf(events)) || !told?.includes(teamOf(id))) ids.add(id);
    const isCutOff = this.isPartitioned && !home;
    const safe = [...unsafe].flatMap(([name, at]) => (!isCutOff && covers(this.held[1] ?? [], at) ? name : []));
    const access = `${told}` === `${groups}` ? undefined : { groups, token: 'token' };
    if (mayWait && !ids.size && !safe.length && !access) return;
    for (const name of safe) unsafe.delete(name);
    const items = [...ids].map((k) => {
      const events = readable.get(k);
      if (!events) return { t: typeOf(k), k, seen: tokenOf(held), gone: true };
      session.history = each(Math.max, session.history, endOf(events));
      const state = { fields: Object.fromEntries(events.map(({ tag }) => [tag, true])), deleted: false };
      const time = Math.max(...events.map((event) => event.time));
      return { t: typeOf(k), k, seen: tokenOf(endOf(events)), time, state, groups: [teamOf(k)] };
    });
    const finalTo = this.isSuspended && home ? this.now() - 1 : this.#completeTo;
    return [
      ...(safe.length ? [{ frame: 'verdicts', run: '', safe }] : []),
      { frame: 'changes', ask, items, from: JSON.stringify([held, groups]), finalTo, access },
    ];
  }
}
