package dev.converge.node.store.internal;

import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.PeerTracker;
import dev.converge.node.store.internal.sync.StoreMessage.BucketDots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Closes the gap that a restart leaves in this node's sequence numbers, bucket by bucket; see
 * {@code ProcessRuns}.
 *
 * <ol>
 *   <li>During this process run, each peer's copy of the bucket is found equal to the local one.
 *       This node therefore knows every surviving dot of its earlier runs.
 *   <li>Each peer is requested to {@linkplain LocalBucket#close close} the gap, and does so if it
 *       has observed the same dots of this writer.
 *   <li>When all peers have done so, the gap is {@linkplain LocalBucket#seal closed} locally.
 * </ol>
 *
 * <p>SUBTLE: the local step is last, because from then on a counter absorbs its earlier sum. If
 * this node closed the gap first and then crashed, a later sum of the earlier run could appear that
 * also includes that sum.
 *
 * <p>Retired nodes are not waited for, so dots of an earlier run that only they hold are lost. Not
 * thread-safe.
 */
final class RestartGapCloser {
  private static final int MOST_AT_ONCE = 512;

  /** After a search without result, only a late dot of an earlier run can open a gap: rarely. */
  private static final int SKIPPED_SEARCHES = 16;

  private final LocalStore store;
  private final Writer writer;
  private final int others;

  /** The buckets found equal, by node. */
  private final Map<String, BitSet> equal = new HashMap<>();

  /** The buckets in which each node has closed the gap. */
  private final Map<String, BitSet> closed = new HashMap<>();

  /** The buckets that were found equal on all nodes. */
  private final BitSet known = new BitSet();

  /** The nodes that must be among those that agree. */
  private Set<String> awaited = Set.of();

  private Set<String> retired = Set.of();

  /** The least number of nodes that must agree, which matters until there is a replica set. */
  private int required;

  /** True once this node has been found to be the only one, and all gaps are closed. */
  private boolean isAlone;

  private int searchesToSkip;

  /**
   * Creates an empty instance.
   *
   * @param nodes how many nodes are configured, this one included; used until there is a set
   */
  RestartGapCloser(LocalStore store, Writer writer, int nodes) {
    this.store = store;
    this.writer = writer;
    this.others = nodes - 1;
    refresh();
  }

  /** Takes note of retirements and joins. */
  void refresh() {
    PeerTracker tracker = store.peerTracker();
    Optional<Set<String>> members = tracker.members();
    awaited = tracker.awaited();
    retired = tracker.retired();
    required = members.map(Set::size).orElse(others - retired.size());
    if (!isAlone && ((others == 0 && members.isEmpty()) || isEnough(Set.of()))) {
      isAlone = true;
      for (int i = 0; i < Buckets.COUNT; i++) {
        known.set(i);
        store.seal(i, writer);
      }
    }
  }

  /** Records that {@code node} has an equal copy of the bucket. */
  void equal(String node, int bucket) {
    if (!known.get(bucket) && isAll(equal, node, bucket)) {
      known.set(bucket);
      searchesToSkip = 0;
      if (!store.bucket(bucket).hasGap(writer)) {
        store.seal(bucket, writer);
      }
    }
  }

  /** Records that {@code node} has equal copies of all buckets. */
  void allEqual(String node) {
    for (int i = known.nextClearBit(0); i < Buckets.COUNT; i = known.nextClearBit(i + 1)) {
      equal(node, i);
    }
  }

  /** Records that {@code node} has closed the gap in that bucket. */
  void closed(String node, int bucket) {
    if (isAll(closed, node, bucket)) {
      closed.values().forEach(each -> each.clear(bucket));
      store.seal(bucket, writer);
    }
  }

  private boolean isAll(Map<String, BitSet> nodes, String node, int bucket) {
    nodes.computeIfAbsent(node, _ -> new BitSet()).set(bucket);
    Set<String> agreed = new HashSet<>();
    nodes.forEach((name, buckets) -> {
      if (buckets.get(bucket) && !retired.contains(name)) {
        agreed.add(name);
      }
    });
    return isEnough(agreed);
  }

  private boolean isEnough(Set<String> agreed) {
    return agreed.size() >= required && agreed.containsAll(awaited);
  }

  /** Returns the gaps to ask each peer to close, as this writer's known dots by bucket. */
  List<BucketDots> open() {
    if (searchesToSkip > 0) {
      searchesToSkip--;
      return List.of();
    }
    List<BucketDots> open = new ArrayList<>();
    for (int i = known.nextSetBit(0);
        i >= 0 && open.size() < MOST_AT_ONCE;
        i = known.nextSetBit(i + 1)) {
      if (store.bucket(i).hasGap(writer)) {
        open.add(new BucketDots(i, store.bucket(i).known(writer.replica(), writer.life())));
      }
    }
    searchesToSkip = open.isEmpty() ? SKIPPED_SEARCHES : 0;
    return open;
  }
}
