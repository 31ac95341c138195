// The steps that the browser tests of both examples share.
/** @import { BrowserContext, Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import axe from 'axe-core';

/** The delays of responses with which tests run, in milliseconds. */
export const DELAYS = [0, 1000];

/** @param {Page} page @param {string} name */
export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** @param {Page} page @param {string} name */
export const follow = (page, name) => page.getByRole('link', { name, exact: true }).click();

/** @param {Page} page @param {'Synced' | 'Offline' | 'Attention'} state */
export const awaitSync = (page, state) => page.locator(`.sync[data-state=${state}]`).waitFor();

/** Chooses a role on the sign-in page. @param {Page} page @param {string} name */
export async function signIn(page, name) {
  await page.getByRole('link').getByText(name, { exact: true }).click();
  await awaitSync(page, 'Synced');
}

/** Flips the sync switch. @param {Page} page @param {'Synced' | 'Offline' | 'Attention'} state the state that results */
export async function toggleSync(page, state) {
  await page.getByRole('switch').click();
  await awaitSync(page, state);
}

/** Tells whether any row of a device's databases contains a text. @param {Pick<Page, 'evaluate'>} page @param {string} text */
export const isStored = (page, text) =>
  page.evaluate(async (text) => {
    /** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
    const result = (request) =>
      new Promise((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
      });
    const rows = [];
    for (const { name = '' } of await indexedDB.databases()) {
      const database = await result(indexedDB.open(name));
      for (const store of Array.from(database.objectStoreNames))
        rows.push(await result(database.transaction(store).objectStore(store).getAll()));
      database.close();
    }
    return JSON.stringify(rows).includes(text);
  }, text);

/**
 * Checks accessibility, and that nothing is wider than the screen.
 * @param {Page} page @param {string} panes selects the elements that must not scroll sideways either
 */
export async function checkPage(page, panes) {
  await page.evaluate(axe.source);
  const violations = 'axe.run().then((it) => it.violations.map(({ id, nodes }) => id + nodes[0].html))';
  assert.deepEqual(await page.evaluate(violations), []);
  const overflowing = await page
    .locator(`html, ${panes}`)
    .evaluateAll((all) => all.filter((it) => it.scrollWidth > it.clientWidth).map((it) => it.className));
  assert.deepEqual(overflowing, []);
}

/** Presses a button, and answers no to the question that it must ask. @param {Page} page @param {string} name @param {string} question */
export async function decline(page, name, question) {
  let asked = '';
  page.removeAllListeners('dialog').once('dialog', (dialog) => {
    asked = dialog.message();
    dialog.dismiss();
  });
  await press(page, name);
  assert.equal(asked, question);
}

/** Delays all that nodes send to the pages which a profile loads from now on. @param {BrowserContext} context @param {number} delay */
export async function delayResponses(context, delay) {
  if (!delay) return;
  await context.route('**/v1/**', (route) => setTimeout(delay).then(() => route.continue()));
  await context.routeWebSocket(/./, (socket) =>
    socket.connectToServer().onMessage((message) => setTimeout(delay).then(() => socket.send(message))),
  );
}

/** Runs steps during which no write can be stored, as on a slow disk. @param {Page} page @param {() => Promise<unknown>} steps */
export async function whileStorageIsBusy(page, steps) {
  const hold = await page.evaluateHandle(async () => {
    const hold = { isOver: false };
    for (const { name = '' } of await indexedDB.databases()) {
      const request = indexedDB.open(name);
      await new Promise((resolve) => request.addEventListener('success', resolve));
      const names = Array.from(request.result.objectStoreNames);
      const store = request.result.transaction(names, 'readwrite').objectStore(names[0] ?? '');
      const keepOpen = () => hold.isOver || store.get('').addEventListener('success', keepOpen);
      keepOpen();
      request.result.close();
    }
    return hold;
  });
  await steps();
  await hold.evaluate((hold) => Object.assign(hold, { isOver: true }));
}
