// The parts of Node.js's modules that the vectors and the simulation import. `run.js` defines VECTORS.
import { sha256 } from '@noble/hashes/sha2.js';

const tests = [];
const microtasks = [];
const tasks = [];
// The promises of Hermes 0.12 schedule their reactions with this function.
globalThis.setImmediate = globalThis.queueMicrotask = (task) => void microtasks.push(task);

export const setImmediate = () => new Promise((resolve) => tasks.push(resolve));
export const test = (name, body) => tests.push({ name, body });
export const readdirSync = () => Object.keys(VECTORS);
export const readFileSync = ({ path }) => VECTORS[path];

export function createHash() {
  const hash = sha256.create();
  const result = {
    update: (data) => hash.update(data) && result,
    digest: (encoding) => (encoding ? Buffer.from(hash.digest()).toString(encoding) : Buffer.from(hash.digest())),
  };
  return result;
}

/** Runs the registered tests, and throws unless all have passed. */
export function runTests() {
  let passed = 0;
  (async () => {
    for (const { name, body } of tests) {
      const cleanups = [];
      try {
        await body({ after: (cleanup) => cleanups.push(cleanup) });
        passed++;
        if (process.env.SEEDS) print(`passed ${name}`);
      } catch (error) {
        print(`FAILED ${name}: ${error?.stack ?? error}`);
      }
      for (const cleanup of cleanups) cleanup();
    }
  })();
  while (microtasks.length || tasks.length) {
    for (const task of microtasks.length ? microtasks.splice(0) : [tasks.shift()]) task();
  }
  print(`${passed} of ${tests.length} tests passed in Hermes`);
  if (!passed || passed < tests.length) throw new Error('tests have failed');
}
