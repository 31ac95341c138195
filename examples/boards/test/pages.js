// The steps that the browser tests share. APP_URL names a demo with unchanged sample data; BoardsTest starts one. The
// screenshots go to the directory SCREENSHOTS, by default examples/target/screenshots.
/** @import { BrowserContextOptions, Locator, Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { afterEach } from 'node:test';
import { newProfile } from '../../../edge/js/test/fixture.js';
import { eventually, LIMIT } from '../../../edge/js/test/node.js';
import { checkPage, press, signIn } from '../../web/steps.js';

export const APP = process.env.APP_URL ?? assert.fail('set APP_URL to the URL of a demo with unchanged sample data');
const SCREENSHOTS = process.env.SCREENSHOTS ?? join(import.meta.dirname, '../../target/screenshots');
export const PHONE = { viewport: { width: 390, height: 844 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

/** @type {Error[]} */
const errors = [];
afterEach(() => assert.deepEqual(errors.splice(0), []));

/** Opens a URL on a device of its own. @param {string} url @param {BrowserContextOptions} [options] */
export async function open(url, options) {
  const page = await (await newProfile({ reducedMotion: 'reduce', ...options })).newPage();
  page.setDefaultTimeout(LIMIT);
  page.on('pageerror', (error) => errors.push(error));
  page.on('dialog', (dialog) => dialog.accept());
  await page.goto(url);
  // A page that is loading while the service worker activates is never controlled by it.
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  return page;
}

/** @param {string} name @param {string} [hash] @param {BrowserContextOptions} [options] */
export async function device(name, hash = '', options = {}) {
  const page = await open(`${APP}/${hash}`, options);
  await signIn(page, name);
  return page;
}

/** Checks a page and takes its picture. @param {Page} page @param {string} name */
export async function shoot(page, name) {
  await page.mouse.move(0, 0);
  await page.screenshot({ path: join(SCREENSHOTS, `boards-${name}.png`) });
  await checkPage(page, 'main, dialog');
}

/** @param {Page} page @param {string} title */
export const tileOf = (page, title) => page.locator('.tile:not([inert])', { hasText: title });

/** @param {Page} page @param {string} column */
export const titlesOf = (page, column) =>
  page.locator(`[data-column=${column}] .tile:not([inert]) > :first-child`).allTextContents();

/** @param {Page} page @param {string} column @param {string[]} titles */
export const awaitColumn = (page, column, titles) => eventually(() => titlesOf(page, column), titles);

/** @param {Page} page @param {string} title */
export async function openBoard(page, title) {
  await page.getByRole('navigation').getByRole('link', { name: title }).click();
  await page.getByRole('heading', { name: title }).waitFor();
}

/** Submits a form by one of its fields, and waits until it has been stored. @param {Page} page @param {string} label @param {string} text */
export async function enter(page, label, text) {
  const input = page.getByLabel(label, { exact: true });
  await input.fill(text);
  await input.press('Enter');
  await page.locator('form[aria-busy=true]').waitFor({ state: 'detached' });
}

/** @param {Page} page @param {string} title @param {...string} cards */
export async function createBoard(page, title, ...cards) {
  await press(page, 'New board');
  await enter(page, 'Title', title);
  await page.getByRole('heading', { name: title }).waitFor();
  for (const card of cards) await enter(page, 'Add a card to To do', card);
}

/** @param {Locator} locator @param {number} height the share of its height */
export async function pointIn(locator, height = 0.5) {
  const box = (await locator.boundingBox()) ?? assert.fail('not visible');
  return { x: box.x + box.width / 2, y: box.y + box.height * height };
}

/** Waits until a drag has been announced to screen readers. Earlier moves are ignored. @param {Page} page */
export const awaitDrag = (page) =>
  page.locator('[aria-live]', { hasText: /Picked up|Moved to/ }).waitFor({ state: 'attached' });

/**
 * Drags a card with the mouse, and drops it once a column has the expected order.
 * @param {Page} page @param {string} title @param {{x: number, y: number}} to @param {string} column @param {string[]} titles
 */
export async function drag(page, title, to, column, titles) {
  const from = await pointIn(tileOf(page, title));
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(from.x + 8, from.y);
  await awaitDrag(page);
  await page.mouse.move(to.x, to.y);
  await awaitColumn(page, column, titles);
  await page.mouse.up();
  await page.locator('[data-dnd-dragging]').waitFor({ state: 'detached' });
}

/** @param {Page} page */
export const editorOf = (page) => page.getByRole('textbox', { name: 'Description' });
