// Work that does not take effect stays visible. APP_URL names a demo, of which these tests change team North.
/** @import { Screen } from '../../web/screens.js' */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../edge/js/test/node.js';
import { request } from '../../web/requests.js';
import { inBrowsers } from '../../web/screens.js';
import { isStored } from '../../web/steps.js';
import { addJob, setMember } from './data.js';

const TITLE = 'Check the boiler';

/** Chooses a new photo that is 320 pixels wide. @param {Screen} screen @param {string} name */
async function addPhoto(screen, name) {
  await screen.page.evaluate(async (name) => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 320, height: 240 });
    const context = Object.assign(/** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d')), {
      fillStyle: 'steelblue',
    });
    context.fillRect(0, 0, 320, 200);
    context.fillText(crypto.randomUUID(), 10, 220);
    const transfer = new DataTransfer();
    transfer.items.add(new File([await (await fetch(canvas.toDataURL())).blob()], name, { type: 'image/png' }));
    const input = /** @type {HTMLInputElement} */ (document.querySelector('input[type=file]'));
    input.files = transfer.files;
    input.dispatchEvent(new Event('change', { bubbles: true }));
  }, name);
  await screen.shows(`img[alt="${name}"]`);
}

/** @param {Screen} screen */
const lostPhotosOf = ({ page }) =>
  page.evaluate(() => Array.from(document.images).flatMap((it) => (it.closest('[role=alert]') ? it.naturalWidth : [])));

inBrowsers((open) => {
  /** @param {string} user @param {string} id */
  async function openJob(user, id) {
    const screen = await open(`/?user=${user}#job/id=${id}`);
    await screen.shows('h1', TITLE);
    await screen.shows('.sync', 'Synced');
    return screen;
  }

  async function newJob() {
    const id = crypto.randomUUID();
    await setMember('worker-1', true);
    await addJob(id, TITLE, 'worker-1');
    return { id, worker: await openJob('worker-1', id) };
  }

  test('offline work on a job that is then deleted stays with its photo, until it is discarded', async () => {
    const { id, worker } = await newJob();
    const lead = await openJob('lead', id);
    await worker.goOffline();
    await worker.click('.segments button', 'Done');
    await addPhoto(worker, 'gauge.png');
    await lead.click('button', 'Delete');
    await lead.shows('.detail', 'Select a job');
    await lead.shows('.sync', 'Synced');
    await worker.goOnline();
    for (const restart of [false, true]) {
      if (restart) await worker.page.reload();
      await worker.shows('[role=alert]', TITLE, 'Set the status to “Done”', 'deleted');
      await eventually(() => lostPhotosOf(worker), [320]);
      await worker.shows('.sync', '2 not saved');
    }
    await worker.shoot('work-orders-deleted');

    await worker.click('[role=alert] button', 'Discard');
    await worker.shows('.sync', 'Synced', 'Nothing to send');
    assert.deepEqual(await worker.texts('[role=alert]'), []);
    assert.equal(await isStored(worker.page, 'gauge.png'), false);
  });

  test('a change that was accepted is reported when it is overwritten while its page is closed', async () => {
    const { id, worker } = await newJob();
    const lead = await openJob('lead', id);
    await lead.goOffline();
    await worker.click('.segments button', 'Done');
    await worker.shows('[aria-pressed=true]', 'Done');
    await worker.shows('.sync', 'Synced');
    const url = await worker.page.evaluate(() => location.href);
    await worker.page.goto('about:blank');
    await lead.click('.segments button', 'In progress');
    await lead.goOnline();
    await lead.shows('.sync', 'Synced');

    await worker.page.goto(url);
    await worker.shows('[role=alert]', TITLE, 'Set the status to “Done”', 'Someone else changed');
    await worker.click('[role=alert] button', 'Try again');
    await lead.shows('[aria-pressed=true]', 'Done');
    for (const screen of [worker, lead]) await screen.shows('.sync', 'Synced', 'Nothing to send');
  });

  test('the status counts the photos whose uploads fail', async () => {
    const { id, worker } = await newJob();
    await worker.page.evaluate(() => {
      const { fetch } = window;
      window.fetch = (url, request) =>
        `${url}`.includes('/files/') && !sessionStorage.uploads ? Promise.reject(new TypeError()) : fetch(url, request);
    });
    for (const name of ['one.png', 'two.png']) await addPhoto(worker, name);
    const lead = await openJob('lead', id);
    await eventually(async () => (await lead.texts('.photos figure')).length, 2);
    const check = () => worker.shows('.sync', 'Syncing', '2 unsent');
    await check();
    await worker.shoot('work-orders-unsent', check);

    await worker.page.evaluate(() => sessionStorage.setItem('uploads', 'work'));
    await worker.goOffline();
    await worker.goOnline();
    await worker.shows('.sync', 'Synced', 'Nothing to send');
  });

  test('a removed worker reads their refused note as they typed it, and sees their photo', async () => {
    const { id, worker } = await newJob();
    await request('lead', `text/${id}`, { command: 'splice', index: 0, text: 'Readings: ' });
    await worker.shows('.cm-content', 'Readings:');
    await worker.goOffline();
    await worker.click('.cm-content');
    await worker.shortcut('End');
    const { keyboard } = worker.page;
    for (const text of ['Pressure 15', '2 barr']) {
      await keyboard.type(text);
      await keyboard.press('Backspace');
    }
    await addPhoto(worker, 'gauge.png');
    await setMember('worker-1', false);
    await worker.goOnline();
    await worker.shows('.detail', 'This job is not on this device');
    for (const restart of [false, true]) {
      if (restart) await worker.page.reload();
      await worker.shows('[role=alert]', TITLE, '“Readings: Pressure 12 bar”', 'permission');
      await eventually(() => lostPhotosOf(worker), [320]);
    }
    await worker.shoot('work-orders-refused');
    await worker.click('[role=alert] button', 'Discard');
    await worker.shows('.sync', 'Synced', 'Nothing to send');
    for (const text of [TITLE, 'Pressure', 'gauge.png']) assert.equal(await isStored(worker.page, text), false, text);
  });
});
