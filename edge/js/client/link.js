/** @import { Code, CodedError, Frame, Options, Traffic } from './types.js' */
/** @typedef {{ opened(): void, received(frames: Frame[]): void, lost(code: Code, why: string, after?: number): void, traffic(traffic: Traffic): void }} Listener */
import { Deltas, LARGEST_DELTA } from './deltas.js';
import { failure } from './errors.js';
import { decode, encode } from './frames.js';
import { utf8 } from './json.js';
import { platformOf } from './platform.js';

const SOCKET_TIME = 4000;
/** The value of `WebSocket.OPEN`, because the option `WebSocket` also works where that global is missing. */
const OPEN = 1;
/** A load balancer may pick a node that cannot reach the session's gateway, and the next time one that can. */
const REPEATS = 4;
const CLOSED = 'the connection was closed';
/** @type {Record<number, Code>} by HTTP status, or by the code with which a WebSocket was closed */
const CODES = {
  401: 'unauthenticated',
  403: 'not-allowed',
  404: 'no-gateway',
  413: 'too-large',
  429: 'overloaded',
  503: 'overloaded',
  1008: 'unauthenticated',
  1009: 'too-large',
};

/** One connection to a gateway: a WebSocket, or HTTP requests where none can be opened. */
export class Link {
  /** @type {WebSocket | undefined} */
  socket;
  #abort = new AbortController();
  #headers = new Headers({ 'Content-Type': 'application/json' });
  /** @type {string[] | undefined} the gateway's capabilities, once it has answered */
  #can;
  #sent = new Deltas();
  #gateway;
  #fetch;
  #listener;
  #platform;

  /** @param {string} gateway @param {Options} options @param {Listener} listener */
  constructor(gateway, options, listener) {
    this.#gateway = gateway.replace(/\/$/, '');
    /** @type {(url: string, request: RequestInit) => Promise<Response>} */
    this.#fetch = (url, request) => (options.fetch ?? fetch)(url, request);
    this.#listener = listener;
    this.#platform = platformOf(options);
    this.#open(options).then(listener.opened, this.#lose);
  }

  /** @param {CodedError & { after?: number }} error */
  #lose = ({ code, message, after }) =>
    this.#listener.lost(typeof code === 'string' ? code : 'offline', message, after);

  /** @param {Options} options */
  async #open({ token: given, transport, WebSocket: Socket = globalThis.WebSocket }) {
    let token;
    try {
      this.token = token = `${(await (typeof given === 'function' ? given() : given)) || ''}`.trim();
      // The error of Headers would quote the token.
      if (/[^ -~]/.test(token)) throw new Error('control or non-ASCII character');
      if (token) this.#headers.set('Authorization', `Bearer ${token}`);
    } catch (error) {
      throw failure('unauthenticated', `cannot get a token: ${error}`);
    }
    // A subprotocol cannot carry all characters.
    if (transport === 'http' || !Socket || /[^\w.~+-]/.test(token) || this.#abort.signal.aborted) return;
    const socket = new Socket(`${this.#gateway.replace(/^http/, 'ws')}/v1/sync`, [
      'converge-sync.1',
      ...(token ? [`bearer.${token}`] : []),
    ]);
    let timer;
    await new Promise((resolve) => {
      socket.onopen = socket.onerror = socket.onclose = this.#abort.signal.onabort = resolve;
      if (transport !== 'websocket') timer = setTimeout(resolve, SOCKET_TIME);
    });
    clearTimeout(timer);
    if (socket.readyState === OPEN && !this.#abort.signal.aborted) return this.#listen(socket);
    socket.close();
    if (transport !== 'websocket') return;
    await this.#post('[]'); // scripts cannot see why a WebSocket was refused
    throw failure('offline', CLOSED);
  }

  /** @param {WebSocket} socket */
  #listen(socket) {
    const received = new Deltas();
    let inOrder = Promise.resolve();
    this.socket = socket;
    socket.binaryType = 'arraybuffer';
    socket.onclose = ({ code, reason }) =>
      inOrder.then(() => this.#listener.lost(CODES[code] ?? 'offline', reason ? `${CLOSED}: ${reason}` : CLOSED));
    socket.onmessage = ({ data }) => {
      inOrder = inOrder
        .then(async () => {
          if (typeof data === 'string') return this.#listener.received(this.#read(data));
          const bytes = new Uint8Array(data);
          const json = bytes[0] === 0x1f ? await this.#platform.gunzip(bytes) : received.decode(bytes);
          this.#listener.received(this.#read(new TextDecoder().decode(json), bytes.length));
        })
        .catch(this.#lose);
    };
  }

  /** @param {Frame} [frame] */
  async send(frame) {
    const frames = frame ? [frame] : [];
    const text = await encode(frames, this.#platform);
    const bytes = utf8(text);
    let packed;
    if (this.socket && this.#can?.includes('delta') && bytes.length <= LARGEST_DELTA) packed = this.#sent.encode(bytes);
    else if (this.#can?.includes('gzip') && bytes.length >= 256) {
      const gzip = await this.#platform.gzip(bytes);
      if (gzip.length <= 0.9 * bytes.length) packed = gzip;
    }
    this.#report('up', (packed ?? bytes).length, frames, text);
    if (!this.socket) this.#post(packed ?? text).then(this.#listener.received, this.#lose);
    else if (this.socket.readyState === OPEN) this.socket.send(packed ?? text);
  }

  /** @param {string | Uint8Array<ArrayBuffer>} body @returns {Promise<Frame[]>} */
  async #post(body, repeats = REPEATS) {
    const headers = new Headers(this.#headers);
    const { signal } = this.#abort;
    if (typeof body !== 'string') headers.set('Content-Encoding', 'gzip');
    const response = await this.#fetch(`${this.#gateway}/v1/sync`, { method: 'POST', headers, body, signal }).catch(
      async (error) => {
        throw (await this.#originProblem()) ?? error;
      },
    );
    if (!response.ok) {
      const { detail = response.statusText } = await response.json().catch(() => ({}));
      const after = 1000 * Number(response.headers.get('Retry-After')) || 0;
      // A node answers 429 in place of 401 after many wrong tokens.
      const code = CODES[/wrong tokens/.test(detail) ? 401 : response.status] ?? 'offline';
      throw Object.assign(failure(code, `${response.status}: ${detail}`), { after });
    }
    const frames = this.#read(await this.#textOf(response), Number(response.headers.get('Content-Length')));
    const isElsewhere = frames[0]?.code === 'hello-first' && frames[0].field === 'session';
    return isElsewhere && repeats ? this.#post(body, repeats - 1) : frames;
  }

  /** Reports the arrival of bytes as empty messages, which restart the timeout. @param {Response} response */
  async #textOf(response) {
    const reader = response.body?.getReader?.();
    if (!reader) return response.text();
    const decoder = new TextDecoder();
    for (let text = ''; ;) {
      const { done, value } = await reader.read();
      if (done) return text;
      if (text) this.#listener.received([]);
      text += decoder.decode(value, { stream: true });
    }
  }

  /** Browsers report a response without CORS headers like a lost network. A request that needs none tells them apart. */
  async #originProblem() {
    const origin = globalThis.location?.origin;
    if (this.#can || !origin || origin === new URL(this.#gateway).origin) return;
    return this.#fetch(`${this.#gateway}/health/live`, { mode: 'no-cors', signal: this.#abort.signal }).then(
      () => failure('origin-not-allowed', `${this.#gateway} does not allow ${origin}; see converge.http.origins`),
      () => undefined,
    );
  }

  /** @param {string} text @param {number} [bytes] */
  #read(text, bytes) {
    const frames = decode(text);
    const welcome = frames.find(({ frame }) => frame === 'welcome');
    if (welcome) {
      this.#headers.set('X-Session-Id', welcome.sync);
      this.#can = welcome.can ?? [];
    }
    this.#report('down', bytes || utf8(text).length, frames, text);
    return frames;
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
