package dev.converge.node.http.richtext;

/** Bounds the work for one document, because a few bytes can encode billions of items. */
final class Budget {
  /** The cost of what stays in memory, in comparisons. It allows 250,000 items. */
  static final int ITEM = 20;

  private long left = 5_000_000;

  void spend(int steps) {
    left -= steps;
    if (left < 0) {
      throw new SpentException();
    }
  }

  static final class SpentException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }
}
