// A model of a gateway with access rules, after the sync protocol. A command with `readers` sets those of its entity.
/** @import { Filter, Frame, JsonObject } from '../client/types.js' */
/** @typedef {{ at: number, tags: string[], readers: string[], former: Set<string> }} Stored */
/** @typedef {{ hello: Frame, sent: Map<string, string>, owesSums: boolean }} Session */
import { hash } from '../client/groups.js';
import { ModelCluster, tokenOf } from './model-cluster.js';

const PAGE = 4;

/** @param {Filter[]} filters @param {string} id */
const names = (filters, id) => filters.some(({ ids, prefix = '' }) => (ids ? ids.includes(id) : id.startsWith(prefix)));

export class RuledCluster extends ModelCluster {
  /** @type {Map<string, Stored>} */
  entities = new Map();
  /** The groups of the one user. */
  groups = ['a'];
  /** @type {Map<string, Session>} */
  #sessions = new Map();
  /** @type {Map<string, number>} the position of each applied write */
  #applied = new Map();
  /** @type {Set<() => void>} */
  #polls = new Set();
  #at = 0;
  #count = 0;

  replicate() {
    for (const poll of [...this.#polls]) poll();
  }

  restart() {
    this.#sessions.clear();
  }

  /** @param {string} id @param {{ tag?: string, readers?: string[] }} change */
  change(id, { tag, readers }) {
    const old = this.entities.get(id);
    const former = new Set([...(old?.former ?? []), ...(old?.readers ?? [])]);
    const tags = [...(old?.tags ?? []), ...(tag ? [tag] : [])].sort();
    this.entities.set(id, { at: ++this.#at, tags, readers: readers ?? old?.readers ?? ['a'], former });
    queueMicrotask(() => this.replicate());
    return this.#at;
  }

  /** Continues at a gateway that never saw an entity, and so knows of no departure. @param {string} id */
  forget(id) {
    this.entities.delete(id);
    this.restart();
  }

  /** Returns the user's groups that may read an entity. @param {string} id */
  groupsOf(id) {
    return this.entities.get(id)?.readers.filter((group) => this.groups.includes(group)) ?? [];
  }

  /** @param {number} _gateway @param {string | null} id @param {Frame} frame @returns {Promise<Frame[]>} */
  async answer(_gateway, id, frame) {
    const session = this.#sessions.get(id ?? '');
    if (frame.frame === 'hello') return [this.#hello(session && id ? id : `s${++this.#count}`, frame)];
    if (!session) return [{ frame: 'problem', code: 'hello-first' }];
    if (frame.frame === 'write') return [this.#write(frame)];
    if (frame.frame === 'read') return [{ frame: 'answer', ask: frame.ask, item: this.#item(session, frame.k, true) }];
    const { hello } = session;
    for (const end = this.now() + (frame.delay ?? 0); ;) {
      if (this.#sessions.get(id ?? '') !== session) return [{ frame: 'problem', code: 'hello-first' }];
      if (hello !== session.hello) return [{ frame: 'changes', ask: frame.ask, items: [], from: frame.from ?? '' }];
      const changes = this.#changes(session, frame);
      if (changes.items.length || changes.access || changes.sums || this.now() >= end) return [changes];
      await new Promise((resolve) => {
        const wake = () => resolve(this.#polls.delete(wake));
        this.#polls.add(wake);
      });
    }
  }

  /** @param {string} sync @param {Frame} hello @returns {Frame} */
  #hello(sync, hello) {
    this.#sessions.set(sync, Object.assign(this.#sessions.get(sync) ?? { sent: new Map() }, { hello, owesSums: true }));
    return {
      frame: 'welcome',
      protocol: 1,
      node: 'node-1',
      sync,
      now: this.now(),
      types: { tags: [1, 1] },
      want: hello.want,
      limits: { items: 500, item: 1 << 18, message: 1 << 20 },
      remember: 1e12,
      can: ['batches', 'history', 'parts', 'presence', 'runs', 'delta', 'grants', 'grants:tags', 'groups', 'patch'],
    };
  }

  /** @param {Frame} write @returns {Frame} */
  #write({ batch, run, items }) {
    /** @param {JsonObject} item */
    const judge = ({ n, k, c }) => {
      const name = typeof n === 'number' ? `${run}.${n}` : n;
      if (!this.#applied.has(name)) {
        if (this.entities.has(k) && !this.groupsOf(k).length) return { n, is: 'refused', rule: 'not-allowed' };
        if (c.errors) return { n, is: 'refused', rule: 'invalid', why: 'invalid', errors: c.errors };
        this.#applied.set(name, this.change(k, c));
      }
      return { n, is: 'applied', place: tokenOf([Number(this.#applied.get(name))]) };
    };
    /** @type {JsonObject[]} */
    const verdicts = items.map(judge);
    const safe = verdicts.filter(({ is }) => is === 'applied').map(({ n }) => n);
    return { frame: 'verdicts', batch, run, items: verdicts, safe };
  }

  /** @param {Session} session @param {string} k @param {boolean} isWhole */
  #item({ sent }, k, isWhole) {
    const [stored, groups, base] = [this.entities.get(k), this.groupsOf(k), sent.get(k)];
    sent.delete(k);
    if (!stored || !groups.length) return { t: 'tags', k, seen: tokenOf([this.#at]), gone: true };
    const item = { t: 'tags', k, seen: tokenOf([stored.at]), time: stored.at, groups };
    sent.set(k, item.seen);
    return base && !isWhole
      ? { ...item, base, patch: [[['tags'], stored.tags]] }
      : { ...item, state: { tags: stored.tags } };
  }

  /** @param {Session} session @param {Frame} got @returns {Frame} */
  #changes(session, { ask, from = '{}', behind = [], holds = [] }) {
    const { want = [] } = session.hello;
    // `listed` are the groups whose entities have all been sent, and `told` those that the device has stored.
    const { at = 0, listed = [], told, page: old } = JSON.parse(from || '{}');
    const { groups } = this;
    const complete = groups.filter((group) => listed.includes(group));
    const lacking = behind.filter((/** @type {Filter} */ it) => !it.ids);
    const question = JSON.stringify([lacking, groups]);
    const page = old?.question === question ? old : { after: '', upTo: this.#at };
    /** @param {[string, Stored]} entry */
    const isNews = ([id, stored]) =>
      this.groupsOf(id).length
        ? stored.at > at || names(lacking, id) || this.groupsOf(id).some((group) => !complete.includes(group))
        : stored.at > at && groups.some((group) => stored.former.has(group));
    const news = [...this.entities]
      .filter((entry) => entry[0] > page.after && names(want, entry[0]) && isNews(entry))
      .map(([id]) => id)
      .sort();
    /** @param {Filter[]} filters */
    const idsOf = (filters) => filters.flatMap((it) => it.ids ?? []);
    const lost = idsOf(holds).filter((id) => !this.groupsOf(id).length);
    const ids = new Set([...idsOf(behind), ...lost, ...news.slice(0, PAGE)]);
    const more = news.length > PAGE;
    const next = more
      ? { at, listed: complete, page: { question, after: news[PAGE - 1], upTo: page.upTo } }
      : { at: page.upTo, listed: groups };
    const sums = session.owesSums && !more ? this.#sums(want) : undefined;
    session.owesSums &&= more;
    return {
      frame: 'changes',
      ask,
      items: [...ids].map((id) => this.#item(session, id, idsOf(behind).includes(id))),
      from: JSON.stringify({ ...next, told: `${groups}` }),
      more,
      access: told === `${groups}` ? undefined : { groups, token: `after ${groups}` },
      sums,
    };
  }

  /** @param {Filter[]} want */
  #sums(want) {
    return want.flatMap((wanted, filter) =>
      this.groups.flatMap((group) => {
        const ids = [...this.entities.keys()].filter((id) => names([wanted], id) && this.groupsOf(id).includes(group));
        return ids.length ? { group, filter, sum: ids.reduce((sum, id) => (sum + hash(`tags|${id}`)) >>> 0, 0) } : [];
      }),
    );
  }
}
