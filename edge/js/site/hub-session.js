/** @import { WebSocket } from 'ws' */
/** @import { Tab } from '../client/tab.js' */
/** @import { Json } from '../client/types.js' */
/** @import { HubStore } from './hub-store.js' */
/**
 * @typedef {object} Site
 * @property {Tab} tab
 * @property {HubStore} store
 * @property {Set<Session>} sessions
 * @property {(token: string) => unknown} authenticate
 * @property {number} heartbeat
 * @property {number} maxBuffered
 */
import { demand, failure } from '../client/errors.js';
import { isObject, sha256, utf8 } from '../client/json.js';
import { Calls } from './hub-calls.js';
import { problemOf, storeWrites } from './hub-writes.js';
import { decode, encode, MISSED_BEATS, PROTOCOL } from './protocol.js';

/** The characters in a page of rows. Other terminals are served between pages. */
const PAGE = 128 << 10;

/** A hub's connection to one terminal. */
export class Session {
  /** The digest of the terminal's secret key, so that no other terminal can use up its numbers. */
  terminal = '';
  /** @type {Calls | undefined} set once the terminal is welcome */
  #calls;
  #hasGreeted = false;
  #isWriting = false;
  #silentBeats = 0;
  /** The bytes of an unsent message that alone exceeds the buffer. The first sync after a start changes all writes at once. */
  #oversized = 0;
  #socket;
  #site;

  /** @param {WebSocket} socket @param {Site} site */
  constructor(socket, site) {
    this.#socket = socket;
    this.#site = site;
    site.sessions.add(this);
    socket.on('error', () => this.close());
    socket.on('close', () => this.close());
    socket.on('pong', () => {
      if (this.#calls) this.#silentBeats = 0;
    });
    socket.on('message', (data) => this.#receive(String(data)).catch((error) => this.#refuse(error)));
  }

  get #isOpen() {
    return this.#site.sessions.has(this);
  }

  /** Sends a message to a terminal that is welcome, or disconnects one that has fallen behind. @param {string} text */
  send(text) {
    const [{ bufferedAmount }, { maxBuffered }] = [this.#socket, this.#site];
    if (!bufferedAmount) this.#oversized = 0;
    if (bufferedAmount > maxBuffered + this.#oversized) return this.close();
    if (!this.#calls) return;
    const size = Buffer.byteLength(text);
    if (size > maxBuffered) this.#oversized = Math.max(this.#oversized, size);
    this.#socket.send(text);
  }

  /** Browsers do not show pings to a page, so the terminal gets a message too. */
  beat() {
    if (++this.#silentBeats > MISSED_BEATS) return this.close();
    this.#socket.ping();
    this.send(encode({ kind: 'beat' }));
  }

  close() {
    this.#end();
    this.#socket.terminate();
  }

  #end() {
    this.#site.sessions.delete(this);
    this.#calls?.close();
  }

  /** @param {Json} error */
  #refuse({ code, message }) {
    const isOwn = code === 'unauthenticated' || code === 'upgrade-required';
    this.dismiss(isOwn ? code : 'bad-message', message);
  }

  /** Ends the connection, and tells the terminal why. @param {string} code @param {string} error */
  dismiss(code, error) {
    this.#end();
    this.#socket.send(encode({ kind: 'problem', code, error }));
    this.#socket.close();
  }

  /** @param {string} text */
  async #receive(text) {
    if (!this.#isOpen) return;
    const message = decode(text);
    demand(isObject(message), 'a message must be an object');
    if (!this.#hasGreeted) return this.#greet(message);
    demand(this.#calls, 'a terminal must wait for welcome');
    if (message.kind === 'write') return this.#write(message);
    demand(message.kind === 'call', 'a terminal may send only writes and calls');
    const { id, method, args } = message;
    demand(typeof id === 'string' && id.length <= 40 && Array.isArray(args), 'a call needs an id and arguments');
    const result = await this.#calls.run(method, args).then((value) => id && { value }, problemOf);
    if (result) this.send(encode({ kind: 'result', id, ...result }));
  }

  /** @param {Json} hello */
  async #greet({ kind, protocol, token, key, revision }) {
    const { tab, sessions, authenticate } = this.#site;
    this.#hasGreeted = true;
    demand(kind === 'hello' && Array.isArray(protocol), 'the first message must be hello');
    const remedy = protocol[0] > PROTOCOL ? 'upgrade the hub' : 'upgrade the terminal and reload it';
    demand(
      protocol[0] <= PROTOCOL && PROTOCOL <= protocol[1],
      `the hub speaks protocol ${PROTOCOL}; ${remedy}`,
      'upgrade-required',
    );
    demand(typeof token === 'string' && typeof key === 'string' && key.length >= 16, 'hello needs a token and a key');
    // The application's error is for its own log, not for a caller who is not authenticated.
    if (!(await (async () => authenticate(token))().catch(console.error)))
      throw failure('unauthenticated', "the hub does not accept the terminal's token");
    const terminal = (await sha256(utf8(key))).slice(0, 24);
    if (!this.#isOpen) return;
    for (const other of sessions) if (other.terminal === terminal) other.close();
    this.terminal = terminal;
    // The earlier connection may have left a write in flight, whose receipt decides about the one that is resent.
    await Promise.allSettled([tab.writer.saved]);
    if (this.#isOpen) await this.#welcome(revision);
  }

  /** Sends the database as of this moment. Later commits go out between its pages. @param {unknown} known a revision */
  async #welcome(known) {
    const { tab, heartbeat } = this.#site;
    const { revision, seq, progress, queue, states } = tab.mirror;
    const tables = known === revision ? {} : { writes: queue.all(), states: [...states.values()] };
    const head = { device: tab.self.device, revision, seq, progress };
    this.#calls = new Calls(tab, this.terminal);
    this.send(encode({ kind: 'welcome', protocol: PROTOCOL, terminal: this.terminal, heartbeat, head }));
    for (const [table, rows] of Object.entries(tables)) {
      for (let at = 0; at < rows.length && this.#isOpen;) {
        let page = encode(rows[at++]);
        while (at < rows.length && page.length < PAGE) page += `,${encode(rows[at++])}`;
        await new Promise((sent) => this.#socket.send(`{"kind":"rows","${table}":[${page}]}`, sent));
        await new Promise((turn) => setTimeout(turn));
      }
    }
    this.send(encode({ kind: 'ready', status: tab.status }));
  }

  /** @param {Json} message */
  async #write({ groups }) {
    const { tab, store } = this.#site;
    demand(!this.#isWriting, 'a terminal must wait for the response to its last write');
    this.#isWriting = true;
    const results = await storeWrites(tab, store, this.terminal, groups);
    this.#isWriting = false;
    this.send(encode({ kind: 'stored', results }));
  }
}
