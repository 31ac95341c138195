package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Measures for how long members have been silent. Only uninterrupted observation counts, so the
 * measurement starts again after this node's own start or pause. Pure; not thread-safe. Times are
 * monotonic nanoseconds.
 */
final class SilenceWatch {
  private final long limit;
  private final long maxGap;
  private final Map<ReplicaId, Long> since = new TreeMap<>();
  private long observedAt;

  /**
   * Creates a watch.
   *
   * @param limit the silence after which a member is overdue
   * @param maxGap a longer time between two observations counts as a pause of this node
   */
  SilenceWatch(Duration limit, Duration maxGap) {
    this.limit = limit.toNanos();
    this.maxGap = maxGap.toNanos();
  }

  /**
   * Records which members are silent now.
   *
   * @return these members if all of them are overdue, and otherwise none: a retirement needs the
   *     vote of every member that remains
   */
  Set<ReplicaId> observe(Set<ReplicaId> silent, long now) {
    if (now - observedAt > maxGap) {
      since.clear();
    }
    observedAt = now;
    since.keySet().retainAll(silent);
    silent.forEach(member -> since.putIfAbsent(member, now));
    boolean isOverdue = since.values().stream().allMatch(start -> now - start >= limit);
    return isOverdue ? new TreeSet<>(silent) : new TreeSet<>();
  }
}
