// A WebSocket of the sync protocol that costs little CPU time, so that thousands can share a machine with their nodes.
import { randomBytes } from 'node:crypto';
import net from 'node:net';
import { DICTIONARY } from '../../edge/js/client/deltas.js';

const WINDOW = 2048;
const [TEXT, BINARY, CLOSE, PING, PONG] = [1, 2, 8, 9, 10];
const MASK = randomBytes(4);
const dictionary = Buffer.from(DICTIONARY);
const [received, decoded] = [Buffer.alloc(1 << 16), Buffer.alloc(1 << 10)];

/** Takes messages as text or as deltas. It sends deltas without copies, which are valid and cost nothing to make. */
export class LiveSocket {
  #socket;
  #onMessage;
  #isUpgraded = false;
  #unread = null;
  #base = Buffer.concat([dictionary], dictionary.length + WINDOW);
  #baseLength = dictionary.length;

  constructor(port, token, onOpen, onMessage, onLost) {
    this.#onMessage = onMessage;
    const callback = (length) => this.#read(received.subarray(0, length), onOpen);
    this.#socket = net.connect({ host: '127.0.0.1', port, noDelay: true, onread: { buffer: received, callback } });
    this.#socket.on('error', () => {}).on('close', onLost);
    this.#socket.write(
      `GET /v1/sync HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n` +
        `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${randomBytes(16).toString('base64')}\r\n` +
        (token ? `Authorization: Bearer ${token}\r\n` : '') +
        'Sec-WebSocket-Protocol: converge-sync.1\r\n\r\n',
    );
  }

  /** Sends a message of ASCII characters. */
  send(message, isDelta) {
    this.#write(isDelta && message.length <= decoded.length ? BINARY : TEXT, message);
  }

  close() {
    this.#socket.removeAllListeners('close').destroy();
  }

  #write(opcode, payload) {
    const start = payload.length < 126 ? 6 : 8;
    const frame = Buffer.allocUnsafe(start + payload.length);
    frame[0] = 0x80 | opcode;
    frame[1] = 0x80 | Math.min(126, payload.length);
    if (start === 8) frame.writeUInt16BE(payload.length, 2);
    for (let i = 0; i < 4; i++) frame[start - 4 + i] = MASK[i];
    for (let i = 0; i < payload.length; i++) frame[start + i] = payload.charCodeAt(i) ^ MASK[i & 3];
    this.#socket.write(frame);
  }

  #read(more, onOpen) {
    const bytes = this.#unread ? Buffer.concat([this.#unread, more]) : more;
    let at = 0;
    if (!this.#isUpgraded && bytes.includes('\r\n\r\n')) {
      if (bytes.toString('latin1', 9, 12) !== '101') return void this.#socket.destroy();
      at = bytes.indexOf('\r\n\r\n') + 4;
      this.#isUpgraded = true;
      onOpen();
    }
    while (this.#isUpgraded && !this.#socket.destroyed && at + 2 <= bytes.length) {
      if (bytes[at] < 0x80 || bytes[at + 1] > 126) throw new Error('A message is larger than a team can cause');
      const start = at + (bytes[at + 1] < 126 ? 2 : 4);
      if (start > bytes.length) break;
      const end = start + (start === at + 2 ? bytes[at + 1] : bytes.readUInt16BE(at + 2));
      if (end > bytes.length) break;
      const opcode = bytes[at] & 15;
      if (opcode === BINARY) this.#onMessage(this.#decode(bytes, start, end));
      else if (opcode === TEXT) this.#onMessage(bytes.toString('utf8', start, end));
      else if (opcode === PING) this.#write(PONG, bytes.toString('latin1', start, end));
      else if (opcode === CLOSE) this.#socket.destroy();
      at = end;
    }
    this.#unread = at < bytes.length ? Buffer.from(bytes.subarray(at)) : null;
  }

  #decode(delta, start, end) {
    const base = this.#base;
    let length = 0;
    for (let at = start; at < end;) {
      if (delta[at] >= 16) {
        decoded[length++] = delta[at++];
      } else {
        const from = delta[at] * 256 + delta[at + 1];
        for (let i = 0, count = delta[at + 2]; i < count; i++) decoded[length++] = base[from + i];
        at += 3;
      }
    }
    const dropped = Math.max(0, this.#baseLength + length - base.length);
    base.copyWithin(dictionary.length, dictionary.length + dropped, this.#baseLength);
    this.#baseLength += decoded.copy(base, this.#baseLength - dropped, 0, length) - dropped;
    return decoded.toString('utf8', 0, length);
  }
}
