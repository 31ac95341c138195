/** @import { Files } from './files.js' */
/** @import { CopyRow, FileRow } from './files-types.js' */
/** @import { Tab } from './tab.js' */
/** @import { Filter, Json } from './types.js' */
import { FileCache } from './files-cache.js';
import { FileUploads } from './files-uploads.js';
import { newAborter } from './platform.js';

/** Changes come with every keystroke, so the work that they cause is batched. */
const UPLOAD_DELAY = 100;
const CACHE_DELAY = 1000;

/**
 * Runs a task again and again, never twice at once. Returns a function that brings the next run forward.
 * @param {() => Promise<number>} task returns the time until its next run @param {number} longest @param {AbortSignal} signal
 */
function repeated(task, longest, signal) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let due = Infinity;
  let isRunning = false;
  /** @param {number} delay */
  function wake(delay) {
    if (performance.now() + delay >= due || signal.aborted) return;
    due = performance.now() + delay;
    clearTimeout(timer);
    if (!isRunning) timer = setTimeout(run, delay);
  }
  async function run() {
    due = Infinity;
    isRunning = true;
    // Only the database fails here, which the leader reports.
    const pause = Math.min(await task().catch(() => longest), longest, due - performance.now());
    due = Infinity;
    isRunning = false;
    wake(Math.max(0, pause));
  }
  signal.addEventListener('abort', () => clearTimeout(timer));
  return wake;
}

/** The background work on files during one term of a leader. */
export class FileWorker {
  #ended = newAborter();
  /** @type {Promise<Map<string, Json>> | undefined} the stored rows */
  #rows;
  #loadedAt = 0;
  #tab;
  #leader;
  #wakeUploads;
  #wakeCache;

  /** @param {Tab} tab @param {Files} files */
  constructor(tab, files) {
    const { signal } = this.#ended;
    const uploads = new FileUploads(tab, files, this, signal);
    const cache = new FileCache(tab, files, this);
    this.#tab = tab;
    this.#leader = tab.leader;
    this.#wakeUploads = this.#repeat((rows, _, copies) => uploads.run(rows, copies));
    this.#wakeCache = this.#repeat((rows, filters, copies) => cache.run(rows, filters, copies));
    let wasOnline = this.isOnline();
    const wake = () => {
      if (this.isOnline() && !wasOnline) uploads.hurry();
      wasOnline = this.isOnline();
      this.#wakeUploads(UPLOAD_DELAY);
      this.#wakeCache(CACHE_DELAY);
    };
    const stops = [
      tab.on('change', wake),
      tab.on('status', wake),
      tab.on('file', (event) => event.status === 'dropped' && uploads.forget(event)),
    ];
    signal.addEventListener('abort', () => {
      for (const stop of stops) stop();
    });
    tab.closed.signal.addEventListener('abort', () => this.#ended.abort(), { signal });
  }

  /** @param {(rows: [string, FileRow][], filters: Filter[], copies: [string, CopyRow][]) => Promise<number>} task */
  #repeat(task) {
    const run = async () => {
      const all = this.isCurrent() ? [...(await this.#load())] : [];
      if (!this.isCurrent()) return Infinity;
      const filters = all.flatMap(([, { filter }]) => filter ?? []);
      return task(
        all.filter(([, { blob }]) => blob),
        filters,
        all.filter(([, { blob, isUnsent }]) => isUnsent && !blob),
      );
    };
    return repeated(run, this.#tab.settings.every, this.#ended.signal);
  }

  /** Reads the rows again from time to time, since a tab may die between storing a file and announcing it. */
  #load() {
    const { store, settings } = this.#tab;
    if (!this.#rows || performance.now() - this.#loadedAt >= settings.every) {
      this.#loadedAt = performance.now();
      this.#rows = Promise.resolve(store.files?.('')).then((rows) => new Map(rows));
    }
    return this.#rows;
  }

  /** Tells whether the term lasts, and otherwise stops the work. */
  isCurrent() {
    if (this.#tab.leader !== this.#leader) this.#ended.abort();
    return !this.#ended.signal.aborted;
  }

  /** Files wait for the handshake, whose round trips they would slow down. */
  isOnline() {
    return this.isCurrent() && ['idle', 'syncing', 'resolving'].includes(this.#tab.status.phase);
  }

  /** Takes note that a tab has changed the rows. */
  refresh() {
    this.#rows = undefined;
    this.#wakeUploads(UPLOAD_DELAY);
    this.#wakeCache(UPLOAD_DELAY);
  }

  /** Stores and deletes rows. @param {Map<string, FileRow | null>} files */
  async change(files) {
    await this.#tab.commit({ files });
    for (const [key, row] of files) this.remember(key, row);
    this.#wakeCache(CACHE_DELAY);
  }

  /** @param {string} key @param {FileRow | null} row */
  remember(key, row) {
    this.#rows?.then((rows) => (row ? rows.set(key, row) : rows.delete(key)), Boolean);
  }
}
