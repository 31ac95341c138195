package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;

/** The rows of CouchDB's {@code _all_docs} and of {@code mongoexport}, as ordinary rows. Pure. */
final class DatabaseDumps {
  /** CouchDB responds with this line, one line for each row, and a line that closes the array. */
  static final Pattern COUCHDB_START = Pattern.compile("\\{\"total_rows\":[^\\[]*\"rows\":\\[");

  private static final Pattern COUCHDB_DESIGN = Pattern.compile("\\{\\s*\"id\"\\s*:\\s*\"_design/");

  private DatabaseDumps() {}

  /** Returns whether a line is a design document of CouchDB, which has code instead of data. */
  static boolean isDesignDocument(String line) {
    return COUCHDB_DESIGN.matcher(line).lookingAt() && line.contains("\"rev\"");
  }

  /** Returns a row without the wrappers of these databases. Changes its argument. */
  static ObjectNode plain(ObjectNode row) throws InvalidRowException {
    if (row.has("total_rows") && row.path("rows").isArray()) {
      throw new TransferException(
          "The file has a whole CouchDB response on one line. Convert it with: jq -c '.rows[]'");
    }
    if (row.has("key") && row.path("id").equals(row.path("key")) && row.path("value").has("rev")) {
      if (!(row.path("doc") instanceof ObjectNode document)) {
        throw new InvalidRowException(
            row.has("doc")
                ? "the document is deleted in CouchDB; remove the row"
                : "the row of CouchDB has no document; request _all_docs?include_docs=true");
      }
      document.remove("_rev");
      return document;
    }
    if (row.has("_id")) {
      unwrapped(row);
    }
    return row;
  }

  /** Converts MongoDB's Extended JSON. Types that JSON cannot hold, such as binary data, stay. */
  private static JsonNode unwrapped(JsonNode node) {
    if (node instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, unwrapped(array.get(i)));
      }
    }
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      field.setValue(unwrapped(field.getValue()));
    }
    if (!node.isObject() || node.size() != 1) {
      return node;
    }
    Map.Entry<String, JsonNode> only = node.properties().iterator().next();
    JsonNode value = only.getValue();
    return switch (only.getKey()) {
      case "$oid", "$uuid" -> value;
      case "$date" ->
          value.isIntegralNumber() && value.canConvertToLong()
              ? Json.text(Instant.ofEpochMilli(value.asLong()).toString())
              : value;
      case "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal" -> number(value, node);
      default -> node;
    };
  }

  private static JsonNode number(JsonNode text, JsonNode otherwise) {
    try {
      JsonNode number = ExactJson.parse(text.asText());
      return number.isNumber() ? number : otherwise;
    } catch (InvalidRowException e) {
      return otherwise; // NaN or Infinity
    }
  }
}
