package dev.converge.node.recording;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A device's message with the gateway's response. It has no credentials, because they travel
 * outside the frames.
 *
 * @param at the cluster's time when the message arrived, in milliseconds since 1970
 * @param answeredAt the time of the response, in the same unit
 */
public record RecordedExchange(
    String device, long at, long answeredAt, List<Frame> up, List<Frame> down) {
  private static final Limits ANY =
      new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

  /** Copies the lists. */
  public RecordedExchange {
    up = List.copyOf(up);
    down = List.copyOf(down);
  }

  JsonNode json() {
    return Json.object()
        .put("device", device)
        .put("at", at)
        .put("answeredAt", answeredAt)
        .putRawValue("up", raw(up))
        .putRawValue("down", raw(down));
  }

  private static RawValue raw(List<Frame> frames) {
    return new RawValue(new String(FrameCodec.write(frames), UTF_8));
  }

  static RecordedExchange of(JsonNode line) {
    return new RecordedExchange(
        line.required("device").asText(),
        line.required("at").asLong(),
        line.required("answeredAt").asLong(),
        FrameCodec.read(FrameCodec.bytes(line.required("up")), ANY),
        FrameCodec.read(FrameCodec.bytes(line.required("down")), ANY));
  }

  /** Returns the writes that got their last verdict in this answer. */
  List<RecordedWrite> settled() {
    Map<WriteName, Verdict> verdicts = new HashMap<>();
    for (Frame frame : down) {
      if (frame instanceof Frame.Verdicts batch) {
        batch.items().forEach(verdict -> verdicts.putIfAbsent(verdict.name(), verdict));
      }
    }
    List<RecordedWrite> writes = new ArrayList<>();
    for (Frame frame : up) {
      if (frame instanceof Frame.Write batch) {
        for (WriteItem item : batch.items()) {
          Verdict verdict = verdicts.get(item.name());
          if (verdict != null && isLast(verdict)) {
            writes.add(new RecordedWrite(this, batch, item, verdict));
          }
        }
      }
    }
    return writes;
  }

  private static boolean isLast(Verdict verdict) {
    return switch (verdict.is()) {
      case APPLIED, CONFLICT, NONE, REFUSED -> true;
      case WAIT, AGAIN, RENAMED -> false;
    };
  }
}
