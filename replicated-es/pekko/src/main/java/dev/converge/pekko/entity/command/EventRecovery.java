package dev.converge.pekko.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.memory.RefoldNeededException;
import dev.converge.pekko.entity.memory.Schema;
import dev.converge.pekko.entity.memory.UnreadableException;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.RecoveringResolver;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the lost events of a former incarnation again, as events of this replica. */
public final class EventRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(EventRecovery.class);

  private EventRecovery() {}

  /**
   * Recovers an event, unless its request id was already applied. The command was decided when the
   * event was first written, so it is not decided again.
   *
   * @param notLater the writes that do not supersede the event, although it had not seen them
   * @throws UnreadableException if its payload cannot be read
   * @throws RefoldNeededException if its context needs events that have left memory; nothing is
   *     changed then
   */
  public static <S, E> CommandResult<S> recover(
      LiveEntity<?, E, S> live,
      EventRecord former,
      OriginId name,
      CausalContext seen,
      Set<Dot> notLater) {
    Optional<Dot> counted = live.replica().find(name);
    if (counted.isPresent()) {
      return result(live, List.of(counted.get()), List.of());
    }
    return create(live, prepare(live, List.of(former), name, seen, notLater));
  }

  /** Prepares the events of one command, which the entity does not have yet. */
  static <S, E> PreparedEvents<E> prepare(
      LiveEntity<?, E, S> live,
      List<EventRecord> former,
      OriginId name,
      CausalContext seen,
      Set<Dot> notLater) {
    List<E> events =
        former.stream()
            .map(it -> payload(live, it.event(decoded(live.kind().schema(), it)), seen, notLater))
            .toList();
    return PreparedEvents.of(live, events, name, former.get(0).fields(), seen, null);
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

  /** Returns the entity's resolver if it adjusts recovered writes. */
  @SuppressWarnings("unchecked") // it resolves this entity's events
  public static <S, E> @Nullable RecoveringResolver<S, E> resolver(LiveEntity<?, E, S> live) {
    return live.entity().conflicts() instanceof RecoveringResolver<?, ?> resolver
        ? (RecoveringResolver<S, E>) resolver
        : null;
  }

  /** Excludes this incarnation's events, which may be recovered ones with new times themselves. */
  public static Predicate<Dot> isUnseen(LiveEntity<?, ?, ?> live, CausalContext seen) {
    return dot -> !seen.contains(dot) && !dot.replica().equals(live.self());
  }

  /** Returns the payload with which an event is recovered. */
  private static <S, E> E payload(
      LiveEntity<?, E, S> live, ReplicatedEvent<E> former, CausalContext seen, Set<Dot> notLater) {
    RecoveringResolver<S, E> resolver = resolver(live);
    if (resolver == null || former.isRecovered()) {
      return former.payload();
    }
    E payload =
        resolver.recovered(
            live.state(), former, isUnseen(live, seen).and(dot -> !notLater.contains(dot)));
    if (!payload.equals(former.payload())) {
      LOG.info(
          "event {} of {} is recovered without the values that later writes have replaced",
          former.dot(),
          live.kind().type().name() + "/" + live.id());
    }
    return payload;
  }
}
