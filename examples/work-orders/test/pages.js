// The steps that the end-to-end test and the script for the screenshots share.
/** @import { Page } from 'playwright-core' */
export { awaitSync, follow, press, signIn, toggleSync } from '../../web/steps.js';

/** @param {Page} page @param {string} title */
export const cardOf = (page, title) => page.locator('a.job', { hasText: title });

/** Types at the end of the shared note. @param {Page} page @param {string} text */
export async function append(page, text) {
  await page.getByRole('textbox', { name: 'Shared note' }).press('ControlOrMeta+End');
  await page.keyboard.insertText(text);
}

/** Waits until the shared note contains a text. @param {Page} page @param {string} text */
export const awaitNote = (page, text) => page.locator('.cm-content', { hasText: text }).waitFor();

/** @param {Page} page @param {string} name @param {Buffer} buffer */
export const attach = (page, name, buffer) =>
  page.getByLabel('Add photo').setInputFiles({ name, mimeType: 'image/png', buffer });

/** Waits until a photo is decoded, and returns its width. @param {Page} page @param {string} name */
export const widthOf = (page, name) =>
  page.getByAltText(name).evaluate(async (/** @type {HTMLImageElement} */ image) => {
    await image.decode();
    return image.naturalWidth;
  });

/** Assigns the open job, and waits until the node has done so. @param {Page} page @param {string} name */
export async function assign(page, name) {
  await page.getByLabel('Assignee').selectOption({ label: name });
  const card = page.locator('a.job[aria-current=true]');
  await card.getByRole('img', { name }).waitFor();
  await card.getByText('Not synced').waitFor({ state: 'detached' });
}
