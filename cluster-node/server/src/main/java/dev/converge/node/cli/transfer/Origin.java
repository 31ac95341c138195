package dev.converge.node.cli.transfer;

import java.util.List;

/** A row as the file has it, which is kept until its commands are done in case one is rejected. */
final class Origin {
  private final long line;
  private final List<String> cells;

  /** Creates a row with its CSV cells, or with a line of JSON as the only cell. */
  Origin(long line, List<String> cells) {
    this.line = line;
    this.cells = cells;
  }

  long line() {
    return line;
  }

  List<String> cells() {
    return cells;
  }

  /**
   * Estimates the heap in bytes. It rounds down, so that saving the file in another style seldom
   * changes the batches.
   */
  int weight() {
    int bytes = 0;
    for (String cell : cells) {
      bytes += cell.isEmpty() ? 4 : 48 + cell.length();
    }
    return bytes / 1024 * 1024;
  }
}
