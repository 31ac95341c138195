package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The rows of a JSON Lines file. Values are imported exactly, except as {@link DatabaseDumps} says.
 */
final class JsonRows implements RowSource {
  private final InputFile file;
  private final ImportOptions options;
  private final TargetType type;
  private final Consumer<String> notices;

  /** The file is read twice, but each line is reported once. */
  private long reportedLine;

  JsonRows(InputFile file, ImportOptions options, TargetType type, Consumer<String> notices) {
    if (Stream.of(options.numbers, options.booleans, options.jsonValues, options.texts)
        .anyMatch(columns -> !columns.isEmpty())) {
      throw new TransferException(
          "--number, --boolean, --json and --text apply only to CSV. In JSON Lines, each value"
              + " keeps its type; remove these options.");
    }
    this.file = file;
    this.options = options;
    this.type = type;
    this.notices = notices;
  }

  @Override
  public void read(OriginConsumer consumer) throws IOException {
    try (RowLimit limit = new RowLimit(file.open());
        BufferedReader reader = new BufferedReader(limit)) {
      boolean isInDump = false;
      for (long line = 1; ; line++) {
        limit.startRow(line);
        String raw = reader.readLine();
        if (raw == null) {
          return;
        }
        String text = Cells.strip(raw);
        if (DatabaseDumps.COUCHDB_START.matcher(text).matches()
            || (isInDump && text.startsWith("]"))) {
          isInDump = !text.startsWith("]");
          continue;
        }
        if (isInDump && text.endsWith(",")) {
          text = text.substring(0, text.length() - 1);
        }
        if (DatabaseDumps.isDesignDocument(text)) {
          if (line > reportedLine) {
            reportedLine = line;
            notices.accept("Ignoring the CouchDB design document on line " + line + ".");
          }
          continue;
        }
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
          consumer.accept(new Origin(line, List.of(text)));
        }
      }
    }
  }

  @Override
  public Row parse(Origin origin) throws InvalidRowException {
    ObjectNode row = object(origin);
    ObjectNode object = DatabaseDumps.plain(row);
    // The id of a CouchDB row is its document's _id, even if that has a field named id.
    String idField = object != row && options.id.equals("id") ? "_id" : idField(object);
    JsonNode id = object.path(idField);
    JsonNode state = object.path("state");
    if (object.size() == 2 && state instanceof ObjectNode fields && type.isExportedState(fields)) {
      if (type.isDocument() && fields.path("fields") instanceof ObjectNode own) {
        fields.set("fields", selected(own));
        return new Row(Cells.id(id), fields, true);
      }
      return new Row(Cells.id(id), selected(fields), true);
    }
    if (!options.keepId) {
      object.remove(idField);
    }
    return new Row(Cells.id(id), selected(object), false);
  }

  private static ObjectNode object(Origin origin) throws InvalidRowException {
    if (ExactJson.parse(origin.cells().get(0)) instanceof ObjectNode object) {
      return object.has(LINE) && object.has(REASON) ? object.remove(List.of(LINE, REASON)) : object;
    }
    throw new InvalidRowException("the line is not a JSON object");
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
          "the field '" + options.id + "' is missing; name the id field with --id");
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
