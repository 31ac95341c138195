package dev.converge.node.http;

import dev.converge.node.load.CallerQuota;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * A buffer for a slow reader: the newest message of each subject, in order of first change, and a
 * few messages that must not be skipped. So its size is bounded by the number of subjects, however
 * slow the reader is. If that exceeds the caller's quota, the reader gets a {@link Problem}.
 * Thread-safe; O(1) unless stated otherwise.
 *
 * @param <K> the subjects, compared by equality
 * @param <T> the messages
 */
public final class Outbox<K, T> {
  /** Subjects are counted in steps, and the first step is free. */
  private static final int STEP = 100;

  private static final long STEP_BYTES = STEP * 130;

  private final CallerQuota.Holding memory;
  private final Map<K, T> newest = new LinkedHashMap<>();
  private final ArrayDeque<T> each = new ArrayDeque<>();
  private @Nullable CompletableFuture<Optional<T>> reader;
  private boolean closed;
  private boolean hasOverflowed;
  private int steps;

  public Outbox(CallerQuota.Holding memory) {
    this.memory = memory;
  }

  /** Replaces the subject's pending message. */
  public void put(K subject, T value) {
    change(() -> {
      if (!hasOverflowed) {
        newest.put(subject, value);
        account();
      }
    });
  }

  private void account() {
    int more = newest.size() / STEP - steps;
    if (more < 0) {
      memory.add(more * STEP_BYTES);
    } else if (more > 0 && !memory.tryAdd(more * STEP_BYTES)) {
      hasOverflowed = true;
      newest.clear();
      memory.close();
    }
    steps += more;
  }

  /** Queues a message that must not be skipped, ahead of all subjects. */
  public void add(T value) {
    change(() -> each.add(value));
  }

  /** Queues a final message after the pending messages of these subjects. O(subjects that wait). */
  public void addLast(Predicate<K> subjects, T value) {
    change(() -> {
      for (Iterator<Map.Entry<K, T>> all = newest.entrySet().iterator(); all.hasNext(); ) {
        Map.Entry<K, T> one = all.next();
        if (subjects.test(one.getKey())) {
          each.add(one.getValue());
          all.remove();
        }
      }
      each.add(value);
    });
  }

  /** Drops the pending messages of these subjects. O(subjects that wait). */
  public synchronized void drop(Predicate<K> subjects) {
    newest.keySet().removeIf(subjects);
    account();
  }

  /** Returns the number of pending {@linkplain #add added} messages. */
  public synchronized int waiting() {
    return each.size();
  }

  /** Ends the input; the reader still gets the pending messages. */
  public void close() {
    change(() -> closed = true);
  }

  private void change(Runnable change) {
    CompletableFuture<Optional<T>> waits;
    Optional<T> value;
    synchronized (this) {
      change.run();
      waits = reader;
      value = waits == null ? Optional.empty() : poll();
      if (waits == null || (value.isEmpty() && !closed)) {
        return;
      }
      reader = null;
    }
    waits.complete(value);
  }

  private Optional<T> poll() {
    if (!each.isEmpty()) {
      return Optional.of(each.remove());
    }
    for (Map.Entry<K, T> first : newest.entrySet()) {
      newest.remove(first.getKey());
      account();
      return Optional.of(first.getValue());
    }
    return Optional.empty();
  }

  /** Returns the next message once there is one; empty at the end. One reader at a time. */
  public synchronized CompletionStage<Optional<T>> next() {
    if (hasOverflowed) {
      return CompletableFuture.failedFuture(
          Problem.tooMany(
              "the memory limit for unread changes is reached; subscribe to fewer keys or"
                  + " read faster"));
    }
    Optional<T> value = poll();
    if (value.isPresent() || closed) {
      return CompletableFuture.completedFuture(value);
    }
    CompletableFuture<Optional<T>> waits = new CompletableFuture<>();
    reader = waits;
    return waits;
  }

  /** Releases the memory of the pending messages, whose reader has left. */
  public void release() {
    memory.close();
  }

  /** Returns all messages as a back-pressured source. */
  public Source<T, NotUsed> read() {
    return Source.unfoldAsync(
            this, from -> from.next().thenApply(next -> next.map(one -> Pair.create(from, one))))
        .watchTermination((none, ended) -> {
          StreamEnd.then(ended, this::release);
          return none;
        });
  }
}
