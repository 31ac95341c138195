package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.ImportOptions.Format;
import dev.converge.node.cli.transfer.format.Workbook;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The rows of a file. They can be read repeatedly. */
interface RowSource extends Closeable {
  /** The fields that a rejects file adds to each row. An import ignores them. */
  String LINE = "_line";

  String REASON = "_reason";

  /**
   * The content of a row.
   *
   * @param isState whether the fields are a state as exported in JSON Lines
   */
  record Row(String id, ObjectNode fields, boolean isState) {}

  /** Receives the rows of a file before they are parsed. */
  interface OriginConsumer {
    void accept(Origin origin) throws IOException;
  }

  /** Passes on all rows that are not empty, in order. */
  void read(OriginConsumer consumer) throws IOException;

  Row parse(Origin origin) throws InvalidRowException;

  /** Returns what a generated id derives from. No option and no order of columns changes it. */
  byte[] content(Origin origin);

  /** Returns the extension of a rejects file, with its dot. */
  String extension();

  /** Returns the start of a rejects file. */
  String rejectsHeader();

  /** Returns a row of a rejects file, with its line break. */
  String rejection(Origin origin, String reason);

  /** Determines the format and layout of a file. */
  static RowSource of(
      InputFile file, ImportOptions options, TargetType type, Consumer<String> notices)
      throws IOException {
    Set<String> given = new HashSet<>();
    // The file is read several times, and many rows can have the same cause.
    Consumer<String> once =
        notice -> {
          if (given.add(notice)) {
            notices.accept(notice);
          }
        };
    RowSource source = open(file, options, type, once);
    return options.generatesIds ? new GeneratedIds(source, options.idPrefix) : source;
  }

  private static RowSource open(
      InputFile file, ImportOptions options, TargetType type, Consumer<String> notices)
      throws IOException {
    boolean isNamedWorkbook =
        options.format == null ? Workbook.hasExtension(file.path()) : options.format == Format.XLSX;
    if (isNamedWorkbook && Files.size(file.path()) == 0) {
      throw new TransferException(
          file.path() + " is empty, so it is not a workbook. Save or copy it again.");
    }
    if (options.format == Format.XLSX || Workbook.isWorkbook(file.path())) {
      Table table = SheetTable.open(file.path(), options, notices);
      return CsvRows.of(table, options, type, notices);
    }
    if (options.sheet != null) {
      throw new TransferException(file.path() + " is not a workbook. Remove --sheet.");
    }
    int first;
    try (BufferedReader reader = file.open()) {
      first = reader.read();
      while (first >= 0 && first <= ' ') {
        first = reader.read();
      }
    }
    boolean isCsv =
        options.format == null
            ? FileFormat.ofName(file.path())
                .map(FileFormat.CSV::equals)
                .orElse(first != '{' && first != '[')
            : options.format == Format.CSV;
    if (first < 0) {
      // The export of a type without entities is empty in JSON Lines, but has a header in CSV.
      if (isCsv) {
        throw new TransferException(file.path() + " is empty; a CSV file needs a header.");
      }
      notices.accept(file.path() + " is empty.");
    }
    return isCsv
        ? CsvRows.of(new Table.Csv(file, CsvHeader.find(file, options)), options, type, notices)
        : new JsonRows(JsonRecords.of(file, options, notices), options, type, notices);
  }
}
