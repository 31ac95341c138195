package dev.converge.edge.client.core;

/**
 * The pace that link and gateways bear. Outlasts sessions.
 *
 * @param up the window for commands
 * @param down the window for states
 * @param quality the platform's opinion of the network
 * @param notBefore the end of the pause that a gateway has asked for, by the steady clock
 * @param items the most writes that it wants in the next message; 0 for any number
 */
record Pacing(Window up, Window down, NetworkQuality quality, long notBefore, int items) {
  /** Begins with sizes that 50 kbit/s carry in time even if nothing can be compressed. */
  static Pacing on(NetworkQuality quality) {
    return new Pacing(new Window(8 << 10, 0), new Window(16 << 10, 0), quality, Long.MIN_VALUE, 0);
  }

  Pacing up(Window next) {
    return new Pacing(next, down, quality, notBefore, items);
  }

  Pacing down(Window next) {
    return new Pacing(up, next, quality, notBefore, items);
  }

  Pacing slowed(long until, int most) {
    return new Pacing(up, down, quality, until, most);
  }

  int mostItems() {
    return items == 0 ? quality.items : Math.min(items, quality.items);
  }
}
