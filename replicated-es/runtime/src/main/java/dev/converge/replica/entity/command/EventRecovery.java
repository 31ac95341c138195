package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.entity.memory.Schema;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.replication.UnrecoverableWriteException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the lost events of a former incarnation again, as events of this replica. */
public final class EventRecovery {

  private EventRecovery() {}

  /**
   * How a lost write relates to the events of its entity.
   *
   * @param seen see {@link LostWrite#seen}
   * @param belowFloor the events that every new event of this replica must have seen
   */
  public record Past(@Nullable CausalContext seen, VersionVector belowFloor) {}

  /**
   * Recovers an event, unless its request id was already applied. The command was decided when the
   * event was first written, so it is not decided again.
   *
   * @throws UnrecoverableWriteException if its outcome depends on a context that it cannot keep
   * @throws UnreadableException if its payload cannot be read
   * @throws RefoldNeededException if its context needs events that have left memory; nothing is
   *     changed then
   */
  public static <S, E> CommandResult<S> recover(
      LiveEntity<?, E, S> live, EventRecord former, OriginId name, Past past) {
    Optional<Dot> counted = live.replica().find(name);
    if (counted.isPresent()) {
      return result(live, List.of(counted.get()), List.of());
    }
    return create(live, prepare(live, List.of(former), name, past));
  }

  /** Prepares the events of one command, which the entity does not have yet. */
  static <S, E> PreparedEvents<E> prepare(
      LiveEntity<?, E, S> live, List<EventRecord> former, OriginId name, Past past) {
    List<E> events = former.stream().map(it -> decoded(live.kind().schema(), it)).toList();
    EventFields written = withOriginalTime(former.get(0));
    EventFields fields = written.inCommand(0, 1);
    if (!live.kind().type().options().timers().isEmpty()
        && live.maySetAside()
        && !fields.isLinearizable()
        && fields.ruling() == null) {
      fields = fields.checkedAgainstTimers();
    }
    CausalContext seen =
        past.seen() != null && past.seen().vector().covers(past.belowFloor()) ? past.seen() : null;
    // As for a stale command, a full context is allowed only where it cannot change the outcome.
    if (seen == null
        && !fields.isVoid()
        && (fields.ruling() != null
            || ContextProbe.matters(live.kind(), live.replica(), events, live.clock().now()))) {
      throw new UnrecoverableWriteException(
          "event %s may conflict with writes from beyond the offline horizon, and cannot be merged; repeat the change if it is still wanted"
              .formatted(former.get(0).dot()));
    }
    PreparedEvents<E> prepared = PreparedEvents.of(live, events, name, fields, seen, null);
    if (written.eventsAfter() == 0) {
      return prepared;
    }
    PreparedEvents<E> together = prepared.together(live);
    if (!together.isTogether()) {
      throw new UnrecoverableWriteException(
          "event %s and the others of its command are too large to be written again as one command; repeat the change if it is still wanted"
              .formatted(former.get(0).dot()));
    }
    return together;
  }

  /** Returns an event's fields with the time of its first write, by which the fold orders it. */
  private static EventFields withOriginalTime(EventRecord event) {
    EventFields fields = event.fields();
    return fields.originalTime() != null ? fields : fields.withOriginalTime(event.time());
  }

  static <S, E> CommandResult<S> create(LiveEntity<?, E, S> live, PreparedEvents<E> events) {
    List<EventRecord> records = EventCreator.create(live, events, null);
    return result(live, records.stream().map(EventRecord::dot).toList(), records);
  }

  /**
   * Omits the state, which the caller does not use. The event was acknowledged once, so it is
   * stored like a peer's event even if it cannot be folded.
   */
  static <S> CommandResult<S> result(
      LiveEntity<?, ?, S> live, List<Dot> written, List<EventRecord> records) {
    return new CommandResult<>(
        live.kind().model().emptyState(), live.version(), written, records, null);
  }

  private static <E> E decoded(Schema<E> schema, EventRecord former) {
    if (!schema.reads(former.schemaVersion())) {
      throw new EntityUnavailableException(
          "event "
              + former.dot()
              + " was written by newer code than this node runs; upgrade this node",
          null);
    }
    return schema.decode(former.payload(), former.schemaVersion());
  }
}
