/** @import { Tab } from '../client/tab.js' */
/** @import { Filter, Json } from '../client/types.js' */
import { demand, failure } from '../client/errors.js';
import { filter, presence } from '../client/frames.js';
import { isEqual, plain } from '../client/json.js';
import { hasPrefixOf } from '../client/ledger.js';
import { entityOf, tokenOf } from './hub-writes.js';

const MAX_OPEN_CALLS = 1000;
const MAX_HELD = 10_000;

/** The calls that one terminal may make, and the watchers and presence that end with its connection. */
export class Calls {
  /** @type {Map<string, () => void>} */
  #held = new Map();
  #open = 0;
  #tab;
  #terminal;

  /** @param {Tab} tab @param {string} terminal */
  constructor(tab, terminal) {
    this.#tab = tab;
    this.#terminal = terminal;
  }

  /** @param {unknown} method @param {Json[]} args @returns {Promise<Json>} */
  async run(method, [first, second, third]) {
    const tab = this.#tab;
    switch (method) {
      case 'sync':
        return this.#ask('sync');
      case 'settle':
        demand(Number.isInteger(first) && typeof second === 'boolean', 'settle needs a number and a boolean');
        return this.#ask('settle', first, second);
      case 'read':
        demand(
          second === 'strong' || second === 'causal' || second === 'linearizable',
          "the level must be 'strong', 'causal' or 'linearizable'",
        );
        return this.#ask('read', entityOf(tab, first), second, second === 'causal' ? tokenOf(third) : undefined);
      case 'watch': {
        const entity = entityOf(tab, second);
        return this.#hold(first, () => tab.hold(entity));
      }
      case 'presence':
        return this.#join(first, second, third);
      case 'release':
        return this.#release(first);
      case 'want':
        return this.#demandSubscribed(filter(first));
      default:
        throw failure('not-allowed', `a terminal may not call '${String(method).slice(0, 40)}'; call it on the hub`);
    }
  }

  /** @type {Tab['call']} */
  #ask = (method, ...args) => {
    demand(this.#open < MAX_OPEN_CALLS, `a terminal may have ${MAX_OPEN_CALLS} open calls`, 'overloaded', Error);
    this.#open++;
    return this.#tab.call(method, ...args).finally(() => this.#open--);
  };

  /** Subscriptions are permanent and affect the whole site, so only the hub changes them. @param {Filter} wanted */
  #demandSubscribed(wanted) {
    const { type, prefix = '', ids = [prefix] } = wanted;
    const isSubscribed = this.#tab.mirror.progress.areas.some(
      ({ filter }) =>
        isEqual(filter, wanted) || (!filter.where && ids.every((id) => hasPrefixOf(filter, { type, id }))),
    );
    demand(
      isSubscribed,
      `no subscription of the hub includes this filter of '${type}'; call want on the hub`,
      'not-allowed',
      Error,
    );
  }

  /** @param {Json} name @param {Json} room @param {Json} state */
  #join(name, room, state) {
    const tab = this.#tab;
    const [entity, copy] = [entityOf(tab, room), plain(presence(state, 'state'))];
    const member = `${this.#terminal}.${name}`;
    this.#hold(name, () => () => {
      tab.members.delete(member);
      tab.tell('presence', member, entity);
    });
    tab.members.set(member, [entity, copy]);
    tab.tell('presence', member, entity, copy);
  }

  /** @param {Json} name @param {() => () => void} acquire */
  #hold(name, acquire) {
    demand(typeof name === 'string' && name.length <= 40, 'a name must be a string of at most 40 characters');
    if (this.#held.has(name)) return;
    demand(this.#held.size < MAX_HELD, `a terminal may watch or join ${MAX_HELD} entities`, 'too-large', RangeError);
    this.#held.set(name, acquire());
  }

  /** @param {string} name */
  #release(name) {
    this.#held.get(name)?.();
    this.#held.delete(name);
  }

  close() {
    for (const name of this.#held.keys()) this.#release(name);
  }
}
