// Adapts downloads to the link. A script cannot see a WebSocket's message until it is complete.
const SMALLEST = 2 << 10;
/** Smaller pages spend more than a tenth of the link on headers and cursors, so only failures lead to them. */
const EFFICIENT = 8 << 10;
const FIRST = 16 << 10;
/** Gateways send no larger pages. */
const LARGEST = 256 << 10;

/** The size of pages, and the time that they may take. It outlasts sessions. */
export class Pages {
  /** The bytes of states in a page. */
  size = FIRST;
  /** The factor for timeouts. A single state can be too large for any fixed one. */
  slowness = 1;

  /** Returns how many entities a request may name. Gateways send those regardless of the page size. @param {number} most */
  names(most) {
    return this.size < LARGEST ? this.size >> 10 : most;
  }

  /** Aims at pages of 1.5 to 3 seconds. One that was not full says nothing about larger ones. @param {number} time @param {unknown} isFull */
  arrived(time, isFull) {
    if (time > 3000 && this.size > EFFICIENT) this.size /= 2;
    else if (time < 1500 && isFull) this.size = Math.min(LARGEST, this.size * 2);
  }

  /** @param {boolean} isTimeout */
  failed(isTimeout) {
    this.size = Math.max(SMALLEST, Math.min(FIRST, this.size / 2));
    if (isTimeout) this.slowness = Math.min(256, this.slowness * 4);
  }

  synced() {
    this.slowness = Math.max(1, this.slowness / 2);
  }
}
