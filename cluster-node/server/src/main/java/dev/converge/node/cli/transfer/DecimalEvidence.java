package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import dev.converge.node.cli.transfer.format.DecimalMark;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Determines a file's decimal mark from the numbers that are valid with only one of the marks. */
final class DecimalEvidence {
  private static final String REMEDY = " Pass --decimal point or --decimal comma.";

  private @Nullable String point;
  private @Nullable String comma;
  private @Nullable String ambiguous;

  void add(Origin row, String cell) {
    if (cell.chars().allMatch(Character::isDigit)) {
      return;
    }
    BigDecimal withPoint = DecimalMark.POINT.parse(cell);
    BigDecimal withComma = DecimalMark.COMMA.parse(cell);
    if (withPoint != null && withComma != null) {
      if (ambiguous == null && withPoint.compareTo(withComma) != 0) {
        ambiguous =
            ("The number " + place(row, cell) + " is ambiguous: it can mean ")
                + (withPoint.toPlainString() + " or " + withComma.toPlainString() + ".");
      }
    } else if (withPoint != null && point == null) {
      point = place(row, cell);
    } else if (withComma != null && comma == null) {
      comma = place(row, cell);
    }
  }

  private static String place(Origin row, String cell) {
    return quoted(cell) + " on " + row.place();
  }

  /** Returns the mark, or stops the import if the numbers allow both or contradict each other. */
  DecimalMark mark() {
    if (point != null && comma != null) {
      throw new TransferException(
          ("The numbers use different decimal marks: " + point + " and " + comma + ".") + REMEDY);
    }
    if (point == null && comma == null && ambiguous != null) {
      throw new TransferException(ambiguous + REMEDY);
    }
    return comma == null ? DecimalMark.POINT : DecimalMark.COMMA;
  }
}
