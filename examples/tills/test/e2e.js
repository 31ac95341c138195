// Runs two tills in Chromium. APP_URL and CONVERGE_URL name a demo without orders; TillsTest starts one. The screenshots
// go to the directory SCREENSHOTS, by default examples/target/screenshots.
/** @import { BrowserContextOptions, Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { newProfile, openPage } from '../../../edge/js/test/fixture.js';
import { eventually, post } from '../../../edge/js/test/node.js';
import { checkPage, DELAYS, press } from '../../web/steps.js';
import { startHttps } from './https.js';

const APP = process.env.APP_URL ?? assert.fail('set APP_URL to the URL of a demo without orders');
const SCREENSHOTS = process.env.SCREENSHOTS ?? join(import.meta.dirname, '../../target/screenshots');
const PHONE = { viewport: { width: 390, height: 844 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

/** @param {number} till @param {BrowserContextOptions} options */
const open = async (till, options, origin = APP) =>
  openPage(await newProfile({ ignoreHTTPSErrors: true, ...options }), `${origin}/?till=${till}`);

/** @param {Page} page @param {string[]} items */
async function sell(page, ...items) {
  for (const name of items) await page.getByRole('button', { name }).click();
  await page.getByRole('button', { name: 'Charge' }).click();
  await page.getByText('Choose from the menu.').waitFor();
}

/** @param {Page} page */
const badgesOf = (page) => page.locator('#orders .badge').allTextContents();
const ordersAtNode = async () => (await post('/v1/entities/order')).ids.length;

test('two tills share their orders while the uplink is cut, and the head office gets them afterwards', async () => {
  const desktop = await open(1, { viewport: { width: 1280, height: 640 } });
  const phone = await open(2, PHONE);
  await sell(desktop, 'Espresso', 'Croissant');
  await eventually(() => badgesOf(phone), ['At head office']);

  await desktop.getByText('3 left').waitFor();
  await press(desktop, 'Cut the uplink');
  await phone.getByText('No uplink').waitFor();
  await press(phone, 'Serve');
  await sell(phone, 'Cappuccino', 'Cappuccino', 'Carrot cake');
  await sell(desktop, 'Tea', 'Carrot cake', 'Carrot cake');
  await phone.reload();
  for (const [name, page] of Object.entries({ desktop, phone })) {
    await eventually(() => badgesOf(page), Array(3).fill('On the hub'));
    await page.getByRole('button', { name: 'Served' }).waitFor();
    await page.getByRole('button', { name: 'None here', disabled: true }).waitFor();
    await page.getByRole('button', { name: 'Lemonade' }).click();
    await page.screenshot({ path: join(SCREENSHOTS, `tills-${name}.png`) });
    await checkPage(page, 'main');
  }
  assert.equal(await ordersAtNode(), 1);

  await press(phone, 'Restore the uplink');
  for (const page of [desktop, phone]) await eventually(() => badgesOf(page), Array(3).fill('At head office'));
  assert.equal(await ordersAtNode(), 3);
  await phone.getByText('3 left').waitFor();
  const { sold, available } = (await post('/v1/entities/escrow/harbour%2Fcarrot-cake')).state;
  assert.deepEqual({ sold, available }, { sold: 3, available: 9 });
});

test('a change that the head office undoes stays on the tills until one of them discards it', async () => {
  const page = await open(1, PHONE);
  const { ids } = await post('/v1/entities/order');
  await sell(page, 'Lemonade', 'Lemonade');
  await eventually(ordersAtNode, ids.length + 1);
  const id = (await post('/v1/entities/order')).ids.find((/** @type {string} */ it) => !ids.includes(it));
  await press(page, 'Cut the uplink');
  await page.getByText('No uplink').waitFor();
  await page
    .getByRole('listitem')
    .filter({ hasText: /2\s×\sLemonade/ })
    .getByRole('button')
    .click();
  await page.getByText('No uplink · 1 unsent').waitFor();
  await post(`/v1/entities/order/${encodeURIComponent(id)}`, { command: 'delete' });
  await press(page, 'Restore the uplink');
  await page.getByText('The head office has deleted it.').waitFor();
  await page.reload();
  await page.getByText(/Not saved: 2\s×\sLemonade/).waitFor();
  assert.deepEqual(await page.locator('#lost button').allTextContents(), ['Discard']);
  await page.screenshot({ path: join(SCREENSHOTS, 'tills-lost.png'), fullPage: true });
  await checkPage(page, 'main');
  await press(page, 'Discard');
  await page.getByText('Online', { exact: true }).waitFor();
});

for (const [link, origin] of [
  ['HTTP', APP],
  ...(await Promise.all(
    DELAYS.map(async (delay) => [`HTTPS with a delay of ${delay} ms`, await startHttps(APP, delay)]),
  )),
]) {
  test(`all 24 orders of an outage are counted, and the oldest can be served, over ${link}`, async () => {
    const page = await open(1, {}, origin);
    await page.getByText('The head office has them all.').waitFor();
    await press(page, 'Cut the uplink');
    await page.getByText('No uplink').waitFor();
    try {
      await sell(page, 'Lemonade');
      for (let count = 1; count < 24; count++) await sell(page, 'Tea');
      await page.getByText('Waiting for the uplink: 24').waitFor();
      const oldest = page.getByRole('listitem').filter({ hasText: 'Lemonade' });
      const unserved = page.getByRole('button', { name: 'Serve', exact: true });
      const before = await unserved.count();
      await oldest.getByRole('button').dblclick({ delay: 100 });
      await oldest.waitFor({ state: 'detached' });
      assert.equal(await unserved.count(), before - 1);
    } finally {
      await press(page, 'Restore the uplink');
    }
    await page.getByText('The head office has them all.').waitFor();
  });

  test(`the till that loses the last slice says so until its order is cleared, over ${link}`, async () => {
    await post('/v1/entities/escrow/harbour%2Fcarrot-cake', { command: 'add', amount: 3 });
    const tills = [await open(1, PHONE, origin), await open(2, PHONE, origin)];
    const [first = assert.fail(), second = assert.fail()] = tills;
    await first.getByText('3 left').waitFor();
    await press(first, 'Cut the uplink');
    await first.getByText('No uplink').waitFor();
    try {
      await sell(first, 'Carrot cake', 'Carrot cake');
      for (const page of tills) await page.getByRole('button', { name: '1 left' }).click();
      await Promise.all(tills.map((page) => page.getByRole('button', { name: 'Charge' }).click()));
      const alerts = () =>
        Promise.all(tills.map((page) => page.getByRole('alert', { includeHidden: true }).textContent()));
      await eventually(
        async () => (await alerts()).sort(),
        ['', 'There is not enough carrot cake left here. Nothing was charged.'],
      );
      const loser = (await alerts())[0] ? first : second;
      await loser.screenshot({ path: join(SCREENSHOTS, 'tills-last-slice.png') });
      await press(loser, 'Clear');
      assert.deepEqual(await alerts(), ['', '']);
    } finally {
      await press(first, 'Restore the uplink');
    }
    await first.getByText('The head office has them all.').waitFor();
  });
}
