package dev.converge.replica.connection;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The nodes that were recently refused for their layout. Thread-safe; time is an argument. */
final class RecentMismatches {
  /**
   * How long a refusal is reported, in milliseconds. A node that fails its startup calls only once,
   * and an operator should still find out why it is missing.
   */
  static final long RETENTION = 5 * 60_000;

  /** Without a secret, any caller can claim any name. */
  private static final int MAX_NODES = 64;

  private record Refusal(LayoutMismatch mismatch, long at) {}

  private final Map<String, Refusal> byPeer = new TreeMap<>();

  /** Records a refusal, and returns whether it is new. */
  synchronized boolean add(LayoutMismatch mismatch, long now) {
    expire(now);
    Refusal previous = byPeer.get(mismatch.peer());
    if (previous == null && byPeer.size() >= MAX_NODES) {
      return false;
    }
    byPeer.put(mismatch.peer(), new Refusal(mismatch, now));
    return previous == null || !previous.mismatch().equals(mismatch);
  }

  /** Forgets the refusal of a peer that has now connected. */
  synchronized void remove(String peer) {
    byPeer.remove(peer);
  }

  /** Returns the mismatches, sorted by peer. */
  synchronized List<LayoutMismatch> list(long now) {
    expire(now);
    return byPeer.values().stream().map(Refusal::mismatch).toList();
  }

  private void expire(long now) {
    byPeer.values().removeIf(refusal -> now - refusal.at() >= RETENTION);
  }
}
