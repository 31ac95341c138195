package dev.converge.edge.client;

import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.threads.Callbacks;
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
   * @param nextSeq the number of the first write after the call
   * @param soFar the counts of the sync before that one
   */
  private record Waiting(
      CompletableFuture<News.Synced> result, boolean isCovered, long nextSeq, News.Synced soFar) {}

  Syncs(Callbacks callbacks) {
    this.callbacks = callbacks;
  }

  CompletableFuture<News.Synced> add(DeviceState state) {
    CompletableFuture<News.Synced> result = new CompletableFuture<>();
    waiting.add(
        new Waiting(
            result,
            state.isCoveredByNextSync(),
            state.nextSeq(),
            new News.Synced(0, 0, 0, 0, null)));
    return result;
  }

  void ended(News.Synced synced, DeviceState state) {
    List<Waiting> rest = new ArrayList<>();
    for (Waiting call : waiting) {
      News.Synced sum = call.soFar().plus(synced);
      if (call.isCovered() || synced.error() != null) {
        News.Synced result = synced.error() == null ? unlessWaiting(sum, call, state) : sum;
        callbacks.complete(() -> call.result().complete(result));
      } else {
        rest.add(new Waiting(call.result(), true, call.nextSeq(), sum));
      }
    }
    waiting = rest;
  }

  private static News.Synced unlessWaiting(News.Synced sum, Waiting call, DeviceState state) {
    for (Queued write : state.queue().open()) {
      if (write.seq() < call.nextSeq() && write.place() == null) {
        String why = "write " + write.seq() + " to " + write.entity() + " has no verdict yet";
        why += state.isCriticalOnly() ? ", and only critical writes are sent" : "";
        SyncError error =
            new SyncError(SyncError.WAITING, write.why() == null ? why : why + ": " + write.why());
        return sum.plus(new News.Synced(0, 0, 0, 0, error.toString()));
      }
    }
    return sum;
  }

  void close() {
    for (Waiting call : waiting) {
      callbacks.complete(() -> call.result().completeExceptionally(EdgeException.closed()));
    }
    waiting.clear();
  }
}
