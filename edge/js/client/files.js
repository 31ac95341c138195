// Attachments. The client loads this module when files are first used.
/** @import { FileBytes, FileRef, FileRow } from './files-types.js' */
/** @import { Tab } from './tab.js' */
/** @import { Content, FileUpload, Filter, Named, Platform } from './types.js' */
/** @import { Writer } from './writer.js' */
import { demand, storageFailure } from './errors.js';
import { FileLink } from './files-link.js';
import {
  bytesOfFile,
  checkRef,
  contentFor,
  contentOfFile,
  copyKeyOf,
  prepareFile,
  referencesOf,
  rowKeyOf,
} from './files-refs.js';
import { FileWorker } from './files-worker.js';
import { sha256, stringify } from './json.js';
import { abortError } from './platform.js';
import { keyOf } from './queue.js';

const DEFAULT_CACHE = 256 << 20;
const HOUR = 3_600_000;
/** The most interrupted downloads that stay in memory to be resumed. */
const MAX_INTERRUPTED = 4;

/** @type {WeakMap<Tab, Files>} */
const instances = new WeakMap();

/** @param {Tab} tab */
export function filesOf(tab) {
  const files = instances.get(tab) ?? new Files(tab);
  instances.set(tab, files);
  return files;
}

/** React Native's signals have no reason. @param {AbortSignal} signal */
const reasonOf = (signal) => (signal.reason === undefined ? abortError() : signal.reason);

/** @template T @param {Promise<T>} promise @param {AbortSignal} signal @returns {Promise<T>} */
const unlessAborted = (promise, signal) =>
  new Promise((resolve, reject) => {
    const abort = () => reject(reasonOf(signal));
    signal.addEventListener('abort', abort);
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });

/** The files of one tab. Every tab attaches and downloads; only the leader uploads and evicts. */
export class Files {
  /** @type {Map<string, Promise<Content>>} */
  #downloads = new Map();
  /** @type {Map<string, Uint8Array[]>} */
  #interrupted = new Map();
  /** @type {FileWorker | undefined} */
  #worker;
  #link;
  #tab;

  /** @param {Tab} tab */
  constructor(tab) {
    const { files } = tab.options;
    this.#tab = tab;
    this.#link = new FileLink(tab.options, 'down', tab.closed.signal);
    this.limit = (typeof files === 'object' ? files.cache : undefined) ?? DEFAULT_CACHE;
    demand(this.limit >= 0, 'files.cache must be a number of bytes');
  }

  #demandStorage() {
    demand(this.#tab.store.files, 'the store given to open cannot hold files', 'unsupported', Error);
  }

  /** @param {Named} entity @param {string} field @param {Blob | FileBytes} file @param {Pick<Writer, 'write'>} writer */
  async attach(entity, field, file, writer) {
    this.#demandStorage();
    const { ref, rows } = await prepareFile(entity, file, false, this.#tab.mirror.progress.largestFile, this.#tab);
    await writer.write(entity, { command: 'edit', edits: [{ op: 'push', path: [field], value: ref }] }, rows);
    this.#tab.announce('files', undefined);
    return ref;
  }

  /** The content stays until the nodes have accepted the write. @param {Named} entity @param {string} field @param {FileRef} ref @param {Pick<Writer, 'write'>} writer */
  detach(entity, field, ref, writer) {
    checkRef(ref);
    const value = ref.id === undefined ? ref : { id: ref.id };
    return writer.write(entity, { command: 'edit', edits: [{ op: 'pull', path: [field], value }] });
  }

  /** Gives up an upload. @param {FileUpload} upload */
  async drop({ type, id, hash }) {
    const tab = this.#tab;
    const keys = [rowKeyOf({ type, id }, hash), copyKeyOf({ type, id }, hash)];
    const rows = await tab.store.files?.(rowKeyOf({ type, id }, ''));
    const unsent = rows?.filter(([key, row]) => row.isUnsent && keys.includes(key)) ?? [];
    if (!unsent.length) return;
    await tab.commit({ files: new Map(unsent.map(([key]) => [key, null])) });
    tab.announce('files', undefined);
    tab.announce('file', { type, id, hash, size: unsent.at(0)?.[1].blob?.size ?? 0, sent: 0, status: 'dropped' });
  }

  /** @param {Named} entity @param {FileRef} ref @param {{ signal?: AbortSignal }} [options] */
  file(entity, ref, options) {
    return this.#read(entity, ref, contentOfFile, options);
  }

  /** @param {Named} entity @param {FileRef} ref @param {{ signal?: AbortSignal }} [options] */
  bytes(entity, ref, options) {
    return this.#read(entity, ref, bytesOfFile, options);
  }

  /**
   * @template T @param {Named} entity @param {FileRef} ref
   * @param {(ref: FileRef, stored: Content, platform: Platform) => Promise<T>} convert
   * @param {{ signal?: AbortSignal }} [options]
   */
  async #read(entity, ref, convert, { signal } = {}) {
    checkRef(ref);
    if (signal?.aborted) throw reasonOf(signal);
    // An abort only ends the wait: other callers may share the download, and the cache keeps it.
    const content = this.#stored(entity, ref).then((stored) => convert(ref, stored, this.#tab.platform));
    return signal ? unlessAborted(content, signal) : content;
  }

  /** @param {Named} entity @param {FileRef} ref */
  async #stored(entity, { $file: hash, size }) {
    const tab = this.#tab;
    // A view shows a reference before its row is stored.
    await Promise.allSettled([tab.writer.saved]);
    tab.closed.signal.throwIfAborted();
    const rows = await tab.store.files?.(rowKeyOf(entity, hash)).catch((it) => Promise.reject(storageFailure(it)));
    /** @type {FileRow | undefined} */
    const row = rows?.[0]?.[1];
    if (row && (row.isUnsent || Date.now() - row.used < HOUR)) return row.blob;
    const original = !row && (await this.#original(entity, hash));
    if (original) return original;
    const blob = row?.blob ?? (await this.download(entity, hash, size));
    if (await this.cache(entity, hash, blob)) tab.announce('files', undefined);
    return blob;
  }

  /** Returns the device's content for a copied reference that the leader has not taken up yet. @param {Named} entity @param {string} hash @returns {Promise<Content | undefined>} */
  async #original(entity, hash) {
    const { store } = this.#tab;
    const rows = (await store.files?.(copyKeyOf(entity, hash)))?.length ? await store.files?.('') : [];
    return rows?.find(([, row]) => row.hash === hash && row.blob)?.[1].blob;
  }

  /** Downloads and verifies a file. @param {Named} entity @param {string} hash @param {number} size */
  download(entity, hash, size) {
    const key = rowKeyOf(entity, hash);
    const download =
      this.#downloads.get(key) ?? this.#fetch(entity, hash, size).finally(() => this.#downloads.delete(key));
    this.#downloads.set(key, download);
    return download;
  }

  /** @param {Named} entity @param {string} hash @param {number} size */
  async #fetch(entity, hash, size) {
    const key = rowKeyOf(entity, hash);
    const why = `a terminal cannot load file ${hash}; use a device that connects to a node`;
    demand(!this.#tab.store.isRemote, why, 'unsupported', Error);
    const isPaused = this.#tab.status.phase === 'paused';
    demand(!isPaused, `file ${hash} is not on this device, and syncing is paused`, 'offline', Error);
    const pieces = this.#interrupted.get(key) ?? [];
    this.#interrupted.delete(key);
    const bytes = await this.#link.download(entity, hash, size, pieces).catch((error) => {
      if (pieces.length) this.#interrupted.set(key, pieces);
      for (const old of [...this.#interrupted.keys()].slice(0, -MAX_INTERRUPTED)) this.#interrupted.delete(old);
      throw error;
    });
    const isIntact = (await sha256(bytes, this.#tab.platform)) === hash;
    demand(isIntact, `file ${hash} was damaged on the node or in transit`, 'wrong-hash', Error);
    return contentFor(this.#tab.store, bytes);
  }

  /**
   * Keeps a file while the device has an entity that references it, and returns the row if it was stored.
   * @param {Named} entity @param {string} hash @param {Content} blob
   */
  async cache({ type, id }, hash, blob) {
    const tab = this.#tab;
    /** @type {FileRow} */
    const row = { type, id, hash, blob, isUnsent: false, used: Date.now() };
    if (!tab.store.files || blob.size > this.limit || this.isReferenced(row) === false) return undefined;
    try {
      await tab.commit({ files: new Map([[rowKeyOf(row, hash), row]]) });
      return row;
    } catch {
      return undefined; // a full database must not fail the read
    }
  }

  /** Tells whether the local view references a file; undefined if this tab does not have the view. @param {FileUpload} row */
  isReferenced(row) {
    const { mirror, leader } = this.#tab;
    if (!mirror.models.has(row.type)) return undefined;
    if (mirror.lazy?.lacks(row)) return leader && !leader.states.has(keyOf(row)) ? false : undefined;
    return referencesOf(mirror.view(row).value).has(row.hash);
  }

  /** Starts or ends downloading the files of a subscription in advance. @param {Filter} filter @param {boolean} isWanted */
  async want(filter, isWanted) {
    this.#demandStorage();
    const files = new Map([[`\0want${stringify(filter, true)}`, isWanted ? { filter } : null]]);
    await this.#tab.commit({ files }).catch((error) => Promise.reject(storageFailure(error)));
    this.#tab.announce('files', undefined);
  }

  /** Makes the leading tab look at the stored files. */
  lead() {
    const tab = this.#tab;
    if (!tab.leader || tab.closed.signal.aborted) return;
    if (!this.#worker?.isCurrent()) this.#worker = new FileWorker(tab, this);
    this.#worker.refresh();
  }
}
