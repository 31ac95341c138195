package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.node.cli.transfer.format.Scratch;
import dev.converge.node.json.Json;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes states as CSV, with a column for each top-level field. The header depends on all states,
 * so they wait in a temporary file.
 */
final class CsvExport implements StateWriter, Closeable {
  /** More columns mean that the field names are data, which suits no table. */
  private static final int MAX_COLUMNS = 2_000;

  private final boolean isDocument;
  private final Scratch scratch;
  private final Writer spool;
  private final ExportColumn ids = new ExportColumn();
  private final Map<String, ExportColumn> columns = new TreeMap<>();

  /** Creates an export of a built-in type, or of a custom type if that is null. */
  CsvExport(@Nullable BuiltInType type) throws IOException {
    this.isDocument = type == BuiltInType.DOCUMENT;
    if (type != null && !isDocument) {
      // An import requires this column even if there are no entities.
      columns.put(type.mainField(), new ExportColumn());
    }
    this.scratch = new Scratch();
    this.spool = new BufferedWriter(new OutputStreamWriter(scratch.output(), UTF_8));
  }

  @Override
  public void write(String id, JsonNode state) throws IOException {
    JsonNode fields = isDocument ? state.path("fields") : state;
    if (!fields.isObject()) {
      fields = Json.object().set("state", state);
    }
    ids.add(TextNode.valueOf(id));
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      columns.computeIfAbsent(field.getKey(), _ -> new ExportColumn()).add(field.getValue());
    }
    if (columns.size() > MAX_COLUMNS) {
      throw new TransferException(
          "The entities have more than " + MAX_COLUMNS + " different fields. Use --format jsonl.");
    }
    spool.write(ExactJson.show(Json.array().add(id).add(fields)));
    spool.write('\n');
  }

  /** Writes the header and all rows. */
  void finish(Writer out) throws IOException {
    spool.flush();
    List<String> header = new ArrayList<>(List.of(ids.idHeading()));
    columns.forEach((name, column) -> header.add(column.heading(name)));
    out.write(CsvRecords.format(header, ','));
    try (BufferedReader rows = new BufferedReader(new InputStreamReader(scratch.input(), UTF_8))) {
      for (String line = rows.readLine(); line != null; line = rows.readLine()) {
        out.write(CsvRecords.format(cells(line), ','));
      }
    }
  }

  private List<String> cells(String line) throws IOException {
    JsonNode row = ExactJson.read(line);
    List<String> cells = new ArrayList<>(List.of(ids.cell(row.path(0))));
    for (Map.Entry<String, ExportColumn> column : columns.entrySet()) {
      JsonNode value = row.path(1).path(column.getKey());
      cells.add(value.isMissingNode() ? "" : column.getValue().cell(value));
    }
    return cells;
  }

  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
