// The entry point `./hub`: a device on Node.js whose queue and states the terminals of a site share.
/** @import { Json, Storage } from '../client/types.js' */
/** @import { Site } from './hub-session.js' */
/**
 * @typedef {object} ServeOptions
 * @property {{ on(name: 'upgrade', listener: Json): unknown, off(name: 'upgrade', listener: Json): unknown }} server
 *   an HTTP or HTTPS server of Node.js, all of whose WebSocket requests the hub takes
 * @property {(token: string) => boolean | Promise<boolean>} authenticate decides about each connection
 * @property {number} [heartbeat] the milliseconds between checks of a link, 5,000 by default
 * @property {number} [maxBuffered] the bytes that may wait for a terminal before it is disconnected, 8 MiB by default
 */
import { WebSocketServer } from 'ws';
import { demand, demandNoMore } from '../client/errors.js';
import { once } from '../client/events.js';
import { tabs } from '../client/tab.js';
import { Session } from './hub-session.js';
import { HubStore } from './hub-store.js';
import { commitMessage, encode, MAX_MESSAGE } from './protocol.js';

const SHARED_EVENTS = /** @type {const} */ (['refused', 'removed', 'peers']);

/** The clients that serve terminals. Deduplication relies on one list of sessions for each. */
const serving = new WeakSet();

/**
 * Returns the options of `EdgeClient.open` for a client that can serve terminals.
 * @param {Storage} store usually a `SqliteStore`, which has the only copy of the site's unsent writes
 * @returns {{ store: Storage }}
 */
export function hub(store) {
  demand(typeof store?.commit === 'function' && !store.name, 'hub needs a store of its own, such as a SqliteStore');
  return { store: new HubStore(store) };
}

/**
 * Lets terminals connect, until `close` is called or the client is closed.
 * @param {object} client an `EdgeClient` that was opened with the options of `hub`
 * @param {ServeOptions} options @returns {{ close(): void }}
 */
export function serveTerminals(client, { server, authenticate, heartbeat = 5000, maxBuffered = 8 << 20, ...others }) {
  const tab = tabs.get(client);
  demand(tab?.store instanceof HubStore, 'serveTerminals needs a client that was opened with ...hub(store)');
  demand(typeof server?.on === 'function', "'server' must be an HTTP or HTTPS server");
  demand(typeof authenticate === 'function', "'authenticate' must be a function that checks a terminal's token");
  for (const [name, value] of Object.entries({ heartbeat, maxBuffered }))
    demand(Number.isInteger(value) && value > 0 && value < 2 ** 29, `'${name}' must be an integer from 1 to 2^29`);
  demandNoMore(others);
  tab.closed.signal.throwIfAborted();
  demand(!serving.has(client), 'the client already serves terminals; close that first', 'in-use', Error);

  /** @type {Site} */
  const site = { tab, store: tab.store, sessions: new Set(), authenticate, heartbeat, maxBuffered };
  serving.add(client);
  const sockets = new WebSocketServer({ noServer: true, clientTracking: false, maxPayload: MAX_MESSAGE });
  /** @param {Json} request @param {Json} stream @param {Json} head */
  const upgrade = (request, stream, head) =>
    sockets.handleUpgrade(request, stream, head, (socket) => new Session(socket, site));
  /** @param {object} message */
  const broadcast = (message) => {
    const text = site.sessions.size ? encode(message) : '';
    for (const session of site.sessions) session.send(text);
  };
  const timer = setInterval(() => {
    for (const session of site.sessions) session.beat();
  }, heartbeat);
  let { status } = tab;
  const stops = [
    // Terminals count the unsent writes themselves.
    tab.on('status', () => {
      if (status !== tab.status) broadcast({ kind: 'event', name: 'status', detail: tab.status });
      status = tab.status;
    }),
    tab.on('commit', (commit) => broadcast(commitMessage(commit))),
    ...SHARED_EVENTS.map((name) => tab.on(name, (detail) => broadcast({ kind: 'event', name, detail }))),
  ];
  const close = once(() => {
    server.off('upgrade', upgrade);
    clearInterval(timer);
    for (const stop of stops) stop();
    for (const session of site.sessions) {
      if (tab.status.isSignedOut) session.dismiss('signed-out', 'the hub has signed out');
      else session.close();
    }
    serving.delete(client);
  });
  server.on('upgrade', upgrade);
  tab.closed.signal.addEventListener('abort', close);
  return { close };
}
