package dev.converge.replica.replay;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.wire.EventRecordCodec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes histories as JSON lines in UTF-8. The first line is the header. The last line
 * holds the number of events, so that truncation is detected:
 *
 * <pre>{@code
 * {"format":"converge-history","version":1,"type":"cart","id":"17"}
 * {"origin":"node-1#1001","lsn":4,"dot":"node-1#1001:2","time":"1760000000000.0","context":{"vector":{"node-2#7":3},"cloud":[]},"schema":1,"request":"r-9","hash":"9f…","payload":"base64"}
 * {"events":1}
 * }</pre>
 *
 * <p>{@code time} consists of the milliseconds and the counter of the hybrid clock. {@code request}
 * and {@code fields} are omitted if the event has none. {@code fields} maps field numbers to base64
 * values, such as {@code {"1":"AQ=="}}. The hash covers everything in a row except its log
 * position. Unknown properties and blank lines are ignored.
 *
 * <p>{@link #read} also accepts the rows of a node's export ({@code GET
 * /v1/entities/{type}/{id}/export}), in which {@code event} is the stored event in base64. These
 * rows have no log position.
 */
public final class HistoryFile {
  /** The header's {@code format}. */
  public static final String FORMAT = "converge-history";

  /** The header's {@code version}. */
  public static final int VERSION = 1;

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private HistoryFile() {}

  /**
   * Writes a history row by row, so that it need not fit in memory. Does not close {@code out}.
   *
   * @throws IOException if writing to {@code out} fails
   */
  public static void write(String type, String id, Iterator<HistoryRow> rows, Writer out)
      throws IOException {
    ObjectNode header = JSON.createObjectNode();
    header.put("format", FORMAT).put("version", VERSION).put("type", type).put("id", id);
    line(out, header);
    long events = 0;
    while (rows.hasNext()) {
      line(out, row(rows.next()));
      events++;
    }
    line(out, JSON.createObjectNode().put("events", events));
    out.flush();
  }

  private static void line(Writer out, JsonNode node) throws IOException {
    out.write(JSON.writeValueAsString(node));
    out.write('\n');
  }

  private static ObjectNode row(HistoryRow row) {
    EventRecord event = row.event();
    ObjectNode node = JSON.createObjectNode();
    node.put("origin", row.origin().toString()).put("lsn", row.lsn());
    node.put("dot", event.dot().toString());
    node.put("time", event.time().millis() + "." + event.time().counter());
    ObjectNode context = node.putObject("context");
    ObjectNode vector = context.putObject("vector");
    event.context().vector().forEach((replica, seen) -> vector.put(replica.toString(), seen));
    ArrayNode cloud = context.putArray("cloud");
    event.context().cloud().forEach(dot -> cloud.add(dot.toString()));
    node.put("schema", event.schemaVersion());
    if (event.originId() != null) {
      node.put("request", event.originId());
    }
    if (!event.fields().isEmpty()) {
      ObjectNode fields = node.putObject("fields");
      event.fields().values().forEach((number, value) -> fields.put(number.toString(), value));
    }
    node.put("hash", ContentHash.ofBytes(event.hash()).hex());
    return node.put("payload", event.payload());
  }

  /**
   * Reads a history.
   *
   * @throws HistoryException if the input is not a history, has a newer format version, is
   *     truncated, or contains an event that does not match its hash
   * @throws IOException if reading from {@code in} fails
   */
  public static History read(BufferedReader in) throws IOException {
    Lines lines = new Lines(in);
    JsonNode header = header(lines.next());
    List<HistoryRow> rows = new ArrayList<>();
    for (JsonNode node = lines.next(); node != null; node = lines.next()) {
      if (node.has("events")) {
        checkEnd(node.path("events"), rows.size(), lines);
        return new History(header.path("type").asText(), header.path("id").asText(), rows);
      }
      boolean isEncoded = node.has("event") && !node.has("payload");
      rows.add(isEncoded ? encodedRow(node, lines.number) : row(node, lines.number));
    }
    throw new HistoryException(
        "line "
            + lines.number
            + " is missing: the file is truncated after "
            + rows.size()
            + " events; export it again",
        null);
  }

  private static JsonNode header(@Nullable JsonNode header) {
    if (header == null
        || !FORMAT.equals(header.path("format").asText())
        || !header.path("type").isTextual()
        || !header.path("id").isTextual()) {
      throw new HistoryException(
          "line 1: the file is not an exported history; create one with GET"
              + " /v1/entities/{type}/{id}/export",
          null);
    }
    if (header.path("version").asInt() != VERSION) {
      throw new HistoryException(
          "line 1: the file has format version "
              + header.path("version")
              + ", but this release reads only version "
              + VERSION,
          null);
    }
    return header;
  }

  private static void checkEnd(JsonNode expected, int events, Lines lines) throws IOException {
    if (expected.asLong(-1) != events) {
      throw new HistoryException(
          "line "
              + lines.number
              + ": the file is incomplete: it contains "
              + events
              + " events instead of "
              + expected,
          null);
    }
    if (lines.next() != null) {
      throw new HistoryException(
          "line " + lines.number + " follows the end of the history; use one file per history",
          null);
    }
  }

  /** The lines of a file that are not blank, as JSON. */
  private static final class Lines {
    private final BufferedReader in;
    private int number;

    Lines(BufferedReader in) {
      this.in = in;
    }

    @Nullable JsonNode next() throws IOException {
      String line;
      do {
        line = in.readLine();
        number++;
      } while (line != null && line.isBlank());
      if (line == null) {
        return null;
      }
      try {
        return JSON.readTree(line);
      } catch (JsonProcessingException e) {
        throw new HistoryException(
            "line " + number + ": invalid JSON: " + e.getOriginalMessage(), e);
      }
    }
  }

  private static HistoryRow encodedRow(JsonNode node, int number) {
    try {
      EventRecord event =
          EventRecordCodec.decode(Base64.getDecoder().decode(node.path("event").asText()));
      if (!event.hasItsHash()) {
        throw wrongHash(event.dot(), number);
      }
      return new HistoryRow(event.dot().replica(), 0, event);
    } catch (WireException | IllegalArgumentException e) {
      throw new HistoryException("line " + number + " is damaged: " + e.getMessage(), e);
    }
  }

  private static HistoryException wrongHash(Dot dot, int number) {
    return new HistoryException(
        "line " + number + ": event " + dot + " does not match its hash; the row is damaged", null);
  }

  private static HistoryRow row(JsonNode node, int number) {
    Dot dot = value(node, "dot", number, Dot::parse);
    HybridTimestamp time = value(node, "time", number, HistoryFile::time);
    CausalContext context = context(node.path("context"), number);
    int schema = node.path("schema").asInt();
    String request =
        node.has("request") ? value(node, "request", number, OriginId::new).value() : null;
    byte[] payload;
    try {
      payload = node.path("payload").binaryValue();
    } catch (IOException e) {
      throw new HistoryException("line " + number + ": the payload is not base64", e);
    }
    ContentHash hash = value(node, "hash", number, ContentHash::parse);
    EventRecord event =
        payload == null
            ? null
            : new EventRecord(
                dot,
                time,
                context,
                schema,
                request,
                fields(node.path("fields"), number),
                hash.bytes(),
                payload);
    if (event == null || !event.hasItsHash()) {
      throw wrongHash(dot, number);
    }
    return new HistoryRow(
        value(node, "origin", number, ReplicaId::parse), node.path("lsn").asLong(), event);
  }

  private static EventFields fields(JsonNode node, int number) {
    Map<Integer, byte[]> fields = new TreeMap<>();
    try {
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        fields.put(Integer.parseInt(field.getKey()), field.getValue().binaryValue());
      }
      return EventFields.of(fields);
    } catch (IOException | IllegalArgumentException e) {
      throw new HistoryException("line " + number + ": fields: " + e.getMessage(), e);
    }
  }

  private static HybridTimestamp time(String text) {
    int point = text.indexOf('.');
    return new HybridTimestamp(
        Long.parseLong(text.substring(0, point)), Integer.parseInt(text.substring(point + 1)));
  }

  private static CausalContext context(JsonNode node, int number) {
    Map<ReplicaId, Long> vector = new TreeMap<>();
    List<Dot> cloud = new ArrayList<>();
    try {
      node.path("vector")
          .properties()
          .forEach(entry -> vector.put(ReplicaId.parse(entry.getKey()), entry.getValue().asLong()));
      node.path("cloud").forEach(dot -> cloud.add(Dot.parse(dot.asText())));
      return CausalContext.of(VersionVector.of(vector), cloud);
    } catch (IllegalArgumentException e) {
      throw new HistoryException("line " + number + ": context: " + e.getMessage(), e);
    }
  }

  private static String text(JsonNode node, String name, int number) {
    if (!node.path(name).isTextual()) {
      throw new HistoryException(
          "line " + number + ": string field '" + name + "' is missing", null);
    }
    return node.path(name).asText();
  }

  private static <T> T value(JsonNode node, String name, int number, Function<String, T> parse) {
    try {
      return parse.apply(text(node, name, number));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new HistoryException("line " + number + ": " + name + ": " + e.getMessage(), e);
    }
  }
}
