// Makes the pictures of the console in this folder, and prints its load times and size.
// It needs Chromium on the PATH and a cluster without data, to which it writes:
//
//   ./converge local --fresh --data /tmp/pictures
//   npm ci && npm run pictures -- http://127.0.0.1:8551

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { chromium } from 'playwright-core';

const LOADS = 9;
const DESK = { width: 1400, height: 700 };
const PHONE = { width: 390, height: 844 };
const [baseURL] = process.argv.slice(2);
const executablePath = ['chromium', 'chromium-browser', 'google-chrome']
  .flatMap((name) => (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name)))
  .find(existsSync);
if (!baseURL || !executablePath) throw new Error('Name the URL of node-1, and put Chromium on the PATH.');

const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic'] });
const page = await browser.newPage({ baseURL, viewport: DESK, deviceScaleFactor: 1.5 });
page.setDefaultTimeout(90_000);

/** @type {(node: number, path: string, data: object) => Promise<unknown>} */
const post = (node, path, data) => page.request.post(`/v1/nodes/node-${node}${path}`, { data, failOnStatusCode: true });

/** @param {string} name */
const press = (name) => page.getByRole('button', { name }).click();

/** @param {string} text */
const see = (text, times = 1) =>
  page
    .getByText(text)
    .nth(times - 1)
    .waitFor();

async function isolate() {
  await post(3, '/faults/partition', { from: ['node-1', 'node-2'] });
  await page.locator('.link.cut').nth(1).waitFor();
}

/** @param {string} name */
async function shoot(name) {
  await page.locator('h1').click(); // Takes the focus and the pointer off the last button.
  await page.screenshot({ path: join(import.meta.dirname, `${name}.png`), fullPage: true });
}

async function tour() {
  await page.goto('/');
  for (const name of [
    'Take the two',
    'Add 2',
    'Isolate node-3',
    'Remove the tea',
    'Add 5',
    'Heal the network',
    'Show me why',
  ])
    await press(name);
  await see('3 events, final', 3);
  await see('Concurrent with');
  await shoot('console-tour');
}

async function overview() {
  const cart = '/entities/cart/breakfast';
  /** @type {(node: number, item: string, quantity: number) => Promise<unknown>} */
  const add = (node, item, quantity) => post(node, cart, { command: 'add', item, quantity });
  await page.goto('/#/?type=cart&id=breakfast&event=node-3:1');
  await add(1, 'tea', 2);
  await see('1 event, final', 3);
  await add(2, 'milk', 1);
  await see('2 events, final', 3);
  await isolate();
  await post(3, cart, { command: 'remove', item: 'tea' });
  await add(1, 'tea', 5);
  await add(3, 'bread', 1);
  await press('Heal all');
  await see('5 events, final', 3);
  await add(2, 'milk', 1);
  await see('6 events, final', 3);
  await isolate();
  await add(1, 'honey', 1);
  await add(3, 'bread', 2);
  await see('7 events, tentative', 3);
  await see('honey, 1');
  await see('row behind', 3);
  for (const [size, viewport] of Object.entries({ '': DESK, '-phone': PHONE })) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme: 'dark' });
    await shoot(`console${size}-dark`);
    await page.emulateMedia({ colorScheme: 'light' });
    await shoot(`console${size}`);
  }
  await page.setViewportSize(DESK);
  await page.goto('/#/health');
  await see('Finality is delayed');
  await shoot('console-health');
  await page.goto('/#/');
  await press('Heal all');
}

async function conflict() {
  /** @type {(node: number, fields: object) => Promise<unknown>} */
  const patch = (node, fields) => post(node, '/entities/contract/offer-17', { command: 'patch', fields });
  await page.goto('/#/?type=contract&id=offer-17');
  await patch(2, { title: 'Replace the pump', state: 'draft' });
  await see('1 event, final', 3);
  await isolate();
  await patch(1, { price: 100, state: 'offered' });
  await patch(3, { price: 200, state: 'offered' });
  await press('Heal all');
  await see('3 events, final', 3);
  await page.goto('/#/show?type=contract&id=offer-17');
  await see('Open in cluster view');
  await see('Concurrent with', 3);
  await see('All nodes agree');
  await shoot('console-conflict');
  await press('Take 200'); // The first page is measured without issues.
  await see('4 events, final', 3);
}

/** Loads the first page with an empty cache. */
async function load() {
  const fresh = await browser.newPage({ baseURL, viewport: DESK });
  /** @type {Promise<Buffer>[]} */
  const files = [];
  fresh.on('response', (response) => response.request().resourceType() !== 'fetch' && files.push(response.body()));
  await fresh.goto('/', { waitUntil: 'commit' });
  const shown = await fresh.waitForFunction(() => document.querySelector('.headline.good') && performance.now());
  const paint = await fresh.waitForFunction(() => performance.getEntriesByName('first-contentful-paint')[0]?.startTime);
  const figures = {
    'first contentful paint, ms': Math.round(Number(await paint.jsonValue())),
    'all nodes shown, ms': Math.round(Number(await shown.jsonValue())),
    'gzipped bytes': (await Promise.all(files)).reduce((sum, file) => sum + gzipSync(file).length, 0),
  };
  await fresh.close();
  return figures;
}

try {
  await tour();
  await overview();
  await conflict();
  await page.close();
  const loads = [];
  while (loads.length < LOADS) loads.push(await load());
  console.table(loads);
} finally {
  await browser.close();
}
