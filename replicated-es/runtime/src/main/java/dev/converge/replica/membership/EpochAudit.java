package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Finds members that have decided an epoch differently, which equal epoch numbers would hide. Runs
 * on the loop.
 */
final class EpochAudit {
  private static final Logger LOG = Loggers.of(EpochAudit.class);

  private final MembershipContext context;
  private final Epochs epochs;

  /** The peers that differ, and the epoch. */
  private final Map<ReplicaId, Long> differing = new TreeMap<>();

  /** The epoch whose decision each peer was last sent in its present session. */
  private final Map<String, Long> shown = new TreeMap<>();

  EpochAudit(MembershipContext context, Epochs epochs) {
    this.context = context;
    this.epochs = epochs;
  }

  /** Handles a handshake, before which the peer may have replaced its journal. */
  void met(ReplicaId peer) {
    shown.remove(peer.name());
  }

  /** Sends a peer the decision of the last epoch that both have reached, unless it has it. */
  void reported(ReplicaId peer, long epoch) {
    Long common = Math.min(epoch, epochs.set().epoch());
    if (!common.equals(shown.put(peer.name(), common))) {
      send(peer, common);
    }
  }

  private void send(ReplicaId peer, long epoch) {
    epochs.membership().durable().history().decisions().stream()
        .filter(decision -> decision.epoch() == epoch)
        .forEach(decision ->
            epochs.send(
                peer, new MembershipMessage.Decided(new EpochHistory(null, List.of(decision)))));
  }

  /** Records a difference, and lets the peer see it too. */
  void diverged(ReplicaId peer, Decision here, Decision there) {
    if (differing.putIfAbsent(peer, here.epoch()) == null) {
      LOG.error("epoch {} differs on {}; local {}, remote {}", here.epoch(), peer, here, there);
      send(peer, here.epoch());
    }
  }

  /** Returns whether a peer differs; one with a new incarnation no longer does. */
  boolean hasOtherSide() {
    differing
        .keySet()
        .removeIf(peer -> context.link.replicaOf(peer.name()).filter(peer::equals).isEmpty());
    return !differing.isEmpty();
  }

  /**
   * Describes the peers that differ, and the remedy.
   *
   * @param takesPart whether this member is active, and so has agreed to every cut-off
   */
  List<String> notes(boolean takesPart) {
    if (takesPart && epochs.roster().hasTail(context.log.held())) {
      return List.of(
          "epoch %s%sthis node from its journal, which has rows that the members have cut off: a member has run on an older copy of its data. Run %s"
              .formatted(
                  epochs.set().epoch(), ReplicasStatus.DIVERGED, ReplicasStatus.REJOIN_HERE));
    }
    if (!hasOtherSide()) {
      return List.of();
    }
    boolean isMinority = 2 * differing.size() >= epochs.set().voters().size();
    return differing.entrySet().stream()
        .map(it ->
            "epoch %s%s%s: a member has run on an older copy of its data, or a retirement was forced on both sides of a network partition. Give up one side, such as the smaller: run %s"
                .formatted(
                    it.getValue(),
                    ReplicasStatus.DIVERGED,
                    it.getKey(),
                    isMinority
                        ? ReplicasStatus.REJOIN_HERE
                        : "'converge rejoin' on " + it.getKey().name()))
        .toList();
  }
}
