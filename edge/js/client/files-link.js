// Transfers of files. They use HTTP requests of their own, so that the sync connection stays free for writes.
/** @import { FileRow } from './files-types.js' */
/** @import { Code, CodedError, FileUpload, Json, Named, Options } from './types.js' */
/** @typedef {CodedError & { problem?: string, offset?: number, after?: number }} FileError */
/** @typedef {{ offset: number, size: number, complete: boolean, safe: boolean }} FileProgress */
import { demand, failure } from './errors.js';
import { isBlob, joined } from './files-refs.js';

/** The time for which a piece should occupy the network, and so delay a write that follows it. */
const PIECE_TIME = 1000;
const FIRST_PIECE = 16 << 10;
const SMALLEST_PIECE = 4 << 10;
const LARGEST_PIECE = { up: 256 << 10, down: 4 << 20 };
/** Longer than a node waits for a file from its peers. */
const ANSWER_TIME = 30_000;
const MAX_REPEATS = 8;
/** @type {Record<string, Code>} by the problem's name, or else by HTTP status */
const CODES = {
  'file-missing': 'file-missing',
  'wrong-hash': 'wrong-hash',
  'quota-exceeded': 'quota-exceeded',
  erased: 'erased',
  400: 'invalid-argument',
  401: 'unauthenticated',
  403: 'not-allowed',
  404: 'not-allowed',
  413: 'too-large',
  416: 'wrong-hash',
  429: 'overloaded',
  501: 'unsupported',
  503: 'overloaded',
};

/** @param {Uint8Array} body @returns {Promise<Json>} */
const jsonOf = async (body) => JSON.parse(new TextDecoder().decode(body));

/** @param {Response} response @param {Uint8Array} body @returns {Promise<FileError>} */
async function errorOf({ status, statusText, headers }, body) {
  const json = await jsonOf(body).catch(() => undefined);
  const { type = '', detail = statusText, offset } = json ?? {};
  const problem = String(type).replace('/problems/', '');
  const error = failure(CODES[problem] ?? CODES[status] ?? 'offline', `${status}: ${detail}`);
  return Object.assign(error, { problem, offset, after: 1000 * Number(headers.get('Retry-After')) || 0 });
}

/** The transfers in one direction, which share a gateway and a piece size. */
export class FileLink {
  #piece = FIRST_PIECE;
  #gateway = 0;
  #gateways;
  #options;
  #largest;
  #signal;

  /** @param {Options} options @param {'up' | 'down'} direction @param {AbortSignal} signal */
  constructor(options, direction, signal) {
    this.#options = options;
    this.#gateways = options.gateways ?? [location.origin];
    this.#largest = LARGEST_PIECE[direction];
    this.#signal = signal;
  }

  /**
   * Sends what the gateway lacks of a file, and returns its last report.
   * @param {FileRow} row @param {(sent: number) => boolean} proceed called before each piece; false pauses the upload
   */
  async upload(row, proceed) {
    const token = await this.#token();
    let progress = await this.#atAnyGateway(() => this.#append(row, token));
    for (let repeats = 0; !progress.complete && proceed(progress.offset);) {
      const { offset } = progress;
      const piece = row.blob.slice(offset, offset + this.#piece);
      const body = isBlob(piece) ? piece : new Uint8Array(await piece.arrayBuffer());
      demand(piece.size, `file ${row.hash} is shorter than its reference says`, 'wrong-hash', Error);
      try {
        progress = await this.#paced(piece.size, () => this.#append(row, token, body, offset));
        repeats = 0;
      } catch (thrown) {
        const error = /** @type {FileError} */ (thrown);
        const isTooBig = error.problem === 'body-too-large' || error.problem === 'request-timeout';
        if (error.problem === 'body-too-large') this.#largest = this.#piece;
        if (!(isTooBig || error.problem === 'wrong-offset') || ++repeats > MAX_REPEATS) throw error;
        progress = { ...progress, offset: error.offset ?? offset };
      }
    }
    return progress;
  }

  /** Asks how much of a file a gateway has. @param {FileUpload} file */
  async progress(file) {
    const token = await this.#token();
    return this.#atAnyGateway(() => this.#append(file, token));
  }

  /** @param {FileUpload} file @param {Record<string, string>} token @param {Blob | Uint8Array<ArrayBuffer>} [piece] @returns {Promise<FileProgress>} */
  async #append(file, token, piece, offset = 0) {
    const headers = { ...token, 'Content-Type': 'application/octet-stream', 'Upload-Offset': `${offset}` };
    const { body } = await this.#request(file, file.hash, { method: 'PATCH', headers, body: piece });
    return jsonOf(body);
  }

  /**
   * Returns the bytes of a file, unverified.
   * @param {Named} entity @param {string} hash @param {number} size
   * @param {Uint8Array[]} pieces what has arrived so far; after a failure, pass it again to resume
   */
  async download(entity, hash, size, pieces) {
    const token = await this.#token();
    for (let offset = pieces.reduce((sum, { length }) => sum + length, 0); offset < size;) {
      const length = Math.min(this.#piece, size - offset);
      const request = { headers: { ...token, Range: `bytes=${offset}-${offset + length - 1}` } };
      const { status, body } = await this.#atAnyGateway(() =>
        this.#paced(length, () => this.#request(entity, hash, request)),
      );
      if (status !== 206) return body; // a proxy has ignored the range
      if (!body.length) break;
      pieces.push(body);
      offset += body.length;
    }
    return joined(pieces);
  }

  /** @returns {Promise<Record<string, string>>} */
  async #token() {
    const { token: given } = this.#options;
    try {
      const token = `${(await (typeof given === 'function' ? given() : given)) || ''}`.trim();
      // The error of fetch would quote the token.
      if (/[^ -~]/.test(token)) throw new Error('control or non-ASCII character');
      return token ? { Authorization: `Bearer ${token}` } : {};
    } catch (error) {
      throw failure('unauthenticated', `cannot get a token: ${error}`);
    }
  }

  /**
   * Starts with the gateway that answered last, because it has the partial upload.
   * @template T @param {() => Promise<T>} request @returns {Promise<T>}
   */
  async #atAnyGateway(request) {
    const first = this.#gateway;
    for (let tried = 1; ; tried++) {
      try {
        return await request();
      } catch (thrown) {
        const { code, problem } = /** @type {FileError} */ (thrown);
        const isDown = problem !== 'file-not-referenced' && ['offline', 'overloaded', 'unsupported'].includes(code);
        if (!isDown) throw thrown;
        this.#gateway = (first + tried) % this.#gateways.length;
        if (tried >= this.#gateways.length) throw thrown;
      }
    }
  }

  /** Adapts the piece size to the time that a piece takes. @template T @param {number} bytes @param {() => Promise<T>} request */
  async #paced(bytes, request) {
    const start = performance.now();
    let next = Math.min(this.#piece, bytes) / 2;
    try {
      const result = await request();
      const fitting = (bytes * PIECE_TIME) / Math.max(1, performance.now() - start);
      // A short last piece says little about the bandwidth.
      next = bytes < this.#piece ? this.#piece : Math.min(fitting, 2 * bytes);
      return result;
    } finally {
      this.#piece = Math.round(Math.max(SMALLEST_PIECE, Math.min(next, this.#largest)));
    }
  }

  /** @param {Named} entity @param {string} hash @param {RequestInit} request */
  async #request({ type, id }, hash, request) {
    this.#signal.throwIfAborted();
    const gateway = String(this.#gateways[this.#gateway]).replace(/\/$/, '');
    const url = `${gateway}/v1/entities/${encodeURIComponent(type)}/${encodeURIComponent(id)}/files/${hash}`;
    const controller = new AbortController();
    const abort = () => controller.abort();
    const timer = setTimeout(abort, ANSWER_TIME);
    this.#signal.addEventListener('abort', abort);
    let response;
    let body;
    try {
      response = await (this.#options.fetch ?? fetch)(url, { ...request, signal: controller.signal });
      // A custom fetch may offer only `blob`, which is incomplete in React Native, whose store keeps bytes.
      const content = this.#options.store?.contentOf ? response : await response.blob();
      body = new Uint8Array(await content.arrayBuffer());
    } catch (error) {
      this.#signal.throwIfAborted();
      throw failure('offline', `cannot reach ${gateway} for file ${hash}: ${error}`);
    } finally {
      clearTimeout(timer);
      this.#signal.removeEventListener('abort', abort);
    }
    if (!response.ok) throw await errorOf(response, body);
    return { status: response.status, body };
  }
}
