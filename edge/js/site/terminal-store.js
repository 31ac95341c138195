/** @import { Change, CodedError, Contents, Json, OnClose, Storage, TabMessage, Write } from '../client/types.js' */
/** @import { TerminalOptions } from './terminal.js' */
/** @typedef {{ groups: Write[][], at: number, resolve(results: Json[]): void }} Flight */
import { demand, failure, guarded } from '../client/errors.js';
import { commandOf, numberOf } from '../client/queue.js';
import { randomName } from '../client/tab.js';
import { changeOf, encode, MAX_MESSAGE, MAX_WRITES, RECEIPT_TIME } from './protocol.js';
import { TerminalLink } from './terminal-link.js';

/** A character takes up to three bytes, and the rest is for the envelope. */
const MAX_CHARACTERS = MAX_MESSAGE / 4;

/** Returns what a hub takes from a write. @param {Write} write */
function requestOf(write) {
  const { type, id, seen, version, needs, priority, basis, creation, name } = write;
  const creates = creation === name;
  return { n: numberOf(write), type, id, command: commandOf(write), seen, version, needs, priority, basis, creates };
}

/** Divides writes into messages, and those into single writes and batches. @param {Write[]} writes */
function* messagesOf(writes) {
  /** @type {Write[][]} */
  let groups = [];
  let [count, length] = [0, 0];
  for (let at = 0; at < writes.length;) {
    const group = writes.slice(at, at + (writes[at]?.batch?.size ?? 1));
    const size = encode(group.map(requestOf)).length;
    if (count && (count + group.length > MAX_WRITES || length + size > MAX_CHARACTERS)) {
      yield { groups, length };
      [groups, count, length] = [[], 0, 0];
    }
    groups.push(group);
    [at, count, length] = [at + group.length, count + group.length, length + size];
  }
  yield { groups, length };
}

/** Translates a tab's message into a call of the hub, if it has one. @param {TabMessage} message */
function callOf(message) {
  if (message.kind === 'unwatch') return { id: '', method: 'release', args: [message.watcher] };
  if (message.kind !== 'call' || message.method === 'status') return undefined;
  const { id, method, args } = message;
  const [first, second, third] = args;
  if (method === 'presence' && third === undefined) return { id, method: 'release', args: [first] };
  if (method !== 'filter') return { id, method, args };
  return third
    ? { id, method: 'watch', args: [third, { type: second.type, id: second.ids[0] }] }
    : { id, method: first, args: [second] };
}

/** The hub's database and its leading tab, as a terminal sees them. @implements {Storage} */
export class TerminalStore {
  name = 'terminal';
  /** @readonly */
  refusesLazy = true;
  /** @readonly */
  isRemote = true;

  /** @type {((message: TabMessage) => void) | undefined} passes a message to the terminal's tab */
  #listener;
  /** @type {TabMessage[]} messages that wait for the contents, for the response to a resent write, or for the tab */
  #inbox = [];
  /** @type {Contents | undefined} from `welcome` until the tab has them */
  #contents;
  /** @type {Flight | undefined} the message that has no response yet */
  #flight;
  /** @type {{ resolve(): void, reject(error: Error): void } | undefined} */
  #opening;
  /** @type {OnClose | undefined} */
  #onClose;
  /** @type {CodedError | undefined} set while the hub cannot be used */
  #problem;
  /** What the tab has been given. */
  #known = { device: '', revision: -1 };
  /** The name by which the hub knows this terminal. */
  #terminal = '';
  #isClosing = false;
  #link;

  /** @param {string} url @param {TerminalOptions} options */
  constructor(url, options) {
    const key = [1, 2, 3].map(() => randomName(options.platform).padStart(10, '0')).join('');
    this.#link = new TerminalLink(url, options, {
      hello: () => ({ key, revision: this.#known.revision }),
      received: (message) => this.#receive(message),
      lost: (error) => this.#lose(error),
    });
  }

  /** @param {string} _device @param {string | undefined} owner @param {OnClose} onClose @returns {Promise<void>} */
  async open(_device, owner, onClose) {
    // A second client would repeat the numbers of the first, and the hub would take its writes for resent ones.
    demand(!this.#onClose, 'the options of a terminal serve one client; call terminal() again', 'in-use', Error);
    demand(!owner, "a terminal has the hub's identity; omit the option 'user'");
    this.#onClose = onClose;
    this.#problem = this.#link.unreachable('connecting');
    this.#link.connect();
    return new Promise((resolve, reject) => {
      this.#opening = { resolve, reject };
    });
  }

  /** Returns the first contents. A tab asks again only after a gap, and gets the next ones as a message. */
  async load() {
    const contents = this.#contents;
    if (this.#opening && contents) {
      this.#opening = undefined;
      this.#deliver();
      return contents;
    }
    const error = this.#link.unreachable('the terminal has missed a change');
    if (!this.#problem) this.#link.drop(error);
    throw error;
  }

  /** @param {(message: TabMessage) => void} listener */
  listen(listener) {
    this.#listener = listener;
  }

  /** Takes a message of the tab. @param {TabMessage} message */
  post(message) {
    const call = callOf(message);
    if (!call) return;
    if (!this.#problem) this.#link.send({ kind: 'call', ...call });
    else if (call.id)
      this.#listener?.({ kind: 'result', id: call.id, code: this.#problem.code, error: this.#problem.message });
  }

  /**
   * Resolves when the hub has decided about each write. The tab has then received the stored ones as a commit.
   * @param {Change} change
   */
  async commit(change) {
    change.rejected = new Map();
    for (const { groups, length } of messagesOf(change.added ?? [])) {
      const results = await this.#send(groups, length);
      for (const [at, { seqs, code, error, ...details }] of results.entries()) {
        for (const write of seqs ? [] : (groups[at] ?? []))
          change.rejected.set(write, Object.assign(failure(code, error), details));
      }
    }
    return 0; // no revision, so that the tab does not apply its own version of the writes
  }

  /** @param {Write[][]} groups @param {number} length @returns {Promise<Json[]>} */
  async #send(groups, length) {
    const why = `a terminal's write must have at most ${MAX_CHARACTERS} characters`;
    const problem = length > MAX_CHARACTERS ? failure('too-large', why) : this.#problem;
    if (problem) return groups.map(() => ({ code: problem.code, error: problem.message }));
    return new Promise((resolve) => {
      this.#flight = { groups, at: Date.now(), resolve };
      this.#transmit(groups);
    });
  }

  /** @param {Write[][]} groups */
  #transmit(groups) {
    this.#link.send({
      kind: 'write',
      groups: groups.map((group) => group.map(requestOf)),
    });
  }

  /** Ends the wait for a response. @param {string} why */
  #abandon(why) {
    const error = `the hub may or may not have stored the write, because ${why}; check before repeating it`;
    this.#flight?.resolve(this.#flight.groups.map(() => ({ code: 'outcome-unknown', error })));
    this.#flight = undefined;
  }

  /** @param {Json} message */
  #receive(message) {
    const { kind } = message;
    if (kind === 'welcome') this.#welcome(message);
    else if (kind === 'rows') {
      for (const write of message.writes ?? []) this.#contents?.writes.push(write);
      for (const state of message.states ?? []) this.#contents?.states.push(state);
    } else if (kind === 'ready') this.#ready(message);
    else if (kind === 'stored') this.#stored(message);
    else if (kind === 'result' && !message.id)
      guarded(() => {
        throw failure(message.code, `the hub refused a watcher or presence: ${message.error}`);
      });
    else if (kind === 'commit' || kind === 'result' || kind === 'event') {
      this.#inbox.push(kind === 'commit' ? this.#commitOf(message) : message);
      if (!this.#contents) this.#deliver();
    }
  }

  /** @param {Json} welcome */
  #welcome({ terminal, head }) {
    const { device, revision } = this.#known;
    // The hub may have signed out while this terminal was disconnected, so its data must go too.
    if (device && (head.device !== device || head.revision < revision))
      return this.#onClose?.({
        newVersion: null,
        reason: "the hub's database was replaced or restored; open the terminal again",
      });
    this.#terminal = terminal;

    this.#contents = { head, writes: [], states: [] };
  }

  /** @param {Json} ready */
  #ready({ status }) {
    this.#problem = undefined;
    this.#inbox.push({ kind: 'event', name: 'status', detail: status }, { kind: 'elected' });
    if (this.#opening) return this.#opening.resolve();
    if (this.#flight && Date.now() - this.#flight.at > RECEIPT_TIME / 2)
      this.#abandon('it was unreachable for too long');
    // The contents may have the writes in flight, which would show twice until their numbers are known.
    if (this.#flight) this.#transmit(this.#flight.groups);
    else this.#deliver();
  }

  /** @param {Json} stored */
  #stored({ results }) {
    const flight = this.#flight;
    if (!flight) return;
    for (const [at, group] of flight.groups.entries())
      for (const [index, write] of group.entries()) write.seq = results[at].seqs?.[index] ?? 0;
    this.#flight = undefined;
    this.#deliver();
    flight.resolve(results);
  }

  /** Gives this terminal's writes the names under which its tab shows them. @param {Json} message @returns {TabMessage} */
  #commitOf(message) {
    const own = this.#flight?.groups.flat() ?? [];
    const names = new Map(own.map((write) => [`${this.#terminal}.${numberOf(write)}`, write.name]));
    for (const write of message.added ?? []) {
      const name = names.get(write.via) ?? write.name;
      if (write.creation === write.name) write.creation = name;
      write.name = name;
    }
    return { kind: 'commit', revision: message.revision, change: changeOf(message) };
  }

  #deliver() {
    const contents = this.#contents;
    this.#contents = undefined;
    if (contents) {
      this.#known = { device: contents.head.device, revision: contents.head.revision };
      this.#listener?.({ kind: 'contents', contents });
    }
    for (const message of this.#inbox.splice(0)) {
      if (message.kind === 'commit' && message.revision === this.#known.revision + 1) this.#known.revision++;
      this.#listener?.(message);
    }
  }

  /** @param {CodedError} problem */
  #lose(problem) {
    const { code, message: error } = problem;
    this.#problem = problem;
    this.#contents = undefined;
    this.#inbox = [];
    if (this.#opening) return this.#opening.reject(problem);
    if (code === 'signed-out') return this.#onClose?.({ newVersion: null, reason: error });
    // Sending it again would end the next connection too.
    if (code === 'bad-message') this.#abandon(`it refused a message: ${error}`);
    if (this.#isClosing) this.#abandon('the terminal was closed');
    this.#listener?.({ kind: 'failed', code, error });
    this.#listener?.({ kind: 'event', name: 'status', detail: { phase: 'offline', code, error } });
    this.#listener?.({ kind: 'event', name: 'peers', detail: { peers: [] } });
  }

  /** @returns {Promise<never>} */
  async wipe() {
    throw failure('not-allowed', "a terminal may not call 'signOut'; close it, or sign out on the hub");
  }

  /** Stops waiting for an unreachable hub, so that the client can close. */
  beforeClose() {
    this.#isClosing = true;
    if (this.#problem) this.#abandon('the terminal was closed');
  }

  close() {
    this.#problem = failure('closed', 'the client is closed');
    this.#link.close();
    this.#abandon('the terminal was closed');
  }
}
