package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.BatchRestrictions;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityUnavailableException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One part of a batch, bound to its entity; see {@link BatchDecider}. */
public final class BatchCommand<S, E> {
  final LiveEntity<?, E, S> live;

  /** Finds the events of an earlier execution of the part. */
  final Supplier<List<Dot>> earlier;

  final Supplier<PreparedCommand<S, E>> decision;

  /** Whether the part was acknowledged once, so that it is stored whatever its fold does. */
  final boolean isRecovered;

  /** Null unless the part is linearizable. */
  final @Nullable Attempt attempt;

  private BatchCommand(
      LiveEntity<?, E, S> live,
      Supplier<List<Dot>> earlier,
      Supplier<PreparedCommand<S, E>> decision,
      boolean isRecovered,
      @Nullable Attempt attempt) {
    this.live = live;
    this.earlier = earlier;
    this.decision = decision;
    this.isRecovered = isRecovered;
    this.attempt = attempt;
  }

  /** Returns this part with another decision. */
  BatchCommand<S, E> decidedBy(Supplier<PreparedCommand<S, E>> other) {
    return new BatchCommand<>(live, earlier, other, isRecovered, attempt);
  }

  /** Returns the part that runs a command. */
  @SuppressWarnings("unchecked") // an entity restricts its own commands
  public static <C, E, S> BatchCommand<S, E> running(
      LiveEntity<C, E, S> live, C command, CommandRequest request) {
    Attempt attempt = request.attempt();
    return new BatchCommand<>(
        live,
        () -> {
          if (attempt != null && !attempt.begin(live)) {
            throw new EntityUnavailableException(
                "the batch waits for its entity's next round", null);
          }
          OriginId name = RequestChecks.storedName(live, request);
          return name == null ? List.of() : RequestChecks.duplicated(live, name, request);
        },
        () -> {
          if (live.entity() instanceof BatchRestrictions<?> restrictions) {
            ((BatchRestrictions<C>) restrictions).requireFitForBatch(command);
          }
          return live.decider().decide(command, request);
        },
        false,
        attempt);
  }

  /** Returns the part that writes lost events again; see {@link EventRecovery#recover}. */
  public static <S, E> BatchCommand<S, E> recovering(
      LiveEntity<?, E, S> live, List<EventRecord> former, OriginId name, EventRecovery.Past past) {
    return new BatchCommand<>(
        live,
        () -> live.replica().fold().events(name),
        () ->
            new PreparedCommand.Persist<>(
                CommandRequest.PLAIN,
                EventRecovery.prepare(live, former, name, past),
                null,
                null,
                null,
                null),
        true,
        null);
  }
}
