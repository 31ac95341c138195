// The fleet benchmark on Hocuspocus. A team shares a Yjs map, in which each device replaces its own entry.
import path from 'node:path';
import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import WebSocket from 'ws';
import * as Y from 'yjs';
import { folder, freePorts, request, start } from '../../documents/servers.mjs';

const [SYNC, AUTH, SYNC_STATUS] = [0, 2, 8];
const [STEP_1, STEP_2, UPDATE] = [0, 1, 2];
const TOKEN = 0;
/** The server closes a connection that is silent for a minute. */
const KEEP_ALIVE = 25_000;

/** Like `LiveDevice`, it only counts what it receives: each write advances its author's clock by one. */
class Device {
  #writes = [];
  #doc = new Y.Doc();
  #isOnline = false;
  #shown;
  #socket;
  #timer;
  #team;
  #index;
  #fleet;

  constructor(port, team, index, fleet) {
    [this.#team, this.#index, this.#fleet] = [team, index, fleet];
    this.#shown = Array(team.size).fill(0);
    this.#doc.clientID = index;
    this.#doc.on('update', (update) => this.#send(SYNC, UPDATE, update));
    this.#socket = new WebSocket(`ws://127.0.0.1:${port}`, { perMessageDeflate: false });
    this.#socket.on('open', () => {
      const sync = () => this.#send(SYNC, STEP_1, Y.encodeStateVector(new Map(this.#shown.entries())));
      this.#send(AUTH, TOKEN, Buffer.from(`${team.name}-${index}`));
      sync();
      this.#timer = setInterval(sync, KEEP_ALIVE);
    });
    this.#socket.on('message', (message) => this.#take(decoding.createDecoder(message)));
    this.#socket.on('error', () => {}).on('close', (code) => fleet.problem(`connection lost: ${code}`));
  }

  write(due) {
    const stop = this.#writes.push({ due, lacking: this.#team.size - 1 });
    this.#doc.getMap('profiles').set(String(this.#index), { stop, x: (stop * 7919) % 999, y: (stop * 104729) % 997 });
  }

  close() {
    clearInterval(this.#timer);
    this.#socket.removeAllListeners('close').terminate();
  }

  #send(type, kind, payload) {
    const message = encoding.createEncoder();
    encoding.writeVarString(message, this.#team.name);
    encoding.writeVarUint(message, type);
    encoding.writeVarUint(message, kind);
    encoding.writeVarUint8Array(message, payload);
    this.#socket.send(encoding.toUint8Array(message));
  }

  #take(message) {
    decoding.readVarString(message);
    const [type, kind] = [decoding.readVarUint(message), decoding.readVarUint(message)];
    if (type === SYNC_STATUS) this.#fleet.safe(kind);
    if (type !== SYNC || kind === STEP_1) return;
    for (const [member, clock] of Y.parseUpdateMeta(decoding.readVarUint8Array(message)).to) {
      while (this.#shown[member] < clock) {
        const write = this.#team.devices[member].#writes[this.#shown[member]++];
        if (member !== this.#index && --write.lacking === 0) this.#fleet.shown(write.due);
      }
    }
    if (kind === STEP_2 && !this.#isOnline) {
      this.#isOnline = true;
      this.#fleet.online();
    }
  }
}

export async function startHocuspocus() {
  const port = await freePorts(1);
  const args = [path.join(import.meta.dirname, 'server.mjs'), port, path.join(folder, 'hocuspocus.db')];
  const { pid } = await start('hocuspocus', process.execPath, args, {}, () =>
    request('GET', `http://127.0.0.1:${port}/`),
  );
  return { pids: () => [pid], open: (team, index, fleet) => new Device(port, team, index, fleet) };
}
