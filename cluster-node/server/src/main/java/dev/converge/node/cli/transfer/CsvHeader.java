package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The header of a table. In CSV, it is the first line that names the id column, which identifies
 * the delimiter too and skips titles, comments and {@code sep=} lines. A line that is as wide as
 * the header is not a title: it may be the real header, above a row that happens to contain "ID".
 *
 * @param line from 1
 */
record CsvHeader(int line, char delimiter, List<String> cells) {
  private static final int MAX_LINES = 50;
  private static final int HEAD_CHARACTERS = 1 << 18;

  static CsvHeader find(InputFile file, ImportOptions options) throws IOException {
    Integer given = options.headerLine;
    int first = given == null ? 1 : given;
    String rest = head(file, first);
    if (options.generatesIds && !rest.isBlank()) {
      return withoutId(rest, first, file, options);
    }
    String sample = rest.strip().lines().findFirst().orElse("");
    List<String> skipped = new ArrayList<>();
    int last = given == null ? MAX_LINES : first;
    for (int line = first; line <= last && !rest.isEmpty(); line++) {
      List<CsvHeader> widest = widest(rest, line, options);
      // A single column fits every delimiter.
      if (widest.size() > 1 && widest.get(0).cells().size() > 1) {
        throw new TransferException(
            ("The header on line " + line + " of " + file.path() + " can be split at ")
                + (quoted(String.valueOf(widest.get(0).delimiter())) + " or ")
                + (quoted(String.valueOf(widest.get(1).delimiter())) + ". Pass --delimiter."));
      }
      if (!widest.isEmpty()) {
        widest.get(0).requireTitles(skipped, file, options.id);
        return widest.get(0);
      }
      skipped.add(rest.lines().findFirst().orElse(""));
      rest = rest.replaceFirst("^[^\\r\\n]*(?:\\r\\n?|\\n)?", "");
    }
    throw new TransferException(
        (file.path() + " has no header with the column '" + options.id + "'; it starts with ")
            + quoted(sample)
            + ". Name the id column with --id, or pass --generate-ids, --delimiter or --header-line.");
  }

  private void requireTitles(List<String> skipped, InputFile file, String id) throws IOException {
    HeaderSearch.requireTitles(
        split(skipped, 1, delimiter), new Origin(line, cells), file.path().toString(), id);
  }

  /** Chooses the delimiter that gives most lines as many cells as the header. */
  private static CsvHeader withoutId(String text, int first, InputFile file, ImportOptions options)
      throws IOException {
    List<String> lines = text.lines().limit(HeaderSearch.SAMPLE).toList();
    List<Origin> best = List.of();
    char delimiter = ',';
    int index = 0;
    long bestScore = -1;
    for (int i = 0; i < options.delimiters().length(); i++) {
      List<Origin> rows = split(lines, first, options.delimiters().charAt(i));
      if (rows.isEmpty()) {
        continue;
      }
      int header = options.headerLine == null ? HeaderSearch.byShape(rows) : 0;
      int size = rows.get(header).cells().size();
      long fitting = rows.stream().skip(header).filter(row -> row.cells().size() == size).count();
      long score = size == 1 ? 0 : fitting * CsvRecords.MAX_COLUMNS + size;
      if (score > bestScore) {
        best = rows;
        delimiter = options.delimiters().charAt(i);
        index = header;
        bestScore = score;
      }
    }
    if (best.isEmpty()) {
      throw new TransferException(file.path() + " has no header. Add one, or pass --delimiter.");
    }
    if (options.headerLine == null) {
      HeaderSearch.requireNames(best, index, file.path().toString());
    }
    int line = (int) best.get(index).line();
    return new CsvHeader(line, delimiter, firstRecord(head(file, line), delimiter));
  }

  /** Returns the records that start on these lines and have a value. */
  private static List<Origin> split(List<String> lines, int first, char delimiter)
      throws IOException {
    List<Origin> rows = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Origin row =
          new Origin(
              first + i, firstRecord(String.join("\n", lines.subList(i, lines.size())), delimiter));
      if (HeaderSearch.filled(row) > 0) {
        rows.add(row);
      }
      i += (int) String.join("", row.cells()).chars().filter(c -> c == '\n').count();
    }
    return rows;
  }

  /** Opens a file at the start of a line. */
  static BufferedReader openAt(InputFile file, int line) throws IOException {
    BufferedReader reader = file.open();
    int skipped = 0;
    while (skipped < line - 1 && reader.readLine() != null) {
      skipped++;
    }
    return reader;
  }

  List<Heading> headings() {
    return IntStream.range(0, cells.size()).mapToObj(i -> Heading.parse(i, cells.get(i))).toList();
  }

  private static String head(InputFile file, int line) throws IOException {
    try (BufferedReader reader = openAt(file, line)) {
      char[] buffer = new char[HEAD_CHARACTERS];
      // BufferedReader stops early whenever a compressed source reports nothing available.
      int length = 0;
      for (int count = 0; count >= 0 && length < buffer.length; ) {
        count = reader.read(buffer, length, buffer.length - length);
        length += Math.max(0, count);
      }
      return new String(buffer, 0, length);
    }
  }

  /** Returns the readings of the first line that have the id column and the most cells. */
  private static List<CsvHeader> widest(String text, int line, ImportOptions options)
      throws IOException {
    List<CsvHeader> widest = new ArrayList<>();
    String delimiters = options.delimiters();
    for (int i = 0; i < delimiters.length(); i++) {
      char delimiter = delimiters.charAt(i);
      CsvHeader header = new CsvHeader(line, delimiter, firstRecord(text, delimiter));
      if (header.cells().stream().allMatch(String::isEmpty)
          || header.headings().stream().noneMatch(heading -> heading.mayBeId(options.id))) {
        continue;
      }
      widest.removeIf(other -> other.cells().size() < header.cells().size());
      if (widest.isEmpty() || widest.get(0).cells().size() == header.cells().size()) {
        widest.add(header);
      }
    }
    return widest;
  }

  private static List<String> firstRecord(String text, char delimiter) throws IOException {
    try (CsvRecords records = new CsvRecords(new StringReader(text), delimiter, 1)) {
      Origin first = records.next();
      return first == null ? List.of() : first.cells();
    } catch (TransferException e) {
      // A title need not be CSV, and quoted cells are invalid with the wrong delimiter.
      return List.of();
    }
  }
}
