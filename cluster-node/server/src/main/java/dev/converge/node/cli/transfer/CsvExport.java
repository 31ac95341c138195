package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.node.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes states as CSV that imports exactly, with a column for each top-level field. */
final class CsvExport implements StateWriter, Closeable {
  private final boolean isDocument;
  private final RowSpool spool = new RowSpool();
  private final ExportColumn ids = new ExportColumn();
  private final Map<String, ExportColumn> columns = new TreeMap<>();

  /** Creates an export of a built-in type, or of a custom type if that is null. */
  CsvExport(@Nullable BuiltInType type) throws IOException {
    this.isDocument = type == BuiltInType.DOCUMENT;
    if (type != null && !isDocument) {
      // An import requires this column even if there are no entities.
      columns.put(type.mainField(), new ExportColumn());
    }
  }

  @Override
  public void write(String id, JsonNode state) throws IOException {
    JsonNode fields = RowSpool.fieldsOf(state, isDocument);
    ids.add(TextNode.valueOf(id));
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      columns.computeIfAbsent(field.getKey(), _ -> new ExportColumn()).add(field.getValue());
    }
    spool.add(Json.array().add(id).add(fields), columns.size());
  }

  /** Writes the header and all rows. */
  void finish(Writer out) throws IOException {

    List<String> header = new ArrayList<>(List.of(ids.idHeading()));
    columns.forEach((name, column) -> header.add(column.heading(name)));
    spool.writeTo(out, ',', header, this::cells);
  }

  private List<String> cells(JsonNode row) {
    List<String> cells = new ArrayList<>(List.of(ids.cell(row.path(0))));
    for (Map.Entry<String, ExportColumn> column : columns.entrySet()) {
      JsonNode value = row.path(1).path(column.getKey());
      cells.add(value.isMissingNode() ? "" : column.getValue().cell(value));
    }
    return cells;
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
