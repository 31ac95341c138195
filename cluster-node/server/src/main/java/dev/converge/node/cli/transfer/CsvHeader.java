package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The header of a CSV file. It is the first line that names the id column, which identifies the
 * delimiter too and skips titles, comments and {@code sep=} lines. A line that is as wide as the
 * header is not a title: it may be the real header, above a row that happens to contain "ID".
 *
 * @param line from 1
 */
record CsvHeader(int line, char delimiter, List<String> cells) {
  private static final int MAX_LINES = 50;
  private static final int HEAD_CHARACTERS = 1 << 18;

  /** A number sign before a delimiter or a word can be a column's name. */
  private static final Pattern COMMENT = Pattern.compile("(?i)\"?sep=|#+ |//|```");

  static CsvHeader find(InputFile file, ImportOptions options) throws IOException {
    Integer given = options.headerLine;
    int first = given == null ? 1 : given;
    String rest = head(file, first);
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
            + ". Name the id column with --id, or pass --delimiter or --header-line.");
  }

  private void requireTitles(List<String> skipped, InputFile file, String id) throws IOException {
    for (int i = 0; i < skipped.size(); i++) {
      String text = Cells.strip(skipped.get(i));
      List<String> other = firstRecord(text, delimiter);
      long filled = other.stream().filter(cell -> !cell.isEmpty()).count();
      if (!COMMENT.matcher(text).lookingAt()
          && width(other) >= width(cells)
          && filled >= Math.min(2, width(cells))) {
        throw new TransferException(
            ("Line " + (i + 1) + " of " + file.path() + ", " + quoted(text) + ", looks like a")
                + (" header, but has no column '" + id + "'. Name its id column with --id, or pass")
                + (" --header-line " + line + " if that line is the header."));
      }
    }
  }

  /** Counts cells up to the last one that is not empty, because spreadsheets pad short rows. */
  private static int width(List<String> cells) {
    int width = cells.size();
    while (width > 0 && cells.get(width - 1).isEmpty()) {
      width--;
    }
    return width;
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
