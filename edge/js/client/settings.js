/** @import { Settings } from './types.js' */
import { demand } from './errors.js';

/** @type {Settings} */
export const DEFAULTS = {
  firstBackoff: 1000,
  longestBackoff: 30_000,
  jitter: 0.25,
  every: 30_000,
  debounce: 50,
  poll: 25_000,
  answer: 10_000,
  batch: 100,
  batchSize: 1 << 18,
  maxTries: 5,
  keepSynced: 3_600_000,
};

/** Checks an application's settings, and adds the defaults. @param {Partial<Settings>} given */
export function settingsOf(given = {}) {
  for (const [key, value] of Object.entries(given)) {
    const least = ['debounce', 'poll', 'keepSynced'].includes(key) ? 0 : 1;
    const isValid = key === 'jitter' ? value >= 0 && value < 1 : value === (value | 0) && value >= least;
    demand(key in DEFAULTS && isValid, `setting ${key}: ${value} is unknown or out of range`, undefined, RangeError);
  }
  return { ...DEFAULTS, ...given };
}

/** @param {Settings} settings @param {number} failures @param {number} chance from 0 to 1 */
export const backoffOf = ({ firstBackoff, longestBackoff, jitter }, failures, chance) =>
  Math.round(Math.min(firstBackoff * 2 ** (failures - 1), longestBackoff) * (1 + jitter * (2 * chance - 1)));
