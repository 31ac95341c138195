package dev.converge.replica.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Judged;
import dev.converge.engine.fold.RepeatedEvent;
import dev.converge.engine.internal.fold.CountedRequest;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.HeldConflict;
import dev.converge.engine.internal.fold.NumberedRequests;
import dev.converge.engine.internal.fold.Omissions;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.StateCodec;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of an {@link EntitySnapshot}: SHA-256 over the rest, then one CBOR array
 *
 * <pre>
 * [1, schema version, state version, position, covered, size, dropped,
 *  time, last dot or null, vector, state, kept, requests, conflicts]
 * </pre>
 *
 * <p>The first element is the format version. Where events have {@linkplain EventFields fields}, it
 * is 2: an event has one more element with them, a request that has one the hash of its command,
 * and the whole one with the duplicate events, {@code [dot, counted]} each. Where there are
 * {@linkplain NumberedRequests numbered requests}, it is 3, and these follow: {@code [events,
 * ranges]}. Of a range there are its author, its first number, how many it has more than one, and
 * its hour; the first two and the hour less those of the range before (the number: less its last,
 * or 0 if the author is another). The {@linkplain EntitySnapshot#offsets offsets} may follow in any
 * version, {@code [dot, LSN]} each; older readers ignore them. Version 4 has all of these, and then
 * the {@linkplain Omissions omissions}: their vector, and {@code [key, kind, dot]} for each gap.
 * Payloads are encoded in the schema version that wrote the snapshot; envelopes keep their own
 * version and hash. Thread-safe; O(bytes).
 *
 * @param <S> the states
 * @param <E> the events
 */
public final class SnapshotCodec<S, E> {
  private final Payloads<E> payloads;
  private final StateCodec<S> states;

  /** The versioned encoding of payloads, including the reading of older versions. */
  public interface Payloads<E> {
    /** Returns the version that is written, and the newest that is read. */
    int schemaVersion();

    /** Returns the bytes of a payload, in that version. */
    byte[] encode(E payload);

    /**
     * Returns the payload of bytes of {@code version}, which is not newer.
     *
     * @throws WireException if they stand for none
     */
    E decode(byte[] bytes, int version);
  }

  /** Creates a form for payloads and states. */
  public SnapshotCodec(Payloads<E> payloads, StateCodec<S> states) {
    this.payloads = payloads;
    this.states = states;
  }

  /** Returns the bytes of {@code checkpoint}. */
  public byte[] encode(EntitySnapshot<S, E> checkpoint) {
    FoldCheckpoint<S, E> fold = checkpoint.fold();
    Omissions omissions = checkpoint.omissions();
    ArrayNode body =
        new SnapshotHeader(
                payloads.schemaVersion(),
                states.version(),
                checkpoint.position(),
                checkpoint.covered(),
                fold.size(),
                fold.dropped())
            .start(omissions == null ? form(fold) : SnapshotHeader.WITH_OMISSIONS);
    body.add(fold.time().packed()).add(Parts.of(fold.last()));
    body.add(Parts.of(fold.vector()));
    body.add(states.encode(fold.state()));
    body.add(Parts.list(fold.kept(), this::judged));
    body.add(Parts.list(fold.requests(), SnapshotCodec::request));
    body.add(Parts.list(fold.conflicts(), this::conflict));
    boolean hasOffsets = omissions != null || !checkpoint.offsets().isEmpty();
    boolean isNumbered = hasOffsets || form(fold) == SnapshotHeader.WITH_NUMBERS;
    if (isNumbered || !fold.repeated().isEmpty()) {
      body.add(
          Parts.list(
              fold.repeated(),
              one -> Parts.array().add(Parts.of(one.dot())).add(Parts.of(one.counted()))));
    }
    if (isNumbered) {
      body.add(numbered(fold.numbered()));
    }
    if (hasOffsets) {
      body.add(
          Parts.list(
              new TreeMap<>(checkpoint.offsets()).entrySet(),
              one -> Parts.array().add(Parts.of(one.getKey())).add(one.getValue())));
    }
    if (omissions != null) {
      body.add(Parts.of(omissions.upTo()));
      body.add(
          Parts.list(
              omissions.gaps(),
              gap -> Parts.array().add(gap.key()).add(gap.kind()).add(Parts.of(gap.next()))));
    }
    return SnapshotHeader.seal(body);
  }

  private static @Nullable Omissions omissions(JsonNode body) {
    if (Parts.integer(body, 0) != SnapshotHeader.WITH_OMISSIONS) {
      return null;
    }
    return new Omissions(
        Parts.vector(body, 17),
        Parts.list(
            body,
            18,
            gap ->
                new Omissions.Gap(
                    Parts.text(gap, 0), Parts.textOrNull(gap, 1), Parts.dot(Parts.part(gap, 2)))));
  }

  private static Map<Dot, Long> offsets(JsonNode body) {
    Map<Dot, Long> offsets = new HashMap<>();
    for (JsonNode one : body.path(16)) {
      offsets.put(Parts.dot(Parts.part(one, 0)), Parts.number(one, 1));
    }
    return offsets;
  }

  private static int form(FoldCheckpoint<?, ?> fold) {
    if (!fold.numbered().equals(NumberedRequests.NONE)) {
      return SnapshotHeader.WITH_NUMBERS;
    }
    return isPlain(fold) ? SnapshotHeader.PLAIN : SnapshotHeader.WITH_FIELDS;
  }

  /** Returns whether everything in it has the form that all versions read. */
  private static boolean isPlain(FoldCheckpoint<?, ?> fold) {
    return fold.repeated().isEmpty()
        && fold.requests().stream().allMatch(one -> one.commandHash() == null)
        && fold.kept().stream().allMatch(one -> one.event().fields().isEmpty())
        && fold.conflicts().stream()
            .flatMap(one -> one.sides().stream())
            .allMatch(one -> one.event().fields().isEmpty());
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws WireException if it cannot be used: damaged, of a newer form or schema than this node
   *     knows, or with a state that the codec does not read
   */
  public EntitySnapshot<S, E> decode(byte[] bytes) {
    try {
      JsonNode body = SnapshotHeader.open(bytes);
      SnapshotHeader header = SnapshotHeader.of(body);
      if (header.schemaVersion() > payloads.schemaVersion()) {
        throw new WireException(
            "the snapshot has events of schema version "
                + header.schemaVersion()
                + ", but this node supports up to "
                + payloads.schemaVersion(),
            null);
      }
      Reader reader = new Reader(header.schemaVersion());
      FoldCheckpoint<S, E> fold =
          new FoldCheckpoint<>(
              states.decode(Parts.bytes(body, 10), header.stateVersion()),
              header.size(),
              Parts.time(body, 7),
              Parts.dotOrNull(Parts.part(body, 8)),
              Parts.vector(body, 9),
              header.dropped(),
              Parts.list(body, 11, reader::judged),
              Parts.list(body, 12, SnapshotCodec::request),
              Parts.list(body, 13, reader::conflict),
              body.has(14) ? Parts.list(body, 14, SnapshotCodec::repeated) : List.of(),
              body.has(15) ? numbered(Parts.part(body, 15)) : NumberedRequests.NONE);
      return new EntitySnapshot<>(
          fold, header.covered(), header.position(), offsets(body), omissions(body));
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new WireException("invalid snapshot: " + e.getMessage(), e);
    }
  }

  private ArrayNode judged(Judged<E> judged) {
    ReplicatedEvent<E> event = judged.event();
    OriginId origin = event.originId();
    ArrayNode node = Parts.array();
    node.add(Parts.of(event.dot())).add(event.time().packed()).add(Parts.of(event.context()));
    node.add(event.schemaVersion()).add(origin == null ? null : origin.value());
    node.add(event.hash().bytes()).add(payloads.encode(event.payload()));
    node.add(decision(judged.decision())).add(Parts.of(judged.duplicateOf()));
    if (!event.fields().isEmpty()) {
      ArrayNode fields = node.addArray();
      event.fields().values().forEach((number, value) -> fields.add(number).add(value));
    }
    return node;
  }

  private ArrayNode decision(Decision<E> decision) {
    ArrayNode node = Parts.array();
    return switch (decision) {
      case Decision.Apply<E> apply -> node.add("apply").add(apply.reason());
      case Decision.Discard<E> discard -> node.add("discard").add(discard.reason());
      case Decision.Replace<E> replace ->
          node.add("replace").add(replace.reason()).add(payloads.encode(replace.event()));
      case Decision.Escalate<E> escalate ->
          node.add("escalate").add(escalate.reason()).add(escalate.applied());
    };
  }

  private ArrayNode conflict(HeldConflict<E> conflict) {
    Escalation escalation = conflict.escalation();
    ArrayNode node = Parts.array();
    node.add(Parts.of(escalation.id())).add(escalation.reason()).add(escalation.applied());
    node.add(Parts.list(escalation.sides(), Parts::of));
    node.add(Parts.list(escalation.open(), Parts::of));
    node.add(Parts.list(escalation.decidedBy(), Parts::of));
    return node.add(Parts.list(conflict.sides(), this::judged));
  }

  private static ArrayNode request(CountedRequest one) {
    ArrayNode node = Parts.array();
    node.add(one.id().value()).add(Parts.of(one.dot())).add(one.time().packed());
    return one.commandHash() == null ? node : node.add(one.commandHash());
  }

  private static CountedRequest request(JsonNode node) {
    return new CountedRequest(
        new OriginId(Parts.text(node, 0)),
        Parts.dot(Parts.part(node, 1)),
        Parts.time(node, 2),
        node.has(3) ? Parts.number(node, 3) : null);
  }

  private static RepeatedEvent repeated(JsonNode node) {
    return new RepeatedEvent(Parts.dot(Parts.part(node, 0)), Parts.dot(Parts.part(node, 1)));
  }

  private static ArrayNode numbered(NumberedRequests requests) {
    long[] ranges = requests.ranges();
    ArrayNode numbers = Parts.array();
    long author = 0;
    long last = 0;
    long hour = 0;
    for (int i = 0; i < ranges.length; i += NumberedRequests.WIDTH) {
      last = ranges[i] == author ? last : 0;
      numbers.add(ranges[i] - author).add(ranges[i + 1] - last);
      numbers.add(ranges[i + 2] - ranges[i + 1]).add(ranges[i + 3] - hour);
      author = ranges[i];
      last = ranges[i + 2];
      hour = ranges[i + 3];
    }
    return Parts.array().add(Parts.of(requests.events())).add(numbers);
  }

  private static NumberedRequests numbered(JsonNode node) {
    JsonNode numbers = Parts.part(node, 1);
    long[] ranges = new long[numbers.size()];
    long author = 0;
    long last = 0;
    long hour = 0;
    for (int i = 0; i < ranges.length; i += NumberedRequests.WIDTH) {
      last = Parts.number(numbers, i) == 0 ? last : 0;
      author += Parts.number(numbers, i);
      long first = last + Parts.number(numbers, i + 1);
      last = first + Parts.number(numbers, i + 2);
      hour += Parts.number(numbers, i + 3);
      ranges[i] = author;
      ranges[i + 1] = first;
      ranges[i + 2] = last;
      ranges[i + 3] = hour;
    }
    return NumberedRequests.of(Parts.vector(node, 0), ranges);
  }

  private static EventFields fields(JsonNode node) {
    Map<Integer, byte[]> fields = new HashMap<>();
    for (int i = 0; i < node.size(); i += 2) {
      fields.put(Parts.integer(node, i), Parts.bytes(node, i + 1));
    }
    return EventFields.of(fields);
  }

  private final class Reader {
    private final int schemaVersion;

    Reader(int schemaVersion) {
      this.schemaVersion = schemaVersion;
    }

    Judged<E> judged(JsonNode node) {
      String origin = Parts.textOrNull(node, 4);
      ReplicatedEvent<E> event =
          new ReplicatedEvent<>(
              Parts.dot(Parts.part(node, 0)),
              Parts.time(node, 1),
              Parts.context(Parts.part(node, 2)),
              Parts.integer(node, 3),
              origin == null ? null : new OriginId(origin),
              node.has(9) ? fields(Parts.part(node, 9)) : EventFields.NONE,
              ContentHash.ofBytes(Parts.bytes(node, 5)),
              payload(node, 6));
      return new Judged<>(
          event, decision(Parts.part(node, 7)), Parts.dotOrNull(Parts.part(node, 8)));
    }

    private E payload(JsonNode node, int at) {
      return payloads.decode(Parts.bytes(node, at), schemaVersion);
    }

    private Decision<E> decision(JsonNode node) {
      String word = Parts.text(node, 0);
      return switch (word) {
        case "apply" -> new Decision.Apply<>(Parts.textOrNull(node, 1));
        case "discard" -> new Decision.Discard<>(Parts.text(node, 1));
        case "replace" -> new Decision.Replace<>(payload(node, 2), Parts.text(node, 1));
        case "escalate" -> new Decision.Escalate<>(Parts.text(node, 1), Parts.flag(node, 2));
        default -> throw new WireException("unknown decision '" + word + "'", null);
      };
    }

    HeldConflict<E> conflict(JsonNode node) {
      List<Judged<E>> sides = Parts.list(node, 6, this::judged);
      return new HeldConflict<>(
          new Escalation(
              Parts.dot(Parts.part(node, 0)),
              Parts.text(node, 1),
              Parts.flag(node, 2),
              dots(node, 3),
              dots(node, 4),
              Parts.list(node, 5, Parts::dot)),
          sides);
    }

    private SortedSet<Dot> dots(JsonNode node, int at) {
      return Collections.unmodifiableSortedSet(new TreeSet<>(Parts.list(node, at, Parts::dot)));
    }
  }
}
