package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.finality.FinalityRequests;
import dev.converge.replica.membership.finality.LogProgress;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.Proposals;
import dev.converge.replica.membership.suspension.SilenceWatch.Silence;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Suspends, releases or retires members that have been silent for too long, and suspends those that
 * have held finality back for that long. The smallest remaining member asks the others, and
 * proposes the change if all have found the same members silent for that long. One broken link
 * therefore removes nobody, and neither does a cluster in which a remaining member lacks the
 * setting.
 */
public final class AutoRetirement {
  /** What happens to a silent member. */
  public enum Action {
    RETIRE("retire", "silent-members"),
    SUSPEND("suspend", "members-to-suspend"),
    RELEASE("release", "members-to-release");

    private final String verb;
    public final String topic;

    Action(String verb, String topic) {
      this.verb = verb;
      this.topic = topic;
    }
  }

  private static final int FORMAT_VERSION = 1;

  /** The others find a member overdue at about the same time, so the first requests come fast. */
  private static final int QUICK_REQUESTS = 8;

  private static final Logger LOG = Loggers.of(AutoRetirement.class);

  private final Action action;
  private final Duration limit;

  /** The limit for a member that may only be slow, because it has refused no connection. */
  private final Duration slowLimit;

  private final MembershipContext context;
  private final Epochs epochs;
  private final Proposals proposals;
  private final Peers peers;
  private final LogProgress logs;
  private final BooleanSupplier isAllowed;
  private final SilenceWatch watch;
  private final StallWatch stalls;

  /** The members that have announced their stop, and need no silence to be overdue. */
  private final Set<ReplicaId> leaving = new TreeSet<>();

  private boolean isProposing;
  private long quietUntil;
  private int requests;

  public AutoRetirement(
      Action action,
      MembershipContext context,
      Epochs epochs,
      Proposals proposals,
      Peers peers,
      LogProgress logs,
      BooleanSupplier isAllowed) {
    this.action = action;
    this.limit =
        switch (action) {
          case RETIRE -> context.settings.retireAfter();
          case SUSPEND -> context.settings.suspendAfter();
          case RELEASE -> context.settings.releaseAfter();
        };
    this.slowLimit = action == Action.SUSPEND ? context.settings.suspendSlowAfter() : limit;
    this.context = context;
    this.epochs = epochs;
    this.proposals = proposals;
    this.peers = peers;
    this.logs = logs;
    this.isAllowed = isAllowed;
    this.stalls = new StallWatch(context.settings.patience());
    this.watch = new SilenceWatch(context.settings.patience());
    this.quietUntil = context.nanos();
  }

  /** Returns the members that this node agrees to suspend, release or retire now. */
  public Set<ReplicaId> overdue() {
    if (limit.isZero()) {
      return Set.of();
    }
    ReplicaSet set = epochs.set();
    Set<ReplicaId> alive = new TreeSet<>();
    Map<ReplicaId, Silence> silent = new TreeMap<>();
    leaving.removeIf(member -> !epochs.roster().isActive(member));
    for (ReplicaId voter : set.voters()) {
      if (leaving.contains(voter)) {
        continue;
      }
      if (!epochs.roster().isActive(voter)) {
        boolean applies =
            action == Action.RETIRE
                || (action == Action.RELEASE && !epochs.roster().isReleased(voter));
        if (applies && !peers.isSeatTaken(voter, epochs.roster())) {
          silent.put(voter, silenceOf(voter));
        }
      } else if (voter.equals(context.self()) || isPresent(voter)) {
        alive.add(voter);
      } else if (action != Action.RELEASE) {
        silent.put(voter, silenceOf(voter));
      }
    }
    // Time in a minority does not count, or the last node to reconnect after an outage would go.
    boolean mayJudge = isAllowed.getAsBoolean() && set.isMajority(alive);
    if (!mayJudge) {
      watch.interrupt();
    }
    Set<ReplicaId> overdue = mayJudge ? watch.observe(silent, context.nanos()) : Set.of();
    Set<ReplicaId> stalled = stalledAmong(mayJudge && action == Action.SUSPEND ? alive : Set.of());
    alive.removeAll(stalled);
    if (!mayJudge || overdue.size() < silent.size()) {
      return Set.of();
    }
    // All who remain must vote. Otherwise this replica may have stalled itself, or the stalled one
    // waits for the join record of a silent one, and only that one's suspension helps.
    if (set.isMajority(alive)) {
      overdue.addAll(stalled);
    }
    overdue.addAll(leaving);
    return overdue;
  }

  /** A suspension is undone cheaply, so only its limit includes the time to detect a failure. */
  private Silence silenceOf(ReplicaId member) {
    if (action != Action.SUSPEND) {
      return new Silence(Duration.ZERO, limit);
    }
    return new Silence(context.link.silenceOf(member.name()), isDead(member) ? limit : slowLimit);
  }

  /** Returns whether a member's process has ended, which the link notices only after a timeout. */
  private boolean isDead(ReplicaId member) {
    return action == Action.SUSPEND
        && context.link.refusesConnections(member.name())
        && context.link.silenceOf(member.name()).compareTo(limit) >= 0;
  }

  /** Records that a member is stopping, and starts its suspension. */
  public void leaves(ReplicaId member) {
    leaving.add(member);
    quietUntil = context.nanos(); // the others may have heard of it only now
    tick();
  }

  /** Records a handshake with a member, which may have restarted. */
  public void stays(ReplicaId member) {
    leaving.remove(member);
  }

  /** Returns whether all other active members are present, and a majority without this one. */
  public boolean leavesMajority() {
    Set<ReplicaId> others = new TreeSet<>(epochs.roster().active().voters());
    others.remove(context.self());
    others.removeAll(leaving);
    return others.stream().allMatch(this::isPresent) && epochs.set().isMajority(others);
  }

  private Set<ReplicaId> stalledAmong(Set<ReplicaId> members) {
    Map<ReplicaId, Promise> progress = new TreeMap<>();
    members.forEach(member -> progress.put(member, logs.progressOf(member)));
    progress.remove(context.self());
    // One large row can take longer than the limit, and would again after the member's return.
    progress.keySet().removeIf(member -> context.link.isBacklogged(member.name()));
    stalls.observe(progress, logs.needed(), context.nanos());
    return stalls.stalledFor(slowLimit);
  }

  /** A joiner that is still copying holds finality back like a member that is down. */
  private boolean isPresent(ReplicaId member) {
    return peers.isAlive(member)
        && !isDead(member)
        && (action == Action.RETIRE || peers.isOfSameSet(member));
  }

  /** Observes the members and starts a change that is due; called periodically. */
  public void tick() {
    Set<ReplicaId> silent = overdue();
    // A member that is still storing older events does not know that a watermark is due.
    for (ReplicaId member : stalls.stalledFor(slowLimit.dividedBy(4))) {
      FinalityRequests.ask(context, member, logs.needed());
    }
    requests = silent.isEmpty() ? 0 : requests;
    if (silent.isEmpty() || isProposing || context.nanos() - quietUntil < 0) {
      return;
    }
    ReplicaSet set = epochs.set();
    TreeSet<ReplicaId> others = new TreeSet<>(epochs.roster().active().voters());
    others.removeAll(silent);
    if (!context.self().equals(others.pollFirst())) {
      return;
    }
    long interval = context.settings.retryInterval().toNanos();
    quietUntil = context.nanos() + (requests++ < QUICK_REQUESTS ? interval / 2 : interval * 4);
    Set<ReplicaId> awaited = new TreeSet<>(others);
    for (ReplicaId other : others) {
      context.then(
          context.link.ask(other.name(), action.topic, new byte[0], context.settings.patience()),
          response -> {
            if (agrees(response, silent) && awaited.remove(other) && awaited.isEmpty()) {
              propose(silent, set);
            }
          },
          _ -> {}); // the next round asks again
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
    if (action == Action.RELEASE) {
      LOG.warn(
          "releasing {}: suspended and unreachable for {} s (converge.replicas.release-after)",
          silent,
          limit.toSeconds());
      proposals.proposeOnce(Change.release(silent));
      return;
    }
    if (leaving.containsAll(silent)) {
      LOG.info("suspending {}, which is stopping", silent);
    } else {
      LOG.warn(
          "{} {}: {} for {} s (converge.replicas.{}-after)",
          action == Action.RETIRE ? "retiring" : "suspending",
          silent,
          cause(silent),
          (silent.stream().allMatch(this::isDead) ? limit : slowLimit).toSeconds(),
          action.verb);
    }
    isProposing = true;
    context.then(
        action == Action.RETIRE
            ? proposals.retire(silent, false, context.settings.patience())
            : proposals.suspend(silent),
        _ -> isProposing = false,
        error -> {
          isProposing = false;
          LOG.warn("cannot {} {} yet: {}", action.verb, silent, error.getMessage());
        });
  }

  private String cause(Set<ReplicaId> silent) {
    if (!stalls.stalledFor(slowLimit).isEmpty()) {
      return "holding finality back";
    }
    return silent.stream().allMatch(it -> peers.isAlive(it) && !isDead(it))
        ? "still joining"
        : "unreachable";
  }

  public static byte[] encode(Set<ReplicaId> silent) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.replicas(silent));
  }

  public static Set<ReplicaId> decode(byte[] bytes) {
    return VersionedReader.read("silent members", FORMAT_VERSION, bytes, VersionedReader::replicas);
  }
}
