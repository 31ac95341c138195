package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of a table's columns, from its header, the options and the type's schemas.
 *
 * @param id null if ids are generated
 * @param unnamed the positions of columns that must be empty
 * @param width the number of cells that a complete row has at least
 */
record CsvColumns(@Nullable Column id, List<Column> fields, List<Integer> unnamed, int width) {
  /** Names with dots, but not abbreviations such as "No." or "Rev. date", or "v1.2". */
  private static final Pattern PATH =
      Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_-]*(?:\\.[\\p{L}_][\\p{L}\\p{N}_-]*){1,31}");

  /**
   * A column that is imported.
   *
   * @param path the names that lead to its field; more than one if the field is nested
   * @param isDeclared whether the header or an option gives its type
   * @param isUntyped whether no schema does either, so that a cell of a workbook keeps its own
   */
  record Column(
      Heading heading, List<String> path, CellType type, boolean isDeclared, boolean isUntyped) {
    /** Returns the cell in a row, without a spreadsheet's escape. */
    String value(List<String> cells) {
      String cell = cells.get(heading.position());
      return heading.type() != null && cell.startsWith("'") ? cell.substring(1) : cell;
    }
  }

  static CsvColumns of(
      CsvHeader header, ImportOptions options, TargetType type, Consumer<String> notices) {
    List<Heading> headings = header.headings();
    requireKnown(headings, options);
    Heading id = options.generatesIds ? null : idColumn(headings, options.id);
    List<Heading> used = new ArrayList<>();
    List<Integer> unnamed = new ArrayList<>();
    for (Heading heading : headings) {
      boolean isOnlyId = heading.equals(id) && !options.keepId;
      if (isOnlyId || isAmong(heading, options.ignored) || isOfRejectsFile(heading, header)) {
        continue;
      }
      if (heading.isUnnamed() && renamed(heading, options) == null) {
        unnamed.add(heading.position());
      } else {
        used.add(heading);
      }
    }
    List<Column> fields = fields(used, options, type, notices);
    int last = fields.stream().mapToInt(column -> column.heading().position()).max().orElse(0);
    if (id == null) {
      return new CsvColumns(null, fields, unnamed, last + 1);
    }
    CellType idType = declared(id, options);
    Column idColumn =
        new Column(
            id, List.of("id"), idType == null ? CellType.TEXT : idType, idType != null, false);
    return new CsvColumns(idColumn, fields, unnamed, Math.max(last, id.position()) + 1);
  }

  /** Returns whether a column holds the line or the reason of an earlier rejection. */
  static boolean isOfRejectsFile(Heading heading, CsvHeader header) {
    return !heading.isQuoted()
        && List.of(RowSource.LINE, RowSource.REASON).contains(heading.name())
        && header.cells().containsAll(List.of(RowSource.LINE, RowSource.REASON));
  }

  private static List<Column> fields(
      List<Heading> used, ImportOptions options, TargetType type, Consumer<String> notices) {
    TargetType.Shape shape =
        type.shape(
            used.stream().anyMatch(heading -> Cells.isSameName(name(heading, options), "command")));
    List<Column> columns = new ArrayList<>();
    Set<String> names = new HashSet<>();
    List<String> unknown = new ArrayList<>();
    for (Heading heading : used) {
      String name = name(heading, options);
      String known = shape.field(name);
      if (known == null && !shape.isOpen() && renamed(heading, options) == null) {
        unknown.add(quoted(name));
        continue;
      }
      String field = known == null ? name : known;
      if (!names.add(field)) {
        throw new TransferException(
            ("The header has two columns for the field " + quoted(field) + ". Pass --ignore '#")
                + (heading.position() + 1)
                + "', or use --rename.");
      }
      CellType declared = declared(heading, options);
      JsonNode schema = shape.schemas().path(field);
      columns.add(
          new Column(
              heading,
              isNested(heading, used, options, type) ? List.of(field.split("\\.")) : List.of(field),
              declared == null ? CellType.of(schema) : declared,
              declared != null,
              declared == null && !schema.has("type")));
    }
    for (String required : shape.required()) {
      if (!names.contains(required)) {
        throw new TransferException(
            "The header has no column for the field '" + required + "'. " + shape.remedy());
      }
    }
    if (!unknown.isEmpty()) {
      notices.accept(
          ("Ignoring columns that match no field: " + String.join(", ", unknown) + ".")
              + " To use one, pass --rename COLUMN=FIELD.");
    }
    announceNesting(columns, type, notices);
    used.stream()
        .filter(one -> isPath(one, options, type) && !isNested(one, used, options, type))
        .findFirst()
        .ifPresent(one ->
            notices.accept(
                ("The column " + quoted(one.name()) + " is not nested, because its parent is a")
                    + " column too. To nest it, pass --ignore or --rename for the parent."));
    return columns;
  }

  /** A quoted or renamed column is exact. */
  private static boolean isPath(Heading heading, ImportOptions options, TargetType type) {
    return type.takesAnyField()
        && !options.isFlat
        && PATH.matcher(heading.name()).matches()
        && !heading.isQuoted()
        && renamed(heading, options) == null;
  }

  private static boolean isNested(
      Heading heading, List<Heading> used, ImportOptions options, TargetType type) {
    return isPath(heading, options, type)
        && used.stream().noneMatch(other -> heading.name().startsWith(name(other, options) + "."));
  }

  private static void announceNesting(
      List<Column> columns, TargetType type, Consumer<String> notices) {
    Optional<Column> first = columns.stream().filter(one -> one.path().size() > 1).findFirst();
    if (first.isEmpty()) {
      return;
    }
    String name = first.get().heading().name();
    String flat =
        "To keep the dots in the names, pass --flat, or for one column --rename "
            + name
            + "="
            + name
            + ".";
    if (!type.isReplacing()) {
      throw new TransferException(
          ("The column " + quoted(name) + " is a nested field, but patch would replace all of ")
              + (quoted(first.get().path().get(0)) + ". Use --command replace. " + flat));
    }
    notices.accept("Columns such as " + quoted(name) + " become nested fields. " + flat);
  }

  private static void requireKnown(List<Heading> headings, ImportOptions options) {
    List<String> named =
        Stream.of(
                options.numbers,
                options.booleans,
                options.jsonValues,
                options.texts,
                options.dates,
                options.ignored,
                List.copyOf(options.renames.keySet()))
            .flatMap(List::stream)
            .toList();
    for (String option : named) {
      if (headings.stream().noneMatch(heading -> heading.isDenotedBy(option))) {
        throw new TransferException(
            ("An option names the column " + quoted(option) + ", but the header has only: ")
                + headings.stream().map(Heading::name).collect(Collectors.joining(", ")));
      }
    }
  }

  private static Heading idColumn(List<Heading> headings, String option) {
    List<Heading> similar = headings.stream().filter(one -> one.mayBeId(option)).toList();
    List<Heading> exact = similar.stream().filter(one -> one.name().equals(option)).toList();
    List<Heading> best = exact.isEmpty() ? similar : exact;
    if (best.size() > 1) {
      throw new TransferException(
          ("The header has several columns named " + quoted(option) + ". Choose the id column by")
              + (" number, such as --id '#" + (best.get(0).position() + 1) + "'."));
    }
    return best.get(0);
  }

  private static boolean isAmong(Heading heading, List<String> options) {
    return options.stream().anyMatch(heading::isDenotedBy);
  }

  private static @Nullable String renamed(Heading heading, ImportOptions options) {
    for (Map.Entry<String, String> rename : options.renames.entrySet()) {
      if (heading.isDenotedBy(rename.getKey())) {
        return rename.getValue();
      }
    }
    return null;
  }

  private static String name(Heading heading, ImportOptions options) {
    String renamed = renamed(heading, options);
    return renamed == null ? heading.name() : renamed;
  }

  private static @Nullable CellType declared(Heading heading, ImportOptions options) {
    if (isAmong(heading, options.texts)) {
      return CellType.TEXT;
    }
    if (isAmong(heading, options.numbers)) {
      return CellType.NUMBER;
    }
    if (isAmong(heading, options.dates)) {
      return CellType.DATE;
    }
    if (isAmong(heading, options.booleans)) {
      return CellType.BOOLEAN;
    }
    return isAmong(heading, options.jsonValues) ? CellType.JSON : heading.type();
  }
}
