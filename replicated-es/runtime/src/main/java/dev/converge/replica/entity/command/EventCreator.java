package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.internal.replica.TailNeededException;
import dev.converge.entity.internal.types.DiscardingEntity;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RefusalCodes;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.wire.Erased;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates an entity's own events and folds them. The fold cannot take an event back, so a failure
 * after the first one {@linkplain LiveEntity#isSpoiled spoils} the entity.
 */
public final class EventCreator {
  private EventCreator() {}

  /**
   * Creates the events of a command that was decided on the entity's present state.
   *
   * @throws CommandRefusedException if the outcome of its conflicts is not acceptable
   * @throws UserCodeException if its events cannot be folded
   * @throws RefoldNeededException if folding them needs what has left memory
   */
  static <S, E> CommandResult<S> apply(LiveEntity<?, E, S> live, PreparedCommand<S, E> command) {
    try {
      return command instanceof PreparedCommand.Unchanged<S, E> unchanged
          ? new CommandResult<>(
              live.state(), live.version(), unchanged.written(), List.of(), unchanged.sideEffects())
          : persist(live, (PreparedCommand.Persist<S, E>) command);
    } catch (RuntimeException e) {
      live.requireExact();
      throw e;
    }
  }

  private static <S, E> CommandResult<S> persist(
      LiveEntity<?, E, S> live, PreparedCommand.Persist<S, E> command) {
    List<EventRecord> records = create(live, command.events(), command.author());
    // Most commands have one event, for which a stream costs more than the work.
    List<Dot> written =
        records.size() == 1
            ? List.of(records.get(0).dot())
            : records.stream().map(EventRecord::dot).toList();
    S state;
    try {
      state = live.state();
      for (Dot dot : written) {
        // Only an event that was acknowledged is set aside; this one can still be refused.
        Optional<FoldException> misfit = live.replica().fold().misfit(dot);
        if (misfit.isPresent()) {
          throw misfit.get();
        }
      }
    } catch (FoldException e) {
      live.setSpoiled(true);
      throw command.events().unfolded(live, Objects.requireNonNullElse(e.getCause(), e));
    }
    CausalContext seen = command.seen();
    if (seen != null && (seen.isEmpty() || !command.request().hasLoaded())) {
      requireNotDiscarded(live, written.get(0), seen.isEmpty());
    }
    if (command.resolvedCheck() != null) {
      AccessChecks.checkResolved(live, command.resolvedCheck(), state);
    }
    return new CommandResult<>(state, live.version(), written, records, command.sideEffects());
  }

  /** Refuses a write that has lost only because its author had not loaded the entity. */
  private static void requireNotDiscarded(LiveEntity<?, ?, ?> live, Dot written, boolean isFirst) {
    Folded<?> folded = live.event(written).orElse(null);
    String refusal =
        folded != null
                && folded.decision() instanceof Decision.Discard
                && live.entity() instanceof DiscardingEntity discarding
            ? discarding.unloadedRefusal(folded.event().payload(), isFirst)
            : null;
    if (refusal != null) {
      live.setSpoiled(true);
      throw new CommandRefusedException(RefusalCodes.NOT_LOADED, refusal);
    }
  }

  /** Gives prepared events their dots, adds them to the memory, and returns them for storing. */
  static <S, E> List<EventRecord> create(
      LiveEntity<?, E, S> live, PreparedEvents<E> events, @Nullable AuthorView<S, E> author) {
    int count = events.decoded().size();
    List<ReplicatedEvent<E>> created = new ArrayList<>(count);
    List<EventRecord> records = new ArrayList<>(count);
    OriginId name = events.name();
    Dot first = live.version().next(live.self());
    CausalContext context = events.context();
    for (int i = 0; i < count; i++) {
      byte[] payload = events.payloads().get(i);
      ReplicatedEvent<E> event;
      try {
        event =
            live.replica()
                .mint(
                    events.decoded().get(i),
                    payload,
                    events.timeOf(i),
                    events.versions()[i],
                    name == null ? null : name.event(i + 1, count, first),
                    events.fieldsOf(i),
                    context);
      } catch (TailNeededException e) {
        // Only the first event can throw: the others have seen it, and all that it has seen.
        throw new RefoldNeededException(RefoldNeed.of(e.needed()));
      }
      context = context.with(event.dot());
      created.add(event);
      records.add(EventRecord.of(event, payload));
    }
    // The fold also calls equals() of states and decisions, which can throw.
    live.setSpoiled(true);
    live.memory().minted(created, events.payloads());
    live.requireExact();
    if (author != null) {
      author.wrote(name, created);
    }
    live.setSpoiled(false);
    return records;
  }

  /**
   * Creates an entity's erasure record. It is not folded, and the entity is unusable afterwards.
   */
  public static EventRecord erase(LiveEntity<?, ?, ?> live, String reason) {
    if (live.memory().parked().hasOf(live.self())) {
      throw new EntityUnavailableException(
          "this node wrote events of the entity with newer code than it now runs;"
              + " upgrade this node",
          null);
    }
    live.clock().observe(live.replica().latestTime());
    Dot next = live.version().next(live.self());
    return Erased.record(next, live.clock().now(), live.replica().context(), reason);
  }
}
