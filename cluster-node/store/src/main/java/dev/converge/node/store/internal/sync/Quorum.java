package dev.converge.node.store.internal.sync;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.util.ByteString;

/**
 * A write or a read that waits for other nodes. It survives a change of the ActorSystem, and lasts
 * until it completes or times out. Thread-safe.
 */
public final class Quorum {
  private final long number;
  private final int bucket;
  private final long base;
  private final ByteString delta;
  private final int required;

  /** The names of the nodes that count; empty if all do. */
  private final Set<String> among;

  private final Set<String> reached = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /**
   * Creates a quorum of which this node is the first member.
   *
   * @param number unique in this process
   * @param bucket the bucket's number
   * @param base see {@link StoreMessage.Part}
   * @param delta the delta that peers must acknowledge; empty for a read
   * @param required the number of nodes, including this one
   * @param among the names of the peers that count; empty if all do
   */
  public Quorum(
      long number, int bucket, long base, ByteString delta, int required, Set<String> among) {
    this.among = Set.copyOf(among);
    this.number = number;
    this.bucket = bucket;
    this.base = base;
    this.delta = delta;
    this.required = required;
    if (required <= 1) {
      done.complete(null);
    }
  }

  /** Creates a quorum in which every node counts. */
  public Quorum(long number, int bucket, long base, ByteString delta, int required) {
    this(number, bucket, base, delta, required, Set.of());
  }

  public long number() {
    return number;
  }

  public int bucket() {
    return bucket;
  }

  public long base() {
    return base;
  }

  public ByteString delta() {
    return delta;
  }

  public boolean isRead() {
    return delta.isEmpty();
  }

  public int required() {
    return required;
  }

  /** Returns how many nodes take part, this one included. */
  public int reached() {
    return 1 + reached.size();
  }

  public boolean hasReached(String node) {
    return reached.contains(node);
  }

  /** Returns whether a node counts towards the quorum. */
  public boolean wants(String node) {
    return among.isEmpty() || among.contains(node);
  }

  /** Counts a node towards the quorum. */
  public void reachedBy(String node) {
    if (wants(node) && reached.add(node) && reached() >= required) {
      done.complete(null);
    }
  }

  /** Completes when enough nodes take part; never exceptionally by itself. */
  public CompletableFuture<Void> done() {
    return done;
  }
}
