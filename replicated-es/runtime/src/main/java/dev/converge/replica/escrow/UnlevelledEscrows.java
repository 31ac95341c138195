package dev.converge.replica.escrow;

import java.util.HashSet;
import java.util.Set;

/**
 * The escrows that a node has looked at while a peer was unreachable, and so may owe units to it.
 * They spare a reconnection the scan of all escrows. Not thread-safe.
 */
final class UnlevelledEscrows {
  private final int capacity;
  private Set<String> ids = new HashSet<>();

  /** The peers for which every escrow is either levelled, or among {@link #ids}. */
  private final Set<String> covered = new HashSet<>();

  private Set<String> reached = Set.of();

  /**
   * What a node must look at again.
   *
   * @param isAll whether it must also scan all escrows
   */
  record Due(Set<String> ids, boolean isAll) {}

  /** Creates an empty list. Beyond its capacity, the peers that are missed get a scan instead. */
  UnlevelledEscrows(int capacity) {
    this.capacity = capacity;
  }

  /** Records that an escrow is being levelled among these peers. */
  void levelled(String id, Set<String> peers) {
    if (peers.containsAll(covered)) {
      return;
    }
    if (ids.size() < capacity || ids.contains(id)) {
      ids.add(id);
    } else {
      covered.retainAll(peers);
    }
  }

  /** Takes what is due, given the reachable peers and the members of the replica set. */
  Due take(Set<String> peers, Set<String> members) {
    covered.retainAll(members);
    // The second test finds a peer that was unreachable only between two calls.
    boolean isBack = !reached.containsAll(peers) || peers.containsAll(covered);
    reached = peers;
    Set<String> due = Set.of();
    if (isBack) {
      due = ids;
      ids = new HashSet<>();
    }
    return new Due(due, covered.addAll(peers));
  }
}
