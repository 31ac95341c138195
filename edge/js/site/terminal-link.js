/** @import { CodedError, Json } from '../client/types.js' */
/** @import { TerminalOptions } from './terminal.js' */
/** @typedef {{ hello(): object, received(message: Json): void, lost(error: CodedError): void }} Handlers */
import { failure } from '../client/errors.js';
import { backoffOf, DEFAULTS } from '../client/settings.js';
import { decode, encode, MISSED_BEATS, PROTOCOL } from './protocol.js';

/** The hub is on the local network, and nothing can be written without it, so attempts are frequent. */
const RETRIES = { ...DEFAULTS, firstBackoff: 100, longestBackoff: 2000 };
const CONNECT_TIME = 15_000;

/** A terminal's WebSocket, which reconnects until it is closed. */
export class TerminalLink {
  /** @type {Json} */
  #socket;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** Tells the events of the present attempt from those of earlier ones. */
  #attempt = 0;
  #failures = 0;
  #url;
  #options;
  #handlers;

  /** @param {string} url @param {TerminalOptions} options @param {Handlers} handlers */
  constructor(url, options, handlers) {
    this.#url = url;
    this.#options = options;
    this.#handlers = handlers;
  }

  async connect() {
    const { token: given, WebSocket = globalThis.WebSocket } = this.#options;
    const attempt = ++this.#attempt;
    /** @param {string} why */
    const lose = (why) => attempt === this.#attempt && this.drop(this.unreachable(why));
    let limit = CONNECT_TIME;
    const expectMessage = () => {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => lose(`no message for ${limit} ms`), limit);
    };
    expectMessage();
    try {
      const token = typeof given === 'function' ? await given() : given;
      if (attempt !== this.#attempt) return;
      const socket = new WebSocket(this.#url);
      this.#socket = socket;
      socket.onopen = () =>
        this.send({ kind: 'hello', protocol: [PROTOCOL, PROTOCOL], token, ...this.#handlers.hello() });
      // Browsers hide the cause, such as an untrusted certificate. Other runtimes give it in the error event.
      socket.onerror = socket.onclose = (/** @type {Json} */ event) =>
        lose(event?.message || 'the connection failed or was closed');
      socket.onmessage = (/** @type {Json} */ { data }) => {
        if (attempt !== this.#attempt) return;
        try {
          const message = decode(data);
          if (message.kind === 'problem') return this.drop(failure(message.code, message.error));
          if (message.kind === 'welcome') limit = message.heartbeat * MISSED_BEATS;
          if (message.kind === 'ready') this.#failures = 0;
          expectMessage();
          this.#handlers.received(message);
        } catch (error) {
          lose(`its message is unreadable: ${error}`);
        }
      };
    } catch (error) {
      lose(String(error));
    }
  }

  /** @param {string} why */
  unreachable(why) {
    return failure('hub-unreachable', `cannot reach the hub at ${this.#url}: ${why}`);
  }

  /** @param {object} message */
  send(message) {
    this.#socket?.send(encode(message));
  }

  /** Ends the connection, and tries again after a pause. @param {CodedError} error */
  drop(error) {
    this.close();
    this.#timer = setTimeout(() => this.connect(), backoffOf(RETRIES, ++this.#failures, Math.random()));
    this.#handlers.lost(error);
  }

  close() {
    this.#attempt++;
    clearTimeout(this.#timer);
    this.#socket?.close();
    this.#socket = undefined;
  }
}
