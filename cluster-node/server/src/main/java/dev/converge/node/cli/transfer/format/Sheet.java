package dev.converge.node.cli.transfer.format;

import dev.converge.node.cli.transfer.format.SheetCell.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** A sheet of a workbook. Its rows can be read repeatedly. */
public final class Sheet {
  private static final int MAX_ROWS = 1 << 20;
  private static final int MAX_COLUMNS = 1 << 14;
  private static final int MAX_MERGED = 500_000;
  private static final int MAX_ROW_CHARACTERS = 2 << 20;
  private static final long MAX_AREA = 200_000_000;

  /** Cells that share one long string expand a small file as compression does. */
  private static final int MAX_CHARACTERS_PER_BYTE = 1_000;

  private static final SheetCell UNCALCULATED =
      new SheetCell(
          Kind.ERROR,
          "a formula that was never calculated; open the workbook in a spreadsheet program, and"
              + " save it");

  /**
   * A row that has a value.
   *
   * @param number from 1
   * @param cells from column A to the last value
   * @param isContinued whether a cell is merged with the one above it, whose value it has
   * @param hasTotal whether a formula combines other rows
   */
  public record Row(int number, List<SheetCell> cells, boolean isContinued, boolean hasTotal) {}

  /** Receives rows. */
  public interface RowConsumer {
    /** Returns whether to continue. */
    boolean accept(Row row) throws IOException;
  }

  /**
   * What is known only at the end of a sheet.
   *
   * @param width the most cells of a row
   */
  public record Extent(int width, int hiddenRows) {}

  private record Merged(SheetCell value, int lastRow) {}

  private final Workbook book;
  private final String name;
  private final String part;
  private final boolean isHidden;

  /** The ranges that span rows, sorted. Each has 21 bits for its first row, last row and column. */
  private long[] ranges = {};

  Sheet(Workbook book, String name, String part, boolean isHidden) {
    this.book = book;
    this.name = name;
    this.part = part;
    this.isHidden = isHidden;
  }

  public String name() {
    return name;
  }

  public boolean isHidden() {
    return isHidden;
  }

  String part() {
    return part;
  }

  /** Checks the whole sheet, and finds its merged cells, which are listed after the rows. */
  public Extent scan() throws IOException {
    LongStream.Builder found = LongStream.builder();
    int merged = 0;
    try (XmlPart xml = book.part(part)) {
      Pass pass = new Pass(xml);
      while (xml.next()) {
        if (pass.isAtRow()) {
          pass.row();
        } else if (xml.name().equals("mergeCell")) {
          String[] ends = xml.attribute("ref").split(":", -1);
          long first = rowOf(ends[0], xml);
          long last = rowOf(ends[ends.length - 1], xml);
          if (last > first) {
            found.add(first << 42 | last << 21 | columnOf(ends[0], xml));
            if (++merged > MAX_MERGED) {
              throw xml.beyondLimit("more than " + MAX_MERGED + " ranges of merged rows");
            }
          }
        }
      }
      ranges = found.build().toArray();
      Arrays.sort(ranges);
      return new Extent(pass.width, pass.hiddenRows);
    }
  }

  /** Passes on the rows. After {@link #scan}, a merged cell has its value in each of its rows. */
  public void read(RowConsumer consumer) throws IOException {
    Map<Integer, Merged> open = new HashMap<>();
    int next = 0;
    try (XmlPart xml = book.part(part)) {
      Pass pass = new Pass(xml);
      while (xml.next()) {
        List<SheetCell> cells = pass.isAtRow() ? pass.row() : List.of();
        if (cells.isEmpty()) {
          continue;
        }
        open.values().removeIf(merged -> merged.lastRow() < pass.number);
        boolean isContinued = !open.isEmpty();
        open.forEach((column, merged) -> put(cells, column, merged.value()));
        for (; next < ranges.length && ranges[next] >> 42 <= pass.number; next++) {
          int column = (int) (ranges[next] & 0x1FFFFF);
          if (ranges[next] >> 42 == pass.number && column < cells.size()) {
            open.put(column, new Merged(cells.get(column), (int) (ranges[next] >> 21 & 0x1FFFFF)));
          }
        }
        if (!consumer.accept(new Row(pass.number, cells, isContinued, pass.hasTotal))) {
          return;
        }
      }
    }
  }

  private static void put(List<SheetCell> cells, int column, SheetCell cell) {
    while (cells.size() <= column) {
      cells.add(SheetCell.EMPTY);
    }
    cells.set(column, cell);
  }

  /** Returns the column of an address such as {@code AB12}, from 0. */
  private static int columnOf(String address, XmlPart xml) throws FormatException {
    int column = 0;
    for (int i = 0; i < address.length() && address.charAt(i) >= 'A' && i < 4; i++) {
      column = 26 * column + Character.toUpperCase(address.charAt(i)) - 'A' + 1;
    }
    if (column == 0) {
      throw xml.damaged("the address of a cell is invalid");
    }
    return checkedColumn(column - 1, xml);
  }

  private static int checkedColumn(int column, XmlPart xml) throws FormatException {
    if (column >= MAX_COLUMNS) {
      throw xml.beyondLimit("more than " + MAX_COLUMNS + " columns");
    }
    return column;
  }

  private static int rowOf(String address, XmlPart xml) throws FormatException {
    int row = xml.integer(address.replaceFirst("^[A-Za-z]+", ""));
    return checkedRow(row, xml);
  }

  private static int checkedRow(int row, XmlPart xml) throws FormatException {
    if (row < 0 || row > MAX_ROWS) {
      throw xml.beyondLimit("more than " + MAX_ROWS + " rows");
    }
    return row;
  }

  /** One reading of the sheet. */
  private final class Pass {
    private final XmlPart xml;
    private long remainingCharacters;
    private int number;
    private int rows;
    private int width;
    private int hiddenRows;
    private boolean hasTotal;

    Pass(XmlPart xml) throws IOException {
      this.xml = xml;
      this.remainingCharacters = XmlPart.ANY_RATIO_BYTES + MAX_CHARACTERS_PER_BYTE * book.bytes();
    }

    /** The anchors of drawings have elements of the same name, further down. */
    boolean isAtRow() {
      return xml.depth() == 3 && xml.name().equals("row");
    }

    List<SheetCell> row() throws IOException {
      int given = xml.attribute("r").isEmpty() ? number + 1 : xml.integer(xml.attribute("r"));
      if (checkedRow(given, xml) <= number) {
        throw xml.damaged("row " + given + " follows row " + number);
      }
      number = given;
      hasTotal = false;
      boolean isHiddenRow = xml.flag("hidden");
      List<SheetCell> cells = new ArrayList<>();
      int column = -1;
      int characters = 0;
      for (int depth = xml.depth(); xml.nextWithin(depth); ) {
        if (xml.name().equals("c")) {
          String address = xml.attribute("r");
          column = address.isEmpty() ? checkedColumn(column + 1, xml) : columnOf(address, xml);
          SheetCell cell = cell(column);
          characters += cell.text().length();
          if (characters > MAX_ROW_CHARACTERS) {
            throw xml.beyondLimit(
                "more than " + MAX_ROW_CHARACTERS + " characters in row " + number);
          }
          if (!cell.text().isEmpty()) {
            put(cells, column, cell);
          }
        }
      }
      if (!cells.isEmpty()) {
        count(cells.size(), characters, isHiddenRow);
      }
      return cells;
    }

    private void count(int cells, int characters, boolean isHiddenRow) throws FormatException {
      width = Math.max(width, cells);
      hiddenRows += isHiddenRow ? 1 : 0;
      remainingCharacters -= characters;
      if ((long) ++rows * width > MAX_AREA) {
        throw xml.beyondLimit("a table of more than " + MAX_AREA + " cells");
      }
      if (remainingCharacters < 0) {
        throw xml.beyondLimit("text of over " + MAX_CHARACTERS_PER_BYTE + " times its size");
      }
    }

    private SheetCell cell(int column) throws IOException {
      String type = xml.attribute("t");
      int style = xml.attribute("s").isEmpty() ? 0 : xml.integer(xml.attribute("s"));
      boolean isFormula = false;
      String value = "";
      for (int depth = xml.depth(); xml.nextWithin(depth); ) {
        switch (xml.name()) {
          case "v" -> value = XmlPart.unescaped(xml.text());
          case "is" -> value = xml.richText();
          case "f" -> {
            isFormula = true;
            hasTotal |= Formulas.isTotal(xml.text(), number, column);
          }
          default -> {}
        }
      }
      if (type.equals("str") || type.equals("inlineStr")) {
        return new SheetCell(Kind.TEXT, value);
      }
      value = value.strip();
      // Libraries that write formulas store no result, or 0 as a placeholder.
      if (isFormula && (value.isEmpty() || (value.equals("0") && isPlaceholder(type)))) {
        return UNCALCULATED;
      }
      return value.isEmpty() ? SheetCell.EMPTY : typed(type, value, style);
    }

    private boolean isPlaceholder(String type) {
      return book.isUncalculated() && (type.isEmpty() || type.equals("n"));
    }

    private SheetCell typed(String type, String value, int style) throws IOException {
      return switch (type) {
        case "s" -> {
          String text = book.strings().get(xml.integer(value));
          if (text == null) {
            throw xml.damaged("row " + number + " refers to a missing string");
          }
          yield new SheetCell(Kind.TEXT, text);
        }
        case "b" -> new SheetCell(Kind.BOOLEAN, "" + (value.equals("1") || value.equals("true")));
        case "e" -> new SheetCell(Kind.ERROR, value);
        case "d" -> new SheetCell(value.indexOf('-') == 4 ? Kind.DATE : Kind.TEXT, value);
        default -> book.number(value, style);
      };
    }
  }
}
