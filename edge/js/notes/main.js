import { EdgeClient } from '../client/index.js';
import { showDevice } from './device.js';
import { find, say } from './dom.js';
import { addSamples, PREFIX, randomId, TYPES } from './note.js';

async function keepPageOffline() {
  try {
    if (!navigator.serviceWorker) throw new Error('service workers are unavailable');
    const { installing } =
      (await navigator.serviceWorker.getRegistration()) ??
      (await navigator.serviceWorker.register('service-worker.js'));
    await new Promise((resolve, reject) => {
      navigator.serviceWorker.ready.then(resolve);
      installing?.addEventListener(
        'statechange',
        () => installing.state === 'redundant' && reject(new Error('the page could not be cached')),
      );
    });
    find(document, '#cached').hidden = false;
  } catch (error) {
    say(
      find(document, '#uncached'),
      `This page will not load while the node is stopped. Offline loading needs a service worker, which requires localhost or HTTPS with a trusted certificate (${/** @type {Error} */ (error).message}).`,
    );
  }
}

/** @param {string} kind */
async function openDevice(kind) {
  const client = await EdgeClient.open({
    name: `notes-${kind}`,
    device: `${kind}-${randomId().slice(6)}`,
    documents: ['memo'],
    paused: sessionStorage.getItem(kind) === 'paused',
    settings: { longestBackoff: 4000 },
  });
  client.on('status', ({ phase }) => sessionStorage.setItem(kind, phase));
  return client;
}

/** @param {Error} error */
const report = (error) => say(find(document, '#failure'), `Notes cannot be saved: ${error.message || error.name}.`);

async function start() {
  const [laptop, phone] = await Promise.all([openDevice('laptop'), openDevice('phone')]);
  const authors = new Map([
    [laptop.run, 'laptop'],
    [phone.run, 'phone'],
  ]);
  find(document, '#devices').append(showDevice(laptop, 'Laptop', authors), showDevice(phone, 'Phone', authors));
  await Promise.all([laptop, phone].flatMap((client) => TYPES.map((type) => client.want({ type, prefix: PREFIX }))));
  const { error } = await laptop.sync();
  if (!error && TYPES.every((type) => laptop.status.types?.includes(type))) addSamples(laptop);
}

async function reset() {
  if (!confirm('Erase both devices and reload the notes from the cluster? Queued writes will be lost.')) return;
  for (const kind of ['laptop', 'phone']) {
    await new Promise((onsuccess) => Object.assign(indexedDB.deleteDatabase(`notes-${kind}`), { onsuccess }));
  }
  location.reload();
}

find(document, '#reset').onclick = reset;
addEventListener('unhandledrejection', ({ reason }) => report(reason));
keepPageOffline();
start().catch(report);
