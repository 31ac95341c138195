package dev.converge.replica.membership.frontier;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.frontier.StableFrontier;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.MemberFrontiers;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.ReplicaState.Frontier;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * The final, stable and floor frontiers. Rebuilt from storage at start-up and then updated
 * incrementally. Single-threaded.
 */
public final class Frontiers {
  private static final Logger LOG = Loggers.of(Frontiers.class);

  private final MemberFrontiers members;
  private final StableFrontier floors = new StableFrontier();
  private final DuplicateWindow duplicates = new DuplicateWindow();
  private final Map<ReplicaId, Long> cutOffs = new HashMap<>();
  private long epoch;

  /** Restores the frontiers from the stored state. */
  public Frontiers(Membership membership, LogSummary summary, VersionVector held, Promise own) {
    Membership.Durable durable = membership.durable();
    this.members = new MemberFrontiers(durable.self(), durable.first());
    durable.first().members().forEach(member -> floors.join(member, VersionVector.empty()));
    Roster roster = durable.history().start(durable.first());
    began(roster);
    for (Decision decision : durable.history().decisions()) {
      roster = roster.after(decision);
      began(roster);
    }
    summary.joins().forEach(this::joined);
    summary.reopenings().forEach(members::reopened);
    summary.floors().forEach(floors::confirmed);
    received(held);
    addWatermark(durable.self(), own);
    members.fence(membership.fenced());
  }

  public void joined(JoinRecord record) {
    try {
      members.joined(record);
      // No floor passes the sponsor's before the record is known, and the joiner starts from that.
      floors.join(record.joiner(), floors.vector());
    } catch (IllegalArgumentException e) {
      LOG.error(
          "{} joined too late, so final events may change: {}", record.joiner(), e.toString());
    }
  }

  public void reopened(JoinRecord record) {
    members.reopened(record);
  }

  public void floor(ReplicaId origin, VersionVector seen) {
    floors.confirmed(origin, seen);
  }

  public void received(VersionVector held) {
    held.forEach((origin, lsn) -> {
      if (members.isKnown(origin)) {
        members.received(origin, lsn);
      }
    });
    cutOffs.forEach((replica, cutOff) -> {
      if (held.get(replica) >= cutOff) {
        floors.retire(replica);
      }
    });
  }

  public void addWatermark(ReplicaId replica, Promise promise) {
    try {
      members.promised(replica, promise);
    } catch (IllegalArgumentException e) {
      LOG.error("ignoring the watermark of {}: {}", replica, e.getMessage());
    }
  }

  public void confirmed(ReplicaId from, long epoch, VersionVector held) {
    members.confirmed(from, epoch, held);
  }

  public void fence(Collection<ReplicaId> replicas) {
    members.fence(replicas);
  }

  public void began(Roster roster, VersionVector held) {
    began(roster);
    received(held);
  }

  private void began(Roster roster) {
    members.began(roster);
    cutOffs.putAll(roster.cutOffs());
    // Any other suspended member may reopen its log, and write with its old floor.
    cutOffs.keySet().removeIf(log -> !roster.isRetired(log) && !roster.wasReleased(log));
    roster.selfSponsoredAfter(epoch).forEach(successor -> floors.join(successor, floors.vector()));
    epoch = roster.set().epoch();
  }

  public boolean isKnown(ReplicaId replica) {
    return members.isKnown(replica);
  }

  public VersionVector safe() {
    return members.safe();
  }

  public List<ReplicaId> heldBackBy() {
    return members.heldBackBy();
  }

  public Frontier now() {
    return new Frontier(
        members.finalTime(), members.stable(), floors.vector(), duplicates.closed());
  }

  /**
   * Advances the {@link DuplicateWindow}; call it periodically with the rows that were received.
   */
  public void tick(HybridTimestamp now, long wallMillis, VersionVector held) {
    duplicates.advance(now, wallMillis, members.finalTime(), held, members.stable());
  }
}
