package dev.converge.node.cli.transfer.format;

/**
 * The value of a cell in a workbook.
 *
 * @param text a number has a decimal point, and a date is in ISO 8601
 */
public record SheetCell(Kind kind, String text) {
  static final SheetCell EMPTY = new SheetCell(Kind.TEXT, "");

  /** What a cell holds. */
  public enum Kind {
    TEXT,
    NUMBER,
    /** A number of more than 15 digits, whose last digits a spreadsheet may have dropped. */
    LONG_NUMBER,
    BOOLEAN,
    DATE,
    /** No usable value; the text describes the cell. */
    ERROR
  }
}
