package dev.converge.replica.entity;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.Attempt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A linearizable command, from its arrival to its final outcome. Thread-safe. */
public final class QueuedCommand {
  /** Runs a command once. */
  public interface Execution {
    /** Returns the entity's response. Cancelling it releases the entity. */
    CompletableFuture<EntityAnswer<Object>> start(Attempt attempt);
  }

  /** Is done once nobody waits for the command, which then does not run again. */
  public final CompletableFuture<?> caller;

  /** Gets the final outcome. */
  public final CompletableFuture<EntityAnswer<Object>> result;

  private final Execution execution;
  private volatile @Nullable CompletableFuture<?> running;
  private boolean isBatch;

  public QueuedCommand(
      CompletableFuture<?> caller,
      CompletableFuture<EntityAnswer<Object>> result,
      Execution execution) {
    this.caller = caller;
    this.result = result;
    this.execution = execution;
    if (isOfActor()) {
      // An actor that stops cancels its command, and must not keep the entity.
      result.whenComplete((_, _) -> cancelRunning());
    }
  }

  /** Returns the deciding part of a batch, whose result also ends when nobody waits for it. */
  static QueuedCommand ofBatch(
      CompletableFuture<EntityAnswer<Object>> result, Execution execution) {
    QueuedCommand command = new QueuedCommand(result, result, execution);
    command.isBatch = true;
    return command;
  }

  /** Returns whether it takes other entities first, so that a later command could pass it. */
  public boolean isBatch() {
    return isBatch;
  }

  /** Returns whether an actor runs it. The actor has no other command until this one has ended. */
  public boolean isOfActor() {
    return caller != result;
  }

  /** Ends the command if nobody waits for it; returns whether it has ended. */
  public boolean endIfAbandoned() {
    if (caller.isDone()) {
      result.cancel(false);
    }
    return result.isDone();
  }

  public CompletableFuture<EntityAnswer<Object>> run(Attempt attempt) {
    CompletableFuture<EntityAnswer<Object>> response = execution.start(attempt);
    running = response;
    cancelRunning();
    return response;
  }

  private void cancelRunning() {
    CompletableFuture<?> now = running;
    if (now != null && isOfActor() && result.isCancelled()) {
      now.cancel(false);
    }
  }

  /** Fails the command without a decision. */
  public void abort(String key, String why) {
    result.completeExceptionally(
        new EntityUnavailableException(
            "the command to %s was not decided (%s)".formatted(Keys.shown(key), why), null));
  }
}
