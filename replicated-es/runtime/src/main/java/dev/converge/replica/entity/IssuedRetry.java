package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.membership.EventRecoveryPlan;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.escrow.Escrow;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.CommandResult;
import dev.converge.replica.entity.command.EntityResponses;
import dev.converge.replica.entity.command.IssuedKey;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the command behind an {@link IssuedKey} has taken effect, before its retry may
 * run. The fold cannot deduplicate the two, because the original has no request id. Once the
 * original's time is final, it is here, or was never committed, or is in the tail of a node that is
 * no longer active.
 */
record IssuedRetry(
    EntityRuntime runtime,
    EntityType<?, ?, ?> type,
    String key,
    IssuedKey issued,
    @Nullable String author,
    Duration limit) {

  /** Returns the response if the original has taken effect, and empty if the retry may run. */
  CompletionStage<Optional<EntityAnswer<?>>> original() {
    return runtime
        .awaitFinal(issued.time(), limit)
        .thenCompose(_ -> ask(this::hasDots))
        .thenCompose(hasDots -> hasDots ? lookUp() : ask(this::absent))
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(
                Failures.cause(error) instanceof TimeoutException
                    ? new EntityUnavailableException(
                        "its first attempt did not become final within %s ms; %s"
                            .formatted(limit.toMillis(), FinalReads.NEEDS_ALL),
                        null)
                    : error));
  }

  private <A> CompletionStage<A> ask(Function<LiveEntity<?, ?, ?>, @Nullable A> query) {
    return FinalReads.await(runtime, key, query, limit);
  }

  private @Nullable Boolean hasDots(LiveEntity<?, ?, ?> live) {
    return live.isFinal(issued.time())
        ? issued.dots().stream().allMatch(live.version()::contains)
        : null;
  }

  private CompletionStage<Optional<EntityAnswer<?>>> lookUp() {
    return new Outcomes(runtime)
        .of(type, key, List.of(issued.first()))
        .thenCompose(found -> {
          Folded<?> first = found.outcomes().get(issued.first());
          if (first == null) {
            throw new EntityUnavailableException("its events are no longer stored", null);
          }
          return isOriginal(first)
              ? ask(live -> Optional.of(duplicate(live)))
              : CompletableFuture.completedFuture(Optional.empty());
        });
  }

  /** A linearizable attempt that has lost never happened. */
  private boolean isOriginal(Folded<?> first) {
    EventFields fields = first.event().fields();
    return EventRecoveryPlan.originOf(first.event()).equals(issued.name())
        && Objects.equals(fields.author(), author)
        && (!fields.isLinearizable() || first.effect().isPresent());
  }

  private <S> EntityAnswer<S> duplicate(LiveEntity<?, ?, S> live) {
    return EntityResponses.afterCommit(
        live,
        new CommandResult<>(live.state(), live.version(), issued.dots(), List.of(), null),
        CommandRequest.PLAIN);
  }

  /**
   * The original may still return from a tail. A linearizable command is then void if its retry has
   * run. Any other is a duplicate only if it has one event, and the retry has that event's id. An
   * escrow may have spent what the original added, so its original must not become a duplicate.
   */
  private Optional<EntityAnswer<?>> absent(LiveEntity<?, ?, ?> live) {
    ReplicaId origin = issued.first().replica();
    ReplicaSet active = runtime.parts().replicas().activeSet();
    if (type.isLinearizable()
        || (issued.count() == 1 && issued.shared() && !Escrow.is(type))
        || (active != null && active.members().contains(origin))
        || !live.memory().replica().fold().standsFor(issued.name()).isEmpty()) {
      return Optional.empty();
    }
    throw new EntityUnavailableException(
        "only %s can have its first attempt, and that node is suspended or was replaced"
            .formatted(origin.name()),
        null);
  }
}
