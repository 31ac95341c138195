// Runs the application in Chromium. APP_URL names a demo with unchanged sample data; WorkOrdersTest starts one.
/** @import { Page } from 'playwright-core' */
import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { newProfile } from '../../../edge/js/test/fixture.js';
import { eventually, LIMIT } from '../../../edge/js/test/node.js';
import { checkPage, isStored } from '../../web/steps.js';
import {
  append,
  assign,
  attach,
  awaitNote,
  awaitSync,
  cardOf,
  follow,
  press,
  signIn,
  toggleSync,
  widthOf,
} from './pages.js';

const APP = process.env.APP_URL ?? assert.fail('set APP_URL to the URL of a demo with unchanged sample data');
const PHONE = { width: 390, height: 844 };
const PANES = '.list, .detail, .teams';

/** @type {Error[]} */
const errors = [];
afterEach(() => assert.deepEqual(errors.splice(0), []));

/** Uncaught errors fail the test. Console errors do not, because Chromium logs one for a photo that is not uploaded yet. */
async function openApp() {
  const page = await (await newProfile()).newPage();
  page.setDefaultTimeout(LIMIT);
  page.on('pageerror', (error) => errors.push(error));
  page.on('dialog', (dialog) => dialog.accept());
  await page.goto(APP);
  // A page that is loading while the service worker activates is never controlled by it.
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  return page;
}

/** Signs in on a device of its own. @param {string} name */
async function device(name) {
  const page = await openApp();
  await signIn(page, name);
  return page;
}

/** @param {Page} page */
const titlesOf = async (page) => (await page.locator('a.job strong').allTextContents()).sort();

test('a lead and a worker share a job with its photo and note, also after working offline', async () => {
  const [lead, worker] = [await device('Lead'), await device('Worker 1')];
  await eventually(
    () => titlesOf(worker),
    ['Inspect the fire doors', 'Repair the dock lights', 'Replace the pump seal'],
  );

  const title = 'Fix <b>the</b> gate';
  await press(lead, 'New job');
  await press(lead, 'Save');
  await lead.getByText('Enter a title.').waitFor();
  await lead.getByLabel('Title').fill(title);
  await press(lead, 'Save');
  await assign(lead, 'Worker 1');
  await append(lead, 'Bring a ladder.');
  await cardOf(worker, title).click();
  await awaitNote(worker, 'Bring a ladder.');
  await lead.locator('.viewers').getByRole('img', { name: 'Worker 1' }).waitFor();
  assert.ok(await worker.getByLabel('Assignee').isDisabled());

  // The switch closes the connection, and the emulation makes every request of the page fail.
  await worker.waitForFunction(() => navigator.serviceWorker.controller);
  await toggleSync(worker, 'Offline');
  await worker.context().setOffline(true);
  await press(worker, 'Done');
  await append(worker, ' Hinge replaced.');
  await attach(worker, 'gate.png', await lead.screenshot({ clip: { x: 0, y: 0, width: 320, height: 240 } }));
  await eventually(() => isStored(worker, 'gate.png'), true);
  await append(lead, ' The code is at the desk.');

  const response = await worker.reload();
  assert.ok(response?.fromServiceWorker());
  await awaitSync(worker, 'Offline');
  await awaitNote(worker, 'Hinge replaced.');
  assert.equal(await widthOf(worker, 'gate.png'), 320);
  await cardOf(worker, title).getByText('Not synced').waitFor();
  assert.equal(await lead.getByRole('button', { pressed: true }).textContent(), 'Open');

  await worker.context().setOffline(false);
  await lead.getByRole('button', { name: 'Done', pressed: true }).waitFor();
  assert.equal(await widthOf(lead, 'gate.png'), 320);
  for (const page of [lead, worker]) {
    await awaitNote(page, 'Hinge replaced.');
    await awaitNote(page, 'The code is at the desk.');
  }
});

test('a reassigned job leaves the device, and the offline change to it is shown as refused', async () => {
  const [lead, worker] = [await device('Lead'), await device('Worker 2')];
  const title = 'Service the rooftop chiller';
  for (const page of [lead, worker]) await cardOf(page, title).click();
  assert.ok(await isStored(worker, title));
  assert.ok(!(await isStored(worker, 'Replace the pump seal')), "another worker's job");
  await toggleSync(worker, 'Offline');
  await press(worker, 'Done');
  await append(worker, 'Filter replaced.');
  await assign(lead, 'Worker 1');

  await toggleSync(worker, 'Attention');
  const refusal = worker.getByRole('alert').getByText('Set the status to “Done”');
  await refusal.waitFor();
  await worker.getByText('This job is not on this device').waitFor();
  await cardOf(worker, title).waitFor({ state: 'detached' });
  assert.equal(await lead.getByRole('button', { pressed: true }).textContent(), 'Open');

  await worker.getByRole('alert').getByText('Note: “Filter replaced.”').waitFor();
  await worker.setViewportSize(PHONE);
  await worker.reload();
  await refusal.waitFor();
  assert.deepEqual(await worker.locator('.refusal strong').allTextContents(), [`Not saved: ${title}`]);
  assert.ok(Number((await worker.locator('.refusal').boundingBox())?.height) < PHONE.height / 6);
  await worker.setViewportSize({ width: 1280, height: 720 });
  await assign(lead, 'Worker 2');
  await cardOf(worker, title).waitFor();
  await press(worker, 'Try again');
  await lead.getByRole('button', { name: 'Done', pressed: true }).waitFor();
  await refusal.waitFor({ state: 'detached' });
  await awaitSync(worker, 'Synced');
  await assign(lead, 'Worker 1');
  await eventually(() => isStored(worker, title), false);
  await assign(lead, 'Worker 2');
});

test('a sign-out asks before it discards a change, and then leaves no data in any tab', async () => {
  const worker = await device('Worker 1');
  const other = await worker.context().newPage();
  other.setDefaultTimeout(LIMIT);
  await other.goto(worker.url());
  await cardOf(other, 'Replace the pump seal').waitFor();
  await cardOf(worker, 'Replace the pump seal').click();
  await toggleSync(worker, 'Offline');
  await press(worker, 'Open');
  await press(worker, 'Sign out');
  await press(worker, 'Discard and sign out');
  for (const page of [worker, other]) await page.getByText('Demo sign-in').waitFor();
  await eventually(() => worker.evaluate(async () => [await indexedDB.databases(), localStorage.length]), [[], 0]);
});

test('an invited worker gets a job after accepting, and loses it when removed', async () => {
  const [lead, worker] = [await device('Lead'), await device('Worker 3')];
  const title = 'Test the backup generator';
  await worker.getByText('No jobs').waitFor();
  await follow(lead, 'Teams');
  await lead.getByLabel('Person').selectOption('worker-3');
  await press(lead, 'Invite');
  await lead.getByText('Invited').waitFor();
  await press(worker, 'Accept');
  await lead.getByText('Invited').waitFor({ state: 'detached' });

  await follow(lead, 'Jobs');
  await cardOf(lead, title).click();
  await assign(lead, 'Worker 3');
  await eventually(() => titlesOf(worker), [title]);

  await follow(lead, 'Teams');
  await press(lead, 'Remove Worker 3');
  await worker.getByText('No jobs').waitFor();
  await eventually(() => isStored(worker, title), false);
});

test('the pages are accessible and fit the screen, on a desktop and on a phone in dark mode', async () => {
  for (const isPhone of [false, true]) {
    const page = await openApp();
    if (isPhone) await page.setViewportSize(PHONE);
    await page.emulateMedia({ colorScheme: isPhone ? 'dark' : 'light' });
    await page.getByText('For demonstration only.').waitFor();
    await checkPage(page, PANES);
    await signIn(page, 'Lead');
    await checkPage(page, PANES);
    await cardOf(page, 'Replace the pump seal').click();
    await awaitNote(page, 'Close valve V-12');
    await checkPage(page, PANES);
    await follow(page, 'Teams');
    await page.getByRole('heading', { name: 'Team North' }).waitFor();
    await checkPage(page, PANES);
  }
});
