/** @import { Locator, Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { test } from 'node:test';
import axe from 'axe-core';
import { launch } from './chromium.js';
import { folder, newProfile, openPage } from './fixture.js';
import { atNode, eventually, NODE } from './node.js';
import { startProxy } from './proxy.js';

/** @param {Page} page @returns {[Locator, Locator]} */
const devicesOf = (page) => [page.locator('.device.laptop'), page.locator('.device.phone')];
/** @param {Locator} device @param {string} state */
const awaitState = (device, state) => eventually(() => device.locator('.state').textContent(), state);
/** @param {Locator} device @param {string} selector @param {string} value */
const awaitValue = (device, selector, value) => eventually(() => device.locator(selector).inputValue(), value);

/** @param {Locator} device @param {string} title */
async function rename(device, title) {
  await device.locator('.title').fill(title);
  await device.page().keyboard.press('Enter');
}

/** Creates a note, and returns its id. @param {Locator} device @param {string} title @param {string} text */
async function createNote(device, title, text) {
  await device.locator('.new').click();
  await rename(device, title);
  await device.page().keyboard.insertText(text);
  return String(await device.locator('li:has([aria-current=true])').getAttribute('data-key'));
}

test('a note written offline survives a killed browser, loads without a node, and syncs', async (t) => {
  const proxy = await startProxy(NODE);
  let chromium = await launch(join(folder, 'killed'));
  t.after(() => chromium.kill());
  const visit = () => openPage(chromium.browser.contexts()[0] ?? assert.fail(), `${proxy.origin}/notes/`, true);
  let [laptop] = devicesOf(await visit());
  await laptop.page().getByText('Loads offline').waitFor();
  proxy.cut();
  const id = await createNote(laptop, 'Tunnel', 'written in the dark');
  await laptop.locator('.queue').getByText('written in the dark').waitFor();

  await chromium.kill();
  chromium = await launch(join(folder, 'killed'));
  [laptop] = devicesOf(await visit());
  await awaitValue(laptop, 'textarea', 'written in the dark');
  assert.ok(!(await atNode('text', id))?.text);
  const loaded = await laptop.page().evaluate(async (folder) => {
    await import(`${folder}modules.js`);
    /** @type {string[]} */
    const names = Reflect.get(globalThis, 'convergeModules');
    await Promise.all(names.map((name) => import(folder + name)));
    return names;
  }, '/client/');
  assert.ok(loaded.includes('recovery.js'), 'the modules that the client loads on demand are available offline');
  proxy.isDown = false;
  await awaitState(laptop, 'Synced');
  assert.equal((await atNode('text', id)).text, 'written in the dark');
  assert.equal((await atNode('memo', id)).fields.title, 'Tunnel');
});

test('two people type at one place offline, nothing interleaves, and one of them settles the titles', async () => {
  const page = await openPage(await newProfile(), `${NODE}/notes`);
  const [laptop, phone] = devicesOf(page);
  const title = `<img src=x> ${randomUUID()}`;
  const id = await createNote(laptop, title, '😀[]');
  await phone.locator('nav').getByText(title).click();
  await awaitValue(phone, 'textarea', '😀[]');
  for (const device of [laptop, phone]) await device.getByRole('switch').uncheck();
  for (const [word, device] of Object.entries({ trout: laptop, beans: phone })) {
    await rename(device, word);
    await page.keyboard.press('End');
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.type(word);
    await device.getByLabel('New item').fill(word);
    await page.keyboard.press('Enter');
    await awaitState(device, '3 queued');
  }
  await phone.getByRole('checkbox').check();
  await laptop.getByRole('switch').check();
  await awaitState(laptop, 'Synced');
  await phone.getByRole('switch').check();
  await eventually(() => phone.locator('.sides strong').allTextContents(), ['trout', 'beans']);
  const { text } = await atNode('text', id);
  assert.match(text, /^😀\[(troutbeans|beanstrout)\]$/);
  await page.evaluate(axe.source);
  assert.deepEqual(
    await page.evaluate('axe.run().then((it) => it.violations.map(({ id, nodes }) => id + nodes[0].html))'),
    [],
  );

  await phone.getByText('Keep mine').click();
  for (const device of [laptop, phone]) {
    await awaitValue(device, 'textarea', text);
    await awaitValue(device, '.title', 'beans');
    await eventually(() => device.locator('.checklist :checked + span').allTextContents(), ['beans']);
    await eventually(() => device.getByRole('checkbox').count(), 2);
    await awaitState(device, 'Synced');
  }

  // The caret, and its mark on the other device, stay at their letter while somebody types before it.
  await laptop.locator('textarea').press('End');
  await atNode('text', id, { command: 'splice', index: 0, text: 'Dinner ' });
  await awaitValue(laptop, 'textarea', `Dinner ${text}`);
  await page.keyboard.type('!');
  await eventually(
    () => page.evaluate(() => document.querySelector('.phone .cursors i')?.previousSibling?.textContent),
    `Dinner ${text}!`,
  );
});

test('a narrow screen shows both editors at once, and counts only the writes that wait', async () => {
  const page = await openPage(await newProfile(), `${NODE}/notes/`);
  await page.setViewportSize({ width: 390, height: 700 });
  await page.reload();
  const [laptop, phone] = devicesOf(page);
  const title = randomUUID();
  await createNote(laptop, title, 'seen on both');
  await phone.locator('nav').getByText(title).click();
  await awaitValue(phone, 'textarea', 'seen on both');
  await page.evaluate(() => scrollTo(0, 0));
  for (const device of [laptop, phone]) {
    const sheet = (await device.locator('.sheet').boundingBox()) ?? assert.fail();
    const text = (await device.locator('textarea').boundingBox()) ?? assert.fail();
    assert.ok(sheet.y >= 0 && sheet.y + sheet.height <= 700, `the editor is at ${JSON.stringify(sheet)}`);
    assert.ok(text.y + 48 <= sheet.y + sheet.height, 'two lines of the text are visible');
  }
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 390);
  await page.evaluate(axe.source);
  assert.deepEqual(
    await page.evaluate('axe.run().then((it) => it.violations.map(({ id, nodes }) => id + nodes[0].html))'),
    [],
  );

  const tab = laptop.locator('[value=queue]');
  const label = async () => (await tab.innerText()).replace(/\s+/g, ' ').trim();
  await eventually(label, 'Writes');
  await laptop.getByRole('switch').uncheck();
  await rename(laptop, 'offline');
  await eventually(label, 'Writes 1 queued');
  await tab.click();
  await laptop.locator('.queue').getByText('Title “offline”').waitFor();
});

test('the page says what a browser forbids', async () => {
  const profile = await newProfile();
  await profile.addInitScript('delete Navigator.prototype.serviceWorker; delete Navigator.prototype.locks');
  const page = await openPage(profile, `${NODE}/notes/`);
  await page.getByText('needs a service worker').waitFor();
  await page.getByText('IndexedDB and Web Locks are required').waitFor();
});
