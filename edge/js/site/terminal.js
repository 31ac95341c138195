// The entry point `./terminal`: a client that is a remote tab of a hub.
/** @import { Channel, Json, Options, Platform } from '../client/types.js' */
/**
 * @typedef {object} TerminalOptions
 * @property {string | (() => string | Promise<string>)} token for the hub's `authenticate`; a function is called for
 *   each connection
 * @property {new (url: string) => Json} [WebSocket] the global class by default
 * @property {Platform} [platform] required in React Native
 */
import { demand, demandNoMore } from '../client/errors.js';
import { TerminalStore } from './terminal-store.js';

/**
 * Returns the options of `EdgeClient.open` for one terminal. Opening rejects unless the hub can be reached.
 * @param {string} url the hub's address, such as `wss://hub.shop.example` @param {TerminalOptions} options
 * @returns {Pick<Options, 'store' | 'locks' | 'BroadcastChannel' | 'gateways' | 'platform'>}
 */
export function terminal(url, options) {
  const { token, WebSocket = globalThis.WebSocket, platform, ...others } = options ?? {};
  demand(/^wss?:\/\/./.test(url), "the hub's address must be a URL such as wss://hub.shop.example");
  demand(typeof token === 'string' || typeof token === 'function', "'token' must be a string or a function");
  demandNoMore(others);
  demand(WebSocket, "WebSocket is missing; pass the class of the package 'ws'", 'unsupported', Error);
  demand(
    platform ?? globalThis.crypto,
    "Web Crypto is missing; in React Native, pass 'platform'",
    'unsupported',
    Error,
  );
  const store = new TerminalStore(url, { token, WebSocket, platform });
  return {
    store,
    // The lock is never granted, so the terminal never leads, and never connects to a gateway.
    locks: { request: () => new Promise(() => {}) },
    gateways: [url.replace('ws', 'http')],
    BroadcastChannel: class {
      /** @type {Channel['onmessage']} */
      onmessage = null;

      constructor() {
        store.listen((data) => this.onmessage?.({ data }));
      }

      /** @param {Json} message */
      postMessage(message) {
        store.post(message);
      }

      close() {}
    },
    ...(platform && { platform }),
  };
}
