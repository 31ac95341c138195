// The built-in type `escrow`, on an enrolled device: stock of which the device holds a share, and sells it offline.
/** @import { EdgeClient } from './index.js' */
/** @import { Tab } from './tab.js' */
/** @import { Change, Command, Model, Write } from './types.js' */
/** @typedef {{ added: number, sold: number, available: number, oversold: number, shares: Record<string, number> }} EscrowState */
import { demand, demandNoMore, failure } from './errors.js';
import { commandOf, hasFailed, isOnTop, keyOf } from './queue.js';

const MAX_AMOUNT = 1e12;

/** @param {Command} command */
const spends = ({ command }) => command === 'take' || command === 'release';

/**
 * Returns the units that a device can sell now.
 * @param {Pick<EdgeClient, 'device'>} client @param {EscrowState} state the `value` of a view
 */
export const shareOf = ({ device }, state) => Math.max(0, state.shares[`device:${device}`] ?? 0);

/**
 * The model of the type `escrow`, for the option `types` of `EdgeClient.open`. Its commands are `acquire`, `take`,
 * `return` and `release`, each with an `amount`. A node may still refuse to increase the share, so a view shows only
 * decreases at once.
 * @type {Model}
 */
export const escrow = {
  empty: { added: 0, sold: 0, available: 0, oversold: 0, shares: {} },
  admit(state, { command, amount, ...others }, context) {
    const isKnown = ['acquire', 'take', 'return', 'release'].includes(command);
    demand(isKnown, 'a device can acquire, take, return and release; add stock at a node', 'command');
    demandNoMore(others);
    const isAmount = Number.isInteger(amount) && amount >= 1 && amount <= MAX_AMOUNT;
    demand(isAmount, `'amount' must be an integer from 1 to ${MAX_AMOUNT}`, 'command');
    const share = shareOf(context, state);
    if (!spends({ command }) || amount <= share) return;
    const refusalCode = state.added && amount > state.available ? 'sold-out' : 'held-elsewhere';
    const why = `${refusalCode}: this device holds ${share} units, not ${amount}; acquire more while it is online`;
    throw Object.assign(failure('command', why, RangeError), { refusalCode });
  },
  predict(state, command, context) {
    if (!spends(command)) return state;
    const holder = `device:${context?.device}`;
    const sold = command.command === 'take' ? command.amount : 0;
    const shares = { ...state.shares, [holder]: (state.shares[holder] ?? 0) - command.amount };
    return { ...state, sold: state.sold + sold, available: state.available - sold, shares };
  },
  /** Two tabs can each sell the last unit before they hear of each other, so they store their sales in turn. @param {Tab} tab */
  async commit(tab, change) {
    const { name, isRemote } = tab.store;
    if (name === undefined || isRemote || !change.added?.some(isSale)) return tab.commit(change);
    await (tab.options.locks ?? navigator.locks).request(`converge-escrow:${name}`, {}, async () => {
      await tab.load();
      const { added, rejected } = checkedAgain(tab, change.added ?? []);
      await tab.commit({ ...change, added });
      change.rejected = rejected;
    });
  },
};

/** @param {Write} write */
const isSale = (write) => write.type === 'escrow' && spends(commandOf(write));

/** Keeps the writes and batches whose sales fit after the stored ones. @param {Tab} tab @param {Write[]} writes */
function checkedAgain({ mirror }, writes) {
  /** @type {Write[]} */
  const added = [];
  /** @type {Map<Write, Error>} */
  const rejected = new Map();
  /** @type {Map<string, EscrowState>} */
  const states = new Map();
  /** @param {EscrowState} state @param {Write} write */
  const after = (state, write) => escrow.predict(state, commandOf(write), mirror);
  /** @param {Write} write */
  const before = (write) =>
    states.get(write.id) ??
    mirror.queue
      .of(write)
      .filter((it) => isOnTop(it) || hasFailed(it))
      .reduce(after, mirror.confirmedView(write, mirror.states.get(keyOf(write))).value);
  for (let at = 0; at < writes.length; at += writes[at]?.batch?.size ?? 1) {
    const unit = writes.slice(at, at + (writes[at]?.batch?.size ?? 1));
    try {
      const next = unit.filter(isSale).map((write) => {
        const state = before(write);
        escrow.admit?.(state, commandOf(write), mirror);
        return { id: write.id, state: after(state, write) };
      });
      for (const { id, state } of next) states.set(id, state);
      added.push(...unit);
    } catch (error) {
      for (const write of unit) rejected.set(write, /** @type {Error} */ (error));
    }
  }
  return { added, rejected };
}
