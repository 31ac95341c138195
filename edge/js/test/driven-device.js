// The methods of a device that a Java test drives. This module runs on Node.js and in a page.
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Json, Storage, Write } from '../client/types.js' */

/** @param {string} message @returns {never} */
function fail(message) {
  throw new Error(message);
}

class Device {
  /** @type {Write[]} */
  #writes = [];
  /** @type {Map<number, Write & { rank: number }>} by `seq`; the queue drops what the user may not read */
  #verdicts = new Map();

  #open;

  /** @param {EdgeClient} client @param {() => Promise<EdgeClient>} open */
  constructor(client, open) {
    this.client = this.#watched(client);
    this.#open = open;
  }

  /** @param {EdgeClient} client */
  #watched(client) {
    client.on('change', () => client.status.phase === 'paused' || this.#noteVerdicts());
    return client;
  }

  async restart() {
    await this.client.close();
    this.client = this.#watched(await this.#open());
  }

  waiting() {
    return this.client.status.setAside.flatMap(({ id, code, error }) => (code === 'waiting' ? `${id}: ${error}` : []));
  }

  /** @param {number} number */
  tryDrop(number) {
    return this.client.drop(this.#get(number)).then(() => '', String);
  }

  #noteVerdicts() {
    for (const write of this.client.queue()) {
      if (write.status !== 'pending' && write.status !== 'sending' && !this.#verdicts.has(write.seq))
        this.#verdicts.set(write.seq, { ...write, rank: this.#verdicts.size });
    }
  }

  /** @param {Write | undefined} write */
  #track(write, number = this.#writes.length) {
    this.#writes[number] = write ?? fail('the write is not in the queue');
    return number;
  }

  /** @param {number} number */
  #get(number) {
    return this.#writes[number] ?? fail(`no write ${number}`);
  }

  /** @param {string} type @param {string} id @param {Json} command @param {number} [after] */
  async write(type, id, command, after) {
    const entity = this.client.entity(type, id);
    return this.#track(await (after === undefined ? entity : entity.after(this.#get(after))).write(command));
  }

  /** @param {string} id @param {string} text */
  async prepend(id, text) {
    return this.#track(await this.client.text(id).splice(0, 0, text));
  }

  /** @param {string} type @param {string} id @param {string} content */
  async attach(type, id, content) {
    await this.client.document(type, id).attach('files', new Blob([content], { type: 'text/plain' }));
    return this.#track(this.client.queue().at(-1));
  }

  /** A write that was merged into a later one has that one's verdict. @param {number} number */
  verdict(number) {
    const { type, id, seq } = this.#get(number);
    const [own] = this.#writes
      .filter((it) => it.id === id && it.type === type && it.seq >= seq)
      .flatMap((it) => this.#verdicts.get(it.seq) ?? []);
    const { status, rule, conflict, rank } = own ?? fail(`write ${seq} has no verdict`);
    return { isRefused: status === 'refused', rule: conflict ? 'conflict' : rule, rank };
  }

  /** @param {number} number */
  async retry(number) {
    const write = this.#get(number);
    await this.client.retry(write);
    this.#verdicts.delete(write.seq);
    this.#track(this.client.queue().find((it) => it.seq === write.seq) ?? this.client.queue().at(-1), number);
  }

  async dropRefused() {
    for (const write of this.client.queue()) if (write.status === 'refused') await this.client.drop(write);
  }

  /** @param {string} type @param {string} id */
  view(type, id) {
    return this.client.entity(type, id).view().value;
  }

  /** @param {string} type @param {string} id */
  read(type, id) {
    return this.client.entity(type, id).read();
  }

  /** @param {string} type @param {string} prefix */
  want(type, prefix) {
    return this.client.want({ type, prefix });
  }

  async trySync() {
    await this.client.resume();
    const { error = '' } = await this.client.sync();
    this.#noteVerdicts();
    return error;
  }

  pause() {
    return this.client.pause();
  }

  close() {
    return this.client.close();
  }
}

/** @type {Map<string, Json>} */
const devices = new Map();

/**
 * Performs a request, and returns the response. Both are JSON.
 * @param {string} request @param {Json} Client @param {() => Storage | undefined} [newStore]
 */
export async function respond(request, Client, newStore) {
  const { device, method, args } = JSON.parse(request);
  try {
    if (method !== 'open') return JSON.stringify({ value: await devices.get(device)[method](...args) });
    const [gateway, token, documents] = args;
    const settings = { debounce: 0, firstBackoff: 50 };
    const options = { device, gateways: [gateway], token, documents, settings, paused: true, files: true };
    const store = newStore?.();
    const open = () => Client.open({ ...options, name: device, store });
    devices.set(device, new Device(await open(), open));
    return '{}';
  } catch (error) {
    return JSON.stringify({ error: String(/** @type {Error} */ (error).stack) });
  }
}
