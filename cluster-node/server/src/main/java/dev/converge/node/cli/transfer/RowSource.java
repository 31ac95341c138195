package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.function.Consumer;

/** The rows of a file. They can be read repeatedly. */
interface RowSource {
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
    int first;
    try (BufferedReader reader = file.open()) {
      first = reader.read();
      while (first >= 0 && first <= ' ') {
        first = reader.read();
      }
    }
    FileFormat format = options.format;
    if (format == null) {
      format =
          FileFormat.ofName(file.path())
              .orElse(first == '{' || first == '[' ? FileFormat.JSONL : FileFormat.CSV);
    }
    if (first < 0) {
      // The export of a type without entities is empty in JSON Lines, but has a header in CSV.
      if (format == FileFormat.CSV) {
        throw new TransferException(file.path() + " is empty; a CSV file needs a header.");
      }
      notices.accept(file.path() + " is empty.");
    }
    if (format == FileFormat.CSV) {
      return CsvRows.of(file, options, type, notices);
    }
    if (first == '[') {
      throw new TransferException(
          file.path()
              + " contains a JSON array, but JSON Lines has one object per line. Convert it with:"
              + " jq -c '.[]'");
    }
    return new JsonRows(file, options, type, notices);
  }
}
