package dev.converge.node.recording;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.CanonicalJson;
import dev.converge.edge.protocol.internal.Checksum;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.entity.internal.value.Copies;
import dev.converge.escrow.Escrow;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.EventDecoder;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The replay of one entity: folds its journal, and runs each recorded command again where the
 * gateway ran it. Events of other nodes reach an entity a moment after its journal, and a refusal
 * leaves no row, so that position is known only as a window between two of the gateway's own
 * events.
 */
final class EntityReplay<C, E, S> {
  private static final String REFUSED = "refused";
  private static final String NO_EVENT = "no event";

  /** A write that has to have its outcome after {@code from} to {@code to} of the events. */
  private record Window(RecordedWrite write, int from, int to, String outcome) {}

  private final HostedType<C, E, S> type;
  private final JsonNode end;
  private final String name;
  private final Findings findings;
  private final ReplicatedEntity<C, E, S> entity;
  private final FoldCheckpoint<S, E> start;
  private final IndexedFold<S, E> fold;
  private final List<LoggedEvent> rows;
  private final List<ReplicatedEvent<E>> events;

  /** The indexes of the gateway's own events, by their times and by their requests. */
  private final NavigableMap<HybridTimestamp, Integer> own = new TreeMap<>();

  private final Map<OriginId, List<ReplicatedEvent<E>>> byRequest = new HashMap<>();

  /**
   * Reads an entity.
   *
   * @param end its last line in the recording
   */
  EntityReplay(
      HostedType<C, E, S> type,
      JsonNode end,
      List<LoggedEvent> journal,
      ReplicaId gateway,
      Findings findings) {
    String id = end.required("id").asText();
    this.type = type;
    this.end = end;
    this.findings = findings;
    name = type.type().name() + "/" + id;
    entity = type.type().factory().apply(id);
    EventDecoder<E> decoder = new EventDecoder<>(type.type(), entity.schemaVersion());
    long all = size(SessionToken.parse(end.required("version").asText()).positions());
    StateCodec<S> states = type.type().states();
    start =
        journal.size() < all && end.has("checkpoint") && states != null
            ? new SnapshotCodec<>(decoder, StoredStates.converting(states, entity::emptyState))
                .decode(Base64.getDecoder().decode(end.get("checkpoint").asText()))
                .fold()
            : FoldCheckpoint.empty(entity.model());
    VersionVector covered = start.vector();
    rows = journal.stream().filter(row -> !covered.contains(row.record().dot())).toList();
    if (size(covered) + rows.size() != all) {
      throw new BadInputException(
          "the recording is missing events of " + Json.text(name) + "; record again");
    }
    events = rows.stream().map(row -> decoder.event(row.record())).toList();
    fold = new IndexedFold<>(entity.model(), new FoldOptions(name, false).withChecks(), start);
    for (int i = 0; i < events.size(); i++) {
      ReplicatedEvent<E> event = events.get(i);
      OriginId request = event.originId();
      if (event.replica().equals(gateway)) {
        own.put(event.time(), i);
        if (request != null) {
          byRequest.computeIfAbsent(request.request(), _ -> new ArrayList<>()).add(event);
        }
      }
    }
  }

  private static long size(VersionVector dots) {
    return dots.entries().values().stream().mapToLong(Long::longValue).sum();
  }

  void run(Collection<RecordedWrite> writes) {
    Map<Integer, List<Window>> opening =
        writes.stream()
            .flatMap(write -> window(write).stream())
            .collect(Collectors.groupingBy(Window::from));
    List<Window> open = new ArrayList<>();
    for (int i = 0; i <= events.size(); i++) {
      open.addAll(opening.getOrDefault(i, List.of()));
      for (Iterator<Window> windows = open.iterator(); windows.hasNext(); ) {
        if (isSettled(windows.next(), i)) {
          windows.remove();
        }
      }
      fold.insert(events.subList(i, Math.min(i + 1, events.size())));
    }
    for (RecordedWrite write : writes) {
      if (write.verdict().place() != null && fold.standsFor(write.request()).isEmpty()) {
        findings.differ(subject(write), "applied", "not in the journal");
      }
    }
    String recorded = text(end.required("state"));
    String replayed = text(type.state(fold.state()));
    if (recorded.equals(replayed)) {
      findings.sameEntities++;
    } else {
      findings.differ("the state of " + name, recorded, replayed);
    }
  }

  private Optional<Window> window(RecordedWrite write) {
    if (Decision.is(write.item().command())) {
      return skip("manual conflict resolution");
    }
    if (Escrow.is(type.type())) {
      return skip("the command of an escrow, which depends on its node");
    }
    if (Parts.referredTo(write.item().command()) != null) {
      return skip("its first parts arrived before the recording started");
    }
    HybridTimestamp came = new HybridTimestamp(write.message().at(), 0);
    if (start.time().compareTo(came) >= 0) {
      return skip("compacted during the recording");
    }
    if (write.verdict().place() == null) {
      HybridTimestamp answered = new HybridTimestamp(write.message().answeredAt() + 1, 0);
      return between(
          write, came, answered, write.verdict().is() == Verdict.Is.REFUSED ? REFUSED : NO_EVENT);
    }
    List<ReplicatedEvent<E>> made = byRequest.get(write.request());
    if (made == null || made.get(0).time().compareTo(came) < 0) {
      return skip("accepted earlier, or by another gateway");
    }
    HybridTimestamp time = made.get(0).time();
    return between(
        write, time, time, outcome(made.stream().map(ReplicatedEvent::payload).toList()));
  }

  private Optional<Window> skip(String why) {
    findings.skip(why, 1);
    return Optional.empty();
  }

  private Optional<Window> between(
      RecordedWrite write, HybridTimestamp from, HybridTimestamp to, String outcome) {
    Map.Entry<HybridTimestamp, Integer> before = own.lowerEntry(from);
    Map.Entry<HybridTimestamp, Integer> after = own.ceilingEntry(to);
    return Optional.of(
        new Window(
            write,
            before == null ? 0 : before.getValue() + 1,
            after == null ? events.size() : after.getValue(),
            outcome));
  }

  private boolean isSettled(Window window, int folded) {
    String outcome = decide(window.write());
    if (outcome.equals(window.outcome())) {
      findings.sameWrites++;
      return true;
    }
    if (folded < window.to()) {
      return false;
    }
    findings.differ(subject(window.write()), window.outcome(), outcome);
    return true;
  }

  private String subject(RecordedWrite write) {
    return "the write " + write.request() + " to " + name;
  }

  private String decide(RecordedWrite write) {
    WriteItem item = write.item();
    try {
      Key.checkNew(item.id());
      Numbers.check(item.command());
      SessionToken seen =
          item.seen().isEmpty() ? SessionToken.EMPTY : SessionToken.parse(item.seen());
      Effect<E> effect =
          entity.onCommand(
              Copies.of(fold.state()),
              DeviceCommands.parse(type, item.withCommand(BatchPart.unwrapped(item.command()))),
              () -> Copies.of(authorsState(seen.positions(), write.earlier())));
      if (effect instanceof Effect.Persist<E> persist) {
        return outcome(persist.events());
      }
      return effect instanceof Effect.Refuse<E> ? REFUSED : NO_EVENT;
    } catch (BadInputException | StoreLimitException | IllegalArgumentException e) {
      return REFUSED;
    }
  }

  private S authorsState(VersionVector seen, List<OriginId> earlier) {
    CausalContext context =
        seen.isEmpty() ? CausalContext.empty() : CausalContext.of(start.vector());
    for (LoggedEvent row : rows) {
      Dot dot = row.record().dot();
      context = row.lsn() <= seen.get(dot.replica()) ? context.with(dot) : context;
    }
    for (OriginId request : earlier) {
      for (Dot dot : fold.events(request)) {
        context = context.with(dot);
      }
    }
    return context.isEmpty() ? entity.model().emptyState() : fold.stateSeenBy(context);
  }

  /** Describes events by their JSON, and by their bytes, since that JSON may be a summary. */
  private String outcome(List<E> made) {
    return made.stream()
        .map(event -> type.type().events().encode(event))
        .map(bytes ->
            text(type.event(type.type().events().decode(bytes))) + " #" + Checksum.of(bytes))
        .collect(Collectors.joining(", "));
  }

  private static String text(JsonNode json) {
    return CanonicalJson.text(FrameCodec.json(FrameCodec.bytes(json)));
  }
}
