// Accepted writes that the cluster discards later. The leader loads this module once it has writes and a connection.
/** @import { Machine } from './machine.js' */
/** @import { Tab } from './tab.js' */
/** @import { Frame, JsonObject, Write } from './types.js' */
import { keepDrafts, keepFiles } from './drafts.js';
import { offers } from './handshake.js';
import { LossChecks } from './loss-checks.js';
import { isFlagged, keyOf } from './queue.js';

/** The default offline horizon, within which a concurrent write can still arrive. */
const HORIZON = 30 * 86_400_000;
/** The most writes that are kept for so long. */
const MAX_KEPT = 5000;

export class Losses {
  /** The last write that exceeds `MAX_KEPT`, as of a round. */
  #excess = { round: -1, seq: 0 };
  #machine;
  #tab;

  /** @param {Machine} machine @param {Tab} tab */
  constructor(machine, tab) {
    this.#machine = machine;
    this.#tab = tab;
    this.checks = new LossChecks(machine, tab.mirror);
  }

  /** True if the gateway reports losses. The writes to an entity that becomes hidden then wait for its report. */
  get isOffered() {
    const { session } = this.#machine;
    return !!session && offers(session, 'lost');
  }

  /**
   * Tells whether a synced write may still be lost, and so outlasts the default of `keepSynced`. Its age counts until the
   * last sync, so that a device which was offline for long hears of its losses first.
   * @param {Write} write
   */
  keeps(write) {
    const { ledger, round, self } = this.#machine;
    if (!this.isOffered) return false;
    if (this.#excess.round !== round) this.#excess = { round, seq: ledger.queue.all().at(-MAX_KEPT - 1)?.seq ?? 0 };
    // Typing is lost only with its whole text, and the draft of the last keystroke has all of that.
    const isEarlierTyping = self.models.get(write.type)?.coalesce && write !== ledger.queue.findLast(write);
    const time =
      this.#tab.options.settings?.keepSynced ?? (isEarlierTyping || write.seq <= this.#excess.seq ? 0 : HORIZON);
    return Math.abs(ledger.progress.lastSync - write.lastTry) < time;
  }

  /** Follows the machine's handling of a message. @param {Frame[]} frames */
  receive(frames) {
    const { session } = this.#machine;
    if (!session || !this.isOffered) return;
    const notices = frames.flatMap(({ frame, items }) => (frame === 'lost' ? items : []));
    this.checks.review(session, frames, this.#take(notices));
  }

  /** Flags writes, or takes that back, and returns the keys of their entities. @param {JsonObject[]} notices */
  #take(notices) {
    const { ledger } = this.#machine;
    const writes = new Map(notices.length ? ledger.queue.all().map((write) => [write.name, write]) : []);
    /** @type {Set<string>} */
    const keys = new Set();
    for (const { n, code, why } of notices) {
      const write = writes.get(n);
      if (!write) continue;
      keys.add(keyOf(write));
      // A notice can overtake its write's verdict.
      if (!write.place) this.checks.add(write);
      else if (code === write.refusalCode || (code === 'set-aside' && write.conflict)) continue;
      else if (!code) ledger.update(write, { refusalCode: undefined, rule: undefined, why: undefined });
      else if (write.rule && !write.refusalCode) ledger.update(write, { refusalCode: code });
      else ledger.update(write, { refusalCode: code, rule: write.rule ?? 'concurrent', why });
    }
    return keys;
  }

  /** Completes the change of a step, which the mirror does not have yet, and reports the writes that are now lost. */
  async prepare() {
    const { ledger, effects } = this.#machine;
    const { mirror } = this.#tab;
    const changed = [...(ledger.change.writes?.keys() ?? [])].flatMap((seq) => ledger.queue.get(seq) ?? []);
    const flagged = changed.filter(isFlagged);
    // The verdict of a resent write does not know of its loss.
    for (const write of flagged)
      if (!write.rule) ledger.update(write, { rule: 'concurrent', why: mirror.queue.get(write.seq)?.why });
    await keepDrafts(ledger, mirror, changed);
    await keepFiles(ledger.change, this.#tab, flagged);
    for (const write of changed) {
      const isLost = (isFlagged(write) && write.status === 'safe' && write.isIn) || undefined;
      if (isLost === write.isLost) continue;
      ledger.update(write, { isLost });
      if (isLost) effects.push({ kind: 'refused', write: { ...write } });
    }
  }
}
