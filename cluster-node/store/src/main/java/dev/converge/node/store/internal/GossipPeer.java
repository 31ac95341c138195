package dev.converge.node.store.internal;

import dev.converge.node.store.internal.bucket.PeerTracker;
import dev.converge.node.store.internal.sync.LinkTimeout;
import dev.converge.node.store.internal.sync.PeerQueue;
import dev.converge.node.store.internal.sync.StoreMessage.BucketPosition;
import dev.converge.replica.peer.LinkLoad;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@link StoreGossip} knows of a peer, for the time of one connection. Not thread-safe. */
final class GossipPeer {
  /** What a small message may spend in the queues of a busy link, there and back. */
  private static final long LATE_MILLIS = 400;

  final String at;
  final long system;
  final PeerQueue queue;

  long compareAt;

  /**
   * True if the peer has been silent for so long that it only gets occasional comparisons: a dead
   * connection may stay open for minutes, buffering everything sent.
   */
  boolean isSilent;

  final PeerDigests digests = new PeerDigests();
  final LinkTimeout silence;

  /** The load of the link at the last tick. */
  LinkLoad load = LinkLoad.IDLE;

  /** The time of the first comparison since the last current response; null if there is none. */
  @Nullable Long unansweredSince;

  /** The wait for the last digests to arrive at the peer, if they were many. */
  @Nullable LinkTimeout sendingDigests;

  long sentVersion;

  /** True once everything that the peer had at some comparison has arrived. */
  boolean isMet;

  /** The start of the current round of pulls. */
  long roundSince;

  /** The buckets to request, each with the position to start from. */
  final TreeMap<Integer, BucketPosition> todo = new TreeMap<>();

  /** The anti-entropy pull in flight. */
  @Nullable BucketPull pull;

  /** The buckets for which that pull awaits pages. */
  final BitSet requested = new BitSet();

  /** The pulls of quorum reads, by number. */
  final Map<Long, BucketPull> reads = new HashMap<>();

  GossipPeer(String at, long system, PeerQueue queue, long nowMillis) {
    this.queue = queue;
    this.at = at;
    this.system = system;
    this.compareAt = nowMillis;
    this.silence = new LinkTimeout(PeerTracker.SILENCE_MILLIS, nowMillis);
  }

  /** Returns whether the response to a comparison is late, but is still expected. */
  boolean isResponseQueued(long now) {
    long waited = unansweredSince == null ? 0 : now - unansweredSince;
    return waited > load.minRoundTrip() + LATE_MILLIS
        && (load.receivesBulk() || waited < PeerTracker.SILENCE_MILLIS);
  }

  Stream<BucketPull> pulls() {
    return Stream.concat(Stream.ofNullable(pull), reads.values().stream());
  }

  boolean isFetching(int bucket) {
    return (pull != null && requested.get(bucket)) || pulls().anyMatch(it -> it.isFetching(bucket));
  }

  void abandonPull() {
    if (pull != null) {
      pull.abandon();
    }
    pull = null;
    todo.clear();
  }

  void abandonReads(Predicate<BucketPull> which) {
    for (BucketPull read : reads.values().stream().filter(which).toList()) {
      read.abandon();
      reads.remove(read.number);
    }
  }

  void abandonAll() {
    abandonPull();
    abandonReads(_ -> true);
  }
}
