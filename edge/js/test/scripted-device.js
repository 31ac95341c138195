/** @import { Contents, Frame, Json, JsonObject } from '../client/types.js' */
import assert from 'node:assert/strict';
import { decode, encode } from '../client/frames.js';
import { stringify } from '../client/json.js';
import { Machine } from '../client/machine.js';
import { Mirror } from '../client/mirror.js';
import { modelsOf } from '../client/models.js';
import { newWrite } from '../client/queue.js';
import * as recovery from '../client/recovery.js';
import { DEFAULTS } from '../client/settings.js';

/** The device of `sessions.json`: a machine whose time, network and database are a script's. */
export class ScriptedDevice {
  now = { wall: 1_000_000, steady: 1_000_000, chance: 0.5 };
  /** @type {Frame[]} */
  said = [];
  /** @type {Contents['head']} */
  #head = { device: 'phone', revision: 0, seq: 0, progress: { areas: [], lastSync: 0 } };
  #states = new Map();
  #runs = 0;

  constructor(poll = 0, type = 'note') {
    this.type = type;
    this.settings = { ...DEFAULTS, debounce: 1000, poll };
    this.mirror = new Mirror(
      new Map([...modelsOf({ documents: ['note'] })].filter(([name]) => name === type)),
      () => {},
    );
    this.machine = this.#start();
  }

  /** @returns {Machine} */
  #start() {
    const run = `r${++this.#runs}`;
    let number = 0;
    const self = {
      device: 'phone',
      run,
      client: 'vectors',
      can: ['batches', 'groups', 'held', 'history', 'problems'],
      models: this.mirror.models,
      nextName: () => `${run}.${++number}`,
    };
    const contents = {
      head: this.#head,
      writes: this.mirror.queue.all(),
      states: [...this.#states.values()].filter(Boolean),
    };
    return Object.assign(new Machine(self, this.settings, contents, this.now), { recovery });
  }

  /** @param {JsonObject[]} steps */
  async play(...steps) {
    for (const step of steps) {
      await this.#perform(step);
      const change = this.machine.ledger.takeChange() ?? {};
      this.mirror.take(this.mirror.revision + 1, change);
      this.#head.progress = change.progress ?? this.#head.progress;
      for (const [key, state] of change.states ?? []) this.#states.set(key, state);
      for (const effect of this.machine.effects.splice(0))
        if (effect.kind === 'send' && effect.frame) this.said.push(effect.frame);
    }
  }

  /** @param {JsonObject} step */
  async #perform(step) {
    const { machine, mirror, now, type } = this;
    /** @type {Record<string, (value: Json) => unknown>} */
    const actions = {
      write: (id) => {
        const made = {
          type,
          id,
          name: machine.self.nextName(),
          command: step.command,
          seen: mirror.view({ type, id }).seen,
          version: 1,
        };
        const write = { ...newWrite(made, now), seq: ++this.#head.seq };
        mirror.take(mirror.revision + 1, { added: [write] });
        machine.add({ ...write });
      },
      want: (id) => machine.filter('want', { type, ids: [id] }),
      wantAll: (prefix) => machine.filter('want', { type, prefix }),
      pass: (millis) => {
        now.wall += millis;
        now.steady += millis;
        machine.wake();
      },
      connected: () => machine.opened(),
      lost: (why) => machine.lost('offline', why),
      restart: () => {
        this.machine = this.#start();
      },
      in: (frames) => machine.receive(decode(stringify(frames))),
      out: async (frames) => {
        // Each client decides itself when to send a digest.
        const said = this.said.splice(0).map((frame) => ({ ...frame, digest: undefined }));
        assert.equal(await encode(said), stringify(frames));
      },
      phase: (phase) => assert.equal(machine.phase, phase),
      queue: (writes) =>
        assert.deepEqual(
          mirror.queue.all().map((write) => `${write.name} ${write.status}`),
          writes,
        ),
    };
    const [name, action] =
      Object.entries(actions).find(([name]) => name in step) ?? assert.fail(`unknown step ${stringify(step)}`);
    await action(step[name]);
  }
}
