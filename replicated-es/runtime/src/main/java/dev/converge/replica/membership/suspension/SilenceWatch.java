package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Measures for how long members have been silent. Only uninterrupted observation counts, so the
 * measurement starts again after this node's own start or pause, and after time in a minority.
 * Pure; not thread-safe. Times are monotonic nanoseconds.
 */
public final class SilenceWatch {
  /**
   * A member that is missing now.
   *
   * @param detection how long it had been silent when it was found missing
   * @param limit the silence after which it is overdue
   */
  public record Silence(Duration detection, Duration limit) {}

  private final long maxGap;
  private final Map<ReplicaId, Long> since = new TreeMap<>();
  private boolean isObserving;
  private long observedSince;
  private long observedAt;

  /** Creates a watch; a longer time than {@code maxGap} between observations is a local pause. */
  public SilenceWatch(Duration maxGap) {
    this.maxGap = maxGap.toNanos();
  }

  /** Discards the measurements, because this node cannot judge the others now. */
  public void interrupt() {
    isObserving = false;
  }

  /**
   * Records which members are silent now.
   *
   * @return these members if all of them are overdue, and otherwise none: a retirement needs the
   *     vote of every member that remains
   */
  public Set<ReplicaId> observe(Map<ReplicaId, Silence> silent, long now) {
    if (!isObserving || now - observedAt > maxGap) {
      since.clear();
      isObserving = true;
      observedSince = now;
    }
    observedAt = now;
    since.keySet().retainAll(silent.keySet());
    boolean isOverdue = true;
    for (Map.Entry<ReplicaId, Silence> member : silent.entrySet()) {
      long detection = Math.min(member.getValue().detection().toNanos(), now - observedSince);
      long start = since.computeIfAbsent(member.getKey(), _ -> now - detection);
      isOverdue &= now - start >= member.getValue().limit().toNanos();
    }
    return isOverdue ? new TreeSet<>(silent.keySet()) : new TreeSet<>();
  }
}
