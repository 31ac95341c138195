package dev.converge.node.store;

import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.Contact;
import dev.converge.node.store.sync.StoreMessage.Wanted;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Closes the gaps between the lives of this node's writer, bucket by bucket.
 *
 * <ol>
 *   <li>Each other node has been seen to have the same as this one, in this life. So nothing of
 *       earlier lives is unknown here.
 *   <li>Each other node is asked to {@linkplain LocalBucket#close close} the gap, and does so if it
 *       knows the same of this writer as this one does.
 *   <li>When all have, it is {@linkplain LocalBucket#seal closed} here.
 * </ol>
 *
 * <p>SUBTLE: here last, because from then on a counter takes over its earlier sum. If this node did
 * so first, and died, a later sum of the earlier life could come to light that has it in it too.
 *
 * <p>Retired nodes are not waited for, so what only they hold of an earlier life is lost. Not
 * thread-safe.
 */
final class RestartGaps {
  private static final int MOST_AT_ONCE = 512;

  private final LocalStore store;
  private final Writer writer;
  private final int others;

  /** The buckets found equal, by node. */
  private final Map<String, BitSet> equal = new HashMap<>();

  /** The buckets in which each node has closed the gap. */
  private final Map<String, BitSet> closed = new HashMap<>();

  /** Buckets that were the same everywhere. */
  private final BitSet known = new BitSet();

  /** The nodes that must be among those that agree. */
  private Set<String> awaited = Set.of();

  private Set<String> retired = Set.of();

  /** The least number of nodes that must agree, which matters until there is a replica set. */
  private int required;

  /** True once this node has been found to be the only one, and all gaps are closed. */
  private boolean isAlone;

  /**
   * Creates an empty instance.
   *
   * @param nodes how many nodes are configured, this one included; used until there is a set
   */
  RestartGaps(LocalStore store, Writer writer, int nodes) {
    this.store = store;
    this.writer = writer;
    this.others = nodes - 1;
    refresh();
  }

  /** Takes note of retirements and joins. */
  void refresh() {
    Contact contact = store.contact();
    Optional<Set<String>> members = contact.members();
    awaited = contact.awaited();
    retired = contact.retired();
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
    nodes.computeIfAbsent(node, n -> new BitSet()).set(bucket);
    Set<String> agreed = new HashSet<>();
    nodes.forEach(
        (name, buckets) -> {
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
  List<Wanted> open() {
    List<Wanted> open = new ArrayList<>();
    for (int i = known.nextSetBit(0);
        i >= 0 && open.size() < MOST_AT_ONCE;
        i = known.nextSetBit(i + 1)) {
      if (store.bucket(i).hasGap(writer)) {
        open.add(new Wanted(i, store.bucket(i).known(writer.replica(), writer.life())));
      }
    }
    return open;
  }
}
