/** @import { Plan } from './query.js' */
/** @import { View } from './types.js' */
import { isEqual } from './json.js';
import { select } from './query.js';
import { isSameList } from './snapshots.js';

/** A watched query over a lazy type. It reads the disk again only after changes that can affect its result. */
export class LazyWatch {
  /** @type {Map<string, View>} the rows up to the end of the page, in order */
  #rows = new Map();
  /** @type {View | undefined} the last row, if the page is full */
  #last;
  /** @type {View[] | undefined} */
  #reported;
  #isRunning = false;
  #isOutdated = false;
  #isStopped = false;
  #plan;
  #find;
  #listener;

  /** @param {Plan} plan @param {() => Promise<View[] | undefined>} find gives nothing after a failure @param {(rows: View[]) => void} listener */
  constructor(plan, find, listener) {
    this.type = plan.type;
    this.#plan = plan;
    this.#find = find;
    this.#listener = listener;
  }

  /** Takes note of a changed entity. @param {string} id @param {View} [row] */
  notice(id, row) {
    if ((row && this.#fits(row)) || this.#isRunning || this.#isOutdated || this.#rows.has(id)) this.run();
  }

  /** Takes the new row of a resident entity. If it stays on the page, nothing is read. @param {string} id @param {View} [row] */
  replace(id, row) {
    const stays = row && this.#rows.has(id) && this.#fits(row);
    if (!stays || this.#isRunning || this.#isOutdated) this.notice(id, row);
    else this.#update(select(new Map(this.#rows).set(id, row).values(), this.#plan));
  }

  /** @param {View} row */
  #fits(row) {
    const { test, order } = this.#plan;
    return test(row) && !(this.#last && order(row, this.#last) > 0);
  }

  run() {
    this.#isOutdated = true;
    if (!this.#isRunning) this.#update();
  }

  /** @param {View[]} [known] the result, if it need not be read */
  async #update(known) {
    this.#isRunning = true;
    // The mirror may be in the middle of a change.
    await undefined;
    if (known && !this.#isOutdated && !this.#isStopped) this.#take(known);
    while (this.#isOutdated && !this.#isStopped) {
      this.#isOutdated = false;
      const found = await this.#find();
      this.#isOutdated ||= !found;
      if (!found) break;
      if (!this.#isStopped) this.#take(found);
    }
    this.#isRunning = false;
  }

  /** @param {View[]} found */
  #take(found) {
    // Each read makes new objects. Unchanged rows keep their identity.
    const rows = found.map((row) => {
      const old = this.#rows.get(row.id);
      return old && isEqual(old, row) ? old : row;
    });
    this.#rows = new Map(rows.map((row) => [row.id, row]));
    this.#last = rows[this.#plan.end - 1];
    const page = rows.slice(this.#plan.offset);
    if (this.#reported && isSameList(page, this.#reported)) return;
    this.#reported = page;
    this.#listener(page);
  }

  stop() {
    this.#isStopped = true;
  }
}
