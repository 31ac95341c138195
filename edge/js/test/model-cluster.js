// A model of three gateways, after the sync protocol. Its one entity type, `tags`, lists the tags that were added.
/** @import { Filter, Frame, Json, JsonObject } from '../client/types.js' */
/** @typedef {number[]} Vector the position in each gateway's log */
/** @typedef {{ origin: number, at: number, time: number, id: string, name: string, tag: string, batch?: string }} Event */
/** @typedef {{ home: number, hello: Frame, want: Filter[], told: Vector, unsafe: Map<string, Event> }} Session */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { digestOf } from '../client/recovery.js';
import { positions } from '../client/tokens.js';

const GATEWAYS = [0, 1, 2];
const PAGE = 4;

/** @param {Vector} vector */
export function tokenOf(vector) {
  /** @param {number} number @returns {number[]} */
  const varint = (number) => (number < 128 ? [number] : [128 + (number % 128), ...varint(number >> 7)]);
  const entries = GATEWAYS.filter((it) => vector[it]).map((it) => [1, 97 + it, 0, ...varint(Number(vector[it]))]);
  return Buffer.from([1, entries.length, ...entries.flat()]).toString('base64url');
}
/** @param {string} token */
export const vectorOf = (token) => GATEWAYS.map((it) => Number(positions(token).get(`${'abc'[it]}~0`) ?? 0));
/** @param {(...numbers: number[]) => number} choose @param {Vector[]} vectors */
export const each = (choose, ...vectors) => GATEWAYS.map((it) => choose(...vectors.map((vector) => vector[it] ?? 0)));
/** @param {Vector} vector @param {Vector} other */
export const covers = (vector, other) => GATEWAYS.every((it) => (vector[it] ?? 0) >= (other[it] ?? 0));
/** @param {Event[]} events */
export const endOf = (events) => GATEWAYS.map((it) => events.findLast(({ origin }) => origin === it)?.at ?? 0);
/** @param {Filter[]} filters @param {string} id */
const names = (filters, id) => filters.some(({ ids, prefix = '' }) => (ids ? ids.includes(id) : id.startsWith(prefix)));

export class ModelCluster {
  /** @type {Event[]} */
  events = [];
  /** What each gateway has. */
  held = GATEWAYS.map(() => [0, 0, 0]);
  /** The prefix of the ids that tokens allow. */
  scope = '';
  version = 1;
  /** True while gateways neither replicate nor forward. */
  isPartitioned = false;
  /** The capabilities in a `welcome`. */
  can = ['delta', 'batches', 'history', 'parts', 'presence', 'runs'];
  /** True if a page ends at `room`, as at a node, instead of after a few states. */
  hasRealPages = false;
  /** @type {Set<string>} entities that the gateways cannot load */
  damaged = new Set();
  /** How often a digest was compared, and was wrong. */
  digests = { compared: 0, wrong: 0 };
  /** @type {{ kept: Vector, removed: boolean }[]} */
  #restores = [];
  /** @type {Map<string, Session>} */
  #sessions = new Map();
  /** @type {Map<string, Buffer>} */
  #parts = new Map();
  /** @type {Set<() => void>} */
  #polls = new Set();
  #finalTo = 0;
  /** The final time that `changes` frames report, if any. */
  announcedFinalTo = 0;
  #count = 0;

  /** @param {() => number} now */
  constructor(now) {
    this.now = now;
  }

  replicate() {
    if (!this.isPartitioned) {
      this.held = GATEWAYS.map(() => endOf(this.events));
      this.#finalTo = this.now();
    }
    this.#wake();
  }

  #wake() {
    for (const poll of [...this.#polls]) poll();
  }

  /** Ends all sessions, as a restart or a new token does. */
  restart() {
    this.#sessions.clear();
    this.#parts.clear();
    this.#wake();
  }

  /** Goes back to the first events. Later positions are given out again. @param {number} count */
  restore(count, removed = false) {
    const { batch, origin } = this.events[count] ?? {};
    const first = this.events.findIndex((event) => batch && event.batch === batch && event.origin === origin);
    this.events.length = first < 0 ? count : first;
    this.held = GATEWAYS.map(() => endOf(this.events));
    this.#restores.push({ kept: endOf(this.events), removed });
    this.restart();
  }

  /** Adds a tag as a client of the HTTP API would. @param {string} id @param {string} tag */
  add(id, tag, origin = 0, name = tag) {
    const at = Number(endOf(this.events)[origin]) + 1;
    const event = { origin, at, time: this.now(), id, name, tag };
    this.events.push(event);
    this.held[origin] = this.#heldBy(origin).with(origin, at);
    queueMicrotask(() => this.#wake());
    return event;
  }

  /** Runs a batch as a client of the HTTP API would. @param {[id: string, tag: string, name?: string][]} parts */
  addAll(parts, origin = 0) {
    const batch = parts[0]?.[2] ?? parts[0]?.[1];
    return parts.map(([id, tag, name]) => Object.assign(this.add(id, tag, origin, name), { batch }));
  }

  /** @param {number} gateway */
  #heldBy(gateway) {
    return this.held[gateway] ?? [];
  }

  /** @param {Vector} held */
  #eventsIn(held) {
    return this.events.filter(({ origin, at }) => at <= (held[origin] ?? 0));
  }

  /** Returns an entity as it is sent. A write that two gateways took counts once. @param {string} id */
  item(id, held = endOf(this.events)) {
    const events = this.#eventsIn(held).filter((event) => event.id === id);
    const tags = [...new Map(events.map(({ name, tag }) => [name, tag])).values()].sort();
    const time = Math.max(0, ...events.map((event) => event.time));
    return { t: 'tags', k: id, seen: tokenOf(endOf(events)), time, state: { tags, version: this.version } };
  }

  /** Answers a frame that has reached a gateway. @param {number} gateway @param {string | null} id @param {Frame} frame @returns {Promise<Frame[]>} */
  async answer(gateway, id, frame) {
    const session = this.#sessions.get(id ?? '');
    if (session && session.home !== gateway && this.isPartitioned)
      return [{ frame: 'problem', code: 'hello-first', field: 'session' }];
    if (frame.frame === 'hello') return [this.#hello(gateway, session && id ? id : `s${++this.#count}`, frame)];
    if (!session) return [{ frame: 'problem', code: 'hello-first' }];
    if (frame.frame === 'part') return [this.#part(frame)];
    if (frame.frame === 'write' && frame.items.some((/** @type {Json} */ it) => it.c.breaksFrame))
      return [{ frame: 'problem', code: 'bad-frame', detail: 'not JSON' }];
    const frames = frame.frame === 'write' ? [this.#write(session, frame)] : await this.#got(session, frame);
    if (this.#sessions.get(id ?? '') !== session) return [{ frame: 'problem', code: 'hello-first' }];
    session.told = each(Math.max, session.told, this.#heldBy(session.home));
    const now = frame.frame === 'write' ? this.now() : undefined;
    return [{ frame: 'mark', history: this.#history(session.told), now }, ...frames];
  }

  /** @param {Vector} told */
  #history(told) {
    return JSON.stringify([this.#restores.length, told]);
  }

  /** @param {number} gateway @param {string} sync @param {Frame} hello @returns {Frame} */
  #hello(gateway, sync, hello) {
    const [restores, told] = JSON.parse(hello.history ?? this.#history([]));
    const missed = this.#restores.slice(restores);
    const kept = each(Math.min, told, ...missed.map((it) => it.kept));
    if (!covers(kept, told))
      return { frame: 'reset', history: this.#history(kept), kept: tokenOf(kept), removed: missed[0]?.removed };
    /** @type {Filter[][]} */
    const [want = [], denied = []] = [];
    for (const { type, ids, prefix } of hello.want ?? []) {
      for (const id of ids ?? []) (id.startsWith(this.scope) ? want : denied).push({ type, ids: [id] });
      if (ids) continue;
      (prefix.startsWith(this.scope) ? want : denied).push({ type, prefix });
      if (prefix !== this.scope && this.scope.startsWith(prefix)) want.push({ type, prefix: this.scope });
    }
    const session = this.#sessions.get(sync) ?? { home: gateway, told, unsafe: new Map() };
    this.#sessions.set(sync, Object.assign(session, { hello, want }));
    this.#wake();
    return {
      frame: 'welcome',
      protocol: 1,
      node: `node-${session.home}`,
      sync,
      now: this.now(),
      types: { tags: [1, this.version] },
      want,
      denied,
      limits: { items: 500, item: 1 << 18, message: 1 << 20 },
      remember: 1e12,
      can: this.can,
    };
  }

  /** @param {Frame} part @returns {Frame} */
  #part({ ask, sum, size, at = 0, bytes }) {
    const have = this.#parts.get(sum) ?? Buffer.of();
    const next = at === have.length ? Buffer.concat([have, Buffer.from(bytes, 'base64')]) : have;
    this.#parts.set(sum, next);
    return { frame: 'have', ask, size, upTo: next.length };
  }

  /** @param {Session} session @param {Frame} write @returns {Frame} */
  #write(session, { batch, run, until, seen, items }) {
    /** @param {string | number} name */
    const full = (name) => (typeof name === 'number' ? `${run}.${name}` : name);
    const refused = new Set();
    /** @param {string | number} name */
    const find = (name) => this.#eventsIn(this.#heldBy(session.home)).find((event) => event.name === full(name));
    /** Returns the verdict of a new write that cannot be applied. @param {JsonObject} item */
    const obstacleOf = ({ k, c, s = 0, own = [], tried = 0 }) => {
      const rule = !k.startsWith(this.scope) ? 'not-allowed' : (!c.tag || c.tag.startsWith('bad')) && 'command';
      if (rule && tried > this.#finalTo) return { is: 'wait', why: 'not final', after: 500 };
      if (rule) return { is: 'refused', rule, why: 'no' };
      if (!covers(this.#heldBy(session.home), vectorOf(seen[s]))) return { is: 'wait', after: 1000 };
      if (own.some((/** @type {string} */ it) => !find(it) && !refused.has(it))) return { is: 'again', rule: 'own' };
      if (this.now() > until) return { is: 'again', rule: 'late-batch', why: 'too late' };
    };
    /** @param {Event} event */
    const applied = (event) => {
      session.unsafe.set(event.name, event);
      return { is: 'applied', place: tokenOf(endOf([event])) };
    };
    /** @param {JsonObject} item */
    const judge = (item) => {
      const { n, k, c } = item;
      const whole = this.#parts.get(c.sum);
      if (c.sum && (!whole || createHash('sha256').update(whole).digest('hex') !== c.sum))
        return { is: 'again', rule: 'parts' };
      const command = whole ? JSON.parse(String(whole)) : c;
      const event = find(n);
      const obstacle = !event && obstacleOf({ ...item, c: command });
      if (obstacle && obstacle.is === 'refused') refused.add(n);
      return obstacle || applied(event ?? this.add(k, command.tag, session.home, full(n)));
    };
    /** @param {JsonObject[]} parts @returns {JsonObject[]} */
    const judgeBatch = (parts) => {
      assert.deepEqual(
        parts.map(({ c }) => [c.i, c.of]),
        Array.from({ length: parts[0]?.c.of }, (_, index) => [index, parts.length]),
        'a batch was split',
      );
      const stored = parts.flatMap(({ n }) => find(n) ?? []);
      assert.ok([0, parts.length].includes(stored.length), 'a batch was partly renamed');
      const obstacles = parts.map((part) => (stored.length ? undefined : obstacleOf({ ...part, c: part.c.c })));
      const obstacle = obstacles.find((it) => it && it.is !== 'refused') ?? obstacles.find(Boolean);
      if (obstacle?.is === 'refused') for (const { n } of parts) refused.add(n);
      if (obstacle)
        return obstacles.map((it) =>
          obstacle.is !== 'refused' || it === obstacle ? obstacle : { ...obstacle, rule: 'batch' },
        );
      const events = stored.length
        ? stored
        : this.addAll(
            parts.map(({ n, k, c }) => [k, c.c.tag, full(n)]),
            session.home,
          );
      return events.map(applied);
    };
    /** @type {JsonObject[]} */
    const verdicts = [];
    for (let item = items[0]; item; item = items[verdicts.length]) {
      const parts = items.slice(verdicts.length, verdicts.length + (item.c.of ?? 1));
      for (const [at, verdict] of (item.c.command === '~batch' ? judgeBatch(parts) : [judge(item)]).entries())
        verdicts.push({ n: parts[at].n, ...verdict });
    }
    return { frame: 'verdicts', batch, run, items: verdicts, safe: this.#takeSafe(session) };
  }

  /** @param {Session} session */
  #takeSafe({ unsafe }) {
    const safe = [...unsafe].filter(([, event]) => this.held.filter((it) => covers(it, endOf([event]))).length > 1);
    for (const [name] of safe) unsafe.delete(name);
    return safe.map(([name]) => name);
  }

  /** @param {Session} session @param {Frame} got @returns {Promise<Frame[]>} */
  async #got(session, got) {
    const { hello, want } = session;
    if (got.digest && this.#isWrong(session, got)) return [{ frame: 'reset', history: this.#history(session.told) }];
    const end = this.now() + (got.delay ?? 0);
    for (;;) {
      const changes = this.#changes(session.home, want, got);
      const safe = this.#takeSafe(session);
      const isOver = ![...this.#sessions.values()].includes(session) || hello !== session.hello;
      if (changes.items.length || safe.length || isOver || this.now() >= end)
        return [...(safe.length ? [{ frame: 'verdicts', run: hello.run, safe }] : []), changes];
      await new Promise((resolve) => {
        const wake = () => resolve(this.#polls.delete(wake));
        this.#polls.add(wake);
      });
    }
  }

  /** @param {Session} session @param {Frame} got */
  #isWrong({ home, want }, { from, digest: [part, parts, sum] }) {
    const { vector, scope } = JSON.parse(from);
    if (scope !== this.scope || !covers(vector, endOf(this.events)) || !covers(this.#heldBy(home), vector))
      return false;
    const ids = [...new Set(this.events.map((event) => event.id))].filter((id) => names(want, id));
    const states = ids.map((id) => ({ type: 'tags', id, ...this.item(id) }));
    const isWrong = digestOf(states, part, parts)[2] !== sum;
    this.digests.compared++;
    this.digests.wrong += Number(isWrong);
    return isWrong;
  }

  /** @param {number} home @param {Filter[]} want @param {Frame} got @returns {Frame} */
  #changes(home, want, { ask, from = '{}', behind = [], room = 256 << 10 }) {
    const held = this.#heldBy(home);
    const old = JSON.parse(from);
    const since = old.scope === this.scope ? old.vector : [];
    const lacking = behind.filter((/** @type {Filter} */ it) => !it.ids);
    const question = JSON.stringify([lacking, this.scope]);
    const page = old.page?.question === question ? old.page : { after: '', upTo: held };
    const listed = [...new Set(this.#eventsIn(held).map((event) => event.id))]
      .filter((id) => id > page.after && id.startsWith(this.scope))
      .filter((id) => names(lacking, id) || (names(want, id) && !covers(since, vectorOf(this.item(id, held).seen))))
      .sort();
    const named = behind.flatMap((/** @type {Filter} */ it) => it.ids ?? []);
    /** @param {Vector} vector */
    const batchedAfter = (vector) =>
      new Set(
        this.#eventsIn(held).flatMap(({ batch, origin, at, id }) => (batch && at > (vector[origin] ?? 0) ? id : [])),
      );
    const isFirst = !since.length || lacking.length || old.page?.question === question;
    const together = isFirst ? new Set() : batchedAfter(since);
    let left = room;
    /** @param {string} id */
    const fillsPage = (id) => {
      left -= JSON.stringify(this.item(id, held)).length;
      return left <= 0;
    };
    const fitting = this.hasRealPages ? listed.findIndex(fillsPage) + 1 || Infinity : PAGE;
    const size = listed.some((id) => together.has(id)) ? Infinity : fitting;
    const upTo = each(Math.min, page.upTo, held);
    // An entity that a batch changes during a list is sent as it was at its start.
    const overtaken = batchedAfter(upTo);
    const more = listed.length > size;
    const items = [...new Set([...named, ...listed.slice(0, size)])].map((k) => {
      const code = !k.startsWith(this.scope) ? 'not-allowed' : this.damaged.has(k) && 'unavailable';
      if (code) return { t: 'tags', k, seen: '', problem: { code, detail: 'no' } };
      return { ...this.item(k, overtaken.has(k) ? upTo : held), ...(!more && together.has(k) && { together: true }) };
    });
    const next = more ? { vector: since, page: { question, after: listed[size - 1], upTo } } : { vector: upTo };
    const cursor = JSON.stringify({ ...next, scope: this.scope });
    return {
      frame: 'changes',
      ask,
      items,
      from: cursor,
      more,
      ...(this.announcedFinalTo && { finalTo: this.announcedFinalTo }),
    };
  }
}
