// Concurrent edits of cards lose no work in silence, and publish no deleted text. APP_URL names a demo.
/** @import { Screen } from '../../web/screens.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../edge/js/test/node.js';
import { nodeUrl, request } from '../../web/requests.js';
import { inBrowsers } from '../../web/screens.js';

const TITLE = 'Open the office';
const EDITOR = '[aria-label=Description]';

/** Types at the end of the card's description, or replaces it. @param {Screen} screen @param {'End' | 'a'} key @param {string} text */
async function describe(screen, key, text) {
  await screen.click('.tile > :first-child', TITLE);
  await screen.click(EDITOR);
  await screen.shortcut(key);
  await screen.page.keyboard.type(text);
  await screen.shows(EDITOR, text.trim());
  await screen.click('dialog button', 'Close');
  await eventually(() => screen.texts('dialog'), []);
}

/** @param {Screen} screen @param {string} title */
async function rename(screen, title) {
  await screen.click('.tile > :first-child', TITLE);
  await screen.shows(EDITOR);
  await screen.click('dialog [name=title]');
  await screen.shortcut('a');
  await screen.page.keyboard.type(title);
  await screen.click('dialog button', 'Close');
  await eventually(() => screen.texts('dialog'), []);
  await screen.shows('.tile', title);
}

/** @param {Screen} screen */
async function remove(screen) {
  await screen.click('.tile > :first-child', TITLE);
  await screen.shows(EDITOR);
  await screen.click('dialog button', 'Delete');
  await eventually(() => screen.texts('.tile'), []);
  await screen.shows('.sync', 'Synced');
}

inBrowsers((open) => {
  /** Opens a new public board of two editors, whose card says "Door code 4711". Bob is offline. */
  async function newBoard() {
    const [board, card, invitation] = [1, 2, 3].map(() => crypto.randomUUID());
    /** @param {string} user @param {string} path @param {object} fields */
    const patch = (user, path, fields) => request(user, path, { command: 'patch', fields });
    await patch('ann', `board/${board}`, { owner: 'ann', title: 'Office', public: true });
    await patch('ann', `card/${card}`, { board, column: 'todo', rank: 'A', title: TITLE });
    const expires = new Date(Date.now() + 86_400_000);
    await patch('ann', `invitation/${invitation}`, {
      board,
      title: 'Office',
      email: 'bob@example.com',
      role: 'editor',
      expires,
    });
    await patch('bob', `invitation/${invitation}`, { user: 'bob' });
    const ann = await open(`/?user=ann#board=${board}`);
    await describe(ann, 'End', 'Door code 4711');
    const bob = await open(`/?user=bob#board=${board}`);
    for (const screen of [ann, bob]) {
      await screen.shows('.tile', 'Door code 4711');
      await screen.shows('.sync', 'Synced');
    }
    await bob.goOffline();
    return { ann, bob, board, card };
  }

  test('a card that is renamed offline and then deleted is reported with its new title', async () => {
    const { ann, bob } = await newBoard();
    await rename(bob, 'Open the workshop');
    await remove(ann);
    await bob.goOnline();
    await bob.shows('[role=alert]', 'Open the workshop', 'deleted');
    await bob.page.reload();
    await bob.shows('[role=alert]', 'Open the workshop', 'deleted');
    await bob.click('[role=alert] button', 'Discard');
    await bob.shows('.sync', 'Synced', 'Nothing to send');
  });

  test('tiles and the public page show the merged description, and nothing that was deleted', async () => {
    const { ann, bob, board, card } = await newBoard();
    await describe(ann, 'a', 'Ask at the desk.');
    await ann.shows('.tile', 'Ask at the desk.');
    await ann.shows('.sync', 'Synced');
    await describe(bob, 'End', ' Bring keys.');
    await bob.shows('.tile', 'Door code 4711 Bring keys.');
    await bob.goOnline();
    await bob.shows('.sync', 'Synced');
    const reader = await open(`/#public=${board}`);
    await ann.page.reload();
    // Yjs may put the two insertions in either order.
    for (const screen of [ann, bob, reader]) await screen.shows('.tile .summary', 'Ask at the desk.', 'Bring keys.');
    const merged = /^\s?(Ask at the desk\. Bring keys\.|Bring keys\.Ask at the desk\.)$/;
    for (const screen of [ann, bob, reader]) assert.match(`${await screen.texts('.tile .summary')}`, merged);
    await reader.shoot('boards-public-text');

    const link = `${await nodeUrl()}/v1/public`;
    const { text, state } = await (await fetch(`${link}/card/${card}`)).json();
    assert.match(text, merged);
    assert.deepEqual(Object.keys(state.fields).sort(), ['board', 'column', 'rank', 'title']);
    assert.equal((await fetch(`${link}/ydoc/${card}`)).status, 404);
    await request('ann', `board/${board}`, { command: 'patch', fields: { public: false } });
    assert.equal((await fetch(`${link}/card/${card}`)).status, 404);
  });

  test('a deleted card stays deleted despite offline typing, whose author is told why', async () => {
    const { ann, bob } = await newBoard();
    await remove(ann);
    await describe(bob, 'End', ' Bring keys.');
    await bob.goOnline();
    await bob.shows('[role=alert]', TITLE, '“Door code 4711 Bring keys.”', 'deleted');
    await bob.shoot('boards-deleted');
    for (const screen of [ann, bob]) assert.deepEqual(await screen.texts('.tile'), []);
  });

  test('a deleted card that a later edit revives has its whole description', async () => {
    const { ann, bob } = await newBoard();
    await remove(ann);
    await describe(bob, 'End', ' Bring keys.');
    await rename(bob, 'Open the workshop');
    await bob.goOnline();
    for (const screen of [ann, bob]) await screen.shows('.tile', 'Open the workshop', 'Door code 4711 Bring keys.');
    await bob.shows('.sync', 'Synced', 'Nothing to send');
    await ann.shows('[role=alert]', 'Delete the card', 'Someone else changed');
  });
});
