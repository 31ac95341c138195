// The cost of a key in a long, much-edited text, for its writer and for a reader on another device, in Chromium.
// Needs `npm ci` in the root, and `./converge local --nodes 1`.
//
//   node text.mjs [NODE [CHARACTERS [REPLACEMENTS [KEYS]]]]
//
// "key" is the time until the edit is shown, without painting. "CPU" is all work of the page's main thread, including
// painting, storing and syncing. Online, each key is confirmed and has reached the reader before the next is typed.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { launch } from '../../edge/js/test/chromium.js';
import { randomOf } from '../../edge/js/test/random.js';

const [node = 'http://127.0.0.1:8551', ...sizes] = process.argv.slice(2);
const [characters = 20_000, replacements = 1000, keys = 40] = sizes.map(Number);
const WARM_UP = 5;

const { outputFiles } = await build({
  stdin: {
    resolveDir: fileURLToPath(new URL('../../edge/js', import.meta.url)),
    contents: `
      import { EditorView } from '@codemirror/view';
      import { EdgeClient } from './client/index.js';
      import { bindTextarea } from './client/textarea.js';
      import { sharedText } from './codemirror/index.js';
      Object.assign(globalThis, { EditorView, EdgeClient, bindTextarea, sharedText });`,
  },
  bundle: true,
  write: false,
});

async function createText(id) {
  const url = `${node}/v1/entities/text/${id}`;
  const splice = async (fields) => {
    const body = JSON.stringify({ command: 'splice', author: 'setup', ...fields });
    const response = await fetch(url, { method: 'POST', body, headers: { 'Content-Type': 'application/json' } });
    assert.ok(response.ok, await response.text());
  };
  const line = 'The pump on the second floor was checked, and its filter was replaced.\n';
  await splice({ index: 0, text: line.repeat(Math.ceil(characters / line.length)).slice(0, characters) });
  const random = randomOf(1);
  for (let n = 0; n < replacements; n++) await splice({ index: random(characters - 3), delete: 3, text: 'new' });
  return Object.keys((await (await fetch(url)).json()).state.runs).length;
}

/** Runs in the page. */
async function start([id, editor]) {
  const client = await EdgeClient.open({ settings: { debounce: 0 } });
  const text = client.text(id);
  const until = (condition) =>
    new Promise((resolve) => {
      const stop = text.watch((view) => condition(view) && queueMicrotask(() => resolve(stop())));
    });
  text.watch(() => {});
  await until((view) => view.isLoaded);
  let at = text.view().value.text.length >> 1;
  const editors = {
    none: () => () => text.splice(at++, 0, 'x'),
    textarea() {
      const area = document.body.appendChild(document.createElement('textarea'));
      bindTextarea(area, text);
      area.focus();
      area.setSelectionRange(at, at);
      return () => document.execCommand('insertText', false, 'x');
    },
    codemirror() {
      const view = new EditorView({ parent: document.body, extensions: sharedText(text) });
      return () =>
        view.dispatch({ changes: { from: at++, insert: 'x' }, selection: { anchor: at }, scrollIntoView: true });
    },
  };
  document.body.replaceChildren();
  globalThis.device = { client, text, until, type: editors[editor](), bytes: 0 };
  client.on('traffic', ({ direction, bytes }) => {
    if (direction === 'down') device.bytes += bytes;
  });
}

/** Runs in the page. */
async function typeKey(isOnline) {
  const begin = performance.now();
  device.type();
  await null; // CodeMirror's binding compares in a microtask
  const time = performance.now() - begin;
  if (isOnline) await device.until((view) => !view.pending);
  await new Promise(requestAnimationFrame);
  return [time, device.text.view().value.text.length];
}

async function openDevice(browser, id, editor) {
  const context = await browser.newContext({ bypassCSP: true });
  const page = await context.newPage();
  page.on('pageerror', assert.ifError);
  await page.goto(`${node}/console/design.css`);
  await page.evaluate(outputFiles[0].text);
  await page.evaluate(start, [id, editor]);
  const session = await context.newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const used = async () => ({
    cpu: 1000 * (await session.send('Performance.getMetrics')).metrics.find((it) => it.name === 'TaskDuration').value,
    bytes: await page.evaluate(() => device.bytes),
  });
  return { page, used, close: () => context.close() };
}

async function measure(browser, id, editor, isOnline) {
  const devices = [await openDevice(browser, id, editor), await openDevice(browser, id, editor)];
  const [writer, reader] = devices;
  if (!isOnline) await writer.page.evaluate(() => device.client.pause());
  const type = async (count) => {
    const times = [];
    while (times.length < count) {
      const [time, length] = await writer.page.evaluate(typeKey, isOnline);
      if (isOnline) await reader.page.evaluate((it) => device.until((view) => view.value.text.length === it), length);
      times.push(time);
    }
    return times;
  };
  const [first] = await type(WARM_UP);
  const before = await Promise.all(devices.map((it) => it.used()));
  const times = (await type(keys)).sort((a, b) => a - b);
  const after = await Promise.all(devices.map((it) => it.used()));
  for (const it of devices) await it.close();
  const rounded = (value) => Math.round(value * 10) / 10;
  const perKey = (index, name) => rounded((after[index][name] - before[index][name]) / keys);
  return {
    editor,
    link: isOnline ? 'online' : 'offline',
    'first key ms': rounded(first),
    'median key ms': rounded(times[keys >> 1]),
    'slowest key ms': rounded(times.at(-1)),
    'writer CPU ms': perKey(0, 'cpu'),
    'writer bytes in': perKey(0, 'bytes'),
    ...(isOnline && { 'reader CPU ms': perKey(1, 'cpu'), 'reader bytes in': perKey(1, 'bytes') }),
  };
}

const id = `typing-${Date.now().toString(36)}`;
console.log(`${characters} characters in ${await createText(id)} runs; ${keys} keys for each row`);
const folder = mkdtempSync(join(tmpdir(), 'converge-text-'));
const { browser, kill } = await launch(folder);
try {
  const rows = [];
  for (const editor of ['none', 'textarea', 'codemirror'])
    for (const isOnline of [true, false]) rows.push(await measure(browser, id, editor, isOnline));
  console.table(rows);
} finally {
  await kill();
  rmSync(folder, { recursive: true, maxRetries: 10 });
}
