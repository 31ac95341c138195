package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.transfer.format.Scratch;
import dev.converge.node.json.Json;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.List;
import java.util.function.Function;

/** The rows of a CSV export. Its header depends on all of them, so they wait in a file. */
final class RowSpool implements Closeable {
  /** More columns mean that the field names are data, which suits no table. */
  private static final int MAX_COLUMNS = 2_000;

  private final Scratch scratch = new Scratch();
  private final Writer spool = new BufferedWriter(new OutputStreamWriter(scratch.output(), UTF_8));

  RowSpool() throws IOException {}

  /** Returns the object whose fields are the columns of a state. */
  static JsonNode fieldsOf(JsonNode state, boolean isDocument) {
    JsonNode fields = isDocument ? state.path("fields") : state;
    return fields.isObject() ? fields : Json.object().set("state", state);
  }

  /** Adds a row of a table that has so many columns by now. */
  void add(JsonNode row, int columns) throws IOException {
    if (columns > MAX_COLUMNS) {
      throw new TransferException(
          "The entities have more than "
              + MAX_COLUMNS
              + " different fields. Use --format jsonl, or choose some with --columns.");
    }
    spool.write(ExactJson.show(row));
    spool.write('\n');
  }

  /** Writes the header and the cells of all rows. */
  void writeTo(
      Writer out, char delimiter, List<String> header, Function<JsonNode, List<String>> cells)
      throws IOException {
    spool.flush();
    out.write(CsvRecords.format(header, delimiter));
    try (BufferedReader rows = new BufferedReader(new InputStreamReader(scratch.input(), UTF_8))) {
      for (String line = rows.readLine(); line != null; line = rows.readLine()) {
        out.write(CsvRecords.format(cells.apply(ExactJson.read(line)), delimiter));
      }
    }
  }

  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
