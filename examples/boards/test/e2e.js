// Runs the application in Chromium.
/** @import { Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../edge/js/test/node.js';
import { awaitSync, isStored, press, toggleSync } from '../../web/steps.js';
import {
  awaitColumn,
  awaitDrag,
  createBoard,
  device,
  drag,
  editorOf,
  enter,
  open,
  openBoard,
  PHONE,
  pointIn,
  shoot,
  tileOf,
  titlesOf,
} from './pages.js';

/** Returns the HTML of the open description, without the cursors of others. @param {Page} page */
const descriptionOf = (page) => editorOf(page).evaluate((element) => Reflect.get(element, 'editor').getHTML());

/** Puts the caret at one end of the description. @param {Page} page @param {'start' | 'end'} position */
async function moveTo(page, position) {
  // Unlike a key, a command has moved the editor's selection when it returns.
  await editorOf(page).evaluate((element, position) => {
    const editor = Reflect.get(element, 'editor');
    editor.view.focus();
    editor.commands.focus(position);
  }, position);
}

/** Both users format a description that is stored as plain text, while Bob is offline. @param {Page} ann @param {Page} bob */
async function editTogether(ann, bob) {
  const title = 'Design the pricing page';
  const plain = await tileOf(ann, title).locator('.summary').textContent();
  const hasEditor = () => performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/tiptap.js'));
  assert.equal(await ann.evaluate(hasEditor), false);
  await toggleSync(bob, 'Offline');
  await bob.context().setOffline(true);
  for (const page of [ann, bob]) {
    await press(page, title);
    await eventually(() => descriptionOf(page), `<p>${plain}</p>`);
  }
  assert.equal(await ann.evaluate(hasEditor), true);

  await moveTo(ann, 'start');
  await press(ann, 'Bold');
  await ann.keyboard.type('Monthly first: ');
  await moveTo(bob, 'end');
  await bob.keyboard.press('Enter');
  await press(bob, 'Bulleted list');
  await bob.keyboard.type('Ask *legal* today');
  await press(bob, 'Close');
  await tileOf(bob, 'Ask legal today').waitFor();
  await bob.reload();
  await press(bob, title);
  const list = '<ul><li><p>Ask <em>legal</em> today</p></li></ul>';
  await eventually(() => descriptionOf(bob), `<p>${plain}</p>${list}`);
  await bob.context().setOffline(false);
  const merged = `<p><strong>Monthly first: </strong>${plain}</p>${list}`;
  for (const page of [ann, bob]) await eventually(() => descriptionOf(page), merged);

  await moveTo(bob, 'end');
  await bob.keyboard.type('!');
  await moveTo(ann, 'start');
  for (const page of [ann, bob]) await eventually(() => descriptionOf(page), merged.replace('today', 'today!'));
  await editorOf(ann).getByText('Bob').waitFor();
  await editorOf(bob).getByText('Ann').waitFor();
  await shoot(ann, 'description-desktop');
  await shoot(bob, 'description-phone');
  await press(ann, 'Close');
  await editorOf(bob).getByText('Ann').waitFor({ state: 'detached' });
  await press(bob, 'Close');
}

test('two users and an anonymous reader see a board, and a card takes its comments to another board', async () => {
  const [ann, bob] = [await device('Ann', '#at=launch'), await device('Bob', '#at=launch', PHONE)];
  await tileOf(bob, 'Design the pricing page').getByText('2 comments').waitFor();
  assert.ok(await bob.getByRole('button', { name: 'Share' }).isDisabled());
  assert.ok(!(await isStored(bob, 'Ask finance')), 'a comment on a private board');

  await press(ann, 'Share');
  await ann.getByLabel('Public link').click();
  const link = (await ann.getByRole('link', { name: '#public=' }).getAttribute('href')) ?? '';
  await awaitSync(ann, 'Synced');
  await shoot(ann, 'share');
  await press(ann, 'Close');
  await bob.getByText('Public', { exact: true }).waitFor();
  await shoot(ann, 'desktop');
  await shoot(bob, 'phone');

  const reader = await open(link);
  await awaitColumn(reader, 'done', ['Choose the launch date', 'Interview five beta users']);
  assert.equal(await reader.locator('button, input').count(), 0);
  await shoot(reader, 'public');
  const node = await reader.locator('meta[name=converge-node]').getAttribute('content');
  const board = `${node}/v1/public/board/${link.split('=')[1]}`;
  const [card] = (await (await fetch(`${board}/children?child=card`)).json()).entities;
  for (const url of [`${board}/children?child=invitation`, `${node}/v1/public/card/${card.id}/children?child=comment`])
    assert.equal((await fetch(url)).status, 400, url);

  await editTogether(ann, bob);
  await tileOf(reader, 'Monthly first').getByText('Ask legal').waitFor();
  assert.equal((await fetch(`${node}/v1/public/ydoc/${card.id}`)).ok, false);

  await openBoard(ann, 'Ideas');
  await press(ann, 'Reward referrals');
  await ann.getByRole('combobox', { name: 'Board' }).selectOption({ label: 'Product launch' });
  await press(ann, 'Close');
  await tileOf(reader, 'Reward referrals').waitFor();
  await press(bob, 'Reward referrals');
  await bob.getByText('Ask finance what this would cost.').waitFor();
  await enter(bob, 'Write a comment', 'About 3% of revenue.');
  await bob.emulateMedia({ colorScheme: 'dark' });
  await shoot(bob, 'card');

  await openBoard(ann, 'Product launch');
  await press(ann, 'Reward referrals');
  await ann.getByText('About 3% of revenue.').waitFor();
  await ann.getByRole('combobox', { name: 'Board' }).selectOption({ label: 'Ideas' });
  await press(ann, 'Close');
  for (const page of [bob, reader]) await tileOf(page, 'Reward referrals').waitFor({ state: 'detached' });
  await eventually(() => isStored(bob, 'Ask finance'), false);

  await press(ann, 'Share');
  await ann.getByLabel('Public link').click();
  await reader.getByText('This link does not work').waitFor();
});

test('cards move by mouse, keyboard and touch, also offline and between equal ranks', async () => {
  const [desktop, phone] = [await device('Bob'), await device('Bob', '', PHONE)];
  await toggleSync(desktop, 'Offline');
  await desktop.context().setOffline(true);
  await createBoard(desktop, 'Garden', 'Dig', 'Sow', 'Water');
  await drag(desktop, 'Water', await pointIn(desktop.locator('[data-column=doing]')), 'doing', ['Water']);
  await desktop.getByText('5 unsent').waitFor();
  assert.ok((await desktop.reload())?.fromServiceWorker());
  await awaitColumn(desktop, 'doing', ['Water']);
  await desktop.context().setOffline(false);
  await openBoard(phone, 'Garden');
  await awaitColumn(phone, 'doing', ['Water']);

  await desktop.getByRole('button', { name: 'Move Dig' }).press('Space');
  await awaitDrag(desktop);
  await desktop.keyboard.press('ArrowDown');
  await awaitColumn(desktop, 'todo', ['Sow', 'Dig']);
  await desktop.keyboard.press('Space');
  await awaitColumn(phone, 'todo', ['Sow', 'Dig']);

  const screen = await phone.context().newCDPSession(phone);
  const [from, to] = [await pointIn(tileOf(phone, 'Dig')), await pointIn(tileOf(phone, 'Sow'))];
  await screen.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [from] });
  await awaitDrag(phone);
  await screen.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [to] });
  await awaitColumn(phone, 'todo', ['Dig', 'Sow']);
  await screen.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  await awaitColumn(desktop, 'todo', ['Dig', 'Sow']);

  await toggleSync(desktop, 'Offline');
  await enter(desktop, 'Add a card to Done', 'Buy seeds');
  await enter(phone, 'Add a card to Done', 'Buy a spade');
  await toggleSync(desktop, 'Synced');
  await tileOf(desktop, 'Buy a spade').waitFor();
  const [first = '', second = ''] = await titlesOf(desktop, 'done');
  const order = [first, 'Water', second];
  await drag(desktop, 'Water', await pointIn(tileOf(desktop, second), 0.3), 'done', order);
  await awaitColumn(phone, 'done', order);
});

test('an invited user gets a role, and a change beyond it is shown as refused', async () => {
  const [ann, cleo] = [await device('Ann'), await device('Cleo', '', PHONE)];
  await cleo.getByText('No boards yet').waitFor();
  await createBoard(ann, 'Offsite', 'Book the venue');
  await press(ann, 'Share');

  // With Ann's clock eight days behind, the invitation has expired. Cleo's slow clock does not help her to accept it.
  for (const page of [ann, cleo]) {
    await page.evaluate(() => {
      const { now } = Date;
      Date.now = () => now() - 8 * 86_400_000;
    });
  }
  await enter(ann, 'E-mail address', 'Cleo@example.com');
  await press(cleo, 'Accept');
  await cleo.getByRole('alert').getByText('The invitation had expired').waitFor();
  await press(cleo, 'Discard');
  await cleo.getByRole('alert').waitFor({ state: 'detached' });
  for (const page of [ann, cleo]) await page.reload();
  assert.ok(await cleo.getByRole('button', { name: 'Accept' }).isDisabled());
  await press(cleo, 'Decline');

  await press(ann, 'Share');
  await ann.getByLabel('Role of cleo@example.com').waitFor({ state: 'detached' });
  await enter(ann, 'E-mail address', 'cleo@example.com');
  await cleo.getByText('The invitation expires').waitFor();
  await shoot(cleo, 'invitation');
  await press(cleo, 'Accept');
  await openBoard(cleo, 'Offsite');
  await ann.locator('.people').getByRole('img', { name: 'Cleo' }).waitFor();
  await tileOf(cleo, 'Book the venue').waitFor();
  await toggleSync(cleo, 'Offline');
  await press(cleo, 'Book the venue');
  await editorOf(cleo).fill('The lake house is free in May.');
  await press(cleo, 'Close');
  await ann.getByLabel('Role of cleo@example.com').selectOption('viewer');
  await eventually(() => ann.getByLabel('Role of cleo@example.com').inputValue(), 'viewer');
  await awaitSync(ann, 'Synced');
  await toggleSync(cleo, 'Attention');
  await cleo.getByRole('alert').getByText('“The lake house is free in May.”').waitFor();
  assert.match((await cleo.locator('.why').textContent()) ?? '', /card\.update/);
  await cleo.getByText('View only').waitFor();
  assert.ok(await cleo.getByLabel('Add a card to To do').isDisabled());
  await shoot(cleo, 'refused');

  await ann.getByLabel('Role of cleo@example.com').selectOption('editor');
  await cleo.getByText('View only').waitFor({ state: 'detached' });
  await press(cleo, 'Try again');
  await tileOf(ann, 'The lake house is free in May.').waitFor();
  await press(ann, 'Close');
  await press(ann, 'Book the venue');
  await eventually(() => descriptionOf(ann), '<p>The lake house is free in May.</p>');
  await eventually(() => isStored(cleo, '"chunks"'), true);
  await press(ann, 'Close');
  await press(ann, 'Share');
  await press(ann, 'Remove cleo@example.com');
  await cleo.getByText('This board is not available').waitFor();
  await eventually(() => isStored(cleo, 'Book the venue'), false);
  await eventually(() => isStored(cleo, '"chunks"'), false);
});

test('an address belongs to one board, until that is deleted', async () => {
  const [ann, bob] = [await device('Ann'), await device('Bob')];
  const pages = [ann, bob];
  for (const page of pages) {
    await createBoard(page, 'Roadmap');
    await press(page, 'Share');
  }
  await Promise.all(pages.map((page) => enter(page, 'Address', 'roadmap')));
  const lost = await Promise.all(pages.map((page) => page.getByText('The address “roadmap” is taken.').count()));
  assert.deepEqual([...lost].sort(), [0, 1]);
  const [winner, loser] = lost[0] ? [bob, ann] : [ann, bob];
  await winner.getByRole('link', { name: '#at=roadmap' }).waitFor();
  const id = winner.url().split('#board=')[1] ?? assert.fail(winner.url());
  assert.ok(!(await isStored(loser, id)), "the id of the winner's board");

  await press(winner, 'Close');
  await press(winner, 'Settings');
  await press(winner, 'Delete board');
  await winner.getByRole('heading', { name: 'Your boards' }).waitFor();
  await awaitSync(winner, 'Synced');
  await enter(loser, 'Address', 'roadmap');
  await loser.getByRole('link', { name: '#at=roadmap' }).waitFor();
});
