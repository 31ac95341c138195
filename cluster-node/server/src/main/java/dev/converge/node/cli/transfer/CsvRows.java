package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.CsvColumns.Column;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of a CSV file. An empty cell omits its field. */
final class CsvRows implements RowSource {
  /** What spreadsheets and data frames make of an id that they took for a number. */
  private static final Pattern REFORMATTED_ID = Pattern.compile("\\d+[.,]0|\\d([.,]\\d+)?E\\+\\d+");

  private final InputFile file;
  private final CsvHeader header;
  private final CsvColumns columns;
  private final @Nullable Integer footerRows;

  /** The positions of the columns that a rejects file replaces. */
  private final List<Integer> replaced;

  private DecimalMark mark = DecimalMark.POINT;

  private CsvRows(
      InputFile file, CsvHeader header, CsvColumns columns, @Nullable Integer footerRows) {
    this.file = file;
    this.header = header;
    this.columns = columns;
    this.footerRows = footerRows;
    this.replaced =
        header.headings().stream()
            .filter(heading -> CsvColumns.isOfRejectsFile(heading, header))
            .map(Heading::position)
            .toList();
  }

  static CsvRows of(
      InputFile file, ImportOptions options, TargetType type, Consumer<String> notices)
      throws IOException {
    CsvHeader header = CsvHeader.find(file, options);
    if (header.line() > 1 && options.headerLine == null) {
      notices.accept("Using line " + header.line() + " as the header, and ignoring earlier lines.");
    }
    CsvColumns columns = CsvColumns.of(header, options, type, notices);
    CsvRows rows = new CsvRows(file, header, columns, options.footerRows);
    DecimalMark given = options.decimal;
    rows.mark = given == null ? rows.detectMark() : given;
    return rows;
  }

  private DecimalMark detectMark() throws IOException {
    List<Column> numbers =
        Stream.concat(Stream.of(columns.id()), columns.fields().stream())
            .filter(column -> column.type() == CellType.NUMBER)
            .toList();
    DecimalEvidence evidence = new DecimalEvidence();
    if (!numbers.isEmpty()) {
      read(
          origin -> {
            if (hasExpectedWidth(origin.cells())) {
              numbers.forEach(column -> evidence.add(origin.line(), column.value(origin.cells())));
            }
          });
    }
    return evidence.mark();
  }

  @Override
  public void read(OriginConsumer consumer) throws IOException {
    // Without --footer-rows, one row is held back to see whether it is a row of totals.
    int held = footerRows == null ? 1 : footerRows;
    Deque<Origin> last = new ArrayDeque<>();
    long count = 0;
    try (CsvRecords records =
        new CsvRecords(CsvHeader.openAt(file, header.line()), header.delimiter(), header.line())) {
      for (Origin row = records.next(); row != null; row = records.next()) {
        if (isData(row.cells())) {
          count++;
          last.addLast(row);
          if (last.size() > held) {
            consumer.accept(last.removeFirst());
          }
        }
      }
    }
    if (footerRows == null && count > 0) {
      if (count > 1) {
        requireNoTotals(last.getLast());
      }
      consumer.accept(last.getLast());
    }
  }

  /** Excludes the header, which concatenated files repeat, and empty rows. */
  private boolean isData(List<String> cells) {
    return !cells.equals(header.cells())
        && !cells.stream().allMatch(String::isEmpty)
        && !(cells.size() == 1 && Cells.isCodeFence(cells.get(0)));
  }

  private static void requireNoTotals(Origin row) {
    String label = row.cells().stream().filter(cell -> !cell.isEmpty()).findFirst().orElse("");
    if (Cells.TOTAL.matcher(label).matches()) {
      throw new TransferException(
          ("The last row, on line " + row.line() + ", starts with " + quoted(label))
              + " and may contain totals. Pass --footer-rows 1 to omit it, or --footer-rows 0 to"
              + " import it.");
    }
  }

  private boolean hasExpectedWidth(List<String> cells) {
    return cells.size() >= columns.width()
        && cells.stream().skip(header.cells().size()).allMatch(String::isEmpty);
  }

  @Override
  public Row parse(Origin origin) throws InvalidRowException {
    List<String> cells = origin.cells();
    if (!hasExpectedWidth(cells)) {
      throw new InvalidRowException(
          ("the row has " + cells.size() + " cells, but the header has " + header.cells().size())
              + "; keep empty cells, and quote those that contain the delimiter");
    }
    requireUnambiguous(origin);
    if (cells.get(columns.id().heading().position()).isEmpty()) {
      throw new InvalidRowException("the id is empty");
    }
    ObjectNode fields = Json.object();
    for (Column column : columns.fields()) {
      if (!cells.get(column.heading().position()).isEmpty()) {
        List<String> path = column.path();
        ObjectNode parent = fields;
        for (String name : path.subList(0, path.size() - 1)) {
          parent = parent.withObjectProperty(name);
        }
        parent.set(path.get(path.size() - 1), value(column, cells));
      }
    }
    return new Row(Cells.id(value(columns.id(), cells)), fields, false);
  }

  private void requireUnambiguous(Origin origin) {
    List<String> cells = origin.cells();
    for (int position : columns.unnamed()) {
      if (position < cells.size() && !cells.get(position).isEmpty()) {
        String column = "#" + (position + 1);
        throw new TransferException(
            ("Line " + origin.line() + " has the value " + quoted(cells.get(position)))
                + (" in a column without a name. Pass --ignore '" + column + "' or --rename '")
                + (column + "=FIELD'."));
      }
    }
    String id = columns.id().value(cells);
    if (!columns.id().isDeclared() && REFORMATTED_ID.matcher(id).matches()) {
      String column = quoted(columns.id().heading().name());
      throw new TransferException(
          ("The id " + quoted(id) + " on line " + origin.line() + " looks like a number that")
              + (" another program reformatted. Pass --text " + column + " to keep it as it is, or")
              + (" --number " + column + " to use the integer."));
    }
  }

  private JsonNode value(Column column, List<String> cells) throws InvalidRowException {
    try {
      return column.type().parse(column.value(cells), mark);
    } catch (InvalidRowException e) {
      throw new InvalidRowException(
          "column " + quoted(column.heading().name()) + ": " + e.reason());
    }
  }

  @Override
  public String extension() {
    return ".csv";
  }

  @Override
  public String rejectsHeader() {
    return CsvRecords.BYTE_ORDER_MARK + format(LINE, REASON, header.cells());
  }

  @Override
  public String rejection(Origin origin, String reason) {
    return format(Long.toString(origin.line()), reason, origin.cells());
  }

  private String format(String line, String reason, List<String> cells) {
    List<String> all = new ArrayList<>(List.of(line, reason));
    IntStream.range(0, cells.size())
        .filter(position -> !replaced.contains(position))
        .forEach(position -> all.add(cells.get(position)));
    return CsvRecords.format(all, header.delimiter());
  }
}
