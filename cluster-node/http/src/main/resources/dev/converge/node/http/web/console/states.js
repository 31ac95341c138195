// The states of leases and escrows in words, because their fields alone mislead or do not fit a line.

import { list, moment } from './format.js';
import { isObject } from './json.js';

/** Digits beyond a double's are kept as raw JSON. @param {unknown} amount */
const digits = (amount) => JSON.stringify(amount);

/** @param {Record<string, unknown>} lease */
export const tenureOf = ({ owner, expiresAt }) => `${owner} until ${moment(new Date(Number(expiresAt)))}`;

/** @param {string} holder */
const holderName = (holder) => holder.replace(/^node:/, '').replace(/^(\w+):/, '$1 ');

/** @param {Record<string, unknown>} escrow */
function stockOf({ available, sold, oversold, closed, shares, home }) {
  const held = Object.entries(isObject(shares) ? shares : {})
    .filter(([, amount]) => amount !== 0)
    .map(([holder, amount]) => `${digits(amount)} on ${holderName(holder)}`);
  return [
    closed && 'Closed.',
    oversold && `Oversold by ${digits(oversold)}.`,
    `${digits(available)} available, ${digits(sold)} sold.`,
    held.length > 0 && `Shares: ${list(held)}.`,
    typeof home === 'string' ? `Home: ${holderName(home)}.` : 'No home.',
  ]
    .filter(Boolean)
    .join(' ');
}

/**
 * Describes the state of a lease or an escrow, and returns nothing for other types.
 * @type {(type: string, state: unknown) => string | undefined}
 */
export function statusOf(type, state) {
  if (!isObject(state)) return undefined;
  if (type === 'escrow') return stockOf(state);
  if (type !== 'lease') return undefined;
  // The node's clock decides. The browser's is for the responses that lack its verdict.
  return (state.held ?? Number(state.expiresAt) > Date.now()) ? `Held by ${tenureOf(state)}` : 'Free';
}

/**
 * Leaves out the fields that only the status can explain: a lease keeps its owner after it has expired.
 * @type {(type: string, state: unknown) => unknown}
 */
export const detailsOf = (type, state) => (type === 'lease' && isObject(state) ? { token: state.token } : state);
