package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rows of CouchDB's dumps and of {@code mongoexport}, as ordinary rows. Pure. */
final class DatabaseDumps {
  private static final Set<String> COUCHDB_FIELDS =
      Set.of(
          "total_rows",
          "offset",
          "update_seq",
          "rows",
          "docs",
          "new_edits",
          "bookmark",
          "warning",
          "execution_stats");

  /** The fields of a row of a view, and of {@code _changes}, with {@code include_docs=true}. */
  private static final Set<Set<String>> WRAPPERS =
      Set.of(
          Set.of("id", "key", "value", "doc"),
          Set.of("seq", "id", "changes", "doc"),
          Set.of("seq", "id", "changes", "deleted", "doc"));

  private static final Pattern REVISION = Pattern.compile("(\\d{1,9})-\\w+");

  /** Sorts the rows of one document so that the revision that CouchDB shows is the last. */
  static final Comparator<JsonNode> BY_REVISION =
      Comparator.comparing(
          row -> row.path("value").path("rev").asText(),
          Comparator.comparingInt((String revision) -> revision.indexOf('-'))
              .thenComparing(Comparator.naturalOrder()));

  private DatabaseDumps() {}

  /** Returns whether these are the fields around the documents of CouchDB. */
  static boolean isEnvelope(List<String> fields) {
    return COUCHDB_FIELDS.containsAll(fields);
  }

  /** Returns whether a line of couchbackup describes the backup, and has no documents. */
  static boolean isBackupMetadata(String json) {
    return json.startsWith("{\"name\":\"@cloudant/couchbackup\"")
        || json.startsWith("{\"marker\":\"@cloudant/couchbackup:");
  }

  /** Returns a document of CouchDB as {@code _all_docs} lists it, and any other value as it is. */
  static JsonNode listed(JsonNode value, boolean isKnownDocument) {
    JsonNode id = value.path("_id");
    String revision = value.path("_rev").asText();
    if (!id.isTextual() || !(isKnownDocument || REVISION.matcher(revision).matches())) {
      return value;
    }
    ObjectNode row = Json.object().put("id", id.asText()).put("key", id.asText());
    row.putObject("value").put("rev", revision);
    return row.set("doc", value);
  }

  /** Returns a row of a view or of {@code _changes} as {@code _all_docs} lists its document. */
  static JsonNode fromView(JsonNode row, boolean isInEnvelope) {
    if (isListed(row)
        || !WRAPPERS.contains(
            row.propertyStream().map(Map.Entry::getKey).collect(Collectors.toSet()))) {
      return row;
    }
    JsonNode document =
        row.path("doc").isNull() && isInEnvelope
            ? listed(Json.object().put("_id", row.path("id").asText()).put("_deleted", true), true)
            : listed(row.path("doc"), false);
    return isListed(document) ? document : row;
  }

  /** Returns MongoDB's {@code _id}, which may be any number or an object, as an id. */
  static JsonNode id(JsonNode id) {
    if (id.isFloatingPointNumber() && Math.abs((long) id.decimalValue().scale()) < 100) {
      return Json.text(id.decimalValue().stripTrailingZeros().toPlainString());
    }
    return id.isObject() || id.isBoolean() ? Json.text(ExactJson.show(id)) : id;
  }

  /** Returns whether a value is a row of {@code _all_docs}. */
  static boolean isListed(JsonNode row) {
    return row.has("key") && row.path("id").equals(row.path("key")) && row.path("value").has("rev");
  }

  /** Returns the notice for a row of {@code _all_docs} that has no data; empty for the others. */
  static String omission(JsonNode row) {
    if (row.path("id").asText().startsWith("_design/")) {
      return "Ignoring CouchDB's design documents, whose ids start with _design/.";
    }
    return row.path("value").path("deleted").asBoolean()
            || row.path("doc").path("_deleted").asBoolean()
        ? "Ignoring the documents that are deleted in CouchDB."
        : "";
  }

  /** Returns a row without the wrappers of these databases. Changes its argument. */
  static ObjectNode plain(ObjectNode row) throws InvalidRowException {
    if (isListed(row)) {
      if (!(row.path("doc") instanceof ObjectNode document)) {
        throw new InvalidRowException(
            "the row of CouchDB has no document; request _all_docs?include_docs=true");
      }
      document.remove(List.of("_rev", "_revisions"));
      for (JsonNode attachment : document.path("_attachments")) {
        if (attachment instanceof ObjectNode description) {
          description.remove("data");
        }
      }
      return document;
    }
    boolean isExported = row.size() == 2 && row.has("id") && row.has("state");
    if (!isExported) {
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
      case "$binary" -> uuid(value, node);
      case "$date" ->
          value.isIntegralNumber() && value.canConvertToLong()
              ? Json.text(Instant.ofEpochMilli(value.asLong()).toString())
              : value;
      case "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal" -> number(value, node);
      default -> node;
    };
  }

  private static JsonNode uuid(JsonNode binary, JsonNode otherwise) {
    String encoded = binary.path("base64").asText();
    if (!binary.path("subType").asText().matches("0?[34]")
        || !encoded.matches("[A-Za-z0-9+/]{22}==")) {
      return otherwise;
    }
    ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(encoded));
    return Json.text(new UUID(bytes.getLong(), bytes.getLong()).toString());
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
