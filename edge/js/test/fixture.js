// Shared by the tests in Chromium.
/** @import { BrowserContext, BrowserContextOptions } from 'playwright-core' */
/** @import { Options } from '../client/types.js' */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach } from 'node:test';
import { launch } from './chromium.js';
import { LIMIT, NODE } from './node.js';

export const folder = mkdtempSync(join(tmpdir(), 'converge-browser-'));
const shared = await launch(join(folder, 'shared'));
/** @type {string[]} */
const errors = [];
/** @type {BrowserContext[]} */
const contexts = [];

afterEach(async () => {
  for (const context of contexts.splice(0)) await context.close();
  assert.deepEqual(errors.splice(0), []);
});
after(async () => {
  await shared.kill();
  rmSync(folder, { recursive: true, maxRetries: 10 });
});

/** Opens a profile without any data. @param {BrowserContextOptions} [options] */
export async function newProfile(options) {
  const context = await shared.browser.newContext({ viewport: { width: 1280, height: 860 }, ...options });
  contexts.push(context);
  return context;
}

/** Opens a tab whose errors fail the test, but for Chromium's own line on each connection that was cut. @param {BrowserContext} context @param {string} url */
export async function openPage(context, url, hasCuts = false) {
  const page = await context.newPage();
  page.setDefaultTimeout(LIMIT);
  page.on('pageerror', (error) => errors.push(String(error.stack)));
  page.on('console', (message) => {
    const isCut = hasCuts && /net::ERR_|^WebSocket connection to/.test(message.text());
    if (message.type() === 'error' && !isCut && !message.location().url.endsWith('/favicon.ico'))
      errors.push(message.text());
  });
  await page.goto(url);
  return page;
}

/** Opens a client in a tab without other scripts. @param {BrowserContext} context @param {string} origin @param {Options} options */
export async function openClient(context, origin, options = {}) {
  const page = await openPage(context, `${origin}/console/design.css`, origin !== NODE);
  const library = await page.evaluateHandle(
    (path) => /** @type {Promise<typeof import('../client/index.js')>} */ (import(path)),
    '/client/index.js',
  );
  const client = await library.evaluateHandle(
    ({ EdgeClient }, given) => EdgeClient.open({ documents: ['profile'], ...given }),
    /** @type {object} */ (options),
  );
  return { page, library, client };
}
