/** @import { Files } from './files.js' */
/** @import { FileError } from './files-link.js' */
/** @import { CopyRow, FileRow } from './files-types.js' */
/** @import { Content, FileEvent, FileUpload } from './types.js' */
/** @import { FileWorker } from './files-worker.js' */
/** @import { Tab } from './tab.js' */
/** @typedef {{ release(): void, tries: number, notBefore: number, sent: number, size?: number, isOrphan: boolean, wasRefused?: boolean }} Attempts */
/** @typedef {FileRow | CopyRow} Unsent */
import { downloadOriginal } from './files-copies.js';
import { FileLink } from './files-link.js';
import { copyKeyOf, referencesOf, rowKeyOf } from './files-refs.js';
import { isFlagged, isSettled, lacksVerdict } from './queue.js';
import { backoffOf } from './settings.js';

/** Failures that need an operator are retried so many times more slowly. */
const SLOWDOWN = 20;
const LASTING = ['file-missing', 'quota-exceeded', 'too-large', 'unsupported', 'wrong-hash'];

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

  /** Stops working on a file that was dropped, perhaps by another tab. @param {FileUpload} file */
  forget(file) {
    for (const key of [rowKeyOf(file, file.hash), copyKeyOf(file, file.hash)]) this.#end(key);
  }

  /** @param {string} key */
  #end(key) {
    this.#attempts.get(key)?.release();
    this.#attempts.delete(key);
  }

  /**
   * Tries each file that is due, and returns the time until the next one is.
   * @param {[string, FileRow][]} rows @param {[string, CopyRow][]} copies
   */
  async run(rows, copies = []) {
    let hasFilled = false;
    for (const [key, copy] of copies) {
      const blob = rows.find(([, { hash }]) => hash === copy.hash)?.[1].blob;
      if (blob) await this.#fill(key, copy, blob);
      hasFilled ||= !!blob;
    }
    if (hasFilled) return 0;
    const unsent = [...rows, ...copies].filter(([, row]) => row.isUnsent).sort(([, a], [, b]) => a.used - b.used);
    this.#track(unsent);
    let next = Infinity;
    for (const [key, row] of unsent) {
      const attempts = this.#attempts.get(key);
      if (!this.#worker.isCurrent()) break;
      if (!attempts) continue;
      const writes = this.#writesOf(row);
      if (writes.length) attempts.wasRefused = writes.every((write) => write.status === 'refused' || isFlagged(write));
      if (this.#tab.mirror.models.has(row.type) && this.#tab.mirror.view(row).erased !== undefined) {
        await this.#finish(key, row, attempts, { status: 'dropped', code: 'erased' });
      } else if (this.#maySend() && !this.#awaitsWrite(row)) {
        if (this.#isOrphan(row) !== attempts.isOrphan)
          Object.assign(attempts, { isOrphan: !attempts.isOrphan, tries: 0, notBefore: 0 });
        if (attempts.notBefore <= performance.now()) await this.#send(key, row, attempts);
        // A copy that has got its content is due at once, under another key.
        if (this.#attempts.has(key)) next = Math.min(next, attempts.notBefore);
      }
    }
    return next - performance.now();
  }

  #maySend() {
    return this.#worker.isOnline() && !this.#tab.status.isCriticalOnly;
  }

  /** Keeps the entities of unsent files in sync, to learn when a reference is gone. @param {[string, Unsent][]} unsent */
  #track(unsent) {
    const keys = new Set(unsent.map(([key]) => key));
    for (const key of this.#attempts.keys()) if (!keys.has(key)) this.#end(key);
    for (const [key, { type, id }] of unsent) {
      if (this.#attempts.has(key)) continue;
      const release = this.#tab.mirror.models.has(type) ? this.#tab.hold({ type, id }) : () => {};
      this.#attempts.set(key, { release, tries: 0, notBefore: 0, sent: 0, isOrphan: false });
    }
  }

  /** @param {Unsent} row */
  #writesOf(row) {
    return this.#tab.mirror.queue.of(row).filter(({ command }) => referencesOf(command).has(row.hash));
  }

  /** Nodes accept a file only after its reference. A refused or lost write keeps its file for its author. @param {Unsent} row */
  #awaitsWrite(row) {
    const writes = this.#writesOf(row);
    const isUnapplied = writes.length > 0 && writes.every((write) => lacksVerdict(write) || write.status === 'refused');
    return isUnapplied || this.#isLost(row);
  }

  /** @param {Unsent} row */
  #isLost(row) {
    return this.#writesOf(row).some(isFlagged) && !this.#files.isReferenced(row);
  }

  /** Tells whether the device knows that nothing of its own references a file. @param {Unsent} row */
  #isOrphan(row) {
    if (this.#files.isReferenced(row) !== false) return false;
    const { isLoaded, code } = this.#tab.mirror.view(row);
    return (isLoaded || code === 'not-allowed') && this.#writesOf(row).every(isSettled);
  }

  /** @param {string} key @param {Unsent} row @param {Attempts} attempts */
  async #send(key, row, attempts) {
    let progress;
    try {
      if (!row.blob) return await this.#obtain(key, row, attempts);
      progress = await this.#link.upload(row, (sent) => {
        if (!this.#attempts.has(key)) return false;
        if (sent > attempts.sent) attempts.tries = 0;
        attempts.sent = sent;
        this.#report(row, attempts, { status: 'sending' });
        return this.#maySend();
      });
    } catch (thrown) {
      if (this.#worker.isCurrent() && this.#attempts.has(key))
        await this.#failed(key, row, attempts, /** @type {FileError} */ (thrown));
      return;
    }
    if (!this.#attempts.has(key)) return;
    attempts.sent = progress.offset;
    if (progress.safe && !this.#isLost(row)) return this.#finish(key, row, attempts, { status: 'safe' });
    if (progress.complete) this.#report(row, attempts, { status: 'sent' });
    this.#postpone(attempts);
  }

  /** Gets the content for a copied reference, unless a node has it already. @param {string} key @param {CopyRow} copy @param {Attempts} attempts */
  async #obtain(key, copy, attempts) {
    const { complete, size } = await this.#link.progress(copy);
    attempts.size = size;
    if (complete) return this.#worker.change(new Map([[key, null]]));
    const blob = await downloadOriginal(this.#tab, this.#files, copy);
    if (this.#attempts.has(key)) await this.#fill(key, copy, blob);
  }

  /** Turns a copied reference into an ordinary upload. @param {string} key @param {CopyRow} copy @param {Content} blob */
  #fill(key, copy, blob) {
    /** @type {Map<string, FileRow | null>} */
    const files = new Map([[key, null]]);
    return this.#worker.change(files.set(rowKeyOf(copy, copy.hash), { ...copy, blob }));
  }

  /** @param {string} key @param {Unsent} row @param {Attempts} attempts @param {FileError} error */
  async #failed(key, row, attempts, { code, message: error, problem, after }) {
    const isUnknown = problem === 'file-not-referenced';
    // After a loss of access the file stays, unless the application has dropped its refused write.
    const isRefused = isUnknown || (attempts.wasRefused && (problem === 'not-found' || problem === 'forbidden'));
    // To nodes without attachments, a reference is a value like any other.
    const isPlainData = code === 'unsupported' && !row.blob;
    // This is the only copy, so one refusal, which may come from a node that lags, is not enough.
    if (code === 'erased' || isPlainData || (isRefused && attempts.tries > 0 && this.#isOrphan(row)))
      return this.#finish(key, row, attempts, { status: 'dropped', ...(isUnknown ? {} : { code, error }) });
    if (!isUnknown) this.#report(row, attempts, { status: 'failed', code, error });
    this.#postpone(attempts, LASTING.includes(code) ? SLOWDOWN : 1, after);
  }

  /** @param {Attempts} attempts */
  #postpone(attempts, factor = 1, least = 0) {
    const pause = factor * backoffOf(this.#tab.settings, ++attempts.tries, Math.random());
    attempts.notBefore = performance.now() + Math.max(pause, least);
  }

  /** @param {string} key @param {Unsent} row @param {Attempts} attempts @param {Pick<FileEvent, 'status' | 'code' | 'error'>} outcome */
  async #finish(key, row, attempts, outcome) {
    await this.#worker.change(
      new Map([[key, row.blob && outcome.status === 'safe' ? { ...row, isUnsent: false } : null]]),
    );
    this.#end(key);
    this.#report(row, attempts, outcome);
  }

  /** @param {Unsent} row @param {Attempts} attempts @param {Pick<FileEvent, 'status' | 'code' | 'error'>} outcome */
  #report({ type, id, hash, blob }, { sent, size = 0 }, outcome) {
    this.#tab.announce('file', { type, id, hash, size: blob?.size ?? size, sent, ...outcome });
  }
}
