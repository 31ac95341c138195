// Runs the same steps in Chromium and in Firefox. Playwright needs its own build of Firefox, so Puppeteer drives the
// stock one, and a screen uses only what both libraries have. The variable FIREFOX names the program. The screenshots go
// to the directory SCREENSHOTS, by default examples/target/screenshots.
/** @import { Page } from 'playwright-core' */
/** @typedef {Pick<Page, 'evaluate' | 'goto' | 'keyboard' | 'mouse' | 'reload'>} CommonPage */
/** @typedef {(url: string) => Promise<Screen>} Open */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, afterEach, describe } from 'node:test';
import { launch } from 'puppeteer-core';
import { newProfile } from '../../edge/js/test/fixture.js';
import { eventually, LIMIT } from '../../edge/js/test/node.js';
import { APP } from './requests.js';
import { checkPage, DELAYS, delayResponses } from './steps.js';

const { FIREFOX, SCREENSHOTS = join(import.meta.dirname, '../target/screenshots') } = process.env;
const SIZES = { phone: { width: 390, height: 844 }, desktop: { width: 1280, height: 860 } };

/** @type {unknown[]} */
const errors = [];
afterEach(() => assert.deepEqual(errors.splice(0), []));

export class Screen {
  #chromium;

  /** @param {CommonPage} page @param {Page} [chromium] the same page, if it is Playwright's */
  constructor(page, chromium) {
    this.page = page;
    this.#chromium = chromium;
  }

  /** Returns the visible texts of the elements that match. @param {string} selector */
  texts(selector) {
    return this.page.evaluate(
      // biome-ignore lint/performance/useDomNodeTextContent: hidden text must not count
      (selector) => Array.from(document.querySelectorAll(selector), (it) => /** @type {HTMLElement} */ (it).innerText),
      selector,
    );
  }

  /** Waits until an element shows all of some texts. @param {string} selector @param {string[]} parts */
  async shows(selector, ...parts) {
    /** @param {string} text */
    const matches = (text) => parts.every((part) => text.includes(part));
    await eventually(() => this.texts(selector).then((texts) => (texts.some(matches) ? parts : { texts })), parts);
  }

  /** @param {string} selector @param {string} text */
  async click(selector, text = '') {
    await this.shows(selector, text);
    const { x, y } = await this.page.evaluate(
      ({ selector, text }) => {
        const element = Array.from(document.querySelectorAll(selector)).find((it) => it.textContent.includes(text));
        element?.scrollIntoView({ block: 'nearest' });
        const { x = 0, y = 0, width = 0, height = 0 } = element?.getBoundingClientRect() ?? {};
        return { x: x + width / 2, y: y + height / 2 };
      },
      { selector, text },
    );
    await this.page.mouse.click(x, y);
  }

  /** Presses a key together with Control. @param {string} key */
  async shortcut(key) {
    await this.page.keyboard.down('Control');
    await this.page.keyboard.press(key);
    await this.page.keyboard.up('Control');
  }

  async goOffline() {
    await this.click('[role=switch]');
    await this.shows('.sync', 'Offline');
  }

  async goOnline() {
    await this.click('[role=switch]');
    await this.shows('.sync:not([data-state=Offline])');
  }

  /** In Chromium, checks the page and takes its picture at each size. @param {string} name @param {() => Promise<unknown>} [check] */
  async shoot(name, check) {
    const page = this.#chromium;
    if (!page) return;
    for (const [device, size] of Object.entries(SIZES)) {
      await page.setViewportSize(size);
      await check?.();
      await page.screenshot({ path: join(SCREENSHOTS, `${name}-${device}.png`) });
      await checkPage(page, '.banners');
    }
  }
}

/** @param {number} delay @returns {Open} */
const inChromium = (delay) => async (url) => {
  const context = await newProfile({ reducedMotion: 'reduce' });
  await delayResponses(context, delay);
  const page = await context.newPage();
  page.setDefaultTimeout(LIMIT);
  page.on('pageerror', (error) => errors.push(error)).on('dialog', (dialog) => dialog.accept());
  await page.goto(APP + url);
  return new Screen(page, page);
};

/** @returns {Open} */
function inFirefox() {
  /** @type {ReturnType<typeof launch> | undefined} */
  let browser;
  /** @type {{ close(): Promise<void> }[]} */
  const contexts = [];
  afterEach(() => Promise.all(contexts.splice(0).map((context) => context.close())));
  after(async () => (await browser)?.close());
  return async (url) => {
    browser ??= launch({ browser: 'firefox', executablePath: FIREFOX, defaultViewport: SIZES.desktop, timeout: LIMIT });
    const context = await (await browser).createBrowserContext();
    contexts.push(context);
    const page = await context.newPage();
    page.setDefaultTimeout(LIMIT);
    page.on('pageerror', (error) => errors.push(error)).on('dialog', (dialog) => dialog.accept());
    await page.goto(APP + url);
    return new Screen(/** @type {CommonPage} */ (/** @type {unknown} */ (page)));
  };
}

/** Declares tests for Firefox if FIREFOX is set, and otherwise for Chromium with each delay. @param {(open: Open) => void} declare */
export function inBrowsers(declare) {
  if (FIREFOX) describe('in Firefox', () => declare(inFirefox()));
  else for (const delay of DELAYS) describe(`with a delay of ${delay} ms`, () => declare(inChromium(delay)));
}
