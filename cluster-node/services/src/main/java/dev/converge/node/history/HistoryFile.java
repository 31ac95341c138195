package dev.converge.node.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.replica.replay.History;
import dev.converge.replica.replay.HistoryException;
import dev.converge.replica.replay.HistoryRow;
import dev.converge.replica.wire.EventRecordCodec;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Base64;
import java.util.List;

/**
 * The form of an exported history: a JSON document a line. The first names the entity; then one for
 * each event, in causal order, with its bytes in base64, and what people look for beside them; the
 * last says how many events there are, so that a file that was cut is known by its end.
 *
 * @param type the entity's type
 * @param id the entity's id
 * @param events in causal order
 */
public record HistoryFile(String type, String id, List<EventRecord> events) {
  public HistoryFile {
    events = List.copyOf(events);
  }

  /** Returns the first line, with its line terminator. */
  public static byte[] firstLine(String type, String id) {
    return line(
        Json.object()
            .put("format", dev.converge.replica.replay.HistoryFile.FORMAT)
            .put("version", dev.converge.replica.replay.HistoryFile.VERSION)
            .put("type", type)
            .put("id", id));
  }

  /**
   * Returns the line of an event, with its line terminator.
   *
   * @param encoded as {@link EventRecordCodec} wrote it
   * @throws WireException if it did not
   */
  public static byte[] eventLine(byte[] encoded) {
    EventRecord event = EventRecordCodec.decode(encoded);
    ObjectNode line = Json.object().put("dot", event.dot().toString());
    line.put("time", event.time().toString());
    String by = Author.of(event.fields(), event.originId());
    if (by != null) {
      line.put("by", by);
    }
    return line(line.put("event", Base64.getEncoder().encodeToString(encoded)));
  }

  /** Returns the last line, with its line terminator. */
  public static byte[] lastLine(long events) {
    return line(Json.object().put("events", events));
  }

  private static byte[] line(JsonNode node) {
    byte[] json = Json.write(node);
    byte[] line = java.util.Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  /**
   * Reads a whole file, in either row format of version 1.
   *
   * @throws BadInputException if it is none, was cut, or is damaged; the message says which line
   */
  public static HistoryFile read(BufferedReader in) throws IOException {
    try {
      History history = dev.converge.replica.replay.HistoryFile.read(in);
      return new HistoryFile(
          history.type(), history.id(), history.rows().stream().map(HistoryRow::event).toList());
    } catch (HistoryException e) {
      throw new BadInputException(String.valueOf(e.getMessage()));
    }
  }

  History history() {
    return new History(
        type,
        id,
        events.stream().map(event -> new HistoryRow(event.dot().replica(), 0, event)).toList());
  }
}
