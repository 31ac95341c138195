// Checks the generated site. Needs Chromium, and `npm ci` in the repository's root. The screenshots go to the directory
// SCREENSHOTS, by default target/screenshots.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { preview } from 'vite';
import { newProfile, openPage } from '../edge/js/test/fixture.js';
import { FILES, REDIRECTS, read, TARGET } from './repository.js';

const HTML = join(TARGET, 'html');
const SCREENSHOTS = process.env.SCREENSHOTS ?? join(TARGET, 'screenshots');
const SCREENS = { desktop: { width: 1440, height: 900 }, phone: { width: 390, height: 844 } };

const base = process.env.SITE_BASE ?? '/';
const server = await preview({
  base,
  appType: 'mpa',
  build: { outDir: HTML },
  preview: { host: '127.0.0.1', port: 0 },
});
const [site] = server.resolvedUrls.local;
after(() => server.close());

const pages = new Map(
  readdirSync(HTML, { recursive: true })
    .filter((file) => file.endsWith('.html'))
    .map((file) => [file, readFileSync(join(HTML, file), 'utf8')]),
);

function resolves({ pathname, hash }) {
  const file = decodeURIComponent(pathname).replace(/\/$/, '/index.html').slice(base.length);
  const id = decodeURIComponent(hash.slice(1)).replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return pathname.startsWith(base) && (id ? pages.get(file)?.includes(` id="${id}"`) : existsSync(join(HTML, file)));
}

test('every link, anchor and picture resolves', (t) => {
  const links = new Map();
  for (const [file, html] of pages) {
    for (const [, link] of html.matchAll(/<(?:a|img|link|script)\b[^>]*? (?:href|src)="(?![a-z]+:)([^"]*)"/g))
      links.set(new URL(link, site + file).href, `${file}: ${link}`);
  }
  t.diagnostic(`${pages.size} pages, ${links.size} targets`);
  assert.ok(links.size > pages.size);
  assert.deepEqual(
    [...links].filter(([url]) => !resolves(new URL(url))).map(([, place]) => place),
    [],
  );
});

test('the sidebar has every page of the manual', () => {
  const [sidebar] = /<aside class="VPSidebar.*?<\/aside>/s.exec(pages.get('index.html'));
  const manual = FILES.filter((file) => /^docs\/(?!README).*\.md$/.test(file));
  assert.deepEqual(
    manual.filter((file) => !sidebar.includes(file.replace(/md$/, 'html'))),
    [],
  );
});

test('every merged page redirects', () => {
  for (const [old] of REDIRECTS) assert.match(pages.get(old.replace(/md$/, 'html')), /http-equiv="refresh"/);
});

test('the search finds only the manual', async () => {
  const chunks = join(HTML, 'assets/chunks');
  const chunk = readdirSync(chunks).find((file) => file.startsWith('@localSearchIndex'));
  const { default: index } = await import(pathToFileURL(join(chunks, chunk)).href);
  const found = Object.values(JSON.parse(index).documentIds);
  assert.ok(found.length > 0);
  assert.deepEqual(
    found.filter((url) => !url.startsWith(`${base}docs/`)),
    [],
  );
});

test('the Javadoc has the API and nothing else', () => {
  const has = (name) =>
    ['.html', '/package-summary.html'].some((end) => pages.has(`api/${name.replaceAll('.', '/')}${end}`));
  const list = read('docs/api.txt');
  // Javadoc cannot show a nested class without its outer one, so names with $ are left out.
  assert.deepEqual(
    list.match(/^dev[\w.]+$/gm).filter((name) => !has(name)),
    [],
  );
  assert.deepEqual([...list.match(/(?<=^internal ).*/gm), 'dev.converge.node.cli.Main'].filter(has), []);
});

for (const [screen, viewport] of Object.entries(SCREENS)) {
  test(`search, pictures, diagrams and the Javadoc work on a ${screen}`, async () => {
    const page = await openPage(await newProfile({ viewport, reducedMotion: 'reduce' }), site);
    async function shoot(name) {
      await page.screenshot({ path: join(SCREENSHOTS, `site-${name}-${screen}.png`) });
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is too wide`);
    }
    await page.waitForFunction(() => document.querySelector('#app').__vue_app__);
    await shoot('home');

    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill('web console');
    const result = page.locator('.result[href$="monitoring.html#the-web-console"]');
    await result.waitFor();
    await shoot('search');
    await result.click();
    await page.getByRole('heading', { level: 2, name: 'Web console' }).waitFor();
    await page.waitForFunction(() => [...document.images].every((image) => image.complete && image.naturalWidth));
    await shoot('pictures');

    for (const [file] of [...pages].filter(([, html]) => html.includes('class="diagram"'))) {
      await page.goto(site + file);
      for (const diagram of await page.locator('.diagram').all())
        await diagram.locator('> svg').scrollIntoViewIfNeeded();
    }
    await shoot('diagram');

    if (screen === 'phone') await page.getByRole('button', { name: 'mobile navigation' }).click();
    await page.getByRole('link', { name: 'Java API', exact: true }).first().click();
    await page.waitForFunction(() => window.typeSearchIndex && !document.querySelector('#search-input').disabled);
    await page.locator('#search-input').click();
    await page.keyboard.type('PNCounter');
    await page.locator('.ui-menu-item', { hasText: 'crdt.PNCounter' }).first().click();
    await page.waitForURL(/PNCounter/);
    await shoot('api');
  });
}
