/** @import { Code, CodedError } from './types.js' */

/** Makes an error with a `code`, as Node.js does. @param {Code} code @param {string} message @returns {CodedError} */
export const failure = (code, message, Kind = Error) => Object.assign(new Kind(message), { code });

/**
 * Throws unless a caller's input meets a condition.
 * @param {unknown} condition @param {string} message @param {Code} code @returns {asserts condition}
 */
export function demand(condition, message, code = 'invalid-argument', Kind = TypeError) {
  if (!condition) throw failure(code, message, Kind);
}

/** Refuses an object with a misspelled property. @param {object} others what is left after the known ones */
export function demandNoMore(others) {
  for (const name in others) demand(false, `unknown property '${name}'`);
}

/** Gives an exception of the database a code, and keeps its name. @param {unknown} thrown @returns {CodedError} */
export function storageFailure(thrown) {
  const cause = /** @type {CodedError} */ (thrown);
  if (typeof cause.code === 'string') return cause;
  const code = cause.name === 'QuotaExceededError' ? 'storage-full' : 'storage-failed';
  return Object.assign(failure(code, cause.message || cause.name), { name: cause.name, cause });
}

/** Runs the application's code, whose exception must not stop the client. @template T @param {() => T} callback */
export function guarded(callback) {
  try {
    return callback();
  } catch (error) {
    (globalThis.reportError ?? console.error)(error);
  }
}
