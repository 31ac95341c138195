// Ranks: strings that order the items of a list, so that a move writes one field of one item. A rank is the digits of a
// fraction between 0 and 1 in base 62. `Ranks` in the Java client gives the same results.
import { demand } from './errors.js';

const DIGITS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';
/** A last digit of 0 would leave no room between a rank and its prefix. */
const RANK = /^[0-9A-Za-z]*[1-9A-Za-z]$/;
/**
 * So many used-up digits indicate a run in one direction. A counter leaves no gaps, so random inserts must not start it.
 */
const RUN = 2;

/** @param {string} rank @param {number} at */
const digit = (rank, at) => DIGITS.indexOf(rank[at] ?? '0');

/** @param {string} rank @param {string} edge */
function leading(rank, edge) {
  let count = 0;
  while (rank[count] === edge) count++;
  return count;
}

/**
 * Adds 1 or -1 to the first digits of a rank. Halving the remaining room would cost a digit for every six items that
 * are added at one place. Counting with twice the digits that are used up makes the length logarithmic instead.
 * @param {string} rank @param {number} used the number of leading digits that are at their limit @param {number} step
 */
function count(rank, used, step) {
  const digits = Array.from({ length: 2 * used }, (_, at) => digit(rank, at));
  for (let at = 2 * used - 1, carry = step; carry; at--) {
    const sum = (digits[at] ?? 0) + carry;
    digits[at] = (sum + 62) % 62;
    carry = Math.floor(sum / 62);
  }
  while (digits.at(-1) === 0) digits.pop();
  return digits.map((it) => DIGITS.charAt(it)).join('');
}

/** @param {string} rank may be empty */
function above(rank) {
  const used = leading(rank, 'z');
  return used >= RUN ? count(rank, used, 1) : rank.slice(0, used) + DIGITS.charAt((digit(rank, used) + 62) >> 1);
}

/** @param {string} rank */
function below(rank) {
  const used = leading(rank, '0');
  if (used >= RUN) return count(rank, used, -1);
  return rank.slice(0, used) + (rank[used] === '1' ? '0V' : DIGITS.charAt(digit(rank, used) >> 1));
}

/**
 * Returns a rank that sorts after `a` and before `b`. If both are equal, nothing lies between them, and the result is
 * that rank; queries sort equal ranks by id. Throws a RangeError if `a` sorts after `b`.
 * @param {string | null} [a] the rank of the previous item; absent at the start of the list
 * @param {string | null} [b] the rank of the next item; absent at the end of the list
 * @returns {string}
 */
export function rankBetween(a, b) {
  for (const rank of [a ?? 'V', b ?? 'V'])
    demand(typeof rank === 'string' && RANK.test(rank), `'${rank}' is not a rank; pass a result of rankBetween`);
  if (!b) return above(a ?? '');
  if (!a) return below(b);
  demand(a <= b, `the rank '${a}' sorts after '${b}'; pass the lower rank first`, undefined, RangeError);
  if (a === b) return a;
  if (b.startsWith(a)) return a + below(b.slice(a.length));
  let at = 0;
  while (a[at] === b[at]) at++;
  const [low, high] = [digit(a, at), digit(b, at)];
  if (high - low > 1) return a.slice(0, at) + DIGITS.charAt((low + high) >> 1);
  return a.slice(0, at + 1) + above(a.slice(at + 1));
}
