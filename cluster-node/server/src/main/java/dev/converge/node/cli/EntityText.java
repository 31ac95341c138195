package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The human-readable forms of the entities and events in HTTP responses. Pure. */
final class EntityText {
  /** Unlike {@code Instant.toString}, this has a fixed width. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private EntityText() {}

  /** Returns the entity with the field {@code etag}, if there is a tag. */
  static JsonNode withTag(JsonNode entity, Optional<String> etag) {
    ObjectNode tagged = Json.object();
    entity.properties().forEach(field -> tagged.set(field.getKey(), field.getValue()));
    etag.ifPresent(tag -> tagged.put("etag", tag));
    return tagged;
  }

  /** Returns several lines: an entity's metadata, and then its state as indented JSON. */
  static String details(JsonNode entity) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("type", name(entity, "type")));
    rows.add(List.of("id", name(entity, "id")));
    rows.add(List.of("version", version(entity.path("version"))));
    rows.add(List.of("final", entity.path("final").asBoolean() ? "yes" : "no"));
    for (String field : List.of("decision", "reason")) {
      if (entity.has(field)) {
        rows.add(List.of(field, TerminalText.escape(entity.path(field).asText())));
      }
    }
    if (entity.has("parked")) {
      rows.add(List.of("parked", entity.path("parked").asLong() + " events need newer code"));
    }
    if (entity.has("etag")) {
      rows.add(List.of("etag", TerminalText.escape(entity.path("etag").asText())));
    }
    List<String> lines = new ArrayList<>(Columns.lines(rows));
    lines.addAll(TerminalText.indented(entity.path("state")));
    return String.join("\n", lines);
  }

  /** Returns an entity's id, and its state if the entry has one. */
  static String listed(JsonNode entity) {
    String id = name(entity, "id");
    return entity.has("state")
        ? id + TerminalText.GAP + TerminalText.json(entity.path("state"))
        : id;
  }

  /** Returns one line for an entry of a history or of the feed, which have different fields. */
  static String event(JsonNode entry) {
    List<String> cells = new ArrayList<>();
    cells.add(time(entry.path("time").asText()));
    if (entry.has("id")) {
      cells.add(name(entry, "type"));
      cells.add(name(entry, "id"));
    }
    cells.add(entry.at("/dot/seq").asLong() > 0 ? dot(entry.path("dot")) : "-");
    cells.add(name(entry, "decision"));
    if (entry.hasNonNull("event")) {
      cells.add(TerminalText.json(entry.path("event")));
    }
    if (entry.hasNonNull("duplicateOf")) {
      cells.add("duplicate of " + dot(entry.path("duplicateOf")));
    }
    for (String field :
        List.of("replacement", "reason", "by", "onBehalfOf", "deviceTime", "state")) {
      if (entry.hasNonNull(field)) {
        cells.add(field + "=" + TerminalText.json(entry.path(field)));
      }
    }
    if (!entry.path("final").asBoolean(true)) {
      cells.add("(not final)");
    }
    return String.join(TerminalText.GAP, cells);
  }

  private static String name(JsonNode entry, String field) {
    return TerminalText.name(entry.path(field).asText());
  }

  private static String dot(JsonNode dot) {
    return name(dot, "replica") + ":" + dot.path("seq").asLong();
  }

  private static String version(JsonNode version) {
    List<String> counts = new ArrayList<>();
    for (Map.Entry<String, JsonNode> replica : version.properties()) {
      counts.add(TerminalText.name(replica.getKey()) + ":" + replica.getValue().asLong());
    }
    return counts.isEmpty() ? "none (the entity has no events)" : String.join(", ", counts);
  }

  /** Formats a hybrid time, {@code millis.counter}, without its counter. */
  private static String time(String hybrid) {
    if (!hybrid.matches("\\d{1,15}\\.\\d+")) {
      return "-";
    }
    long millis = Long.parseLong(hybrid.substring(0, hybrid.indexOf('.')));
    return TIME.format(Instant.ofEpochMilli(millis));
  }
}
