package dev.converge.node.cli.transfer;

import java.util.Set;

/**
 * The rough look of a cell, by which a row of totals or units differs from data in any language.
 */
enum CellShape {
  /** Empty, or only punctuation such as a dash. */
  BLANK,
  WITH_DIGITS,
  WORDS;

  static CellShape of(String cell) {
    CellShape shape = BLANK;
    for (int i = 0; i < cell.length(); i++) {
      if (Character.isDigit(cell.charAt(i))) {
        return WITH_DIGITS;
      }
      shape = Character.isLetter(cell.charAt(i)) ? WORDS : shape;
    }
    return shape;
  }

  /** Returns whether a cell lacks the digits or the content that all others of its column have. */
  static boolean standsOut(String cell, Set<CellShape> others) {
    return switch (of(cell)) {
      case BLANK -> !others.contains(BLANK);
      case WORDS -> others.equals(Set.of(WITH_DIGITS));
      case WITH_DIGITS -> false;
    };
  }
}
