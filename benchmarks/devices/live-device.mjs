// A device that reports its position and follows its team's. It exchanges the messages of a client in live mode: one
// batch of writes and one long poll at a time. It stores nothing, and reconnects to the same node.
import { hash } from 'node:crypto';
import { LiveSocket } from './live-socket.mjs';

const BATCH = 50;

/** Returns an integer as canonical JSON has it. */
const canonical = (number) => String(number).replace(/(?<=.)0+$/, (zeros) => `e${zeros.length}`);

export class LiveDevice {
  /** For each write: when it was due, and how many teammates lack it. */
  #writes = [];
  /** For each member of the team: the number of its last write that this device shows. */
  #shown;
  #decided = 0;
  #isSending = false;
  #seen = '';
  #cursor = null;
  #counter = 0;
  #safe = 0;
  #isOnline = false;
  #failures = 0;
  #retry;
  #history;
  #access;
  #socket;
  #setup;
  #team;
  #index;
  #fleet;

  /**
   * Connects the device.
   *
   * @param setup its `port`, its `token` if any, the capabilities that it `can` use, and the filters that it `want`s
   * @param team its `name`, its `size` and its `devices`
   * @param fleet is told that the device is `online()`, that a write is `shown(due)` to the whole team or `safe(count)`,
   *   of each `problem(what)`, and that a connection is `lost(why, wasOnline)`
   */
  constructor(setup, team, index, fleet) {
    this.#setup = setup;
    this.#team = team;
    this.#index = index;
    this.#fleet = fleet;
    this.#shown = Array(team.size).fill(0);
    this.#connect();
  }

  #connect() {
    const { port, token, can, want } = this.#setup;
    const hello = {
      frame: 'hello',
      protocol: [1, 1],
      device: `${this.#team.name}-${this.#index}`,
      run: 'r',
      client: 'live-sync',
      types: { profile: 1 },
      want,
      can,
      history: this.#history,
    };
    this.#socket = new LiveSocket(
      port,
      token,
      () => this.#socket.send(JSON.stringify([{ ...hello, now: Date.now() }]), false),
      (message) => this.#take(JSON.parse(message)),
      () => this.#reconnect('connection lost'),
    );
  }

  /** Backs off as the clients do, and then resends the writes that are not known to be safe. */
  #reconnect(why) {
    this.close();
    this.#fleet.lost(why, this.#isOnline);
    [this.#isOnline, this.#isSending, this.#decided] = [false, false, this.#safe];
    const backoff = Math.min(30_000, 1000 * 2 ** this.#failures++) * (0.75 + Math.random() / 2);
    this.#retry = setTimeout(() => this.#connect(), backoff);
  }

  write(due) {
    this.#writes.push({ due, lacking: this.#team.size - 1 });
    this.#send();
  }

  close() {
    clearTimeout(this.#retry);
    this.#socket.close();
  }

  #send() {
    if (!this.#isOnline || this.#isSending || this.#decided === this.#writes.length) return;
    this.#isSending = true;
    const [id, now, items] = [`${this.#team.name}/${this.#index}`, Date.now(), []];
    for (let n = this.#decided + 1; n <= this.#writes.length && items.length < BATCH; n++) {
      // A retry must repeat the command, or the gateway takes it for another write under a used number.
      const due = Math.floor(this.#writes[n - 1].due);
      const [x, y] = [1 + ((n * 7919 + due) % 999), 1 + ((n * 104729 + due) % 997)];
      const fields = `{"stop":${canonical(n)},"x":${canonical(x)},"y":${canonical(y)}}`;
      const sum = hash('sha256', `["profile","${id}",{"command":"patch","fields":${fields}}]`).slice(0, 16);
      const command = `{"command":"patch","fields":{"stop":${n},"x":${x},"y":${y}}}`;
      const own = this.#shown[this.#index] < n - 1 ? `"own":[${n - 1}],` : '';
      items.push(`{"n":${n},"t":"profile","k":"${id}","c":${command},${own}"at":${now},"sum":"${sum}"}`);
    }
    const head = `"frame":"write","batch":${++this.#counter},"until":${now + 15_000},"run":"r"${this.#access ?? ''}`;
    this.#socket.send(`[{${head},"seen":["${this.#seen}"],"items":[${items}]}]`, true);
  }

  #poll(delay) {
    const from = this.#cursor ? `"from":"${this.#cursor}",` : '';
    this.#socket.send(`[{"frame":"got","ask":${++this.#counter},${from}"delay":${delay},"room":16384}]`, true);
  }

  #take(frames) {
    for (const frame of frames) {
      if (frame.frame === 'changes') this.#changes(frame);
      else if (frame.frame === 'verdicts') this.#verdicts(frame);
      else if (frame.frame === 'welcome') this.#poll(0);
      else if (frame.frame === 'mark') this.#history = frame.history;
      else if (frame.frame === 'problem') return this.#reconnect(`${frame.code}: ${frame.detail}`);
      else if (frame.frame !== 'slow') this.#fleet.problem(frame.frame);
    }
  }

  #verdicts({ batch, items, safe }) {
    const newlySafe = safe ? Math.max(this.#safe, ...safe) - this.#safe : 0;
    this.#safe += newlySafe;
    this.#fleet.safe(newlySafe);
    if (!batch) return;
    const open = items.find((verdict) => verdict.is !== 'applied');
    this.#decided = open ? open.n - 1 : items.at(-1).n;
    const resume = () => {
      this.#isSending = false;
      this.#send();
    };
    if (!open) resume();
    else if (open.is === 'wait' || open.is === 'again') this.#retry = setTimeout(resume, open.after ?? 100);
    else this.#fleet.problem(`${open.is}: ${open.why}`);
  }

  #changes({ items, from, more, access, continues }) {
    if (access?.token) this.#access = `,"access":"${access.token}"`;
    for (const { k, seen, state, problem } of items) {
      // The old cursor makes the next session list the entity again.
      if (!state) return this.#reconnect(`no state: ${problem?.code}`);
      const member = Number(k.slice(k.indexOf('/') + 1));
      const writes = this.#team.devices[member].#writes;
      if (member === this.#index && state.fields.stop >= this.#shown[member]) this.#seen = seen;
      while (this.#shown[member] < state.fields.stop) {
        const write = writes[this.#shown[member]++];
        if (member !== this.#index && --write.lacking === 0) this.#fleet.shown(write.due);
      }
    }
    this.#cursor = from;
    if (!continues) this.#poll(more ? 0 : 25_000);
    if (this.#isOnline || more) return;
    [this.#isOnline, this.#failures] = [true, 0];
    this.#fleet.online();
    this.#send();
  }
}
