package dev.converge.replica.linearizable;

import dev.converge.pekko.EntityAnswer;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.QueuedCommand;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Linearizable commands that make a step of their {@link Turn} throw, as a bug would. */
public enum FaultyCommands {
  IN_THE_ATTEMPT,
  AFTER_THE_ATTEMPT;

  /** Queues the command, and returns its result. */
  public CompletableFuture<?> submit(EntityRuntime runtime, String key) {
    CompletableFuture<EntityAnswer<Object>> result = new CompletableFuture<>();
    runtime.sequencer().submit(key, new QueuedCommand(result, result, _ -> respond()));
    return result;
  }

  private CompletableFuture<EntityAnswer<Object>> respond() {
    if (this == IN_THE_ATTEMPT) {
      throw new IllegalStateException("a bug");
    }
    return CompletableFuture.failedFuture(new Unreadable());
  }

  private static final class Unreadable extends CompletionException {
    private static final long serialVersionUID = 1L;

    @Override
    public synchronized Throwable getCause() {
      throw new IllegalStateException("a bug");
    }
  }
}
