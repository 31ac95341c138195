package dev.converge.edge.client;

import dev.converge.edge.client.core.News;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The application's calls that wait for a sync. Guarded by the lock of the loop. */
final class Syncs {
  private final Callbacks callbacks;
  private List<Waiting> waiting = new ArrayList<>();

  /**
   * One call.
   *
   * @param isCovered whether the next sync to end is the one that it waits for
   * @param soFar the counts of the sync before that one
   */
  private record Waiting(
      CompletableFuture<News.Synced> result, boolean isCovered, News.Synced soFar) {}

  Syncs(Callbacks callbacks) {
    this.callbacks = callbacks;
  }

  CompletableFuture<News.Synced> add(boolean isCovered) {
    CompletableFuture<News.Synced> result = new CompletableFuture<>();
    waiting.add(new Waiting(result, isCovered, new News.Synced(0, 0, 0, 0, null)));
    return result;
  }

  void ended(News.Synced synced) {
    List<Waiting> rest = new ArrayList<>();
    for (Waiting call : waiting) {
      News.Synced sum = call.soFar().plus(synced);
      if (call.isCovered() || synced.error() != null) {
        callbacks.complete(() -> call.result().complete(sum));
      } else {
        rest.add(new Waiting(call.result(), true, sum));
      }
    }
    waiting = rest;
  }

  void close() {
    for (Waiting call : waiting) {
      callbacks.complete(() -> call.result().completeExceptionally(EdgeException.closed()));
    }
    waiting.clear();
  }
}
