// Runs a project from the template "react" in Chromium; .ci/guides creates and starts one. The screenshots go to the
// directory SCREENSHOTS, by default examples/target/screenshots.
/** @import { BrowserContextOptions, Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { newProfile, openPage } from '../../edge/js/test/fixture.js';
import { checkPage, decline, press } from './steps.js';

const SCREENSHOTS = process.env.SCREENSHOTS ?? join(import.meta.dirname, '../target/screenshots');

/** @param {Page} page @param {string} name */
async function shoot(page, name) {
  await page.screenshot({ path: join(SCREENSHOTS, `template-${name}.png`) });
  await checkPage(page, '.card');
}

/** @param {string} user @param {BrowserContextOptions} [options] */
async function signIn(user, options) {
  const page = await openPage(await newProfile(options), 'http://127.0.0.1:8700');
  await page.getByLabel('User').fill(user);
  await shoot(page, `sign-in-${user}`);
  await press(page, 'Sign in');
  await page.getByText('No notes yet').waitFor();
  return page;
}

/** @param {Page} page @param {string} text */
const awaitText = (page, text) =>
  page.waitForFunction((text) => document.querySelector('textarea')?.value === text, text);

/** @param {Page} page */
async function goOffline(page) {
  await page.getByLabel('Synced').click();
  await page.getByLabel('Offline').waitFor();
}

test('two users share a note, edit it concurrently, and stop sharing it', async () => {
  const ann = await signIn('ann');
  const bob = await signIn('bob', { viewport: { width: 390, height: 844 }, isMobile: true });
  await ann.getByRole('button', { name: 'New note' }).dblclick();
  const title = ann.getByLabel('Title');
  await title.pressSequentially('trip');
  await title.press('Home');
  await title.pressSequentially('Weekend ');
  assert.equal(await title.inputValue(), 'Weekend trip');
  await ann.getByLabel('Text').fill('Book the train');
  await ann.getByLabel('Share with').fill('Bob@example.com');
  await press(ann, 'Share');
  await awaitText(bob, 'Book the train');

  await goOffline(bob);
  await bob.getByLabel('Text').fill('Book the train\nPack the tent');
  await ann.getByLabel('Text').fill('Book the night train');
  await bob.getByLabel('Offline').click();
  for (const page of [ann, bob]) await awaitText(page, 'Book the night train\nPack the tent');
  await press(bob, 'New note');
  await bob.getByLabel('Share with').waitFor();
  await shoot(ann, 'desktop');
  await shoot(bob, 'phone');

  await goOffline(bob);
  await bob.getByLabel('Title').last().fill('Too late');
  await decline(ann, 'Remove', 'Stop sharing this note with bob@example.com?');
  ann.once('dialog', (dialog) => dialog.accept());
  await bob.getByLabel('Text').last().fill('Pack the stove');
  await press(ann, 'Remove');
  await ann.getByText('Shared with').waitFor({ state: 'detached' });
  await ann.getByLabel('Synced').waitFor();
  await bob.getByLabel('Offline').click();
  await bob.getByText('Your changes were not saved: Too late').waitFor();
  assert.equal(await bob.getByLabel('Your text').inputValue(), 'Pack the stove');
  await bob.getByLabel('not saved').waitFor();
  await shoot(bob, 'refused');
  await press(bob, 'Discard');
  await bob.getByText('Shared by ann').waitFor({ state: 'detached' });
});
