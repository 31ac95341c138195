package dev.converge.node.http.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.fold.Folded;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.rules.Readers;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.security.access.EntitySource;
import dev.converge.node.security.access.InvalidDocumentException;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.replica.entity.RoutedRef;
import dev.converge.replica.entity.command.BulkRef;
import dev.converge.replica.threads.Failures;
import io.opentelemetry.context.Context;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands and decisions under the access rules and schemas, and keeps their outcomes from
 * revealing an entity that a user may not read. Such a user learns only that a write of their own
 * was stored or is invalid; every other outcome is the same 403, whether or not the entity exists.
 */
final class GuardedWrites {
  private final EntitySource entities;
  private final RuleCheck rules;

  GuardedWrites(EntitySource entities, RuleCheck rules) {
    this.entities = entities;
    this.rules = rules;
  }

  /** Returns an instance whose writes do not keep the entities that they create in memory. */
  GuardedWrites inBulk() {
    EntitySource inBulk =
        new EntitySource() {
          @Override
          public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
            return BulkRef.of(entities.get(type, id));
          }
        };
    return new GuardedWrites(inBulk, rules);
  }

  /** Returns whether the result of a write must be rendered without a state. */
  static boolean isHidden(Call call, EntityAnswer<?> answer) {
    return RuleCheck.applies(call) && answer.version().isEmpty();
  }

  /** Passes the guarded entity to {@code write}; see {@link #isHidden} for the result. */
  <C, E, S> CompletionStage<EntityAnswer<S>> run(
      Call call,
      HostedType<C, E, S> type,
      String id,
      Function<EntityRef<C, E, S>, CompletionStage<EntityAnswer<S>>> write) {
    return run(call, type, id, false, write);
  }

  private <C, E, S> CompletionStage<EntityAnswer<S>> run(
      Call call,
      HostedType<C, E, S> type,
      String id,
      boolean isFinal,
      Function<EntityRef<C, E, S>, CompletionStage<EntityAnswer<S>>> write) {
    if (!RuleCheck.applies(call)) {
      return write.apply(rules.rules().guard(type, id, null, entities));
    }
    Function<User, CompletionStage<EntityAnswer<S>>> asUser =
        user ->
            write
                .apply(rules.rules().guard(type, id, user, entities))
                .exceptionallyCompose(error -> failure(call, type.type(), id, error))
                .thenCompose(answer -> shown(call, type.type(), answer, isFinal));
    return rules.user(call).thenCompose(Context.current().wrapFunction(asUser));
  }

  /**
   * The result of a write.
   *
   * @param decision the final one; null at other levels, without events, or if the entity is hidden
   */
  record Result<S>(EntityAnswer<S> answer, @Nullable Decision<?> decision) {}

  /** Works like {@link #run}, and at the level {@code final} also waits for the decision. */
  <C, E, S> CompletionStage<Result<S>> run(
      Call call,
      HostedType<C, E, S> type,
      String id,
      RunOptions options,
      BiFunction<EntityRef<C, E, S>, RunOptions, CompletionStage<EntityAnswer<S>>> write) {
    if (!options.level().isFinal()) {
      return run(call, type, id, ref -> write.apply(ref, options))
          .thenApply(answer -> new Result<>(answer, null));
    }
    return run(call, type, id, true, ref -> write.apply(ref, options.withLevel(WriteLevel.local())))
        .thenCompose(written -> awaitFinal(call, type.type(), written, options.limit()));
  }

  /**
   * Waits for the final outcome of a result of {@link #run}. A user sees it only as a reader of
   * both the state at the commit and the final one, because a retry can return a state of long ago.
   */
  private <S> CompletionStage<Result<S>> awaitFinal(
      Call call, EntityType<?, ?, S> type, EntityAnswer<S> written, @Nullable Duration limit) {
    return RoutedRef.committed(
            written,
            Failures.attempt(() -> entities.get(type, written.id()).awaitOutcome(written, limit)))
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(
                RuleCheck.applies(call) && EntityWrites.late(error) == null
                    ? new WriteLevelNotReachedException(
                        "the write is committed, but its final outcome is unavailable", written)
                    : error))
        .thenCompose(outcome -> {
          Result<S> whole =
              new Result<>(
                  outcome.answer(),
                  explained(outcome.decision().orElse(null), outcome.events(), outcome.answer()));
          if (!RuleCheck.applies(call) || outcome.events().isEmpty()) {
            return CompletableFuture.completedFuture(whole);
          }
          Result<S> hidden = new Result<>(hidden(outcome.answer(), true), null);
          return isHidden(call, written)
              ? CompletableFuture.completedFuture(hidden)
              : shown(call, type, outcome.answer(), true)
                  .thenApply(answer -> isHidden(call, answer) ? hidden : whole);
        });
  }

  /** A release by another owner is applied like any event, which its caller would misread. */
  private static @Nullable Decision<?> explained(
      @Nullable Decision<?> decision, List<? extends Folded<?>> events, EntityAnswer<?> after) {
    boolean isFutile =
        decision instanceof Decision.Apply<?>
            && after.state() instanceof ClaimType.State claim
            && claim.owner() != null
            && events.get(0).effect().orElse(null) instanceof ClaimType.Request request
            && !request.takes();
    return isFutile
        ? Decision.apply(
            "no-effect: another owner holds the claim; release it with the owner that it shows")
        : decision;
  }

  /** Returns the result of one part of a committed batch. It fails only if it is not final. */
  <S> CompletionStage<Result<S>> ofPart(
      Call call, EntityType<?, ?, S> type, EntityAnswer<S> answer, RunOptions options) {
    boolean isFinal = options.level().isFinal();
    CompletionStage<EntityAnswer<S>> shown =
        RuleCheck.applies(call)
            ? shown(call, type, answer, isFinal)
                .exceptionallyCompose(error ->
                    answer.written().isEmpty()
                        ? CompletableFuture.completedFuture(hidden(answer, false))
                        : failed(error))
            : CompletableFuture.completedFuture(answer);
    return isFinal
        ? shown.thenCompose(it -> awaitFinal(call, type, it, options.limit()))
        : shown.thenApply(it -> new Result<>(it, null));
  }

  /**
   * Hides the state from a user who may not read it.
   *
   * @param isFinal whether the user concludes from a hidden state that another writer has won
   */
  private <S> CompletionStage<EntityAnswer<S>> shown(
      Call call, EntityType<?, ?, S> type, EntityAnswer<S> answer, boolean isFinal) {
    return rules
        .readers()
        .mayRead(call.who(), type, answer)
        .handle((isReader, error) -> {
          if (error == null && isReader) {
            return answer;
          }
          if (answer.written().isEmpty()) {
            // That a command changes nothing says something about the state.
            throw error == null ? denied(type, answer.id()) : Problem.of(error);
          }
          if (error != null && isFinal) {
            throw new WriteLevelNotReachedException(
                "the write is committed, but whether you may read its outcome cannot be checked"
                    + " now; repeat it with the same idempotency key",
                hidden(answer, false));
          }
          // The write is committed, so a failure of the check must not look like a refusal.
          return hidden(answer, false);
        });
  }

  /** Keeps the position of the user's own write, and nothing that depends on other events. */
  private static <S> EntityAnswer<S> hidden(EntityAnswer<S> answer, boolean isFinal) {
    return new EntityAnswer<>(
        answer.id(),
        answer.state(),
        VersionVector.empty(),
        isFinal,
        answer.place(),
        answer.written(),
        0);
  }

  /** Fails with what a user may learn of the failure of a write. */
  <S> CompletionStage<EntityAnswer<S>> failure(
      Call call, EntityType<?, ?, S> type, String id, Throwable error) {
    Throwable cause = Failures.cause(error);
    EntityAnswer<S> late = EntityWrites.late(cause);
    if (late != null) {
      String message = String.valueOf(cause.getMessage());
      return shown(call, type, late, false)
          .thenCompose(answer -> failed(new WriteLevelNotReachedException(message, answer)));
    }
    if (isShownToAll(cause)) {
      return failed(cause);
    }
    return rules
        .readers()
        .mayRead(call.who(), type, id)
        .thenCompose(isReader -> failed(isReader ? cause : denied(type, id)));
  }

  /** The schema is checked only after the rules have allowed the write. */
  private static boolean isShownToAll(Throwable failure) {
    return failure instanceof InvalidDocumentException
        || failure instanceof HistoryGivenUpException
        || (failure instanceof EntityUnavailableException && !Readers.concernsOneEntity(failure));
  }

  private static <S> CompletionStage<EntityAnswer<S>> failed(Throwable error) {
    return CompletableFuture.failedFuture(error);
  }

  private Problem denied(EntityType<?, ?, ?> type, String id) {
    return Problem.of(rules.rules().denied(type.name(), id));
  }
}
