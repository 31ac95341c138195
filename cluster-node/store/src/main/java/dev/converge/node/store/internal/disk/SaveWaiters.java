package dev.converge.node.store.internal.disk;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The callers that wait for a save, who are released when saving fails. The save itself is retried
 * until it succeeds. Thread-safe; one entry for each bucket that is waited for.
 */
public final class SaveWaiters {
  private final Map<CompletableFuture<Void>, CompletableFuture<Boolean>> waiting =
      new ConcurrentHashMap<>();

  /** Completes with true when {@code saved} does, or with false if saving fails before. */
  public CompletableFuture<Boolean> watch(CompletableFuture<Void> saved) {
    if (saved.isDone()) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    CompletableFuture<Boolean> shared = waiting.putIfAbsent(saved, outcome);
    if (shared != null) {
      return shared;
    }
    saved.thenRun(() -> release(saved, outcome, true));
    return outcome;
  }

  /** Releases all that wait now. */
  public void fail() {
    waiting.forEach((saved, outcome) -> release(saved, outcome, false));
  }

  private void release(
      CompletableFuture<Void> saved, CompletableFuture<Boolean> outcome, boolean isSaved) {
    waiting.remove(saved, outcome);
    outcome.complete(isSaved);
  }
}
