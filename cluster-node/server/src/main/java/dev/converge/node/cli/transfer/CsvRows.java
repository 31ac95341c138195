package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.CsvColumns.Column;
import dev.converge.node.cli.transfer.format.DateEvidence;
import dev.converge.node.cli.transfer.format.SheetCell.Kind;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of a CSV file or a sheet. An empty cell omits its field. */
final class CsvRows implements RowSource {
  /** What spreadsheets and data frames make of an id that they took for a number. */
  private static final Pattern REFORMATTED_ID = Pattern.compile("\\d+[.,]0|\\d([.,]\\d+)?E\\+\\d+");

  /** Marks an error cell in a rejects file, where it would otherwise pass for text. */
  private static final String ERROR_MARK = "#ERROR: ";

  private final Table table;
  private final CsvHeader header;
  private final List<Heading> headings;
  private final CsvColumns columns;
  private final @Nullable Integer skipRows;
  private final @Nullable Integer footerRows;
  private final boolean isHeaderGuessed;
  private final CellValues values;
  private final Consumer<String> notices;
  private boolean hasNotedSubtotal;

  /** The positions of the columns that a rejects file replaces. */
  private final List<Integer> replaced;

  private CsvRows(
      Table table,
      CsvColumns columns,
      TargetType type,
      ImportOptions options,
      Consumer<String> notices) {
    this.table = table;
    this.header = table.header();
    this.columns = columns;
    this.skipRows = options.skipRows;
    this.footerRows = options.footerRows;
    this.isHeaderGuessed = options.generatesIds && options.headerLine == null;
    this.notices = notices;
    this.values = new CellValues(options, type.isCustom(), notices);
    this.headings = header.headings();
    this.replaced =
        headings.stream()
            .filter(heading -> CsvColumns.isOfRejectsFile(heading, header))
            .map(Heading::position)
            .toList();
  }

  /** Returns the rows of a table, which they then own. */
  static CsvRows of(Table table, ImportOptions options, TargetType type, Consumer<String> notices)
      throws IOException {
    try {
      CsvHeader header = table.header();
      String unit = table instanceof SheetTable ? "row" : "line";
      if (options.generatesIds && options.headerLine == null && header.line() == 1) {
        // Without an id column, nothing tells a header from a title that is as wide.
        notices.accept(
            "Using %s 1 as the header: %s. If it is a title, pass --header-line."
                .formatted(unit, quoted(String.join(", ", header.cells()))));
      }
      if (header.line() > 1 && options.headerLine == null) {
        notices.accept(
            "Using %s %s as the header, and ignoring earlier %ss."
                .formatted(unit, header.line(), unit));
      }
      CsvRows rows =
          new CsvRows(table, CsvColumns.of(header, options, type, notices), type, options, notices);
      rows.detectNotation(options);
      return rows;
    } catch (IOException | RuntimeException e) {
      table.close();
      throw e;
    }
  }

  private List<Column> usedColumns() {
    return Stream.concat(Stream.ofNullable(columns.id()), columns.fields().stream()).toList();
  }

  /** Finds the decimal mark and the order of dates, unless options give them. */
  private void detectNotation(ImportOptions options) throws IOException {
    List<Column> evident =
        usedColumns().stream()
            .filter(column ->
                (column.type() == CellType.NUMBER && options.decimal == null)
                    || (column.type() == CellType.DATE && options.dateOrder == null))
            .toList();
    DecimalEvidence numbers = new DecimalEvidence();
    DateEvidence dates = new DateEvidence();
    if (!evident.isEmpty()) {
      read(origin -> {
        if (!hasExpectedWidth(origin.cells())) {
          return;
        }
        for (Column column : evident) {
          if (column.type() == CellType.DATE) {
            dates.add(origin.place(), column.value(origin.cells()));
          } else if (origin.kind(column.heading().position()) == Kind.TEXT) {
            numbers.add(origin, column.value(origin.cells()));
          }
        }
      });
    }
    values.useNotation(
        options.decimal == null ? numbers.mark() : options.decimal,
        options.dateOrder == null ? dates.order() : options.dateOrder);
  }

  @Override
  public void read(OriginConsumer consumer) throws IOException {
    // Without --footer-rows, one row is held back to see whether it is a row of totals.
    int held = footerRows == null ? 1 : footerRows;
    Deque<Origin> last = new ArrayDeque<>();
    TotalsCheck totals = new TotalsCheck(footerRows, notices);
    // A rejects file starts with an arbitrary row.
    UnitsCheck units =
        new UnitsCheck(
            skipRows == null && replaced.isEmpty() ? usedColumns() : List.of(),
            isHeaderGuessed,
            notices);
    AtomicLong toSkip = new AtomicLong(skipRows == null ? 0 : skipRows);
    table.read(row -> {
      if (isData(row.cells()) && toSkip.getAndDecrement() <= 0) {
        units.add(row);

        last.addLast(row);
        if (last.size() > held) {
          totals.add(last.getFirst());
          noteSubtotal(last.getFirst());
          consumer.accept(last.removeFirst());
        }
      }
    });
    units.finish();
    if (footerRows == null && !last.isEmpty()) {
      totals.requireData(last.getLast());
      consumer.accept(last.getLast());
    }
  }

  /** Excludes the header, which concatenated files repeat, and empty rows. */
  private boolean isData(List<String> cells) {
    return !cells.equals(header.cells())
        && !cells.stream().allMatch(String::isEmpty)
        && !(cells.size() == 1 && Cells.isCodeFence(cells.get(0)));
  }

  static String labelOf(Origin row) {
    return row.cells().stream().filter(cell -> !cell.isEmpty()).findFirst().orElse("");
  }

  /** Only a notice, because such a label can also be a name. */
  private void noteSubtotal(Origin row) {
    if (!hasNotedSubtotal && Cells.SUBTOTAL.matcher(labelOf(row)).matches()) {
      hasNotedSubtotal = true;
      notices.accept(
          (row.capitalizedPlace() + " starts with " + quoted(labelOf(row)))
              + " and may contain subtotals. Such rows are imported; remove them from the file if"
              + " they are not data.");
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
    Column idColumn = columns.id();
    String id = idColumn == null ? origin.id() : id(idColumn, origin);
    ObjectNode fields = Json.object();
    for (Column column : columns.fields()) {
      if (!cells.get(column.heading().position()).isEmpty()) {
        if (!replaced.isEmpty() && column.value(cells).startsWith(ERROR_MARK)) {
          throw new InvalidRowException(
              "column "
                  + quoted(column.heading().name())
                  + ": the cell still has an error; replace or clear it");
        }
        List<String> path = column.path();
        ObjectNode parent = fields;
        for (String name : path.subList(0, path.size() - 1)) {
          parent = parent.withObjectProperty(name);
        }
        parent.set(path.getLast(), values.of(column, origin));
      }
    }
    return new Row(id, fields, false);
  }

  private void requireUnambiguous(Origin origin) {
    List<String> cells = origin.cells();
    for (int position : columns.unnamed()) {
      if (position < cells.size() && !cells.get(position).isEmpty()) {
        String column = "#" + (position + 1);
        throw new TransferException(
            (origin.capitalizedPlace() + " has the value " + quoted(cells.get(position)))
                + (" in a column without a name. Pass --ignore '" + column + "' or --rename '")
                + (column + "=FIELD'."));
      }
    }
  }

  private String id(Column column, Origin origin) throws InvalidRowException {
    int position = column.heading().position();
    if (origin.cells().get(position).isEmpty()) {
      throw new InvalidRowException("the id is empty");
    }
    String id = column.value(origin.cells());
    String name = quoted(column.heading().name());
    if (!column.isDeclared() && origin.kind(position) == Kind.LONG_NUMBER) {
      throw new TransferException(
          ("The id " + quoted(id) + " on " + origin.place() + " is stored as a number, of which")
              + " spreadsheets keep only 15 digits. Export the column as text, or pass --text "
              + (name + " to use the id as it is."));
    }
    if (!column.isDeclared() && REFORMATTED_ID.matcher(id).matches()) {
      throw new TransferException(
          ("The id " + quoted(id) + " on " + origin.place() + " looks like a number that")
              + (" another program reformatted. Pass --text " + name + " to keep it as it is, or")
              + (" --number " + name + " to use the integer."));
    }
    return Cells.id(values.of(column, origin));
  }

  @Override
  public byte[] content(Origin origin) {
    ObjectNode content = Json.object();
    for (Heading heading : headings.subList(0, Math.min(headings.size(), origin.cells().size()))) {
      String cell = origin.cells().get(heading.position());
      if (!cell.isEmpty() && !replaced.contains(heading.position())) {
        content.withArrayProperty(heading.name()).add(Cells.text(cell));
      }
    }
    return ExactJson.sorted(content);
  }

  @Override
  public void close() throws IOException {
    table.close();
  }

  @Override
  public String extension() {
    return ".csv";
  }

  @Override
  public String rejectsHeader() {
    return CsvRecords.BYTE_ORDER_MARK
        + format(LINE, REASON, headings.stream().map(this::typed).toList());
  }

  /** Returns a cell of the header with the type of the sheet's cells, which CSV would lose. */
  private String typed(Heading heading) {
    String cell = header.cells().get(heading.position());
    CellType type = values.commonType(heading);
    return type == CellType.TEXT || cell.isEmpty() ? cell : cell + ":" + type.suffix();
  }

  @Override
  public String rejection(Origin origin, String reason) {
    List<String> cells =
        IntStream.range(0, origin.cells().size())
            .mapToObj(i -> (origin.kind(i) == Kind.ERROR ? ERROR_MARK : "") + origin.cells().get(i))
            .toList();
    return format(Long.toString(origin.line()), reason, cells);
  }

  private String format(String line, String reason, List<String> cells) {
    List<String> all = new ArrayList<>(List.of(line, reason));
    IntStream.range(0, cells.size())
        .filter(position -> !replaced.contains(position))
        .forEach(position -> all.add(cells.get(position)));
    return CsvRecords.format(all, header.delimiter());
  }
}
