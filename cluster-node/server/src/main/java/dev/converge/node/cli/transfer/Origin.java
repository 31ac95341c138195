package dev.converge.node.cli.transfer;

import dev.converge.node.cli.transfer.format.SheetCell.Kind;
import java.util.List;

/** A row as the file has it, which is kept until its commands are done in case one is rejected. */
final class Origin {
  private final String unit;
  private final long line;
  private final List<String> cells;
  private final List<Kind> kinds;
  private final String id;
  private boolean hasTotal;

  /** Creates a row with its CSV cells, or with a line of JSON as the only cell. */
  Origin(long line, List<String> cells) {
    this("line", line, cells, List.of(), "");
  }

  /**
   * Creates a row.
   *
   * @param unit what {@code line} counts: lines, the rows of a sheet, or the elements of an array
   * @param kinds of the first cells; the others are text
   * @param id the generated id; empty if the row has its own
   */
  Origin(String unit, long line, List<String> cells, List<Kind> kinds, String id) {
    this.unit = unit;
    this.line = line;
    this.cells = cells;
    this.kinds = kinds;
    this.id = id;
  }

  Origin withId(String generated) {
    return new Origin(unit, line, cells, kinds, generated);
  }

  /** Records whether a formula of this row combines other rows. */
  Origin withTotal(boolean isTotal) {
    hasTotal = isTotal;
    return this;
  }

  boolean hasTotal() {
    return hasTotal;
  }

  String id() {
    return id;
  }

  String unit() {
    return unit;
  }

  /** Returns the position for a message, such as {@code line 7}. */
  String place() {
    return unit + " " + line;
  }

  String capitalizedPlace() {
    return Character.toUpperCase(unit.charAt(0)) + place().substring(1);
  }

  boolean isOfSheet() {
    return !kinds.isEmpty();
  }

  Kind kind(int position) {
    return position < kinds.size() ? kinds.get(position) : Kind.TEXT;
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
