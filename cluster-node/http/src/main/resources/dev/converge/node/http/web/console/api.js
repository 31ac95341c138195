/** @import { Subject } from './types.js' */
import { parse } from './json.js';

const TIMEOUT_MILLIS = 30_000;
const UNKNOWN = 'Check whether the request took effect before you retry.';
/** @type {Record<string, string>} */
const OUTCOMES = {
  unknown: UNKNOWN,
  done: 'The write is committed, so do not repeat it.',
  'not-done': 'Nothing was written.',
};

/**
 * Replaces the advice to repeat a write with its idempotency key. The console has none, because nodes do not relay them.
 * @param {{detail?: string, writeOutcome?: string}} problem
 */
function explained({ detail, writeOutcome = '' }) {
  const cause = detail?.replace(/; [^;:]*idempotency.key[^;:]*/i, '');
  return cause === detail ? detail : `${cause}. ${OUTCOMES[writeOutcome] ?? UNKNOWN}`;
}

/** Tells of "unauthorized" when the sign-in has ended, and of "refresh" when all views are to load again. */
export const signals = new EventTarget();

/**
 * Asks the node that served the page. Fails with the problem's detail as message, and the status as cause.
 * @param {string} method
 * @param {string} path
 * @param {{body?: unknown, headers?: Record<string, string>, signal?: AbortSignal}} options
 */
export async function ask(method, path, { body, headers, signal } = {}) {
  const response = await fetch(path, {
    method,
    headers: { Accept: 'application/json', 'Content-Type': 'application/json', ...headers },
    body: JSON.stringify(body),
    // The tour heals its links when the page is closed.
    keepalive: method === 'DELETE',
    signal: AbortSignal.any([AbortSignal.timeout(TIMEOUT_MILLIS), ...(signal ? [signal] : [])]),
  }).catch(() => {
    throw new Error(`No response from ${location.host}.${method === 'GET' ? '' : ` ${UNKNOWN}`}`);
  });
  const text = await response.text();
  const answer = response.headers.get('Content-Type')?.includes('json') ? parse(text) : {};
  // Another node that does not know the token is no reason to sign out here.
  if (response.status === 401 && !path.startsWith('/v1/nodes/')) signals.dispatchEvent(new Event('unauthorized'));
  if (!response.ok)
    throw new Error(explained(answer) ?? `${method} ${path}: ${response.status}`, { cause: response.status });
  return answer;
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/**
 * Appends the parameters that have a value.
 * @param {string} path
 * @param {Record<string, string | number | undefined>} parameters
 */
export function withQuery(path, parameters) {
  const pairs = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return pairs.length === 0
    ? path
    : `${path}?${new URLSearchParams(pairs.map(([name, value]) => [name, String(value)]))}`;
}

/**
 * Returns the path of an entity or a key, below /v1.
 * @param {Subject} subject
 */
export const pathOf = ({ kind, type, id }) =>
  `${kind === 'key' ? '/data' : `/entities/${encodeURIComponent(type)}`}/${encodeURIComponent(id)}`;
