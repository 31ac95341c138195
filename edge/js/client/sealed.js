// Encrypted fields of documents. The client does not load this module by itself.
/** @import { SharedDocument } from './entities.js' */
/** @import { InBatch } from './typed.js' */
/** @import { Change, Command, Edit, Json, JsonObject, Named, OpenedView, Options, Unreadable, View } from './types.js' */
/** @import { Writer } from './writer.js' */
/** @typedef {Pick<SharedDocument, 'view' | 'watch' | 'read' | 'write' | 'update'>} Stored */
import { edited, editsBy } from './edits.js';
import { demand, guarded } from './errors.js';
import { sealedFiles, writeWithFiles } from './files-sealed.js';
import { frozen, isObject, own, plain } from './json.js';
import { Keyring, keyIdOf } from './keyring.js';
import { platformOf } from './platform.js';

/** @param {Edit} edit */
const namesOf = ({ path }) => (Array.isArray(path) ? path : path.split('.'));

/** Encrypts the fields of a document type end to end, using this device's keys. */
export class Sealing {
  #fields;
  #keys;
  /** @type {Promise<unknown>} */
  #last = Promise.resolve();

  /**
   * @param {string[]} fields the fields that the nodes list as `sealed`, or `*` for all fields
   * @param {{ id: string, key: CryptoKey | Uint8Array<ArrayBuffer> }[]} keys the first key encrypts; all keys decrypt
   * @param {Pick<Options, 'platform'>} options in React Native, the same `platform` as the client's
   */
  constructor(fields, keys, options = {}) {
    const areNames = fields.length && fields.every((name) => /^(\*|[^.*]+)$/.test(name));
    demand(areNames, `sealed fields must be "*" or top-level field names without '.' or '*'`);
    const hasCrypto = options.platform ?? globalThis.crypto;
    demand(hasCrypto, 'Web Crypto is missing; in React Native, pass { platform } to Sealing', 'unsupported', Error);
    this.#fields = new Set(fields);
    this.#keys = new Keyring(keys, platformOf(options));
  }

  /** @param {string} field */
  #isSealed = (field) => this.#fields.has(field) || this.#fields.has('*');

  /** Decrypts a view, such as a row of a query result. @param {View} view @returns {Promise<OpenedView>} */
  async open(view) {
    const fields = [];
    /** @type {[string, Unreadable][]} */
    const unreadable = [];
    for (const [field, stored] of Object.entries(view.value.fields)) {
      const { value, problem } =
        this.#isSealed(field) && stored !== null ? await this.#keys.decrypt(view, field, stored) : { value: stored };
      problem ? unreadable.push([field, problem]) : fields.push([field, value]);
    }
    const value = { ...view.value, fields: Object.fromEntries(fields) };
    return frozen({ ...view, value, unreadable: Object.fromEntries(unreadable) });
  }

  /**
   * Encrypts the sealed fields of a command, such as a command to pass to `decide`.
   * @param {View} view as stored @param {Command} command @returns {Promise<Command>}
   */
  async seal(view, command) {
    if (isObject(command.choose))
      return { ...command, choose: await this.seal(view, /** @type {Command} */ (command.choose)) };
    if (Array.isArray(command.edits))
      return { ...command, edits: await this.#sealEdits(await this.open(view), command.edits) };
    if (!isObject(command.fields)) return command;
    if (command.command === 'replace') {
      // A replacement made from a view would drop what the view could not show.
      const opened = await this.open(view);
      for (const field in opened.unreadable)
        if (own(command.fields, field) === undefined) requireReadable(opened, field);
    }
    const fields = [];
    for (const [field, value] of Object.entries(command.fields))
      fields.push([field, await this.#encrypt(view, field, value)]);
    return { ...command, fields: Object.fromEntries(fields) };
  }

  /** Applies the edits of each sealed field here, and assigns their result. @param {OpenedView} opened @param {Edit[]} edits */
  async #sealEdits(opened, edits) {
    const result = [];
    const touched = new Set();
    let { fields } = opened.value;
    for (const edit of edits) {
      const [field = '', ...inner] = namesOf(edit);
      if (!this.#isSealed(field)) {
        result.push(edit);
        continue;
      }
      const assignsField = !inner.length && (edit.op === 'set' || edit.op === 'unset');
      if (!assignsField && !touched.has(field)) requireReadable(opened, field);
      touched.add(field);
      fields = edited(fields, edit);
    }
    for (const field of touched) {
      const value = await this.#encrypt(opened, field, own(fields, field));
      result.push({ op: value === undefined ? 'unset' : 'set', path: [field], value });
    }
    return result;
  }

  /** @param {Named} entity @param {string} field @param {Json} value */
  async #encrypt(entity, field, value) {
    if (!this.#isSealed(field) || value === null || value === undefined) return value;
    // A command that is taken from the queue and written again is encrypted already.
    return (await this.#keys.decrypt(entity, field, value)).problem ? this.#keys.encrypt(entity, field, value) : value;
  }

  /** Runs tasks in the order of their calls, which Web Crypto would not keep. @template T @param {() => Promise<T>} task */
  #inTurn(task) {
    const result = this.#last.then(task);
    this.#last = result.catch(() => {});
    return result;
  }

  /**
   * Wraps a document so that its methods accept and return plaintext. Methods other than `watch` return promises.
   * @param {Stored | InBatch<Stored>} handle of a client or of a batch
   */
  document(handle) {
    const methods = this.#methodsOf(/** @type {Stored} */ (handle));
    const { writer } = /** @type {{ writer?: Writer }} */ (handle);
    // Encryption is asynchronous, and a batch must not end without its result.
    for (const [name, method] of writer ? Object.entries(methods) : [])
      Reflect.set(methods, name, (/** @type {Json[]} */ ...args) =>
        writer?.track(Reflect.apply(method, methods, args)),
      );
    return methods;
  }

  /** @param {Stored} stored */
  #methodsOf(stored) {
    /** @param {(view: View) => Promise<Command | undefined>} make @param {Change['files']} [files] */
    const writeFrom = (make, files) =>
      this.#inTurn(async () => {
        for (;;) {
          const view = stored.view();
          const command = await make(view);
          const encrypted = command && (await this.seal(view, command));
          // The write counts as made from the present view, so it must not rest on an earlier one.
          if (stored.view().value !== view.value) continue;
          return encrypted && (files ? writeWithFiles(stored, encrypted, files) : stored.write(encrypted));
        }
      });
    /** @param {Command} command */
    const write = async (command) => {
      const copy = plain(command);
      return /** @type {ReturnType<SharedDocument['write']>} */ (writeFrom(async () => copy));
    };
    /** @param {(field: string, stored: Json, opened: OpenedView) => Json} newValue */
    const rewrite = (newValue) =>
      writeFrom(async (view) => {
        const opened = await this.open(view);
        const fields = Object.entries(view.value.fields)
          .map(([field, value]) => [field, this.#isSealed(field) ? newValue(field, value, opened) : null])
          .filter(([, value]) => value !== null && value !== undefined);
        return fields.length ? { command: 'patch', fields: Object.fromEntries(fields) } : undefined;
      });
    return {
      view: () => this.#inTurn(() => this.open(stored.view())),
      /** @param {{ after?: string }} [options] */
      read: async (options) => this.open({ ...stored.view(), value: await stored.read(options) }),
      /** @param {(view: OpenedView) => void} listener */
      watch: (listener) => {
        let isStopped = false;
        const stop = stored.watch(async () => {
          const opened = await this.#inTurn(() => this.open(stored.view()));
          if (!isStopped) guarded(() => listener(opened));
        });
        return () => {
          isStopped = true;
          stop();
        };
      },
      write,
      /** @param {JsonObject} fields */
      patch: (fields) => write({ command: 'patch', fields }),
      /** @param {JsonObject} fields */
      replace: (fields) => write({ command: 'replace', fields }),
      /** @param {Edit[]} edits */
      edit: (...edits) => write({ command: 'edit', edits }),
      delete: () => write({ command: 'delete' }),
      restore: () => write({ command: 'restore' }),
      /** @param {(draft: JsonObject) => void} change called again if the document changes concurrently */
      update: (change) =>
        writeFrom(async (view) => {
          const traps = view.isLoaded && !view.pending ? undefined : await loadOrTrap(stored);
          const { fields } = (await this.open(stored.view())).value;
          const edits = editsBy((draft) => change(traps ? new Proxy(draft, traps) : draft), fields);
          return edits.length ? { command: 'edit', edits } : undefined;
        }),
      ...sealedFiles(/** @type {SharedDocument} */ (stored), this.#isSealed, writeFrom),
      /** Re-encrypts with the first key all fields that are encrypted with a different key. */
      reseal: () =>
        rewrite((field, value, opened) =>
          keyIdOf(value) === this.#keys.current ? null : own(opened.value.fields, field),
        ),
      /** Encrypts sealed fields that still contain plaintext because they were written before they were sealed. */
      sealPlaintext: () => rewrite((_, value) => (keyIdOf(value) ? null : value)),
    };
  }
}

/** @param {OpenedView} opened @param {string} field */
function requireReadable({ unreadable }, field) {
  const why = own(unreadable, field);
  const message = `this device cannot read field '${field}' (${why}); set or remove it explicitly, or do not modify it`;
  demand(!why, message, 'unreadable', Error);
}

/**
 * Loads an unknown document. If that fails, returns traps that reject whatever would depend on its fields.
 * @param {Pick<SharedDocument, 'update'>} stored @returns {Promise<ProxyHandler<Json> | undefined>}
 */
async function loadOrTrap(stored) {
  let traps;
  // A rejected update would fail its batch, so the refusal is caught inside it.
  await stored.update((draft) => {
    try {
      Object.keys(draft);
    } catch (refusal) {
      const get = () => {
        throw refusal;
      };
      traps = { get, has: get, ownKeys: get, deleteProperty: get };
    }
  });
  return traps;
}
