package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.membership.Membership;
import dev.converge.pekko.journal.history.ExportedPage;
import dev.converge.pekko.membership.codec.MembershipCodec;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The set of replicas that begins with a backup: the node that takes it in, alone. All that the
 * backup knows are retired, and what others had after it is never taken in. Not thread-safe.
 */
public final class RestoredSet {
  private final TreeSet<ReplicaId> former = new TreeSet<>();

  /**
   * Looks at a row of the backup: who joined is known by that alone until it writes.
   *
   * @throws dev.converge.pekko.wire.WireException if it is damaged
   */
  public void see(ExportedPage.Row row) {
    former.add(row.origin());
    if (row.isJoin()) {
      former.add(MembershipCodec.joinRecord(row.payload()).joiner());
    }
  }

  /** Records that the operator has chosen a moment, so that later events must not come back. */
  public void rollBack() {
    former.add(Membership.ROLLED_BACK);
  }

  /**
   * Returns the named values to store with the last rows.
   *
   * @param self the node's new incarnation
   * @param held {origin → LSN}: what is taken in
   * @param level the highest form in which the backup has something, see {@code ReplicaState.level}
   */
  public Map<String, byte[]> states(ReplicaId self, VersionVector held, int level) {
    Membership.Durable set = Membership.restored(self, former, held).durable();
    Map<String, byte[]> states = new TreeMap<>();
    states.put(Epochs.STATE, MembershipCodec.durable(set));
    states.put(FormatVersionTracker.STATE, new ClusterFormatVersion(level, Map.of()).encode());
    return states;
  }
}
