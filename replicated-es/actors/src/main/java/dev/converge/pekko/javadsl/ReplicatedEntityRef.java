package dev.converge.pekko.javadsl;

import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.OrderedRef;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ScalaStages;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.internal.InternalRecipientRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.StatusReply;

/**
 * A reference to an entity, like the {@code EntityRef} of Pekko's Cluster Sharding. It addresses
 * this node's replica or, on a worker, the entity's host in the region. The commands of one sender
 * run and reply in the order in which they were sent. Thread-safe, cheap to create, and needs no
 * closing.
 *
 * <p>{@code context.ask} and {@code AskPattern} accept it, and report failures as {@link #tell}
 * does.
 *
 * @param <C> the command type
 */
public final class ReplicatedEntityRef<C> implements RecipientRef<C>, InternalRecipientRef<C> {
  private final ActorSystem<?> system;
  private final PersistenceId persistenceId;
  private final EntityRef<C, ?, ?> entity;
  private final boolean isLinearizable;

  /** Completes when the outcomes of all commands told so far are reported. Guarded by this. */
  private CompletionStage<?> reported = CompletableFuture.completedFuture(true);

  ReplicatedEntityRef(ActorSystem<?> system, EntityType<C, ?, ?> type, EntityRef<C, ?, ?> entity) {
    this.system = system;
    this.persistenceId = PersistenceId.of(type.name(), entity.id());
    this.isLinearizable = type.isLinearizable();
    this.entity = entity;
  }

  /** Returns the entity's identity. */
  public PersistenceId persistenceId() {
    return persistenceId;
  }

  /**
   * Sends a command, at most once. A failure is reported as a {@link CommandFailed}, after the
   * outcomes of the commands that were told through this reference before.
   */
  @Override
  public void tell(C command) {
    CompletionStage<Optional<Throwable>> failure =
        send(command).handle((_, error) -> Optional.ofNullable(error).map(Failures::cause));
    // An error that overtook a reply would be taken for the outcome of the earlier command.
    synchronized (this) {
      reported =
          failure
              .thenCombine(reported, (cause, _) -> cause)
              .thenAccept(cause ->
                  cause.ifPresent(it ->
                      FailureReports.report(system, new CommandFailed(persistenceId, command, it))))
              .handle((_, _) -> true);
    }
  }

  /**
   * Sends a command, and returns its reply.
   *
   * @param command creates the command from its {@code replyTo}
   * @return a stage that fails as {@link EntityRef#run(Object)} does, as soon as the command fails,
   *     and with a {@code TimeoutException} if there is no reply in time. It may complete on the
   *     entity's thread, which must not be blocked
   */
  public <R> CompletionStage<R> ask(Function<ActorRef<R>, C> command, Duration timeout) {
    try {
      return start(command, timeout);
    } catch (IllegalStateException e) {
      // Pekko schedules the timeout before it creates the command.
      if (e.getCause() instanceof SchedulerException) {
        return CompletableFuture.failedFuture(
            new EntityUnavailableException("the node is stopping; retry, or use another node", e));
      }
      throw e;
    }
  }

  private <R> CompletionStage<R> start(Function<ActorRef<R>, C> command, Duration timeout) {
    CompletableFuture<R> result = new CompletableFuture<>();
    // Pekko creates the temporary reference; the command bypasses a mailbox.
    ScalaStages.plain(
            AskPattern.<Done, R>ask(
                system.ignoreRef(),
                replyTo -> {
                  send(command.apply(replyTo))
                      .whenComplete((_, error) -> {
                        if (error != null) {
                          result.completeExceptionally(Failures.cause(error));
                        }
                      });
                  return Done.getInstance();
                },
                timeout,
                system.scheduler()))
        .whenComplete((reply, error) -> {
          if (error == null) {
            result.complete(reply);
          } else if (!(Failures.cause(error) instanceof TimeoutException)) {
            result.completeExceptionally(error);
          } else if (!result.isDone()) {
            result.completeExceptionally(timedOut(timeout));
          }
        });
    return result;
  }

  private TimeoutException timedOut(Duration timeout) {
    return new TimeoutException(
        "%s did not reply within %s ms; ".formatted(persistenceId.id(), timeout.toMillis())
            + (isLinearizable
                ? "the outcome is unknown, and the command may still be applied. A linearizable command waits for every member,"
                    + " so check that all are reachable. Repeat it only if it is idempotent; for safe retries, send commands"
                    + " with EntityRef.run and RunOptions.withRequest"
                : "the command may have been committed"));
  }

  /** Works like {@link #ask}, but returns the reply's value, or fails with its error. */
  public <R> CompletionStage<R> askWithStatus(
      Function<ActorRef<StatusReply<R>>, C> command, Duration timeout) {
    return ask(command, timeout)
        .thenCompose(reply ->
            reply.isSuccess()
                ? CompletableFuture.completedFuture(reply.getValue())
                : CompletableFuture.failedFuture(reply.getError()));
  }

  /** Returns the provider of temporary references. Only for Pekko's {@code ask}. */
  @Override
  public ActorRefProvider provider() {
    return ((ExtendedActorSystem) system.classicSystem()).provider();
  }

  /** Returns whether the actor system has terminated. Only for Pekko's {@code ask}. */
  @Override
  public boolean isTerminated() {
    return system.classicSystem().whenTerminated().isCompleted();
  }

  /** Returns the start of a temporary reference's name. Only for Pekko's {@code ask}. */
  @Override
  public String refPrefix() {
    return persistenceId.entityTypeHint();
  }

  @Override
  public String toString() {
    return "ReplicatedEntityRef(" + persistenceId.id() + ")";
  }

  private CompletionStage<?> send(C command) {
    return OrderedRef.run(entity, Objects.requireNonNull(command, "command"));
  }
}
