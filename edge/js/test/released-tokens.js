// A released client in Chromium whose tokens change. `ReleasedClientsWithTokensTest` in multinode-tests runs it:
//   node released-tokens.js NODE_URL FOLDER 'rotate widen'
// FOLDER holds the client's unpacked npm package.
/** @import { EdgeClient } from '../client/index.js' */
import assert from 'node:assert/strict';
import { basename, join } from 'node:path';
import { launch } from './chromium.js';
import { eventually } from './node.js';

const ORIGIN = 'http://app.localhost';
const [node = '', folder = '', steps = ''] = process.argv.slice(2);

const { browser, kill } = await launch(join(folder, 'profile'));
const context = browser.contexts()[0] ?? assert.fail('Chromium has no default context');
// Chromium does not know that a page from files is local. Older versions lack this permission, and need none.
await context.grantPermissions(['local-network-access'], { origin: ORIGIN }).catch(() => {});
await context.route(`${ORIGIN}/**`, (route) => {
  const file = basename(route.request().url());
  return file.endsWith('.js')
    ? route.fulfill({ path: join(folder, 'package/client', file) })
    : route.fulfill({ contentType: 'text/html', body: '' });
});
const page = await context.newPage();
await page.goto(`${ORIGIN}/page`);

/** Opens a client whose supplier returns the token that `supply` has last set for its database. @param {string} name @param {string} transport */
const open = (name, transport) =>
  page.evaluateHandle(
    async ({ path, ...options }) =>
      /** @type {EdgeClient} */ (
        await (await import(path)).EdgeClient.open({ ...options, token: () => localStorage[options.name] })
      ),
    { path: '/index.js', name, transport, documents: ['profile'], gateways: [node], settings: { poll: 1000 } },
  );

/** @param {string} name @param {string} owner */
const supply = (name, owner) =>
  page.evaluate(({ name, owner }) => localStorage.setItem(name, `token-of-${owner}`), { name, owner });

/** @param {EdgeClient} it */
const sync = async (it) => (await it.sync()).error;

/** @type {Record<string, (name: string, transport: string) => Promise<void>>} */
const procedures = {
  async rotate(name, transport) {
    const first = await open(name, transport);
    assert.equal(await first.evaluate(sync), undefined);
    await first.evaluate(async (it) => {
      await it.pause();
      await it.document('profile', `b/${it.device}`).patch({ n: 1 });
      await it.close();
    });
    await supply(name, 'van-2');
    const second = await open(name, transport);
    assert.equal(await second.evaluate(sync), undefined);
    assert.match(String(await second.evaluate((it) => it.queue()[0]?.status)), /^(applied|safe)$/);
  },
  async widen(name, transport) {
    const client = await open(name, transport);
    const ids = () => client.evaluate((it) => it.query({ type: 'profile' }).map(({ id }) => id));
    await client.evaluate((it) => it.want({ type: 'profile', prefix: 'c/' }));
    await client.evaluate(sync);
    assert.deepEqual(await ids(), []);
    await supply(name, 'wide');
    await eventually(ids, ['c/1']);
  },
};
await Promise.all(
  steps.split(' ').flatMap((step) =>
    ['websocket', 'http'].map(async (transport) => {
      await supply(`${step}-${transport}`, 'van');
      await (procedures[step] ?? assert.fail(`unknown step '${step}'`))(`${step}-${transport}`, transport);
    }),
  ),
);
await kill();
process.exit(0);
