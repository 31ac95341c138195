// @ts-check
// What processes have used, from /proc.
import fs from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { cpu } from '../documents/servers.mjs';

/** @typedef {{ cpu: number, bytes: number, switches: number }} Usage µs, bytes written, and context switches */

const IDLE_MILLIS = 200;
const MAX_IDLE_CHECKS = 10;

/** @param {number[]} values */
const sum = (values) => values.reduce((a, b) => a + b, 0);

/** Returns the sum of some fields of a file; 0 if its thread has ended. @param {string} file @param {RegExp} fields */
function read(file, fields) {
  try {
    return sum([...fs.readFileSync(file, 'utf8').matchAll(fields)].map(([, value]) => Number(value)));
  } catch {
    return 0;
  }
}

/**
 * Starts to count.
 *
 * @param {number[]} pids
 * @returns {() => Usage} what they have used since
 */
export function meter(pids) {
  const written = () => sum(pids.map((pid) => read(`/proc/${pid}/io`, /^wchar: (\d+)$/gm)));
  const threads = () =>
    pids
      .flatMap((pid) => fs.globSync(`/proc/${pid}/task/*/status`))
      .map((file) => /** @type {const} */ ([file, read(file, /ctxt_switches:\s*(\d+)/g)]));
  const before = { cpu: sum(pids.map(cpu)), bytes: written(), threads: new Map(threads()) };
  return () => ({
    cpu: sum(pids.map(cpu)) - before.cpu,
    bytes: written() - before.bytes,
    switches: sum(threads().map(([file, count]) => Math.max(0, count - (before.threads.get(file) ?? 0)))),
  });
}

/**
 * Waits up to two seconds until processes use at most a tenth of a core, so that what they have put off counts for their
 * own turn.
 *
 * @param {number[]} pids
 */
export async function untilIdle(pids) {
  for (let check = 0; check < MAX_IDLE_CHECKS; check++) {
    const before = sum(pids.map(cpu));
    await pause(IDLE_MILLIS);
    if (sum(pids.map(cpu)) - before <= IDLE_MILLIS * 100) return;
  }
}
