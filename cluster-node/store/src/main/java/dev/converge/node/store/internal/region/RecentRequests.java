package dev.converge.node.store.internal.region;

import dev.converge.node.store.internal.DuplicateRequestException;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The results of requests with an idempotency key, for retries of store operations, which leave no
 * trace of their sender. They stay in memory for some minutes. The oldest requests are evicted when
 * there are too many, and their results before them when these are large. Thread-safe; O(1).
 */
public final class RecentRequests<T> {
  public static final Duration KEPT = Duration.ofMinutes(10);

  /** The byte limit for cached results, apart from the requests themselves. */
  public static final long MAX_BYTES = 32L << 20;

  /** The size that marks the result of a request that did nothing. */
  static final long NOT_KEPT = -1;

  /** More than a node takes while a client keeps retrying. */
  private static final int MAX_REQUESTS = 100_000;

  /**
   * The identity of a request.
   *
   * @param key its caller and idempotency key
   * @param fingerprint its content
   */
  public record Name(String key, String fingerprint) {
    /** Returns the name of a numbered part of the request. */
    public Name part(int number) {
      return new Name(number + "/" + key, fingerprint);
    }
  }

  /**
   * A request that has arrived.
   *
   * @param unfinished its result, if a retry resumes from it
   * @param nanos when it last arrived
   */
  private record Known<T>(
      String fingerprint,
      CompletableFuture<T> outcome,
      @Nullable T unfinished,
      long nanos,
      long bytes) {
    Known<T> withoutResult() {
      var evicted = new DuplicateRequestException(false);
      return new Known<T>(fingerprint, CompletableFuture.failedFuture(evicted), null, nanos, 0);
    }
  }

  private final LongSupplier nanoTime;
  private final Predicate<T> isUnfinished;

  /** The requests by key, in arrival order; guarded by this. */
  private final Map<String, Known<T>> known = new LinkedHashMap<>();

  /** The keys of those with a result, in the order in which they ended; guarded by this. */
  private final Set<String> completed = new LinkedHashSet<>();

  private long bytes;

  /** Creates an empty memory; {@code isUnfinished} selects the results that a retry resumes. */
  public RecentRequests(LongSupplier nanoTime, Predicate<T> isUnfinished) {
    this.nanoTime = nanoTime;
    this.isUnfinished = isUnfinished;
  }

  /**
   * Runs a request, or returns the result of an earlier attempt, which may still be in flight. An
   * attempt that fails is not remembered.
   *
   * @param run gets the unfinished result to resume from, or null for a new request
   * @param size returns the bytes that a result occupies
   * @return may fail with a {@link DuplicateRequestException}
   */
  public CompletionStage<T> once(
      Name name, Function<@Nullable T, CompletionStage<T>> run, ToLongFunction<T> size) {
    long now = nanoTime.getAsLong();
    Known<T> mine = new Known<T>(name.fingerprint(), new CompletableFuture<>(), null, now, 0);
    return Failures.attempt(() -> {
      Known<T> before = begin(name, mine);
      if (before != null && before.unfinished() == null) {
        return before.outcome();
      }
      Failures.attempt(() -> run.apply(before == null ? null : before.unfinished()))
          .whenComplete((result, error) -> {
            if (error == null) {
              ended(name.key(), mine, kept(mine, result, size.applyAsLong(result)));
              mine.outcome().complete(result);
            } else {
              ended(name.key(), mine, before);
              mine.outcome().completeExceptionally(error);
            }
          });
      return mine.outcome();
    });
  }

  private @Nullable Known<T> kept(Known<T> mine, T result, long size) {
    T unfinished = isUnfinished.test(result) ? result : null;
    return size == NOT_KEPT
        ? null
        : new Known<T>(mine.fingerprint(), mine.outcome(), unfinished, mine.nanos(), size);
  }

  /** Throws a {@link DuplicateRequestException} if the key belongs to another request. */
  synchronized void check(Name name) {
    forgetOld(nanoTime.getAsLong());
    Known<T> before = known.get(name.key());
    if (before != null && !before.fingerprint().equals(name.fingerprint())) {
      throw new DuplicateRequestException(true);
    }
  }

  /** Registers an attempt if the request is new or unfinished, and returns the one before it. */
  private synchronized @Nullable Known<T> begin(Name name, Known<T> fresh) {
    check(name);
    Known<T> before = known.get(name.key());
    if (before == null || before.unfinished() != null) {
      replace(name.key(), before, null);
      replace(name.key(), null, fresh); // behind all others
    }
    return before;
  }

  private synchronized void ended(String key, Known<T> mine, @Nullable Known<T> after) {
    if (known.get(key) == mine) {
      replace(key, mine, after);
    }
  }

  private void replace(String key, @Nullable Known<T> before, @Nullable Known<T> after) {
    bytes += (after == null ? 0 : after.bytes()) - (before == null ? 0 : before.bytes());
    completed.remove(key);
    if (after == null) {
      known.remove(key);
    } else {
      known.put(key, after);
      if (after.bytes() > 0) {
        completed.add(key);
      }
    }
  }

  private void forgetOld(long now) {
    while (bytes >= MAX_BYTES) {
      String key = completed.iterator().next();
      Known<T> large = Objects.requireNonNull(known.get(key));
      replace(key, large, large.withoutResult());
    }
    List<String> gone = new ArrayList<>();
    for (Map.Entry<String, Known<T>> oldest : known.entrySet()) {
      boolean isOld = now - oldest.getValue().nanos() > KEPT.toNanos();
      if (!isOld && known.size() - gone.size() < MAX_REQUESTS) {
        break;
      }
      if (oldest.getValue().outcome().isDone()) { // one that runs is known to its end
        gone.add(oldest.getKey());
      }
    }
    gone.forEach(key -> replace(key, known.get(key), null));
  }
}
