/** The size in bytes of the largest message that is sent as a delta. */
export const LARGEST_DELTA = 1024;

export const DICTIONARY =
  '[{"frame":"write","batch":,"until":1,"run":"","seen":["AQ"],"items":[{"n":,"t":"","k":"","c":{"command":"patch","fields":{"}},"at":1,"sum":""}]}][{"frame":"mark","history":"AQ","now":1},{"frame":"verdicts","batch":,"is":"applied","place":"AQ"}],"safe":[]},{"frame":"changes","ask":,"items":[{"t":"","seen":"AQ","time":1,"state":{"fields":{"},"deleted":false}}]","form":1,"version":"AQ"}],"from":"AQ","finalTo":1[{"frame":"got","ask":,"delay":25000,"room":';
const WINDOW = 2048;

/** Returns a string with one character for each byte. @param {Uint8Array} bytes */
export const binary = (bytes) => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
/** @param {string} text */
const bytesOf = (text) => Uint8Array.from(text, (character) => character.charCodeAt(0));

/** Encodes the small messages in one direction of a WebSocket as copies from the earlier ones (LZ77). */
export class Deltas {
  #base = DICTIONARY;

  /** @param {Uint8Array} bytes */
  encode(bytes) {
    const message = binary(bytes);
    let delta = '';
    for (let at = 0; at < message.length;) {
      let offset = 0;
      let length = 3;
      for (; length < 255 && at + length < message.length; length++) {
        const found = this.#base.indexOf(message.slice(at, at + length + 1), offset);
        if (found < 0) break;
        offset = found;
      }
      delta += length > 3 ? String.fromCharCode(offset >> 8, offset & 255, length) : message[at];
      at += length > 3 ? length : 1;
    }
    this.#remember(message);
    return bytesOf(delta);
  }

  /** @param {Uint8Array} delta */
  decode(delta) {
    let message = '';
    for (let at = 0; at < delta.length;) {
      const [first = 0, second = 0, length = Infinity] = delta.subarray(at, at + 3);
      const offset = first * 256 + second;
      if (first < 16 && offset + length > this.#base.length) throw new Error('invalid delta');
      message += first < 16 ? this.#base.slice(offset, offset + length) : String.fromCharCode(first);
      at += first < 16 ? 3 : 1;
    }
    this.#remember(message);
    return bytesOf(message);
  }

  /** @param {string} message */
  #remember(message) {
    this.#base = DICTIONARY + (this.#base.slice(DICTIONARY.length) + message).slice(-WINDOW);
  }
}
