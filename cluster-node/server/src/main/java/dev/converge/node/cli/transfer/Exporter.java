package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Terminal.number;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.transfer.Endpoint.Response;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.Writer;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Exports the states of one type, page by page. An instance is for one export. */
public final class Exporter {
  private static final Set<String> ARRAYS = Set.of("ids", "entities", "problems");

  private final Endpoint endpoint;
  private final String prefix;
  private final @Nullable BuiltInType builtIn;
  private @Nullable String next;
  private long exported;
  private long unreadable;

  /** Creates an export of the entities whose id starts with {@code prefix}. */
  public Exporter(Endpoint endpoint, String prefix) {
    this.endpoint = endpoint;
    this.prefix = prefix;
    this.builtIn = BuiltInType.of(endpoint.type(), endpoint.description());
  }

  /**
   * Writes all states that the node can read.
   *
   * @param hasBom whether a CSV file starts with a byte order mark
   * @throws TransferException if the node does not return all pages
   */
  public void writeTo(Writer out, FileFormat format, boolean hasBom) throws IOException {
    if (format == FileFormat.JSONL) {
      readAll(
          (id, state) -> {
            ObjectNode line = Json.object().put("id", id);
            line.set("state", state);
            out.write(ExactJson.show(line));
            out.write('\n');
          });
      return;
    }
    try (CsvExport csv = new CsvExport(builtIn)) {
      readAll(csv);
      out.write(hasBom ? CsvRecords.BYTE_ORDER_MARK : "");
      csv.finish(out);
    }
  }

  /** Prints the summary, and returns whether the export has all entities. */
  public boolean report() {
    String omitted = unreadable == 0 ? "" : ", unreadable and omitted: " + number(unreadable);
    endpoint.terminal().notice("Exported entities: " + number(exported) + omitted + ".");
    return unreadable == 0;
  }

  private void readAll(StateWriter writer) throws IOException {
    String query = "?states=true" + (prefix.isEmpty() ? "" : "&prefix=" + Endpoint.encoded(prefix));
    readPage(query, writer);
    for (String after = next; after != null; after = next) {
      readPage(query + "&after=" + Endpoint.encoded(after), writer);
    }
  }

  private void readPage(String query, StateWriter writer) throws IOException {
    next = null;
    try (Response response = endpoint.send(query, Map.of(), null)) {
      if (!response.isSuccess()) {
        throw endpoint.failure(response);
      }
      ExactJson.stream(
          response.body().input(), ARRAYS, (field, value) -> accept(field, value, writer));
    }
  }

  private void accept(String field, JsonNode value, StateWriter writer) throws IOException {
    if (field.equals("entities")) {
      JsonNode state = value.path("state");
      if (builtIn != null && state instanceof ObjectNode object) {
        builtIn.removeMetadata(object);
      }
      writer.write(value.path("id").asText(), state);
      exported++;
      endpoint.terminal().count("Exported entities:", exported);
    } else if (field.equals("problems")) {
      unreadable++;
      String detail = value.path("problem").path("detail").asText();
      endpoint.terminal().notice("Cannot export '" + value.path("id").asText() + "': " + detail);
    } else if (field.equals("next") && value.isTextual()) {
      next = value.asText();
    }
  }
}
