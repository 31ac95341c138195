/** @import { Files } from './files.js' */
/** @import { FileError } from './files-link.js' */
/** @import { FileEvent, FileRow } from './files-types.js' */
/** @import { FileWorker } from './files-worker.js' */
/** @import { Tab } from './tab.js' */
/** @typedef {{ release(): void, tries: number, notBefore: number, sent: number, isOrphan: boolean, wasRefused?: boolean }} Attempts */
import { FileLink } from './files-link.js';
import { referencesOf } from './files-refs.js';
import { lacksVerdict } from './queue.js';
import { backoffOf } from './settings.js';

/** Failures that need an operator are retried so many times more slowly. */
const SLOWDOWN = 20;
const LASTING = ['quota-exceeded', 'too-large', 'unsupported', 'wrong-hash'];

/** Uploads the unsent files one at a time, oldest first, and keeps each until a majority of the nodes has it. */
export class FileUploads {
  /** @type {Map<string, Attempts>} by the key of the row */
  #attempts = new Map();
  #tab;
  #files;
  #worker;
  #link;

  /** @param {Tab} tab @param {Files} files @param {FileWorker} worker @param {AbortSignal} signal */
  constructor(tab, files, worker, signal) {
    this.#tab = tab;
    this.#files = files;
    this.#worker = worker;
    this.#link = new FileLink(tab.options, 'up', signal);
    signal.addEventListener('abort', () => this.#track([]));
  }

  /** Ends all pauses, as the connection has returned. */
  hurry() {
    for (const attempts of this.#attempts.values()) attempts.notBefore = 0;
  }

  /** Tries each file that is due, and returns the time until the next one is. @param {[string, FileRow][]} rows */
  async run(rows) {
    const unsent = rows.filter(([, row]) => row.isUnsent).sort(([, a], [, b]) => a.used - b.used);
    this.#track(unsent);
    let next = Infinity;
    for (const [key, row] of unsent) {
      const attempts = this.#attempts.get(key);
      if (!attempts || !this.#worker.isCurrent()) break;
      const writes = this.#writesOf(row);
      if (writes.length) attempts.wasRefused = writes.every(({ status }) => status === 'refused');
      if (this.#tab.mirror.models.has(row.type) && this.#tab.mirror.view(row).erased !== undefined) {
        await this.#finish(key, row, attempts, { status: 'dropped', code: 'erased' });
      } else if (this.#worker.isOnline() && !this.#awaitsWrite(row)) {
        if (this.#isOrphan(row) !== attempts.isOrphan)
          Object.assign(attempts, { isOrphan: !attempts.isOrphan, tries: 0, notBefore: 0 });
        if (attempts.notBefore <= performance.now()) await this.#send(key, row, attempts);
        if (this.#attempts.has(key)) next = Math.min(next, attempts.notBefore);
      }
    }
    return next - performance.now();
  }

  /** Keeps the entities of unsent files in sync, to learn when a reference is gone. @param {[string, FileRow][]} unsent */
  #track(unsent) {
    const keys = new Set(unsent.map(([key]) => key));
    for (const [key, { release }] of this.#attempts) if (!keys.has(key) && this.#attempts.delete(key)) release();
    for (const [key, { type, id }] of unsent) {
      if (this.#attempts.has(key)) continue;
      const release = this.#tab.mirror.models.has(type) ? this.#tab.hold({ type, id }) : () => {};
      this.#attempts.set(key, { release, tries: 0, notBefore: 0, sent: 0, isOrphan: false });
    }
  }

  /** @param {FileRow} row */
  #writesOf(row) {
    return this.#tab.mirror.queue.of(row).filter(({ command }) => referencesOf(command).has(row.hash));
  }

  /** Nodes accept a file only after its reference. A refused write keeps its file for a retry. @param {FileRow} row */
  #awaitsWrite(row) {
    const writes = this.#writesOf(row);
    return writes.length > 0 && writes.every((write) => lacksVerdict(write) || write.status === 'refused');
  }

  /** Tells whether the device knows that nothing of its own references a file. @param {FileRow} row */
  #isOrphan(row) {
    if (this.#files.isReferenced(row) !== false) return false;
    const { isLoaded, code } = this.#tab.mirror.view(row);
    return (isLoaded || code === 'not-allowed') && this.#writesOf(row).every(({ status }) => status === 'safe');
  }

  /** @param {string} key @param {FileRow} row @param {Attempts} attempts */
  async #send(key, row, attempts) {
    let progress;
    try {
      progress = await this.#link.upload(row, (sent) => {
        if (sent > attempts.sent) attempts.tries = 0;
        attempts.sent = sent;
        this.#report(row, attempts, { status: 'sending' });
        return this.#worker.isOnline();
      });
    } catch (thrown) {
      if (this.#worker.isCurrent()) await this.#failed(key, row, attempts, /** @type {FileError} */ (thrown));
      return;
    }
    attempts.sent = progress.offset;
    if (progress.safe) return this.#finish(key, row, attempts, { status: 'safe' });
    if (progress.complete) this.#report(row, attempts, { status: 'sent' });
    this.#postpone(attempts);
  }

  /** @param {string} key @param {FileRow} row @param {Attempts} attempts @param {FileError} error */
  async #failed(key, row, attempts, { code, message: error, problem, after }) {
    const isUnknown = problem === 'file-not-referenced';
    // After a loss of access the file stays, unless the application has dropped its refused write.
    const isRefused = isUnknown || (attempts.wasRefused && (problem === 'not-found' || problem === 'forbidden'));
    // This is the only copy, so one refusal, which may come from a node that lags, is not enough.
    if (code === 'erased' || (isRefused && attempts.tries > 0 && this.#isOrphan(row)))
      return this.#finish(key, row, attempts, { status: 'dropped', ...(isUnknown ? {} : { code, error }) });
    if (!isUnknown) this.#report(row, attempts, { status: 'failed', code, error });
    this.#postpone(attempts, LASTING.includes(code) ? SLOWDOWN : 1, after);
  }

  /** @param {Attempts} attempts */
  #postpone(attempts, factor = 1, least = 0) {
    const pause = factor * backoffOf(this.#tab.settings, ++attempts.tries, Math.random());
    attempts.notBefore = performance.now() + Math.max(pause, least);
  }

  /** @param {string} key @param {FileRow} row @param {Attempts} attempts @param {Pick<FileEvent, 'status' | 'code' | 'error'>} outcome */
  async #finish(key, row, attempts, outcome) {
    await this.#worker.change(new Map([[key, outcome.status === 'safe' ? { ...row, isUnsent: false } : null]]));
    this.#attempts.delete(key);
    attempts.release();
    this.#report(row, attempts, outcome);
  }

  /** @param {FileRow} row @param {Attempts} attempts @param {Pick<FileEvent, 'status' | 'code' | 'error'>} outcome */
  #report({ type, id, hash, blob }, { sent }, outcome) {
    this.#tab.announce('file', { type, id, hash, size: blob.size, sent, ...outcome });
  }
}
