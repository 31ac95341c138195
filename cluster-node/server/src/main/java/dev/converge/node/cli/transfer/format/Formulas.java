package dev.converge.node.cli.transfer.format;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the formulas of totals by the cells that they read. Pure. */
final class Formulas {
  /** Spreadsheets allow no longer formula. */
  private static final int MAX_LENGTH = 8_192;

  private static final String CELL = "\\$?([A-Z]{1,3})(\\$?)(\\d{1,7})";

  /** A cell or a range on the formula's own sheet. */
  private static final Pattern REFERENCE =
      Pattern.compile("(?<![!\\w$:])" + CELL + "(?::" + CELL + ")?(?![\\w(!])");

  /** What a table puts into its row of totals. Workbooks store the English names of functions. */
  private static final Pattern TABLE_TOTAL =
      Pattern.compile("(?:SUBTOTAL\\(\\d+,|SUM\\()[^\\[(]*\\[[^\\[@]+]\\)");

  private Formulas() {}

  /** Returns whether a formula combines several other rows of its column, which counts from 0. */
  static boolean isTotal(String formula, int row, int column) {
    if (formula.length() > MAX_LENGTH) {
      return false;
    }
    Set<Integer> rows = new HashSet<>();
    for (Matcher it = REFERENCE.matcher(formula); it.find(); ) {
      int end = it.group(4) == null ? 0 : 3;
      int first = Integer.parseInt(it.group(3));
      int last = Integer.parseInt(it.group(3 + end));
      // A range with one fixed end grows from row to row, as for a running number.
      if ((first <= row && row <= last) || !it.group(2).equals(it.group(2 + end))) {
        return false;
      }
      boolean isFixedCell = end == 0 && !it.group(2).isEmpty();
      if (!isFixedCell
          && (formula.startsWith("SUMPRODUCT(")
              || (indexOf(it.group(1)) <= column && column <= indexOf(it.group(1 + end))))) {
        rows.addAll(List.of(first, last));
      }
    }
    return rows.size() > 1 || TABLE_TOTAL.matcher(formula).matches();
  }

  private static int indexOf(String column) {
    return column.chars().reduce(0, (index, letter) -> 26 * index + letter - 'A' + 1) - 1;
  }
}
