package dev.converge.node.store.internal.share;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The names of the keys that changed last in one opening of a partition, for other workers'
 * subscriptions. It keeps nothing until the first read. Thread-safe.
 */
public final class ChangeLog {
  /** The names kept for all partitions together, and the least for one. */
  private static final int NAMES = 1 << 16;

  private static final int LEAST_NAMES = 1 << 12;

  /** A reader's position: after {@code count} changes of an opening. Defines a message format. */
  public record Token(long opening, long count) {
    public static final Token NONE = new Token(0, 0);
  }

  /**
   * The changes after a token. The components define a message format.
   *
   * @param isComplete false if the log does not reach back to it, so that any key may have changed
   */
  public record Changes(Token next, boolean isComplete, Set<String> keys) {}

  private final long opening;
  private final int capacity;
  private volatile boolean isRead;

  // Guarded by this:
  private final List<String> ring = new ArrayList<>();
  private final Set<CompletableFuture<Boolean>> waiting = new HashSet<>();
  private long count;

  public ChangeLog(long opening, int partitions) {
    this.opening = opening;
    this.capacity = Math.max(LEAST_NAMES, NAMES / partitions);
  }

  /** Records a change, after it has become visible. */
  public void add(String key) {
    if (!isRead) {
      return;
    }
    List<CompletableFuture<Boolean>> woken;
    synchronized (this) {
      if (ring.size() < capacity) {
        ring.add(key);
      } else {
        ring.set((int) (count % capacity), key);
      }
      count++;
      woken = List.copyOf(waiting);
      waiting.clear();
    }
    woken.forEach(it -> it.complete(true));
  }

  /** Completes when there are changes after a token, or with false after the timeout. */
  public synchronized CompletionStage<Boolean> await(Token token, Duration timeout) {
    if (token.opening() != opening || token.count() != count) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> changed = new CompletableFuture<>();
    waiting.add(changed);
    return changed
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> forget(changed));
  }

  @SuppressWarnings("CollectionUndefinedEquality") // identity is meant
  private synchronized void forget(CompletableFuture<Boolean> changed) {
    waiting.remove(changed);
  }

  public synchronized Changes after(Token token) {
    isRead = true;
    boolean isComplete = token.opening() == opening && count - token.count() <= capacity;
    Set<String> keys = new LinkedHashSet<>();
    for (long at = token.count(); isComplete && at < count; at++) {
      keys.add(ring.get((int) (at % capacity)));
    }
    return new Changes(new Token(opening, count), isComplete, keys);
  }
}
