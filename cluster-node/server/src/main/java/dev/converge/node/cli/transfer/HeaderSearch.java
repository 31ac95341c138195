package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import java.util.List;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Tells a header from the titles above it. Pure. */
final class HeaderSearch {
  /** The number of rows that are considered. */
  static final int SAMPLE = 100;

  /** A number sign before a delimiter or a word can be a column's name. */
  private static final Pattern COMMENT = Pattern.compile("(?i)\"?sep=|#+ |//|```");

  /** A number or a date, except for what often names a column: a year, a month or a quarter. */
  private static final Pattern VALUE =
      Pattern.compile("(?!(?:19|20)\\d\\d(?:[-/]\\d\\d)?$)[-+]?\\d[-\\d.,/:T ]*");

  private HeaderSearch() {}

  /** Returns the index of the header among the first rows of a sheet. */
  static int inSheet(List<Origin> rows, ImportOptions options, String sheet) {
    Integer given = options.headerLine;
    if (rows.isEmpty() || (given != null && rows.get(0).line() != given)) {
      throw new TransferException(
          (given == null ? "The " : "Row " + given + " of ") + sheet + " is empty.");
    }
    if (options.generatesIds) {
      return given == null ? requireNames(rows, byShape(rows), sheet) : 0;
    }
    for (int i = 0; i < (given == null ? rows.size() : 1); i++) {
      if (hasId(rows.get(i), options)) {
        requireTitles(rows.subList(0, i), rows.get(i), sheet, options.id);
        return i;
      }
    }
    throw new TransferException(
        ("The " + sheet + " has no header with the column '" + options.id + "'; it starts with ")
            + quoted(text(rows.get(0)))
            + ". Name the id column with --id, or pass --generate-ids or --header-line.");
  }

  static boolean hasId(Origin row, ImportOptions options) {
    return IntStream.range(0, row.cells().size())
        .anyMatch(i -> Heading.parse(i, row.cells().get(i)).mayBeId(options.id));
  }

  /**
   * Returns whether a row that is merged with the header belongs to it. A note beside the table may
   * be merged across rows of data too.
   */
  static boolean continues(Origin header, Origin next, ImportOptions options) {
    return options.generatesIds
        ? firstValue(header).equals(firstValue(next))
            && next.cells().stream().noneMatch(VALUE.asMatchPredicate())
        : hasId(next, options);
  }

  private static String firstValue(Origin row) {
    return row.cells().stream().filter(cell -> !cell.isEmpty()).findFirst().orElse("");
  }

  /** Stops if a skipped row may be the real header, above a row that happens to contain "ID". */
  static void requireTitles(List<Origin> skipped, Origin header, String file, String id) {
    for (Origin row : skipped) {
      if (!isComment(row)
          && width(row) >= width(header)
          && filled(row) >= Math.min(2, width(header))) {
        throw new TransferException(
            (row.capitalizedPlace() + " of " + file + ", " + quoted(text(row)) + ", looks like a")
                + (" header, but has no column '" + id + "'. Name its id column with --id, or pass")
                + (" --generate-ids, or --header-line "
                    + header.line()
                    + " if that is the header."));
      }
    }
  }

  /**
   * Returns the index of the first row that is as wide and as full as a typical one, which finds
   * the header of a table without an id column.
   */
  static int byShape(List<Origin> rows) {
    int width = typical(rows, HeaderSearch::width);
    int filled = typical(rows, HeaderSearch::filled);
    return IntStream.range(0, rows.size())
        .filter(i -> !isComment(rows.get(i)))
        .filter(i -> width(rows.get(i)) >= width && filled(rows.get(i)) >= filled)
        .findFirst()
        .orElse(0);
  }

  /**
   * Returns the index, unless that row has values or follows a possible header: taking it for the
   * header would lose rows.
   */
  static int requireNames(List<Origin> rows, int index, String file) {
    Origin row = rows.get(index);
    for (String cell : row.cells()) {
      if (VALUE.matcher(cell).matches()) {
        throw new TransferException(
            (row.capitalizedPlace() + " of " + file + " should be the header, but has the value ")
                + (quoted(cell) + ". Add a header, or name its line with --header-line."));
      }
    }
    // An empty line ends the titles.
    int first = index;
    while (first > 0 && rows.get(first - 1).line() + 1 == rows.get(first).line()) {
      first--;
    }
    for (Origin above : rows.subList(first, index)) {
      // The upper row of a merged header repeats the first name.
      boolean isTitle =
          isComment(above)
              || filled(above) < 2
              || (row.isOfSheet() && firstValue(above).equals(firstValue(row)));
      if (!isTitle && (above.line() + 1 == row.line() || 2 * filled(above) > width(row))) {
        throw new TransferException(
            "The header of %s may be on %s, %s, or on %s, %s. Pass --header-line."
                .formatted(
                    file, above.place(), quoted(text(above)), row.place(), quoted(text(row))));
      }
    }
    return index;
  }

  /** Returns the median of the later half, because a short table may have many title rows. */
  private static int typical(List<Origin> rows, ToIntFunction<Origin> measure) {
    int[] sorted = rows.stream().skip(rows.size() / 2).mapToInt(measure).sorted().toArray();
    return sorted[sorted.length / 2];
  }

  static boolean isComment(Origin row) {
    return !row.cells().isEmpty() && COMMENT.matcher(row.cells().get(0)).lookingAt();
  }

  private static String text(Origin row) {
    return String.join(",", row.cells().subList(0, width(row)));
  }

  /** Counts cells up to the last one that is not empty, because spreadsheets pad short rows. */
  private static int width(Origin row) {
    int width = row.cells().size();
    while (width > 0 && row.cells().get(width - 1).isEmpty()) {
      width--;
    }
    return width;
  }

  static int filled(Origin row) {
    return (int) row.cells().stream().filter(cell -> !cell.isEmpty()).count();
  }
}
