package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.membership.codec.VersionedReader;
import dev.converge.pekko.membership.codec.VersionedWriter;
import dev.converge.pekko.wire.WireException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retires members that have been silent for {@link ReplicasSettings#retireAfter}. The smallest
 * remaining member asks the others, and proposes an ordinary retirement if all have found the same
 * members silent for that long. One broken link therefore retires nobody, and neither does a
 * cluster in which a remaining member lacks the setting.
 */
final class AutoRetirement {
  static final String TOPIC = "silent-members";

  private static final int FORMAT_VERSION = 1;
  private static final Logger LOG = LoggerFactory.getLogger(AutoRetirement.class);

  private final MembershipContext context;
  private final Epochs epochs;
  private final Proposals proposals;
  private final Peers peers;
  private final BooleanSupplier isActive;
  private final SilenceWatch watch;
  private boolean isProposing;
  private long quietUntil;

  AutoRetirement(
      MembershipContext context,
      Epochs epochs,
      Proposals proposals,
      Peers peers,
      BooleanSupplier isActive) {
    this.context = context;
    this.epochs = epochs;
    this.proposals = proposals;
    this.peers = peers;
    this.isActive = isActive;
    this.watch = new SilenceWatch(context.settings.retireAfter(), context.settings.patience());
    this.quietUntil = context.nanos();
  }

  /** Returns the members that this node agrees to retire now. */
  Set<ReplicaId> overdue() {
    if (context.settings.retireAfter().isZero()) {
      return Set.of();
    }
    ReplicaSet set = epochs.set();
    Set<ReplicaId> alive = new TreeSet<>();
    Set<ReplicaId> silent = new TreeSet<>();
    for (ReplicaId voter : set.voters()) {
      if (voter.equals(context.self()) || peers.isAlive(voter)) {
        alive.add(voter);
      } else {
        silent.add(voter);
      }
    }
    // Time in a minority does not count, or the last node to reconnect after an outage would go.
    boolean mayJudge = isActive.getAsBoolean() && set.isMajority(alive);
    return watch.observe(mayJudge ? silent : Set.of(), context.nanos());
  }

  /** Observes the members and starts a retirement that is due; called periodically. */
  void tick() {
    Set<ReplicaId> silent = overdue();
    if (silent.isEmpty() || isProposing || context.nanos() - quietUntil < 0) {
      return;
    }
    ReplicaSet set = epochs.set();
    TreeSet<ReplicaId> others = new TreeSet<>(set.voters());
    others.removeAll(silent);
    if (!context.self().equals(others.pollFirst())) {
      return;
    }
    quietUntil = context.nanos() + context.settings.retryInterval().toNanos() * 4;
    Set<ReplicaId> awaited = new TreeSet<>(others);
    for (ReplicaId other : others) {
      context.then(
          context.link.ask(other.name(), TOPIC, new byte[0], context.settings.patience()),
          response -> {
            if (agrees(response, silent) && awaited.remove(other) && awaited.isEmpty()) {
              propose(silent, set);
            }
          },
          error -> {}); // the next round asks again
    }
  }

  private static boolean agrees(byte[] response, Set<ReplicaId> silent) {
    try {
      return decode(response).containsAll(silent);
    } catch (WireException e) {
      LOG.warn("cannot decode a peer's list of silent members: {}", e.getMessage());
      return false;
    }
  }

  private void propose(Set<ReplicaId> silent, ReplicaSet asked) {
    if (isProposing || !asked.equals(epochs.set()) || !silent.equals(overdue())) {
      return;
    }
    LOG.warn(
        "retiring {}: unreachable for {} s (converge.replicas.retire-after)",
        silent,
        context.settings.retireAfter().toSeconds());
    isProposing = true;
    context.then(
        proposals.retire(silent, false, context.settings.patience()),
        next -> isProposing = false,
        error -> {
          isProposing = false;
          LOG.warn("cannot retire {} yet: {}", silent, error.getMessage());
        });
  }

  static byte[] encode(Set<ReplicaId> silent) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.replicas(silent));
  }

  static Set<ReplicaId> decode(byte[] bytes) {
    return VersionedReader.read("silent members", FORMAT_VERSION, bytes, VersionedReader::replicas);
  }
}
