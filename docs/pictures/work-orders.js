// Makes the pictures of the work-order example in this directory. It needs Chromium on the PATH, or in the variable
// CHROMIUM, and a demo with unchanged sample data, to which it writes:
//
//   ./converge example work-orders --data "$(mktemp -d)"
//   npm ci && npm run pictures:example -- http://127.0.0.1:8600
/** @import { BrowserContextOptions, Page } from 'playwright-core' */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from '../../edge/js/test/chromium.js';
import {
  append,
  assign,
  attach,
  awaitNote,
  awaitSync,
  cardOf,
  press,
  signIn,
  toggleSync,
  widthOf,
} from '../../examples/work-orders/test/pages.js';

const DESKTOP = { viewport: { width: 1280, height: 800 }, deviceScaleFactor: 1.5 };
const PHONE = { viewport: { width: 390, height: 844 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };
const JOB = 'Replace the pump seal';

/** Drawings that stand in for photos, 400 by 300 units each. */
const DRAWINGS = {
  'pump.png': `<path d="M0 0h400v300H0z" fill="#cfdbe8"/><path d="M0 236h400v64H0z" fill="#97a6ba"/>
    <path d="M0 170h90M128 130V0" stroke="#66768e" stroke-width="36"/><path d="M46 170h12M128 62V50" stroke="#4a586e" stroke-width="58"/>
    <path d="M100 205h56v25h-56zM250 205h90v25h-90zM170 158h60v24h-60z" fill="#4a586e"/><rect x="70" y="226" width="300" height="18" rx="4" fill="#333e52"/>
    <rect x="222" y="122" width="144" height="92" rx="16" fill="#2f63c4"/><path d="M242 144h104m-104 16h104m-104 16h104m-104 16h104" stroke="#224a97" stroke-width="6"/>
    <circle cx="128" cy="166" r="56" fill="#3b76e0"/><circle cx="128" cy="166" r="32" fill="#2f63c4"/><circle cx="128" cy="166" r="11" fill="#cfdbe8"/>
    <circle cx="199" cy="170" r="31" fill="none" stroke="#ffb020" stroke-width="6"/>`,
  'gauge.png': `<path d="M0 0h400v300H0z" fill="#35506b"/><path d="M0 276h400" stroke="#8798ad" stroke-width="48"/>
    <path d="M200 220v34" stroke="#d2a24c" stroke-width="34"/><circle cx="200" cy="128" r="98" fill="#f7f8fb" stroke="#b9c3d2" stroke-width="13"/>
    <path d="M149 179a72 72 0 1 1 102 0" fill="none" stroke="#333e52" stroke-width="13" stroke-dasharray="3 25"/>
    <path d="M262 79a79 79 0 0 1-6 105" fill="none" stroke="#e2574c" stroke-width="6"/>
    <path d="m200 128-30-52" stroke="#e2574c" stroke-width="6" stroke-linecap="round"/><circle cx="200" cy="128" r="10" fill="#333e52"/>
    <text x="200" y="190" text-anchor="middle" font-family="sans-serif" font-size="20" fill="#59607a">bar</text>`,
};

const [url] = process.argv.slice(2);
if (!url) throw new Error('Name the URL of the example.');
const profile = mkdtempSync(join(tmpdir(), 'work-orders-'));
const { browser, kill } = await launch(profile);

/** @param {BrowserContextOptions} options */
async function newPage(options) {
  const page = await (await browser.newContext({ baseURL: url, ...options })).newPage();
  page.setDefaultTimeout(90_000);
  return page;
}

/** @param {Page} page @param {string} name */
async function shoot(page, name) {
  await page.mouse.move(0, 0);
  await page.locator('.detail').evaluateAll((all) => all[0]?.scrollTo(0, 0));
  return page.screenshot({ path: join(import.meta.dirname, `work-orders-${name}.png`) });
}

/** @param {string} drawing */
async function render(drawing) {
  const page = await newPage({ viewport: { width: 800, height: 600 } });
  await page.setContent(`<body style="margin:0"><svg display="block" viewBox="0 0 400 300">${drawing}</svg>`);
  return page.screenshot();
}

/** Puts both screens into one picture. @param {Buffer} desktop @param {Buffer} phone */
async function compose(desktop, phone) {
  const page = await newPage({ viewport: { width: 1400, height: 700 }, deviceScaleFactor: 1.5 });
  /** @param {Buffer} png @param {string} style */
  const image = (png, style) =>
    `<img src="data:image/png;base64,${png.toString('base64')}" style="box-shadow:0 8px 24px #10142b40;${style}">`;
  await page.setContent(`<body style="margin:0;height:700px;display:flex;gap:28px;align-items:center;justify-content:center">
    ${image(desktop, 'height:630px;border-radius:12px;border:1px solid #474f73')}
    ${image(phone, 'height:616px;border-radius:30px;border:8px solid #474f73')}`);
  await page.screenshot({ path: join(import.meta.dirname, 'work-orders.png'), omitBackground: true });
}

try {
  const [lead, worker] = [await newPage(DESKTOP), await newPage(PHONE)];
  for (const page of [lead, worker]) await page.goto('/');
  await signIn(lead, 'Lead');
  await signIn(worker, 'Worker 1');
  for (const page of [lead, worker]) await cardOf(page, JOB).click();
  for (const [name, drawing] of Object.entries(DRAWINGS)) {
    await attach(worker, name, await render(drawing));
    await widthOf(lead, name);
  }
  await awaitNote(worker, 'Close valve V-12');
  await append(worker, 'The valve is closed. Fitting the new seal now.');
  await awaitNote(lead, 'Fitting the new seal now.');
  await lead.locator('.cm-peer-name').waitFor();
  await awaitSync(lead, 'Synced');
  const desktop = await shoot(lead, 'desktop');

  await toggleSync(worker, 'Offline');
  await press(worker, 'Done');
  await compose(desktop, await shoot(worker, 'phone'));

  await assign(lead, 'Worker 2');
  await toggleSync(worker, 'Attention');
  await worker.getByText('This job is not on this device').waitFor();
  await worker.getByRole('link', { name: 'All jobs' }).click();
  await worker.getByRole('alert').waitFor();
  await shoot(worker, 'refused');
} finally {
  await kill();
  rmSync(profile, { recursive: true, maxRetries: 10 });
}
