package dev.converge.node.store.internal;

import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.sync.StoreMessage.ChangedDigests;
import dev.converge.node.store.internal.sync.StoreMessage.Digests;
import dev.converge.node.store.internal.sync.StoreMessage.Status;
import java.util.Arrays;
import java.util.BitSet;

/**
 * A peer's digests, and the decision which of its buckets to pull. Pushes in flight also cause
 * differences, so a bucket must differ in several consecutive comparisons. A difference does not
 * count if the peer's copy is one that this node has had, or if this node has since had the peer's
 * previous copy. Not thread-safe.
 */
final class PeerDigests {
  /**
   * A differing bucket is requested after two comparisons. If the peer keeps pushing to it, that
   * peer's writes are all here and the other nodes push their own. It is then requested after 32
   * comparisons, or after eight while another node is silent.
   */
  private static final int STRIKES = 32;

  private static final int STRIKE = 16;
  private static final int PUSHED_STRIKE = 1;
  private static final int RELAYED_STRIKE = 4;

  /**
   * The version in which all buckets are empty, so that the first digests are those of the others.
   * In 0.7.0 it can have data; the result then fails its check, and all digests are requested.
   */
  static final long EMPTY = 1;

  /** The consecutive mismatches of each bucket, weighted higher if it was not pushed in between. */
  private final int[] strikes = new int[Buckets.COUNT];

  private final long[] digests = new long[Buckets.COUNT];

  /** The digests at the last comparison; zeros if they were equal to the local ones. */
  private final long[] previous = new long[Buckets.COUNT];

  private long version = EMPTY;

  /** Buckets that the peer has pushed something of since the last comparison. */
  private BitSet pushed = new BitSet();

  /** The same for the interval before, since a busy peer pauses for about one interval. */
  private BitSet pushedBefore = new BitSet();

  private BitSet pushing = new BitSet();

  PeerDigests() {
    // Differences at the first comparison are missed writes, not pushes in flight.
    Arrays.fill(strikes, STRIKES - PUSHED_STRIKE);
  }

  /** Returns the version of the digests; 0 if the next comparison must ask for all. */
  long version() {
    return version;
  }

  /** Returns whether the peer has sent digests, so that the next ones are few. */
  boolean isKnown() {
    return version > EMPTY;
  }

  long of(int bucket) {
    return digests[bucket];
  }

  /** Returns the buckets for which the peer last reported a push on its way to this node. */
  BitSet pushing() {
    return pushing;
  }

  /** Forgets what holds only for one process of the peer, and only while it responds. */
  void expire() {
    version = 0;
    pushing = new BitSet();
  }

  /** Continues with the digests of an earlier connection, so that only changes cross the link. */
  void resume(PeerDigests earlier) {
    System.arraycopy(earlier.digests, 0, digests, 0, digests.length);
    version = earlier.version;
  }

  void update(Digests all) {
    Arrays.setAll(digests, all.digests()::get);
    update(all.status());
  }

  /** Applies changes, and returns false if the result is not what the peer has. */
  boolean update(ChangedDigests changes) {
    changes.changed().forEach((bucket, digest) -> digests[bucket] = digest);
    if (SyncResponder.root(this::of) != changes.root()) {
      version = 0;
      return false;
    }
    update(changes.status());
    return true;
  }

  private void update(Status status) {
    version = status.version();
    pushing = status.pushing();
  }

  void allEqual() {
    Arrays.fill(strikes, 0);
    Arrays.fill(previous, 0);
    pushed = new BitSet();
    pushedBefore = new BitSet();
    pushing = new BitSet();
  }

  void pushed(int bucket) {
    pushed.set(bucket);
  }

  void addRecentlyPushedTo(BitSet buckets) {
    buckets.or(pushed);
    buckets.or(pushedBefore);
  }

  /** Notes that a push could not be joined, so that the next comparison requests its bucket. */
  void missed(int bucket) {
    strikes[bucket] = STRIKES;
  }

  /**
   * Counts a comparison with the latest digests, and returns the buckets to pull.
   *
   * @param expected the buckets for which a push of any peer may be on its way
   * @param arrived the buckets for which a push of any peer has arrived recently
   * @param hearsAll whether all other nodes can push their writes to this one
   */
  BitSet compare(LocalStore store, BitSet expected, BitSet arrived, boolean hearsAll) {
    BitSet due = new BitSet();
    int pushedStrike = hearsAll ? PUSHED_STRIKE : RELAYED_STRIKE;
    for (int i = 0; i < Buckets.COUNT; i++) {
      LocalBucket bucket = store.bucket(i);
      long their = digests[i];
      long own = bucket.digest();
      if (their == own) {
        strikes[i] = 0;
      } else if (their != 0 && !bucket.hasHad(their)) {
        if (strikes[i] < STRIKES && bucket.hasHad(previous[i])) {
          strikes[i] = 0;
        }
        if (pushed.get(i) || pushedBefore.get(i)) {
          strikes[i] += pushedStrike;
        } else if (!expected.get(i)) {
          strikes[i] += own == 0 && !hearsAll ? STRIKES : STRIKE;
        } else if (arrived.get(i)) {
          // Another peer may push to it forever, and this peer's writes must still be pulled.
          strikes[i] += PUSHED_STRIKE;
        }
        if (strikes[i] >= STRIKES) {
          strikes[i] = 0;
          due.set(i);
        }
      } else if (their != 0 && strikes[i] < STRIKES) {
        strikes[i] = 0;
      }
      previous[i] = their;
    }
    pushedBefore = pushed;
    pushed = new BitSet();
    return due;
  }
}
