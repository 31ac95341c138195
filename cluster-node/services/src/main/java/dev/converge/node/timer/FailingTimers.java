package dev.converge.node.timer;

import dev.converge.node.metrics.AlarmKind;
import dev.converge.node.metrics.StuckWork;
import dev.converge.pekko.EntityKey;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The timers whose last attempt failed or had to wait. Their index entries have moved to the time
 * of the retry, so only this list knows that they are overdue. Pure; not thread-safe.
 */
final class FailingTimers {
  /** Bounds the memory. Further timers are retried like these, but not reported. */
  static final int CAPACITY = 10_000;

  private record Key(int partition, String type, String timer, String id) {
    static Key of(DueTimer timer) {
      return new Key(timer.partition(), timer.type(), timer.timer(), timer.id());
    }
  }

  private record Failure(Key key, String subject, Instant due, Instant retry, String cause) {}

  private final Map<Key, Failure> failures = new HashMap<>();

  /** Takes the result of an attempt, whose index entry moves to {@code retry}. */
  void attempted(DueTimer timer, Firing.Result result, @Nullable Instant retry, Instant now) {
    Key key = Key.of(timer);
    Failure before = failures.remove(key);
    Throwable cause = result.cause();
    if (!result.isStuck() || cause == null || retry == null || failures.size() >= CAPACITY) {
      return;
    }
    Instant due = result.due();
    boolean isUnknown = due.equals(Firing.UNKNOWN_TIME);
    // An attempt that could not read the due time reports that of its index entry.
    if (before != null && (isUnknown || due.equals(before.retry()))) {
      due = before.due();
    } else if (isUnknown) {
      due = now;
    }
    String why = result.outcome() == Outcome.WAITING ? "" + cause.getMessage() : cause.toString();
    failures.put(key, new Failure(key, result.shown(key.timer()), due, retry, why));
  }

  /**
   * Drops the timers that a read should have listed and did not: their entities have changed.
   *
   * @param until the time before which the read has listed all entries of the partition
   */
  void read(int partition, List<DueTimer> due, Instant until) {
    if (!failures.isEmpty()) {
      Set<Key> listed = due.stream().map(Key::of).collect(Collectors.toCollection(HashSet::new));
      failures
          .values()
          .removeIf(it ->
              it.key().partition() == partition
                  && it.retry().isBefore(until)
                  && !listed.contains(it.key()));
    }
  }

  void closed(int partition) {
    failures.keySet().removeIf(key -> key.partition() == partition);
  }

  int size() {
    return failures.size();
  }

  Optional<Instant> earliest() {
    return failures.values().stream().map(Failure::due).min(Comparator.naturalOrder());
  }

  /** Returns the alarms of the timers that have been due the longest. */
  List<StuckWork.Alarm> alarms() {
    return failures.values().stream()
        .sorted(Comparator.comparing(Failure::due).thenComparing(it -> it.key().id()))
        .limit(StuckWork.MOST_OF_A_KIND)
        .map(FailingTimers::alarm)
        .toList();
  }

  private static StuckWork.Alarm alarm(Failure failure) {
    Key key = failure.key();
    String detail =
        "%s of %s/%s has been due since %s: %s"
            .formatted(failure.subject(), key.type(), key.id(), failure.due(), failure.cause());
    return new StuckWork.Alarm(AlarmKind.TIMER, new EntityKey(key.type(), key.id()), detail);
  }
}
