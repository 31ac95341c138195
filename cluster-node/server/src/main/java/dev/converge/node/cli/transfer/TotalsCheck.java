package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stops an import at a row of totals, which would count every amount twice. A sum in one column can
 * be a coincidence, so it needs evidence from a second one. For one reading.
 */
final class TotalsCheck {
  /** With fewer, a row is too often their sum by coincidence, as 3 is after 1 and 2. */
  private static final int MIN_SUMMANDS = 3;

  private static final int MAX_NUMBER_LENGTH = 24;

  private final @Nullable Integer footerRows;
  private final Consumer<String> notices;
  private final List<Sum> sums = new ArrayList<>();

  /** A column's sum under both decimal marks. */
  private static final class Sum {
    double withPoint;
    double withComma;
    long count;
    final Set<CellShape> shapes = EnumSet.noneOf(CellShape.class);
  }

  TotalsCheck(@Nullable Integer footerRows, Consumer<String> notices) {
    this.footerRows = footerRows;
    this.notices = notices;
  }

  /** Checks a row before the last one. */
  void add(Origin row) {
    if (row.hasTotal() && (footerRows == null || footerRows > 0)) {
      throw new TransferException(
          row.capitalizedPlace()
              + " has a formula that combines other rows, and may contain totals. Remove such rows, omit the last ones with --footer-rows, or pass --footer-rows 0 to import all rows.");
    }
    for (int i = 0; footerRows == null && i < row.cells().size(); i++) {
      if (i == sums.size()) {
        sums.add(new Sum());
      }
      sums.get(i).shapes.add(CellShape.of(row.cells().get(i)));
      double value = amount(row.cells().get(i), '.');
      if (value != 0) {
        sums.get(i).withPoint += value;
        sums.get(i).withComma += amount(row.cells().get(i), ',');
        sums.get(i).count++;
      }
    }
  }

  /** Checks the last row. */
  void requireData(Origin row) {
    String label = CsvRows.labelOf(row);
    int summed = summedColumns(row);
    String finding;
    if (!sums.isEmpty() && Cells.TOTAL.matcher(label).matches()) {
      finding = "The last row, on " + row.place() + ", starts with " + quoted(label);
    } else if (row.hasTotal() || summed > 1 || (summed == 1 && standsOut(row))) {
      finding = row.capitalizedPlace() + " combines the rows above it,";
    } else {
      if (summed == 1) {
        notices.accept(
            row.capitalizedPlace()
                + " has a number that is the sum of those above it. The row is imported; if it"
                + " contains totals, pass --footer-rows 1.");
      }
      return;
    }
    throw new TransferException(
        finding
            + " and may contain totals. Pass --footer-rows 1 to omit it, or --footer-rows 0 to import it.");
  }

  private boolean standsOut(Origin row) {
    return IntStream.range(0, Math.min(sums.size(), row.cells().size()))
        .anyMatch(i -> CellShape.standsOut(row.cells().get(i), sums.get(i).shapes));
  }

  /** Counts the numbers of a row that are sums; 0 if it has any other number. */
  private int summedColumns(Origin row) {
    int summed = 0;
    for (int i = 0; i < Math.min(sums.size(), row.cells().size()); i++) {
      String cell = row.cells().get(i);
      Sum sum = sums.get(i);
      if (amount(cell, '.') != 0) {
        if (!isClose(amount(cell, '.'), sum.withPoint)
            && !isClose(amount(cell, ','), sum.withComma)) {
          return 0;
        }
        summed += sum.count >= MIN_SUMMANDS ? 1 : 0;
      }
    }
    return summed;
  }

  private static boolean isClose(double one, double other) {
    return Math.abs(one - other) <= 1e-9 * Math.abs(one);
  }

  /** Reads a cell's digits without grouping and currency signs; 0 if it has letters. */
  private static double amount(String cell, char mark) {
    double value = 0;
    double scale = 0;
    for (int i = 0; i < cell.length(); i++) {
      char c = cell.charAt(i);
      if (Character.isLetter(c) || i == MAX_NUMBER_LENGTH) {
        return 0;
      } else if (Character.isDigit(c)) {
        value = 10 * value + Character.digit(c, 10);
        scale *= 10;
      } else if (c == mark) {
        scale = 1;
      }
    }
    return (cell.startsWith("-") ? -value : value) / Math.max(1, scale);
  }
}
