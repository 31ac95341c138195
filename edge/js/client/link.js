/** @import { Frame, Options, Traffic } from './types.js' */
/** @typedef {{ opened(): void, received(frames: Frame[]): void, lost(why: string, after?: number): void, traffic(traffic: Traffic): void }} Listener */
import { decode, encode } from './frames.js';

const SOCKET_TIME = 4000;

/** @param {Blob} blob @param {GenericTransformStream} transform */
const piped = (blob, transform) => new Response(blob.stream().pipeThrough(transform));

/** One connection to a gateway: a WebSocket, or HTTP requests where none can be opened. */
export class Link {
  /** @type {WebSocket | undefined} */
  socket;
  #abort = new AbortController();
  #headers = new Headers({ 'Content-Type': 'application/json' });
  #canGzip = false;
  #url;
  #listener;

  /** @param {string} gateway @param {Options} options @param {Listener} listener */
  constructor(gateway, options, listener) {
    this.#url = `${gateway.replace(/\/$/, '')}/v1/sync`;
    this.#listener = listener;
    this.#open(options).then(listener.opened, this.#lose);
  }

  /** @param {Error} error */
  #lose = (error) => this.#listener.lost(error.message);

  /** @param {Options} options */
  async #open(options) {
    const token = await (typeof options.token === 'function' ? options.token() : options.token);
    if (token) this.#headers.set('Authorization', `Bearer ${token}`);
    // A subprotocol cannot carry all characters.
    if (options.transport === 'http' || /[^\w.~+-]/.test(token ?? '') || this.#abort.signal.aborted) return;
    const socket = new WebSocket(this.#url.replace(/^http/, 'ws'), [
      'converge-sync.1',
      ...(token ? [`bearer.${token}`] : []),
    ]);
    await new Promise((resolve) => {
      socket.onopen = socket.onclose = resolve;
      this.#abort.signal.onabort = resolve;
      if (options.transport !== 'websocket') setTimeout(resolve, SOCKET_TIME);
    });
    if (socket.readyState !== WebSocket.OPEN || this.#abort.signal.aborted) {
      socket.close();
      if (options.transport === 'websocket') throw new Error('the connection was closed');
      return;
    }
    this.socket = socket;
    let inOrder = Promise.resolve();
    socket.onclose = () => inOrder.then(() => this.#listener.lost('the connection was closed'));
    socket.onmessage = ({ data }) => {
      inOrder = inOrder
        .then(() => (data instanceof Blob ? piped(data, new DecompressionStream('gzip')).text() : data))
        .then((text) => this.#receive(text, data.size))
        .catch(this.#lose);
    };
  }

  /** @param {Frame} frame */
  async send(frame) {
    const text = await encode([frame]);
    const { length } = new TextEncoder().encode(text);
    const gzip =
      this.#canGzip && length >= 256 && (await piped(new Blob([text]), new CompressionStream('gzip')).arrayBuffer());
    const packed = gzip && gzip.byteLength <= 0.9 * length ? gzip : undefined;
    this.#report('up', packed?.byteLength ?? length, [frame], text);
    if (!this.socket) this.#post(packed ?? text).catch(this.#lose);
    else if (this.socket.readyState === WebSocket.OPEN) this.socket.send(packed ?? text);
  }

  /** @param {string | ArrayBuffer} body */
  async #post(body) {
    const headers = new Headers(this.#headers);
    if (typeof body !== 'string') headers.set('Content-Encoding', 'gzip');
    const response = await fetch(this.#url, { method: 'POST', headers, body, signal: this.#abort.signal });
    if (response.ok) return this.#receive(await response.text(), Number(response.headers.get('Content-Length')));
    const { detail = response.statusText } = await response.json().catch(() => ({}));
    this.#listener.lost(`${response.status}: ${detail}`, 1000 * Number(response.headers.get('Retry-After')) || 0);
  }

  /** @param {string} text @param {number} [bytes] */
  #receive(text, bytes) {
    const frames = decode(text);
    const welcome = frames.find(({ frame }) => frame === 'welcome');
    if (welcome) {
      this.#headers.set('X-Session-Id', welcome.sync);
      this.#canGzip = welcome.can?.includes('gzip');
    }
    this.#report('down', bytes || new TextEncoder().encode(text).length, frames, text);
    this.#listener.received(frames);
  }

  /** @param {Traffic['direction']} direction @param {number} bytes @param {Frame[]} frames @param {string} text */
  #report(direction, bytes, frames, text) {
    this.#listener.traffic({ direction, bytes, frames: frames.map(({ frame }) => frame), text: text.slice(0, 2000) });
  }

  close() {
    this.#abort.abort();
    this.socket?.close();
  }
}
