package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import dev.converge.node.cli.transfer.RowSource.OriginConsumer;
import dev.converge.node.cli.transfer.format.Sheet;
import dev.converge.node.cli.transfer.format.SheetCell;
import dev.converge.node.cli.transfer.format.SheetCell.Kind;
import dev.converge.node.cli.transfer.format.Workbook;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The table on one sheet of a workbook. */
record SheetTable(Workbook book, Sheet sheet, CsvHeader header) implements Table {
  private static final int HEAD_CHARACTERS = 1 << 18;

  static SheetTable open(Path path, ImportOptions options, Consumer<String> notices)
      throws IOException {
    Workbook book = Workbook.open(path);
    try {
      Sheet sheet = choose(book, path, options, notices);
      Sheet.Extent extent = sheet.scan();
      if (extent.hiddenRows() > 0) {
        notices.accept("Hidden or filtered rows are imported too: " + extent.hiddenRows() + ".");
      }
      List<Sheet.Row> head = head(sheet, options);
      List<Origin> rows = head.stream().map(row -> origin(row, 0)).toList();
      int index =
          HeaderSearch.inSheet(rows, options, "sheet " + quoted(sheet.name()) + " of " + path);
      // Below a cell that spans several columns, the lower row has their names.
      while (options.headerLine == null
          && index + 1 < head.size()
          && head.get(index + 1).isContinued()
          && HeaderSearch.continues(rows.get(index), rows.get(index + 1), options)) {
        index++;
      }
      Sheet.Row names = head.get(index);
      return new SheetTable(
          book, sheet, new CsvHeader(names.number(), ',', origin(names, extent.width()).cells()));
    } catch (IOException | RuntimeException e) {
      book.close();
      throw e;
    }
  }

  /** Returns the named sheet, or else the first visible one with the id column or with any rows. */
  private static Sheet choose(
      Workbook book, Path path, ImportOptions options, Consumer<String> notices)
      throws IOException {
    String wanted = options.sheet;
    List<Sheet> all = book.sheets();
    if (wanted != null) {
      for (int i = 0; i < all.size(); i++) {
        if (all.get(i).name().equalsIgnoreCase(wanted) || wanted.equals("#" + (i + 1))) {
          return all.get(i);
        }
      }
      throw new TransferException(
          path + " has no sheet " + quoted(wanted) + ". Pass --sheet with one of: " + names(all));
    }
    List<Sheet> filled = new ArrayList<>();
    Sheet withId = null;
    for (Sheet sheet : all) {
      List<Sheet.Row> head = sheet.isHidden() ? List.of() : head(sheet, options);
      if (!head.isEmpty()) {
        filled.add(sheet);
      }
      if (withId == null
          && !options.generatesIds
          && head.stream().anyMatch(row -> HeaderSearch.hasId(origin(row, 0), options))) {
        withId = sheet;
      }
    }
    if (filled.isEmpty()) {
      throw new TransferException(
          path + " has no visible sheet with rows. Pass --sheet with one of: " + names(all));
    }
    Sheet chosen = withId == null ? filled.get(0) : withId;
    filled.remove(chosen);
    if (!filled.isEmpty()) {
      notices.accept(
          ("Reading only the sheet " + quoted(chosen.name()) + ". For another, pass --sheet with")
              + (" one of: " + names(filled)));
    }
    return chosen;
  }

  private static String names(List<Sheet> sheets) {
    return sheets.stream().map(sheet -> quoted(sheet.name())).collect(Collectors.joining(", "));
  }

  /** Returns the rows among which the header is. */
  private static List<Sheet.Row> head(Sheet sheet, ImportOptions options) throws IOException {
    int first = options.headerLine == null ? 1 : options.headerLine;
    List<Sheet.Row> head = new ArrayList<>();
    long[] characters = {0};
    sheet.read(row -> {
      if (row.number() >= first) {
        head.add(row);
        row.cells().forEach(cell -> characters[0] += 1 + cell.text().length());
      }
      return head.size() < HeaderSearch.SAMPLE && characters[0] < HEAD_CHARACTERS;
    });
    return head;
  }

  private static Origin origin(Sheet.Row row, int width) {
    int size = Math.max(width, row.cells().size());
    List<String> cells = new ArrayList<>(Collections.nCopies(size, ""));
    List<Kind> kinds = new ArrayList<>(row.cells().size());
    for (SheetCell cell : row.cells()) {
      cells.set(kinds.size(), Cells.strip(cell.text()));
      kinds.add(cell.kind());
    }
    return new Origin("row", row.number(), cells, kinds, "").withTotal(row.hasTotal());
  }

  @Override
  public void read(OriginConsumer consumer) throws IOException {
    sheet.read(row -> {
      if (row.number() >= header.line()) {
        consumer.accept(origin(row, header.cells().size()));
      }
      return true;
    });
  }

  @Override
  public void close() throws IOException {
    book.close();
  }
}
