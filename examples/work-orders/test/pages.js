// The steps that the end-to-end test and the script for the screenshots share.
/** @import { Page } from 'playwright-core' */

/** @param {Page} page @param {string} name */
export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** @param {Page} page @param {string} name */
export const follow = (page, name) => page.getByRole('link', { name, exact: true }).click();

/** @param {Page} page @param {string} title */
export const cardOf = (page, title) => page.locator('a.job', { hasText: title });

/** @param {Page} page @param {'Synced' | 'Offline'} state */
export const awaitSync = (page, state) => page.locator(`.sync[data-state=${state}]`).waitFor();

/** Chooses a role on the sign-in page. @param {Page} page @param {string} name */
export async function signIn(page, name) {
  await page.getByRole('link').getByText(name, { exact: true }).click();
  await awaitSync(page, 'Synced');
}

/** Flips the sync switch. @param {Page} page @param {'Synced' | 'Offline'} state the state that results */
export async function toggleSync(page, state) {
  await page.getByRole('switch').click();
  await awaitSync(page, state);
}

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
