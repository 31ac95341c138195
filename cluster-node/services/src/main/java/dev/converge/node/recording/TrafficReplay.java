package dev.converge.node.recording;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LoggedEvent;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The replay of a whole recording. Holds its writes in memory, and one entity at a time. */
public final class TrafficReplay {
  private final Collection<HostedType<?, ?, ?>> types;
  private final Findings findings = new Findings();
  private final Map<String, Map<OriginId, RecordedWrite>> writes = new TreeMap<>();

  /** The large commands that came in pieces, by their checksums. */
  private final Map<String, ByteArrayOutputStream> large = new HashMap<>();

  private final List<LoggedEvent> rows = new ArrayList<>();
  private boolean hasHeader;

  /** The gateway's replica; null if each entity names that of its partition. */
  private @Nullable ReplicaId gateway;

  private TrafficReplay(Collection<HostedType<?, ?, ?>> types) {
    this.types = types;
  }

  /** Tells by its beginning whether a file is a recording, and leaves the reader where it was. */
  public static boolean isRecording(BufferedReader in) throws IOException {
    String expected = "{\"format\":\"" + Recorder.FORMAT;
    char[] beginning = new char[expected.length()];
    in.mark(beginning.length);
    int length = in.read(beginning);
    in.reset();
    return length == beginning.length && expected.equals(new String(beginning));
  }

  /**
   * Decides the recorded writes again with these types, and compares.
   *
   * @throws BadInputException if the recording is cut, damaged or newer, or needs another type
   * @throws dev.converge.engine.fold.FoldException if an entity's code fails
   */
  public static Findings of(BufferedReader in, Collection<HostedType<?, ?, ?>> types)
      throws IOException {
    TrafficReplay replay = new TrafficReplay(types);
    long number = 0;
    for (String text = in.readLine(); text != null; text = in.readLine()) {
      number++;
      try {
        if (!text.isBlank() && replay.take(FrameCodec.json(text.getBytes(UTF_8)))) {
          return replay.findings;
        }
      } catch (BadInputException | FrameProblem | WireException | IllegalArgumentException e) {
        throw new BadInputException("line " + number + ": " + e.getMessage());
      }
    }
    throw new BadInputException(
        "the recording is truncated after line "
            + number
            + "; record again, and wait until the recording completes");
  }

  /** Takes a line, and tells whether it is the last. */
  private boolean take(JsonNode line) {
    if (!hasHeader) {
      int version = line.path("version").asInt();
      if (version != Recorder.VERSION && version != Recorder.PARTITIONED_VERSION) {
        throw new BadInputException(
            "the recording has format version "
                + line.path("version")
                + ", but this release reads only up to version "
                + Recorder.PARTITIONED_VERSION);
      }
      gateway = version == Recorder.VERSION ? replicaOf(line) : null;
      hasHeader = true;
    } else if (line.has("up")) {
      message(RecordedExchange.of(line));
    } else if (line.has("event")) {
      byte[] event = Base64.getDecoder().decode(line.get("event").asText());
      rows.add(new LoggedEvent(EventRecordCodec.decode(event), line.required("lsn").asLong()));
    } else if (line.has("type")) {
      entity(line);
      rows.clear();
    } else if (line.has("end")) {
      if (!writes.isEmpty()) {
        throw new BadInputException(
            "the recording is missing " + writes.size() + " of the entities that were written");
      }
      findings.end = line.get("end").asText();
      return true;
    }
    return false;
  }

  private void message(RecordedExchange message) {
    findings.messages++;
    for (Frame frame : message.up()) {
      if (frame instanceof Frame.Piece piece
          && message.down().stream().noneMatch(Frame.Problem.class::isInstance)) {
        append(piece);
      }
    }
    for (RecordedWrite write : message.settled()) {
      if (write.isRefusedByGateway()) {
        findings.skip("rejected by the gateway (" + write.verdict().rule() + ")", 1);
      } else {
        writes
            .computeIfAbsent(write.key(), _ -> new LinkedHashMap<>())
            .putIfAbsent(write.request(), whole(write));
      }
    }
  }

  private void append(Frame.Piece piece) {
    ByteArrayOutputStream command =
        large.computeIfAbsent(piece.sum(), _ -> new ByteArrayOutputStream());
    byte[] bytes = Base64.getDecoder().decode(piece.bytes());
    int known = command.size() - piece.at();
    if (known >= 0 && known < bytes.length) {
      command.write(bytes, known, bytes.length - known);
    }
  }

  private RecordedWrite whole(RecordedWrite write) {
    String sum = Parts.referredTo(write.item().command());
    ByteArrayOutputStream command = large.get(sum);
    try {
      return command != null && Parts.sum(command.toByteArray()).equals(sum)
          ? write.withCommand(FrameCodec.json(command.toByteArray()))
          : write;
    } catch (FrameProblem e) {
      return write.withCommand(NullNode.instance); // as the gateway does with pieces of no JSON
    }
  }

  private static ReplicaId replicaOf(JsonNode line) {
    return ReplicaId.parse(line.required("replica").asText());
  }

  private void entity(JsonNode line) {
    String name = line.get("type").asText();
    String id = line.required("id").asText();
    Collection<RecordedWrite> own =
        Objects.requireNonNullElse(
                writes.remove(Keys.key(name, id)), Map.<OriginId, RecordedWrite>of())
            .values();
    if (line.has("unreadable")) {
      findings.skip("the entity was erased or could not be read", own.size());
      return;
    }
    HostedType<?, ?, ?> type =
        types.stream()
            .filter(one -> one.type().name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new BadInputException(
                    "unknown entity type "
                        + Json.text(name)
                        + "; pass the node's configuration with --config FILE"));
    ReplicaId self = gateway == null ? replicaOf(line) : gateway;
    new EntityReplay<>(type, line, rows, self, findings).run(own);
  }
}
