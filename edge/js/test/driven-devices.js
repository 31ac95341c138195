// Real clients that a Java test drives: one JSON request on each line of the input, and one response to each.
// CONVERGE_RUNTIME is one of `runtime.js`, or `chromium` for the client that the node serves, on IndexedDB.
//
//   node driven-devices.js GATEWAY DIRECTORY
/** @import { Json } from '../client/types.js' */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { MemoryStore } from '../client/memory.js';
import { respond } from './driven-device.js';

const [gateway, directory = ''] = process.argv.slice(2);

async function onNode() {
  const { newDurableStore } = await import('./runtime.js');
  // CONVERGE_JS_CLIENT names the index.js of another version. One without SqliteStore needs CONVERGE_RUNTIME=memory.
  const { EdgeClient } = await import(process.env.CONVERGE_JS_CLIENT ?? '../client/index.js');
  return (/** @type {string} */ request) => respond(request, EdgeClient, () => newDurableStore() ?? new MemoryStore());
}

/** Opens a terminal with a hub of its own, which takes the calls that only a hub may make. @param {Json} options */
async function throughHub({ store, files: _, ...options }) {
  const { openTerminal, startHub } = await import('./site.js');
  const site = await startHub(store, options);
  const till = await openTerminal(site.origin, { documents: options.documents });
  const close = till.close.bind(till);
  return Object.assign(till, {
    want: site.client.want.bind(site.client),
    pause: () => site.client.pause(),
    resume: () => site.client.resume(),
    close: () => close().then(site.close),
  });
}

async function inChromium() {
  const { launch } = await import('./chromium.js');
  const { browser } = await launch(join(directory, 'chromium'));
  const [context = assert.fail()] = browser.contexts();
  const page = await context.newPage();
  await page.route('**/driven-device.js', (route) =>
    route.fulfill({ path: join(import.meta.dirname, 'driven-device.js') }),
  );
  await page.goto(`${gateway}/client/modules.js`);
  return (/** @type {string} */ request) =>
    page.evaluate(async (request) => {
      const [{ respond }, { EdgeClient }] = await Promise.all(
        ['/driven-device.js', '/client/index.js'].map((path) => import(path)),
      );
      return respond(request, EdgeClient);
    }, request);
}

const perform = await (process.env.CONVERGE_RUNTIME === 'chromium' ? inChromium() : onNode());
for await (const line of createInterface({ input: process.stdin })) {
  const isTerminal = JSON.parse(line).device.startsWith('terminal-');
  console.log(await (isTerminal ? respond(line, { open: throughHub }, () => new MemoryStore()) : perform(line)));
}
process.exit();
