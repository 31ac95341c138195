// Tests hasty and unusual input in Chromium, with prompt and with delayed responses. APP_URL names a demo, of which it
// changes team South. The screenshots go to the directory SCREENSHOTS, by default examples/target/screenshots.
/** @import { Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { afterEach, describe, test } from 'node:test';
import { newProfile } from '../../../edge/js/test/fixture.js';
import { eventually, LIMIT } from '../../../edge/js/test/node.js';
import { checkPage, DELAYS, decline, delayResponses, whileStorageIsBusy } from '../../web/steps.js';
import { attach, awaitSync, cardOf, follow, press, signIn, widthOf } from './pages.js';

const APP = process.env.APP_URL ?? assert.fail('set APP_URL to the URL of a demo');
const SCREENSHOTS = process.env.SCREENSHOTS ?? join(import.meta.dirname, '../../target/screenshots');
const NODE = /http:\/\/127[\d.:]+/.exec(await (await fetch(APP)).text())?.[0];

/** Console errors are no failures: Chromium logs one for a photo that is removed during its upload. @type {Error[]} */
const errors = [];
afterEach(() => assert.deepEqual(errors.splice(0), []));

/** Writes a document at the node, or deletes it if there are no fields. @param {string} user @param {string} path @param {object} [fields] */
async function write(user, path, fields) {
  const token = await (await fetch(`${APP}/demo/token/${user}`, { method: 'POST' })).text();
  const response = await fetch(`${NODE}/v1/entities/${path}`, {
    method: 'POST',
    headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
    body: JSON.stringify({ command: fields ? 'patch' : 'delete', fields }),
  });
  assert.ok(response.ok, await response.text());
}

/** @param {object} fields */
async function addJob(fields) {
  const path = `job/${crypto.randomUUID()}`;
  await write('lead-2', path, { team: 'South', site: '', due: '2020-03-02', assignee: '', state: 'open', ...fields });
  return path;
}

/** @param {Page} page @param {string} name */
async function shoot(page, name) {
  await page.screenshot({ path: join(SCREENSHOTS, `work-orders-${name}.png`) });
  await checkPage(page, '.list, .detail, .job, .toast');
}

for (const delay of DELAYS) {
  /** @param {string} name */
  async function device(name) {
    const context = await newProfile();
    await delayResponses(context, delay);
    const page = await context.newPage();
    page.setDefaultTimeout(LIMIT);
    page.on('pageerror', (error) => errors.push(error));
    await page.goto(APP);
    await signIn(page, name);
    return page;
  }

  describe(`with a delay of ${delay} ms`, () => {
    test('repeated clicks create one job and one invitation', async () => {
      const lead = await device('Lead 2');
      const title = `Oil gate ${delay}.`;
      await press(lead, 'New job');
      await lead.getByLabel('Title').fill(title);
      await whileStorageIsBusy(lead, async () => {
        await lead.getByRole('button', { name: 'Save' }).dblclick();
        await lead.keyboard.press('Enter');
      });
      await lead.getByRole('heading', { name: title }).waitFor();
      await awaitSync(lead, 'Synced');
      assert.equal(await cardOf(lead, title).count(), 1);

      await follow(lead, 'Teams');
      await lead.getByLabel('Person').selectOption('worker-1');
      await whileStorageIsBusy(lead, () => lead.getByRole('button', { name: 'Invite' }).dblclick());
      await lead.getByText('Invited').waitFor();
      await awaitSync(lead, 'Synced');
      assert.equal(await lead.getByText('Invited').count(), 1);

      const worker = await device('Worker 1');
      await decline(worker, 'Decline', 'Decline the invitation to team South?');
      worker.once('dialog', (dialog) => dialog.accept());
      await press(worker, 'Decline');
      await lead.getByText('Invited').waitFor({ state: 'detached' });
    });

    test('a photo and a member are removed only after a question', async () => {
      const title = `Paint fence ${delay}.`;
      await addJob({ title });
      const lead = await device('Lead 2');
      await cardOf(lead, title).click();
      await attach(lead, 'fence.png', await lead.screenshot({ clip: { x: 0, y: 0, width: 32, height: 24 } }));
      await decline(lead, 'Remove fence.png', 'Remove “fence.png” for the whole team?');
      assert.equal(await widthOf(lead, 'fence.png'), 32);
      lead.once('dialog', (dialog) => dialog.accept());
      await press(lead, 'Remove fence.png');
      await lead.locator('figure').waitFor({ state: 'detached' });
      await follow(lead, 'Teams');
      await decline(lead, 'Remove Worker 2', 'Remove Worker 2 from team South?');

      const worker = await device('Worker 1');
      await follow(worker, 'Teams');
      await decline(worker, 'Leave', 'Leave team North? You will need a new invitation to return.');
      for (const page of [lead, worker]) await awaitSync(page, 'Synced');
      assert.ok(await lead.getByRole('button', { name: 'Remove Worker 2' }).isVisible());
      assert.ok(await worker.getByRole('button', { name: 'Leave' }).isVisible());
    });

    test('a removed worker is told of the lost jobs, without the deleted ones', async () => {
      const member = `member/${crypto.randomUUID()}`;
      await write('lead-2', member, { team: 'South', user: 'worker-3', role: 'worker', accepted: false });
      await write('worker-3', member, { accepted: true });
      const jobs = [];
      while (jobs.length < 9) jobs.push(await addJob({ title: `Job ${jobs.length}`, assignee: 'worker-3' }));
      const worker = await device('Worker 3');
      try {
        await eventually(() => worker.locator('a.job').count(), 9);
        for (const job of jobs.splice(5)) await write('lead-2', job);
        await eventually(() => worker.locator('a.job').count(), 5);
        await write('lead-2', member);
        assert.equal(await worker.locator('.toast').innerText(), 'You no longer have access to 5 jobs.');
      } finally {
        for (const job of jobs) await write('lead-2', job);
      }
    });

    test('a date in another year has its year', async () => {
      const title = `Old job ${delay}.`;
      await addJob({ title });
      await cardOf(await device('Lead 2'), title)
        .getByText('Mon, Mar 2, 2020')
        .waitFor();
    });

    test('a file that is no image is rejected', async () => {
      const lead = await device('Lead 2');
      await cardOf(lead, 'Clear the storm drains').click();
      for (const [name, content] of Object.entries({ 'empty.jpg': '', 'text.jpg': 'no image' })) {
        await lead
          .getByLabel('Add photo')
          .setInputFiles({ name, mimeType: 'image/jpeg', buffer: Buffer.from(content) });
        await lead.getByText(`“${name}” is empty, damaged or not an image.`).waitFor();
      }
      assert.equal(await lead.locator('figure').count(), 0);
    });

    test('long names fit', async () => {
      const name = `${delay}`.padEnd(80, 'W');
      await addJob({ title: name, site: name });
      const lead = await device('Lead 2');
      await cardOf(lead, name).click();
      await shoot(lead, 'long-desktop');
      await lead.setViewportSize({ width: 390, height: 844 });
      await attach(lead, `${name}.png`, Buffer.alloc(0));
      await lead.locator('.toast').waitFor();
      await shoot(lead, 'long-phone');
    });
  });
}
