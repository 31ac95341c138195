package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.LifeInput;
import dev.converge.engine.membership.Quorum;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.wire.WireException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handling of a replica whose database may be an older copy of what it was, as after a failover
 * of its server to a standby that was behind. If a peer has more of its log than it has itself,
 * then commits are lost, its votes perhaps among them, and numbers that clients have seen. So it
 * goes on as a new incarnation, if the others can decide that without it. If they cannot (of two
 * replicas, or where more databases went back at once), it gets back what they have, and stays.
 */
final class OldCopy {
  /** Long enough to meet those that are there. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(OldCopy.class);

  private final MembershipContext shell;
  private final Consumer<LifeInput> stays;
  private final Runnable over;
  private final List<LifeInput> waiting = new ArrayList<>();
  private final TreeSet<ReplicaId> active = new TreeSet<>();
  private boolean asks;
  private boolean isDecided;

  /**
   * @param stays takes what peers have, if this incarnation goes on
   * @param over ends it
   */
  OldCopy(MembershipContext shell, Consumer<LifeInput> stays, Runnable over) {
    this.shell = shell;
    this.stays = stays;
    this.over = over;
  }

  /** Handles a peer's report of its positions. */
  void take(LifeInput.PeerHas has, ReplicaSet set, Quorum quorum) {
    boolean isOlder = has.lsn() > shell.log.held().get(shell.self());
    if (isDecided || (!asks && !isOlder)) {
      stays.accept(has);
      return;
    }
    waiting.add(has);
    if (!asks) {
      asks = true;
      LOG.warn(
          "{} has {} rows of {}, but the local database has {}: it is an outdated copy",
          has.peer(),
          has.lsn(),
          shell.self(),
          shell.log.held().get(shell.self()));
      ask(set, quorum);
      shell.later(LIMIT, this::stay);
    }
  }

  private void ask(ReplicaSet set, Quorum quorum) {
    if (isDecided) {
      return;
    }
    for (ReplicaId member : set.voters()) {
      if (!member.equals(shell.self()) && !active.contains(member)) {
        shell.then(
            shell.link.ask(member.name(), MajorityReads.TOPIC, new byte[0], LIMIT),
            bytes -> answered(bytes, quorum),
            error -> {}); // it is not there, or not sure of its own database
      }
    }
    shell.later(shell.settings.retryInterval(), () -> ask(set, quorum));
  }

  private void answered(byte[] bytes, Quorum quorum) {
    try {
      active.add(MajorityReads.replicaOf(bytes));
    } catch (WireException e) {
      LOG.warn("cannot decode a peer's response: {}", e.getMessage());
    }
    if (!isDecided && quorum.isAmong(active)) {
      isDecided = true;
      over.run();
    }
  }

  private void stay() {
    if (!isDecided) {
      isDecided = true;
      waiting.forEach(stays);
    }
  }
}
