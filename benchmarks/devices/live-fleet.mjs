// Devices in teams, and the progress of their writes.
import { setTimeout as pause } from 'node:timers/promises';

export const TEAM = 5;
const CONNECTING_AT_ONCE = 200;
/** A wait ends after this many milliseconds without progress. */
const PATIENCE = 60_000;

export class Fleet {
  devices = [];
  problems = new Map();
  /** The reasons for which devices had to reconnect. */
  interruptions = new Map();
  counts = { online: 0, written: 0, shown: 0, safe: 0 };
  /** The milliseconds until the last teammate had a write, for those that were due in the current period. */
  latencies = [];
  since = 0;
  /** Whether lost connections are expected. */
  isRestarting = false;

  online() {
    this.counts.online++;
  }

  lost(why, wasOnline) {
    if (wasOnline) this.counts.online--;
    if (!this.isRestarting) this.interruptions.set(why, (this.interruptions.get(why) ?? 0) + 1);
  }

  safe(count) {
    this.counts.safe += count;
  }

  shown(due) {
    this.counts.shown++;
    if (due >= this.since) this.latencies.push(performance.now() - due);
  }

  problem(what) {
    this.problems.set(what, (this.problems.get(what) ?? 0) + 1);
  }

  /** Waits until a count has reached a value; returns false if it stops growing. */
  async reaches(count, value) {
    let [last, deadline] = [-1, 0];
    while (this.counts[count] < value) {
      if (this.counts[count] > last) [last, deadline] = [this.counts[count], Date.now() + PATIENCE];
      if (Date.now() > deadline) return false;
      await pause(5);
    }
    return true;
  }

  /** Connects devices, which `open(team, index, fleet)` creates. */
  async connect(count, open) {
    while (this.devices.length < count && (await this.reaches('online', this.devices.length - CONNECTING_AT_ONCE))) {
      const team = { name: `team-${this.devices.length / TEAM}`, size: TEAM, devices: [] };
      for (let i = 0; i < TEAM; i++) {
        team.devices.push(open(team, i, this));
      }
      this.devices.push(...team.devices);
    }
    if (!(await this.reaches('online', count)))
      throw new Error(`Only ${this.counts.online} devices came online: ${[...this.problems, ...this.interruptions]}`);
  }

  /** Lets random devices write. With a `backlog`, it skips the writes that would exceed that many unshown ones. */
  async write(rate, seconds, backlog = Infinity) {
    const began = performance.now();
    [this.since, this.latencies] = [began, []];
    for (let n = 0; n < rate * seconds; await pause(1)) {
      for (const now = performance.now(); n < rate * seconds && began + (n * 1000) / rate <= now; n++) {
        if (this.counts.written - this.counts.shown >= backlog) continue;
        this.counts.written++;
        this.devices[Math.floor(Math.random() * this.devices.length)].write(began + (n * 1000) / rate);
      }
    }
  }
}
