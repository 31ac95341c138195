package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Writes states as CSV for the user of a spreadsheet, with a column for each nested field. */
final class PlainCsv implements StateWriter, Closeable {
  private static final String ID = "id";
  private static final String FIELDS = "fields.";

  private final boolean isDocument;
  private final List<String> chosen;
  private final PlainCells cells;
  private final RowSpool spool = new RowSpool();
  private final Set<String> present = new TreeSet<>();

  /** Creates an export of some columns, or of all if there are none. */
  PlainCsv(boolean isDocument, List<String> columns, PlainCells cells) throws IOException {
    this.isDocument = isDocument;
    this.chosen = columns.stream().map(String::strip).map(this::heading).toList();
    this.cells = cells;
  }

  /** Accepts the path of a document's field also as an index declares it. */
  private String heading(String column) {
    return isDocument && column.startsWith(FIELDS) && !column.equals(FIELDS + ID)
        ? column.substring(FIELDS.length())
        : column;
  }

  @Override
  public void write(String id, JsonNode state) throws IOException {
    ObjectNode row = Json.object().put(ID, id);
    RowSpool.fieldsOf(state, isDocument)
        .forEachEntry((name, value) -> add(row, name.equals(ID) ? FIELDS + ID : name, value));
    if (!chosen.isEmpty()) {
      row.retain(chosen);
    }
    row.fieldNames().forEachRemaining(present::add);
    spool.add(row, present.size());
  }

  private void add(ObjectNode row, String path, JsonNode value) {
    boolean isSplit = value.isObject() && !value.isEmpty();
    if (!isSplit || chosen.contains(path)) {
      String name = path;
      // The field "a.b" must not overwrite the field b of the object a.
      while (row.has(name)) {
        name += "'";
      }
      row.set(name, value);
    }
    if (isSplit) {
      value.forEachEntry((name, inner) -> add(row, path + "." + name, inner));
    } else if (value.isArray() && !chosen.isEmpty()) {
      ObjectNode lists = Json.object();
      for (JsonNode element : value) {
        element.forEachEntry((name, inner) -> lists.withArrayProperty(name).add(inner));
      }
      lists.forEachEntry((name, list) -> add(row, path + "." + name, list));
    }
  }

  /** Writes the header and all rows. */
  void finish(Writer out) throws IOException {
    List<String> columns = new ArrayList<>(chosen);
    if (chosen.isEmpty()) {
      columns.add(ID);
      present.stream().filter(name -> !name.equals(ID)).forEach(columns::add);
    }
    out.write(CsvRecords.BYTE_ORDER_MARK);
    spool.writeTo(
        out,
        cells.delimiter(),
        columns.stream().map(PlainCells::text).toList(),
        row ->
            columns.stream()
                .map(name ->
                    name.equals(ID)
                        ? PlainCells.text(row.path(ID).asText())
                        : cells.of(row.path(name)))
                .toList());
  }

  /** Returns the chosen columns that no state had. */
  List<String> absent() {
    return chosen.stream().filter(name -> !present.contains(name)).toList();
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
