// Tests hasty and unusual input in Chromium, with prompt and with delayed responses.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { eventually } from '../../../edge/js/test/node.js';
import { awaitSync, DELAYS, decline, delayResponses, press, signIn, whileStorageIsBusy } from '../../web/steps.js';
import { APP, awaitColumn, createBoard, drag, editorOf, enter, open, PHONE, pointIn, shoot, tileOf } from './pages.js';

for (const delay of DELAYS) {
  /** Signs in, and opens a new board. @param {string} title @param {...string} cards */
  async function openNewBoard(title, ...cards) {
    const page = await open(APP);
    await delayResponses(page.context(), delay);
    await signIn(page, 'Ann');
    await createBoard(page, title, ...cards);
    return page;
  }

  describe(`with a delay of ${delay} ms`, () => {
    test('a card opens although its editor cannot be loaded, and a reload brings the editor', async () => {
      const page = await openNewBoard('Reloaded', 'Dig');
      const browser = await page.context().newCDPSession(page);
      await Promise.all([page.waitForEvent('load'), browser.send('Page.reload', { ignoreCache: true })]);
      await awaitSync(page, 'Synced');
      await browser.send('Network.clearBrowserCache');
      await page.context().setOffline(true);
      await press(page, 'Dig');
      await page.getByRole('dialog').getByText('The editor could not be loaded.').waitFor();
      await shoot(page, 'no-editor');
      await Promise.all([page.waitForEvent('load'), press(page, 'Reload')]);
      await press(page, 'Dig');
      await editorOf(page).waitFor();
    });

    test('cards and comments that are entered faster than they are stored stay intact', async () => {
      const page = await openNewBoard('Shopping');
      const texts = ['Buy milk', 'Buy eggs', 'Buy bread'];
      /** @param {string} label @param {() => Promise<string[]>} shown */
      async function typeAll(label, shown) {
        const input = page.getByLabel(label);
        await whileStorageIsBusy(page, () => input.pressSequentially('Buy milk\nBuy eggs\nB'));
        await page.locator('form[aria-busy=true]').waitFor({ state: 'detached' });
        await page.keyboard.type('uy bread\n');
        await eventually(shown, texts);
      }
      await typeAll('Add a card to To do', () => page.locator('.tile .open').allTextContents());
      await enter(page, 'Add a card to Done', 'x'.repeat(81));
      await page.getByText('Use at most 80 characters.').waitFor();
      assert.equal(await page.getByLabel('Add a card to Done').inputValue(), 'x'.repeat(81));
      await press(page, 'Buy milk');
      await typeAll('Write a comment', () => page.locator('.comments p').allTextContents());
    });

    test('closing a card saves its title and column, or says why it cannot', async () => {
      const page = await openNewBoard('Titles', 'Dig');
      await press(page, 'Dig');
      await page.getByRole('textbox', { name: 'Title' }).fill('Dig deep');
      await press(page, 'Close');
      await press(page, 'Dig deep');
      await page.getByRole('textbox', { name: 'Title' }).fill('');
      await press(page, 'Close');
      await page.getByText('Enter a title.').waitFor();
      await page.getByRole('textbox', { name: 'Title' }).fill('Dig deeper');
      await page.getByRole('combobox', { name: 'Column' }).selectOption('done');
      await page.keyboard.press('Escape');
      await awaitColumn(page, 'done', ['Dig deeper']);
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    });

    test('a card that is dropped below the last of a column becomes the last', async () => {
      const page = await openNewBoard('Order', 'Dig', 'Sow');
      await enter(page, 'Add a card to Done', 'Plan');
      await awaitSync(page, 'Synced');
      const below = await pointIn(page.locator('[data-column=todo]'), 0.4);
      await drag(page, 'Dig', below, 'todo', ['Sow', 'Dig']);
      await drag(page, 'Plan', { ...below, y: below.y + 50 }, 'todo', ['Sow', 'Dig', 'Plan']);
      await awaitSync(page, 'Synced');
      await page.reload();
      await awaitColumn(page, 'todo', ['Sow', 'Dig', 'Plan']);
    });

    test('a comment and an invitation are removed only after a question', async () => {
      const page = await openNewBoard('Questions', 'Dig');
      await press(page, 'Dig');
      await enter(page, 'Write a comment', 'Where?');
      await decline(page, 'Delete the comment of Ann', 'Delete the comment of Ann?');
      await press(page, 'Close');
      await press(page, 'Share');
      await enter(page, 'E-mail address', 'dan@example.com');
      await decline(page, 'Remove dan@example.com', 'Remove dan@example.com from “Questions”?');
      await awaitSync(page, 'Synced');
      assert.equal(await page.locator('.people li').count(), 1);
      await tileOf(page, 'Dig').getByText('1 comment').waitFor();
    });

    test('long names fit, and a time in another year has its year', async () => {
      const name = 'W'.repeat(80);
      const page = await openNewBoard(name, name);
      await press(page, 'Share');
      await enter(page, 'E-mail address', `${'w'.repeat(60)}@example.com`);
      await enter(page, 'Address', `${delay}`.padEnd(40, 'w'));
      await page.getByRole('link', { name: '#at=' }).waitFor();
      await shoot(page, 'long-desktop');
      await page.setViewportSize(PHONE.viewport);
      await shoot(page, 'long-share');
      await press(page, 'Close');
      await shoot(page, 'long-phone');
      await press(page, name);
      await enter(page, 'Write a comment', name);
      const year = new Date().getFullYear();
      assert.doesNotMatch(await page.locator('.comments small').innerText(), /\d{4}/);
      await page.clock.setFixedTime(new Date(year + 1, 5));
      await press(page, 'Close');
      await press(page, name);
      await page.locator('.comments').getByText(`${year}`).waitFor();
      await editorOf(page).waitFor();
      await shoot(page, 'long-card');
    });
  });
}
