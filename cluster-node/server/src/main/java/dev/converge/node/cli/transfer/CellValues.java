package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.transfer.CsvColumns.Column;
import dev.converge.node.cli.transfer.format.DateOrder;
import dev.converge.node.cli.transfer.format.DecimalMark;
import dev.converge.node.cli.transfer.format.SheetCell.Kind;
import dev.converge.node.json.Json;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.Temporal;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the cells of one table to JSON, by the types of their columns or else their own. */
final class CellValues {
  private final @Nullable ZoneId zone;
  private final boolean keepsScale;
  private final Consumer<String> notices;

  /** By position, how many cells of each kind the columns without a type have had. */
  private final Map<Integer, Map<Kind, Long>> kinds = new HashMap<>();

  private DecimalMark mark = DecimalMark.POINT;
  private DateOrder order = DateOrder.DMY;

  CellValues(ImportOptions options, boolean keepsScale, Consumer<String> notices) {
    this.keepsScale = keepsScale;
    this.zone = options.timeZone;
    this.notices = notices;
  }

  void useNotation(DecimalMark mark, DateOrder order) {
    this.mark = mark;
    this.order = order;
  }

  /** Returns the type of most cells so far, if the column has none of its own. */
  CellType commonType(Heading heading) {
    Kind kind =
        kinds.getOrDefault(heading.position(), Map.of()).entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .orElse(Kind.TEXT);
    return ownType(kind);
  }

  private static CellType ownType(Kind kind) {
    return switch (kind) {
      case NUMBER, LONG_NUMBER -> CellType.NUMBER;
      case BOOLEAN -> CellType.BOOLEAN;
      case TEXT, DATE, ERROR -> CellType.TEXT;
    };
  }

  JsonNode of(Column column, Origin origin) throws InvalidRowException {
    String cell = column.value(origin.cells());
    Kind kind = origin.kind(column.heading().position());
    try {
      if (kind == Kind.ERROR) {
        throw new InvalidRowException("the cell has " + cell);
      }
      if (column.isUntyped()
          && kind == Kind.TEXT
          && origin.isOfSheet()
          && !kinds.containsKey(column.heading().position())) {
        announceText(column, cell);
      }
      CellType type = typeOf(column, kind);
      return type == CellType.DATE
          ? Json.text(date(cell))
          : type.parse(cell, kind == Kind.TEXT ? mark : DecimalMark.POINT, keepsScale);
    } catch (InvalidRowException e) {
      throw new InvalidRowException(
          "column " + quoted(column.heading().name()) + ": " + e.reason());
    }
  }

  private CellType typeOf(Column column, Kind kind) {
    if (kind == Kind.LONG_NUMBER) {
      notices.accept(
          ("The column "
                  + quoted(column.heading().name())
                  + " has numbers of more than 15 digits. Check them, because")
              + " spreadsheets replace further digits with zeros unless the cell is text.");
    }
    if (column.isUntyped()) {
      Map<Kind, Long> counts =
          kinds.computeIfAbsent(column.heading().position(), _ -> new EnumMap<>(Kind.class));
      if (counts.merge(kind, 1L, Long::sum) == 1) {
        announceKinds(column, counts.keySet());
      }
    }
    boolean isTime =
        column.type() == CellType.TIMESTAMP || (kind == Kind.DATE && column.isUntyped());
    if (isTime && zone != null) {
      return CellType.DATE;
    }
    return column.isUntyped() ? ownType(kind) : column.type();
  }

  /** A sheet's other columns keep their types, so users expect that of this one too. */
  private void announceText(Column column, String first) {
    boolean isDate = Stream.of(DateOrder.values()).anyMatch(one -> one.parse(first) != null);
    boolean isNumber =
        !first.matches("0\\d+")
            && Stream.of(DecimalMark.values()).anyMatch(one -> one.parse(first) != null);
    if (isDate || isNumber) {
      String name = quoted(column.heading().name());
      notices.accept(
          ("The column "
                  + name
                  + " is stored as text, such as "
                  + quoted(first)
                  + ". To convert it, pass ")
              + ((isNumber && !isDate) ? "--number " : "--date ")
              + name
              + ".");
    }
  }

  private void announceKinds(Column column, Set<Kind> found) {
    String name = quoted(column.heading().name());
    if (found.contains(Kind.TEXT)) {
      if (found.contains(Kind.NUMBER)) {
        notices.accept(
            ("The column " + name + " has both numbers and text. For one type, pass --number ")
                + (name + " or --text " + name + "."));
      }
      if (found.contains(Kind.DATE)) {
        notices.accept(
            "The column "
                + name
                + " has both dates and text. To convert the text, pass --date "
                + name
                + ".");
      }
    }
  }

  private String date(String cell) throws InvalidRowException {
    Temporal date = order.parse(cell);
    if (date == null) {
      throw new InvalidRowException(
          quoted(cell)
              + " is not a date such as 2027-01-31"
              + (cell.matches("\\d{5}([.,]\\d+)?")
                  ? "; if it is a spreadsheet's day number, format the column as a date"
                  : ""));
    }
    if (DateOrder.hasShortYear(cell)) {
      notices.accept("Years with two digits are read as 1950 to 2049.");
    }
    if (date instanceof LocalDateTime local) {
      if (zone == null) {
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local);
      }
      if (zone.getRules().getValidOffsets(local).size() != 1) {
        throw new InvalidRowException(
            quoted(cell)
                + " is skipped or repeated by a clock change in "
                + zone
                + "; add its offset");
      }
      date = local.atZone(zone);
    }
    return date instanceof LocalDate
        ? date.toString()
        : DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(date);
  }
}
