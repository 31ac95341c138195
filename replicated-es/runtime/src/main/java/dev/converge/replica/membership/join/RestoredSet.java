package dev.converge.replica.membership.join;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.replica.journal.history.ExportedPage;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.wire.Forms;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds the replica set after a restore from a backup. The restoring node is its only member. All
 * replicas in the backup are retired, and their later rows are never accepted. Not thread-safe.
 */
public final class RestoredSet {
  private final TreeSet<ReplicaId> former = new TreeSet<>();

  /**
   * Records the replicas in a row of the backup. A joiner that has not written appears only in its
   * join record.
   *
   * @throws dev.converge.entity.internal.types.WireException if the row is damaged
   */
  public void see(ExportedPage.Row row) {
    see(row.origin(), row.isJoin() ? row.payload() : null);
  }

  public void see(ReplicaId origin, byte @Nullable [] joinRecord) {
    former.add(origin);
    if (joinRecord != null) {
      former.add(MembershipCodec.joinRecord(joinRecord).joiner());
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
   * @param held {origin → LSN} of the restored rows
   * @param formatVersion the cluster format version of the backup
   */
  public Map<String, byte[]> states(ReplicaId self, VersionVector held, int formatVersion) {
    Membership.Durable set = Membership.restored(self, former, held).durable();
    Map<String, byte[]> states = new TreeMap<>();
    states.put(Epochs.STATE, MembershipCodec.durable(set));
    states.put(
        StoredFormatVersion.STATE,
        StoredFormatVersion.encode(Math.max(formatVersion, Forms.CURRENT)));
    return states;
  }
}
