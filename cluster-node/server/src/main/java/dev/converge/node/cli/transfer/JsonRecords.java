package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.node.cli.transfer.RowSource.OriginConsumer;
import dev.converge.node.cli.transfer.format.JsonElements;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of a JSON file: its lines, the elements of its arrays, or its formatted objects.
 *
 * @param isLines whether each line stands alone, so that invalid JSON rejects only its row
 * @param array the field that has the rows, or null
 * @param unit what positions count; elements if the rows share lines
 */
record JsonRecords(
    InputFile file,
    boolean isLines,
    @Nullable String array,
    String unit,
    Consumer<String> notices) {

  static JsonRecords of(InputFile file, ImportOptions options, Consumer<String> notices)
      throws IOException {
    JsonElements.Start start = JsonElements.start(file.open());
    String array = options.array == null ? arrayOf(start, file, options, notices) : options.array;
    boolean isLines = array == null && !start.isArray() && !start.isMultiline();
    if (isLines && !isBackup(file)) {
      return new JsonRecords(file, true, null, "line", notices);
    }
    List<Long> lines = new ArrayList<>();
    JsonElements.read(
        file.path(), open(file), array, (line, _) -> lines.add(line) && lines.size() < 3);
    boolean shareLines = lines.stream().distinct().count() < lines.size();
    return new JsonRecords(file, false, array, shareLines ? "element" : "line", notices);
  }

  private static Reader open(InputFile file) throws IOException {
    return isBackup(file) ? new ResumedBackup(file.open(), file.open()) : file.open();
  }

  private static boolean isBackup(InputFile file) throws IOException {
    try (BufferedReader reader = file.open()) {
      char[] start = new char[64];
      return reader.read(start) > 0 && DatabaseDumps.isBackupMetadata(new String(start));
    }
  }

  /** Returns the field with the rows, if the file's first object is not itself a row. */
  private static @Nullable String arrayOf(
      JsonElements.Start start, InputFile file, ImportOptions options, Consumer<String> notices) {
    if (start.arrays().isEmpty()
        || start.fields().stream().anyMatch(field -> Cells.isSameName(field, options.id))) {
      return null;
    }
    if (DatabaseDumps.isEnvelope(start.fields())) {
      return start.arrays().get(0);
    }
    if (!start.isAlone()) {
      return null;
    }
    if (start.arrays().size() > 1) {
      throw new TransferException(
          (file.path() + " is one object with several arrays. Pass --array with one of: ")
              + String.join(", ", start.arrays()));
    }
    notices.accept("Reading the rows from the array " + quoted(start.arrays().get(0)) + ".");
    return start.arrays().get(0);
  }

  /** Passes on each row as one cell. */
  void read(OriginConsumer consumer) throws IOException {
    Documents documents = new Documents(this, consumer);
    if (isLines) {
      readLines(documents);
    } else {
      AtomicLong elements = new AtomicLong();
      JsonElements.read(
          file.path(),
          open(file),
          array,
          (line, json) -> {
            if (!DatabaseDumps.isBackupMetadata(json)) {
              documents.accept(unit.equals("line") ? line : elements.incrementAndGet(), json);
            }
            return true;
          });
    }
    documents.flush();
  }

  private void readLines(Documents documents) throws IOException {
    try (RowLimit limit = new RowLimit(file.open());
        BufferedReader reader = new BufferedReader(limit)) {
      for (long line = 1; ; line++) {
        limit.startRow(line);
        String raw = reader.readLine();
        if (raw == null) {
          return;
        }
        String text = Cells.strip(raw);
        if (text.equals("{")) {
          throw new TransferException(
              ("Line "
                      + line
                      + " of "
                      + file.path()
                      + " starts an object that spans several lines,")
                  + " but JSON Lines has one object per line. Convert the file with: jq -c .");
        }
        if (!text.isEmpty() && !text.startsWith("//") && !Cells.isCodeFence(text)) {
          documents.accept(line, text);
        }
      }
    }
  }

  /** Omits what a dump of CouchDB has besides the present revisions of its documents. */
  private static final class Documents {
    private final JsonRecords records;
    private final OriginConsumer consumer;

    /** A backup lists the conflicting revisions of a document one after the other. */
    private @Nullable Origin held;

    private JsonNode heldRow = MissingNode.getInstance();

    Documents(JsonRecords records, OriginConsumer consumer) {
      this.records = records;
      this.consumer = consumer;
    }

    void accept(long position, String json) throws IOException {
      JsonNode row = listed(json);
      if (!DatabaseDumps.isListed(row)) {
        flush();
        consumer.accept(origin(position, json));
        return;
      }
      String omission = DatabaseDumps.omission(row);
      if (!omission.isEmpty()) {
        records.notices().accept(omission);
        return;
      }
      if (held == null || !heldRow.path("id").equals(row.path("id"))) {
        flush();
      } else {
        records
            .notices()
            .accept("Of a document's conflicting revisions, only CouchDB's winner is imported.");
        if (DatabaseDumps.BY_REVISION.compare(row, heldRow) < 0) {
          return;
        }
      }
      held = origin(position, ExactJson.show(row));
      heldRow = row;
    }

    /** In JSON Lines, {@code _rev} is an ordinary field. */
    private JsonNode listed(String json) {
      boolean isDocument = "docs".equals(records.array());
      try {
        if (!records.isLines() && (isDocument || json.contains("\"_rev\""))) {
          return DatabaseDumps.listed(parse(json), isDocument);
        }
        return json.contains("\"rev\"") || json.contains("\"doc\"")
            ? parse(json)
            : MissingNode.getInstance();
      } catch (InvalidRowException e) {
        return MissingNode.getInstance(); // rejected when it is parsed again
      }
    }

    private JsonNode parse(String json) throws InvalidRowException {
      return DatabaseDumps.fromView(ExactJson.parse(json), records.array() != null);
    }

    private Origin origin(long position, String json) {
      return new Origin(records.unit(), position, List.of(json), List.of(), "");
    }

    void flush() throws IOException {
      if (held != null) {
        consumer.accept(held);
        held = null;
      }
    }
  }
}
