package dev.converge.node.timer;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/** The decisions about a single timer. Pure. */
final class TimerRules {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);

  /** Allows for a round of watermarks, and is well within the shortest deduplication window. */
  private static final Duration WAIT = Duration.ofSeconds(3);

  private TimerRules() {}

  /**
   * Returns how many of the reachable peers come before this node for an entity. Rendezvous hashing
   * moves only the entities of a node that leaves or returns.
   */
  static int rank(String id, String self, Collection<String> peers) {
    long own = score(id, self);
    int rank = 0;
    for (String peer : peers) {
      long other = score(id, peer);
      if (other > own || (other == own && peer.compareTo(self) < 0)) {
        rank++;
      }
    }
    return rank;
  }

  /** The finalizer of SplitMix64. Nodes that disagreed on it would only fire later or twice. */
  private static long score(String id, String member) {
    long mixed = ((long) id.hashCode() << 32) ^ Integer.toUnsignedLong(member.hashCode());
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }

  /**
   * Returns the latest timestamp that a firing may have, in milliseconds.
   *
   * <p>A request id deduplicates only events that are at most one window apart. A firing that this
   * node has not seen is no earlier than the due time, and later than the final time. If every node
   * keeps this deadline, any two concurrent firings are therefore within one window. A timer that
   * is overdue by more than the window has to wait for finality, and so for all members.
   *
   * @param due a time that has passed
   */
  static long deadline(Instant due, long finalMillis, long windowMillis) {
    long from = due.isAfter(Instant.ofEpochMilli(finalMillis)) ? due.toEpochMilli() : finalMillis;
    return windowMillis > Long.MAX_VALUE - from ? Long.MAX_VALUE : from + windowMillis;
  }

  /**
   * Returns the first round of a due time that has not fired, given that round 1 has. It asks O(log
   * rounds) times, because a timer that serves as a work flag uses one due time for ever.
   */
  static CompletionStage<Long> nextRound(LongFunction<CompletionStage<Boolean>> hasFired) {
    return search(hasFired, 1, Long.MAX_VALUE);
  }

  private static CompletionStage<Long> search(
      LongFunction<CompletionStage<Boolean>> hasFired, long fired, long unused) {
    if (unused == fired + 1) {
      return CompletableFuture.completedFuture(unused);
    }
    long round = Math.min(2 * fired, fired + (unused - fired) / 2);
    return hasFired
        .apply(round)
        .thenCompose(has -> has ? search(hasFired, round, unused) : search(hasFired, fired, round));
  }

  /**
   * Returns when to try a timer again if its entity gets no new events; empty for never. Failures
   * back off by the time that the timer is overdue, which doubles the delay without a counter.
   *
   * @param due the due time in the state, or that of the index entry if the state is unknown
   */
  static Optional<Instant> retry(Outcome outcome, Instant due, Instant now) {
    return switch (outcome) {
      case FIRED, DUPLICATE, REJECTED, CANCELLED -> Optional.empty();
      case MOVED -> Optional.of(due.isAfter(now) ? due : now.plus(FIRST_RETRY));
      case WAITING -> Optional.of(now.plus(WAIT));
      case FAILED -> Optional.of(now.plus(backoff(due, now)));
    };
  }

  private static Duration backoff(Instant due, Instant now) {
    if (due.isBefore(now.minus(LONGEST_RETRY))) {
      return LONGEST_RETRY;
    }
    return due.isBefore(now.minus(FIRST_RETRY)) ? Duration.between(due, now) : FIRST_RETRY;
  }
}
