// The built-in type `escrow`, on an enrolled device: stock of which the device holds a share, and sells it offline.
/** @import { EdgeClient } from './index.js' */
/** @import { Tab } from './tab.js' */
/** @import { Change, Command, Model, Write } from './types.js' */
/**
 * @typedef {{ added: number, sold: number, writtenOff: number, transferred: number, available: number,
 *   oversold: number, closed: boolean, home?: string, shares: Record<string, number> }} EscrowState
 */
import { demand, demandNoMore, failure } from './errors.js';
import { commandOf, hasFailed, isOnTop, keyOf } from './queue.js';

const MAX_AMOUNT = 1e12;

/** @param {Command} command */
const spends = ({ command }) => command === 'take' || command === 'writeOff' || command === 'release';

/** @param {string} refusalCode @param {string} why */
const refusal = (refusalCode, why) =>
  Object.assign(failure('command', `${refusalCode}: ${why}`, RangeError), { refusalCode });

/**
 * Returns the units of a device, which it can sell now unless the escrow is `closed`.
 * @param {Pick<EdgeClient, 'device'>} client @param {EscrowState} state the `value` of a view
 */
export const shareOf = ({ device }, state) => Math.max(0, state.shares[`device:${device}`] ?? 0);

/**
 * The model of the type `escrow`, for the option `types` of `EdgeClient.open`. Its commands are `acquire`, `take`,
 * `return`, `writeOff` and `release`, each with an `amount`; `return` can name its `sale`. A node may still refuse to
 * increase the share, so a view shows only decreases at once.
 * @type {Model}
 */
export const escrow = {
  empty: { added: 0, sold: 0, writtenOff: 0, transferred: 0, available: 0, oversold: 0, closed: false, shares: {} },
  admit(state, { command, amount, ...others }, context) {
    const isKnown = command === 'acquire' || command === 'return' || spends({ command });
    demand(isKnown, 'a device can acquire, take, return, write off and release; add stock at a node', 'command');
    const { sale, ...rest } = others;
    demandNoMore(command === 'return' ? rest : others);
    demand(sale === undefined || (typeof sale === 'string' && sale !== ''), "'sale' must be a name", 'command');
    const isAmount = Number.isInteger(amount) && amount >= 1 && amount <= MAX_AMOUNT;
    demand(isAmount, `'amount' must be an integer from 1 to ${MAX_AMOUNT}`, 'command');
    if (command === 'take' && state.closed)
      throw refusal('closed', 'this escrow is closed; reopen it, or write its units off');
    const share = shareOf(context, state);
    if (!spends({ command }) || amount <= share) return;
    throw refusal(
      state.added && amount > state.available ? 'sold-out' : 'held-elsewhere',
      `this device holds ${share} units, not ${amount}; acquire more while it is online`,
    );
  },
  predict(state, command, context) {
    if (!spends(command)) return state;
    const holder = `device:${context?.device}`;
    const shares = { ...state.shares, [holder]: (state.shares[holder] ?? 0) - command.amount };
    if (command.command === 'release') return { ...state, shares };
    const total = command.command === 'take' ? 'sold' : 'writtenOff';
    const available = state.available - command.amount;
    return { ...state, [total]: (state[total] ?? 0) + command.amount, available, shares };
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
