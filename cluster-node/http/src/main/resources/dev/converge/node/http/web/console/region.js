// The conditions of a region's workers, partitions and links, as the console words them.

/** @import { RegionLink, RegionPartition, RegionWorker, Tone } from './types.js' */
import { CAUSES } from './findings.js';

/** @type {(worker: RegionWorker) => [Tone, string]} */
export function workerCondition({ status, reachable, ready, notReady }) {
  if (!reachable) return ['bad', 'unreachable'];
  if (status !== 'Up') return ['warn', status.replace(/\B[A-Z]/g, ' $&').toLowerCase()];
  if (notReady) return [notReady in CAUSES ? 'bad' : 'warn', notReady.replace('-', ' ')];
  return ready ? ['good', 'ready'] : ['plain', 'unknown'];
}

/** @type {(partition: RegionPartition) => [Tone, string]} */
export function partitionCondition({ health, phase = 'opening' }) {
  if (health === 'unhosted') return ['bad', 'no host'];
  if (health !== 'available') return ['bad', 'rejects writes'];
  return [phase === 'active' ? 'good' : 'warn', phase];
}

/** @type {(link: RegionLink, partitions: number) => [Tone, string]} */
export function linkCondition({ reachable, linkedPartitions }, partitions) {
  if (!reachable) return ['bad', 'down'];
  return linkedPartitions < partitions ? ['warn', 'partly up'] : ['good', 'up'];
}

/**
 * Lists ascending numbers, with a range for three or more in a row.
 * @param {number[]} numbers
 */
export const ranges = (numbers) =>
  numbers
    .map((value, index) => {
      const follows = numbers[index - 1] === value - 1;
      const isInRange = follows && numbers[index + 1] === value + 1;
      if (isInRange) return '';
      if (follows && numbers[index - 2] === value - 2) return `–${value}`;
      return index === 0 ? `${value}` : `, ${value}`;
    })
    .join('');

/**
 * Returns the date of a hybrid timestamp, unless nothing is final yet.
 * @param {string | undefined} time
 */
export function finalDate(time) {
  const millis = Number.parseInt(time ?? '', 10);
  return millis > 0 ? new Date(millis) : undefined;
}
