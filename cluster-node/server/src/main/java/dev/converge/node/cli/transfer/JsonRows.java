package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of a JSON file. Values are imported exactly, except as {@link DatabaseDumps} says. */
final class JsonRows implements RowSource {
  private final JsonRecords records;
  private final ImportOptions options;
  private final TargetType type;
  private final Consumer<String> notices;

  /** Of the rows that have an {@code _id}, the field that the first one takes its id from. */
  private @Nullable String firstIdField;

  JsonRows(JsonRecords records, ImportOptions options, TargetType type, Consumer<String> notices) {
    if (Stream.of(
            options.numbers, options.booleans, options.jsonValues, options.texts, options.dates)
        .anyMatch(columns -> !columns.isEmpty())) {
      throw new TransferException(
          "--number, --boolean, --json, --text and --date apply only to tables. In JSON, each value"
              + " keeps its type; remove these options.");
    }
    this.records = records;
    this.options = options;
    this.type = type;
    this.notices = notices;
  }

  @Override
  public void read(OriginConsumer consumer) throws IOException {
    records.read(consumer);
  }

  @Override
  public byte[] content(Origin origin) {
    try {
      return ExactJson.sorted(object(origin));
    } catch (InvalidRowException e) {
      return new byte[0];
    }
  }

  @Override
  public void close() {}

  @Override
  public Row parse(Origin origin) throws InvalidRowException {
    ObjectNode row = object(origin);
    ObjectNode object = DatabaseDumps.plain(row);
    if (options.generatesIds) {
      return new Row(origin.id(), selected(object), false);
    }
    // The id of a CouchDB row is its document's _id, even if that has a field named id.
    String idField = object != row && options.id.equals("id") ? "_id" : idField(object);
    JsonNode id =
        idField.equals("_id") ? DatabaseDumps.id(object.path(idField)) : object.path(idField);
    if (object.has("_id")) {
      requireSameIdField(idField, origin);
    }
    if (object != row && object.has("_attachments")) {
      notices.accept("Attachments are not imported; the field _attachments only describes them.");
    }
    JsonNode state = object.path("state");
    if (object.size() == 2 && state instanceof ObjectNode fields && type.isExportedState(fields)) {
      if (type.isDocument() && fields.path("fields") instanceof ObjectNode own) {
        fields.set("fields", selected(own));
        return new Row(Cells.id(id), fields, true);
      }
      return new Row(Cells.id(id), selected(fields), true);
    }
    if (object.size() == 2 && state.isObject() && type.isDocument()) {
      notices.accept(
          "Rows with only an id and a state become documents with the field 'state'. If the file is the export of another type, import it into that type.");
    }
    if (!options.keepId) {
      object.remove(idField);
    }
    return new Row(Cells.id(id), selected(object), false);
  }

  private void requireSameIdField(String field, Origin origin) {
    firstIdField = firstIdField == null ? field : firstIdField;
    if (!field.equals(firstIdField)) {
      throw new TransferException(
          "%s has its id in '%s', but earlier rows have it in '%s'. Pass --id _id."
              .formatted(origin.capitalizedPlace(), field, firstIdField));
    }
  }

  private static ObjectNode object(Origin origin) throws InvalidRowException {
    if (ExactJson.parse(origin.cells().get(0)) instanceof ObjectNode object) {
      return object.has(LINE) && object.has(REASON) ? object.remove(List.of(LINE, REASON)) : object;
    }
    throw new InvalidRowException("the " + origin.unit() + " is not a JSON object");
  }

  private String idField(ObjectNode object) throws InvalidRowException {
    if (object.has(options.id)) {
      return options.id;
    }
    if (options.id.equals("_id.$oid") && object.has("_id")) {
      return "_id";
    }
    List<String> similar =
        object
            .propertyStream()
            .map(Map.Entry::getKey)
            .filter(name -> Cells.isSameName(name, options.id))
            .toList();
    if (similar.size() != 1) {
      throw new InvalidRowException(
          "the field '"
              + options.id
              + "' is missing; name the id field with --id, or pass --generate-ids");
    }
    return similar.get(0);
  }

  /** Applies {@code --ignore} and {@code --rename}. */
  private ObjectNode selected(ObjectNode object) throws InvalidRowException {
    if (options.ignored.isEmpty() && options.renames.isEmpty()) {
      return object;
    }
    ObjectNode selected = Json.object();
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      String name = field.getKey();
      if (options.ignored.stream().anyMatch(option -> Cells.isSameName(option, name))) {
        continue;
      }
      String renamed =
          options.renames.entrySet().stream()
              .filter(rename -> Cells.isSameName(rename.getKey(), name))
              .map(Map.Entry::getValue)
              .findFirst()
              .orElse(name);
      if (selected.replace(renamed, field.getValue()) != null) {
        throw new InvalidRowException("--rename results in two fields named '" + renamed + "'");
      }
    }
    return selected;
  }

  @Override
  public String extension() {
    return ".jsonl";
  }

  @Override
  public String rejectsHeader() {
    return "";
  }

  @Override
  public String rejection(Origin origin, String reason) {
    ObjectNode row = Json.object().put(LINE, origin.line()).put(REASON, reason);
    try {
      object(origin)
          .properties()
          .forEach(field -> row.putIfAbsent(field.getKey(), field.getValue()));
    } catch (InvalidRowException e) {
      row.put("_text", origin.cells().get(0));
    }
    return ExactJson.show(row) + "\n";
  }
}
