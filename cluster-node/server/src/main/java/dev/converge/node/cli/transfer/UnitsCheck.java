package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import dev.converge.node.cli.transfer.CsvColumns.Column;
import dev.converge.node.cli.transfer.format.SheetCell.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Stops an import whose first row may continue the header, with units or descriptions. Such a row
 * has text above columns of numbers or dates, and no number in any of them. One such column can be
 * a coincidence, so it needs evidence from a second one. For one reading.
 */
final class UnitsCheck {
  /** A number, an amount, a date or a time, in any notation. */
  private static final Pattern VALUE = Pattern.compile("[^\\p{L}\\p{Nd}]*+\\p{Nd}[\\P{L}EeTZ]*+");

  private static final int MAX_BYTES = 1 << 20;

  private final List<Column> columns;
  private final boolean isHeaderGuessed;
  private final Consumer<String> notices;
  private final List<Origin> rows = new ArrayList<>();
  private int weight;
  private boolean isDone;

  /**
   * Creates the check of a table with these columns; without any, it accepts all rows.
   *
   * @param isHeaderGuessed whether the header may be a title, in which case one column is enough
   */
  UnitsCheck(List<Column> columns, boolean isHeaderGuessed, Consumer<String> notices) {
    this.columns = columns;
    this.isHeaderGuessed = isHeaderGuessed;
    this.notices = notices;
  }

  /** Takes the next row, and checks the first one as soon as there are enough. */
  void add(Origin row) {
    if (!isDone) {
      rows.add(row);
      weight += row.weight();
      if (rows.size() == HeaderSearch.SAMPLE || weight > MAX_BYTES) {
        finish();
      }
    }
  }

  /** Checks the first row, unless that has happened. */
  void finish() {
    List<Column> numeric = columns.stream().filter(this::hasValuesBelow).toList();
    if (numeric.stream().noneMatch(column -> isValue(cell(0, column)))) {
      numeric.stream().filter(Column::isUntyped).forEach(this::requireData);
    }
    isDone = true;
    rows.clear();
  }

  /** A string that recurs stands for a missing value. */
  private void requireData(Column column) {
    String first = cell(0, column);
    if (!first.isEmpty()
        && rows.get(0).kind(column.heading().position()) == Kind.TEXT
        && !below(column).contains(first)) {
      String finding =
          "%s has %s above the numbers of column %s"
              .formatted(
                  rows.get(0).capitalizedPlace(), quoted(first), quoted(column.heading().name()));
      if (isHeaderGuessed
          || columns.stream()
              .anyMatch(other ->
                  other.heading().position() != column.heading().position() && standsOut(other))) {
        throw new TransferException(
            finding
                + ", and may contain units, or be the header."
                + " Pass --skip-rows 1 to omit it, --skip-rows 0 to import it, or --header-line.");
      }
      notices.accept(finding + ". The row is imported; if it contains units, pass --skip-rows 1.");
    }
  }

  private boolean standsOut(Column column) {
    Set<CellShape> shapes = EnumSet.noneOf(CellShape.class);
    IntStream.range(1, rows.size()).forEach(row -> shapes.add(CellShape.of(cell(row, column))));
    return hasValuesBelow(column) || CellShape.standsOut(cell(0, column), shapes);
  }

  private boolean hasValuesBelow(Column column) {
    List<String> cells = below(column);
    long values = cells.stream().filter(UnitsCheck::isValue).count();
    return values >= 2 && 2 * values > cells.size();
  }

  private List<String> below(Column column) {
    return IntStream.range(1, rows.size())
        .mapToObj(row -> cell(row, column))
        .filter(cell -> !cell.isEmpty())
        .toList();
  }

  private String cell(int row, Column column) {
    List<String> cells = rows.get(row).cells();
    return column.heading().position() < cells.size() ? column.value(cells) : "";
  }

  private static boolean isValue(String cell) {
    return VALUE.matcher(cell).matches();
  }
}
