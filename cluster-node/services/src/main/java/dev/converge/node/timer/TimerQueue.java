package dev.converge.node.timer;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which due timers a node starts, and when. It holds only the head of each partition's
 * indexes, which every read replaces, so its size does not depend on the number of timers.
 *
 * <p>An entity has at most one timer here:
 *
 * <pre>
 * absent     read() lists a timer of it        waiting
 * waiting    read() no longer lists one        absent
 * waiting    start(), at this node's turn      RUNNING
 * RUNNING    finished()                        FINISHED
 * FINISHED   reading()                         SETTLED
 * SETTLED    read()                            absent or waiting
 * </pre>
 *
 * <p>Only a read that began after an attempt can start the entity's next one. An older read could
 * repeat a rejected command, or miss an earlier timer that the attempt has set.
 *
 * <p>A pure state machine; not thread-safe. Times in milliseconds are from a monotonic clock.
 */
final class TimerQueue {
  /** The credit that one start costs; each millisecond earns as much as the rate per second. */
  private static final long START = 1_000;

  /** Unused credit is kept for this long, which bounds a burst. */
  private static final long BURST_MILLIS = 200;

  private static final int MIN_RUNNING = 32;

  private enum Phase {
    RUNNING,
    FINISHED,
    SETTLED
  }

  private record Entity(int partition, String type, String id) {
    static Entity of(DueTimer timer) {
      return new Entity(timer.partition(), timer.type(), timer.id());
    }
  }

  /** A timer that was first seen due at {@code since}, and that this node fires at {@code turn}. */
  private record Waiting(DueTimer timer, long since, long turn) {
    /** Ignores the stamp, or a steady stream of other commands would postpone a takeover. */
    boolean isFor(DueTimer other) {
      return timer.timer().equals(other.timer()) && timer.time().equals(other.time());
    }
  }

  private final int rate;
  private final long takeoverMillis;
  private final Map<Entity, Waiting> waiting = new HashMap<>();
  private final Map<Entity, Phase> busy = new HashMap<>();
  private int running;
  private long credit;
  private long creditedAt;

  /**
   * Creates an empty queue.
   *
   * @param rate the most attempts per second
   * @param takeoverMillis how long this node waits for each node that comes before it
   */
  TimerQueue(int rate, long takeoverMillis, long nowMillis) {
    this.rate = rate;
    this.takeoverMillis = takeoverMillis;
    this.creditedAt = nowMillis;
  }

  /** Notes that a read of a partition's indexes begins. Each partition has one read at a time. */
  void reading(int partition) {
    busy.replaceAll((entity, phase) ->
        entity.partition() == partition && phase == Phase.FINISHED ? Phase.SETTLED : phase);
  }

  /**
   * Takes the result of a read.
   *
   * @param due the partition's earliest due timers, in order
   * @param peers the other members that are reachable
   */
  void read(
      int partition, List<DueTimer> due, String self, Collection<String> peers, long nowMillis) {
    busy.entrySet()
        .removeIf(it -> it.getKey().partition() == partition && it.getValue() == Phase.SETTLED);
    Map<Entity, Waiting> listed = new HashMap<>();
    for (DueTimer timer : due) {
      Entity entity = Entity.of(timer);
      if (!busy.containsKey(entity) && !listed.containsKey(entity)) {
        Waiting before = waiting.get(entity);
        long since = before != null && before.isFor(timer) ? before.since() : nowMillis;
        long turn = since + TimerRules.rank(timer.id(), self, peers) * takeoverMillis;
        listed.put(entity, new Waiting(timer, since, turn));
      }
    }
    pause(partition);
    waiting.putAll(listed);
  }

  /** Starts nothing more in a partition until its next read. */
  void pause(int partition) {
    waiting.keySet().removeIf(entity -> entity.partition() == partition);
  }

  /** Returns the timers to attempt now, earliest first. Report each one to {@link #finished}. */
  List<DueTimer> start(long nowMillis) {
    long most = Math.max(START, BURST_MILLIS * rate);
    credit = Math.min(most, credit + (nowMillis - creditedAt) * rate);
    creditedAt = nowMillis;
    long room = Math.min(credit / START, Math.max(MIN_RUNNING, rate / 2) - running);
    List<DueTimer> started = new ArrayList<>();
    if (room > 0) {
      waiting.values().stream()
          .filter(one -> one.turn() <= nowMillis)
          .map(Waiting::timer)
          .sorted(DueTimer.EARLIEST_FIRST)
          .limit(room)
          .forEachOrdered(started::add);
    }
    for (DueTimer timer : started) {
      waiting.remove(Entity.of(timer));
      busy.put(Entity.of(timer), Phase.RUNNING);
    }
    running += started.size();
    credit -= started.size() * START;
    return started;
  }

  /** Notes that an attempt has ended, and that the index reflects its outcome. */
  void finished(DueTimer timer) {
    busy.put(Entity.of(timer), Phase.FINISHED);
    running--;
  }

  /** Returns the time of the earliest timer that waits for its turn. */
  Optional<Instant> earliest() {
    return waiting.values().stream()
        .map(one -> one.timer().time())
        .filter(time -> !time.equals(Firing.UNKNOWN_TIME))
        .min(Comparator.naturalOrder());
  }
}
