package dev.converge.edge.client.core;

/**
 * The pace that link and gateways bear. Outlasts sessions.
 *
 * @param up the window for commands
 * @param down the window for states
 * @param quality the platform's opinion of the network
 * @param notBefore the end of the pause that a gateway has asked for, by the steady clock
 * @param items the most writes that it wants in the next message; 0 for any number
 * @param suspects the most writes in a message while one that gets messages rejected is searched
 *     for; 0 otherwise
 */
record Pacing(
    Window up, Window down, NetworkQuality quality, long notBefore, int items, int suspects) {
  /** Begins with sizes that 50 kbit/s carry in time even if nothing can be compressed. */
  static Pacing on(NetworkQuality quality) {
    return new Pacing(
        new Window(8 << 10, 0), new Window(16 << 10, 0), quality, Long.MIN_VALUE, 0, 0);
  }

  Pacing up(Window next) {
    return new Pacing(next, down, quality, notBefore, items, suspects);
  }

  Pacing down(Window next) {
    return new Pacing(up, next, quality, notBefore, items, suspects);
  }

  Pacing slowed(long until, int most) {
    return new Pacing(up, down, quality, until, most, suspects);
  }

  Pacing suspects(int most) {
    return new Pacing(up, down, quality, notBefore, items, most);
  }

  int mostItems() {
    int most = items == 0 ? quality.items : Math.min(items, quality.items);
    return suspects == 0 ? most : Math.min(suspects, most);
  }
}
