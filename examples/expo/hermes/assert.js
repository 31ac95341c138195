// The part of `node:assert/strict` that the vectors and the simulation use.
class AssertionError extends Error {}

const shown = (value) => JSON.stringify(value, (_, it) => (typeof it === 'bigint' ? `${it}n` : it));

function fail(message) {
  throw new AssertionError(message);
}

function ok(value, message = 'a condition is false') {
  if (!value) fail(message);
}

function isEqual(a, b) {
  if (Object(a) !== a || Object(b) !== b) return Object.is(a, b);
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  if (a instanceof Map || a instanceof Set) return isEqual([...a], [...b]);
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => key in b && isEqual(a[key], b[key]));
}

const comparison =
  (test) =>
  (actual, expected, message = '') =>
    test(actual, expected) || fail(`${message} expected ${shown(expected)}, but got ${shown(actual)}`);

function checkError(error, expected = {}) {
  const matches =
    expected instanceof RegExp
      ? expected.test(String(error))
      : Object.entries(expected).every(([key, value]) => isEqual(error[key], value));
  ok(matches, `unexpected ${error}`);
}

export default {
  AssertionError,
  fail,
  ok,
  equal: comparison(Object.is),
  deepEqual: comparison(isEqual),
  throws(call, expected) {
    try {
      call();
    } catch (error) {
      return checkError(error, expected);
    }
    fail('nothing was thrown');
  },
  rejects: (promise, expected) =>
    promise.then(
      () => fail('nothing was rejected'),
      (error) => checkError(error, expected),
    ),
};
