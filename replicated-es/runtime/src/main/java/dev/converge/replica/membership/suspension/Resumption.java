package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.join.JournalCopy;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.Peers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The way back for a replica whose log is closed; see rule 17 in replicated-es/PROOFS.md. Until a
 * quorum responds, the replica serves as in a network partition. Everything slow comes before the
 * admission, so that finality does not wait for it. Runs on the loop.
 *
 * <table>
 * <caption>Steps, once a quorum responds</caption>
 * <tr><th>The replica is</th><th>Step</th></tr>
 * <tr><td>retired</td><td>ends, and joins with an empty journal</td></tr>
 * <tr><td>suspended, without a tail</td><td>catches up, and asks for its {@link Reopening}; if its
 *     database is in doubt, hands its journal to a successor</td></tr>
 * <tr><td>suspended or a successor, with a tail</td><td>hands its journal to a successor
 *     without the {@link Tail}</td></tr>
 * <tr><td>the same, but its log may have forked or the {@link TailCheck} fails</td><td>copies a
 *     member's journal for a successor</td></tr>
 * <tr><td>released</td><td>asks to be recalled, and copies a member's journal</td></tr>
 * <tr><td>a successor without a tail</td><td>catches up, and asks to be admitted; copies
 *     if it {@linkplain CatchUpWatch cannot} catch up</td></tr>
 * <tr><td>admitted, but its join record is cut off</td><td>asks for another sponsor</td></tr>
 * </table>
 */
public final class Resumption {
  public static final String TOPIC = "resume";
  private static final int FORMAT_VERSION = 1;

  /** A successor that never gets close under load is admitted all the same. */
  private static final int MAX_CATCH_UP_ROUNDS = 5;

  private static final Logger LOG = Loggers.of(Resumption.class);

  /** A listener for the end of this incarnation. */
  public interface Listener {
    /** Ends an incarnation that has no vote any more. */
    void rejoin();

    /** Ends this incarnation with a {@link Handover}. */
    void handOver(ReplicaId successor, Handover.Way way, long recalledIn);

    /**
     * Returns whether the database is known to have all votes, or every member has reported on it.
     */
    boolean mayHandOver();

    /** Returns whether rows up to the own cut-off may differ from the members', like a tail. */
    boolean mayHaveForked();

    /** Returns whether the members can reopen logs, and this one is known to end at its cut-off. */
    boolean mayReopen();
  }

  private final MembershipContext context;
  private final Epochs epochs;
  private final LogSummary summary;
  private final Reopening reopening;
  private final Listener listener;
  private final QuorumProbe probe;
  private final TailCheck tailCheck;
  private final CatchUpWatch watch;

  /** The latest epoch that each peer has reported. */
  private final Map<ReplicaId, Long> peerEpochs = new TreeMap<>();

  /** The recall after which the present journal was copied; 0 for none. */
  private final long journalRecall;

  /** The end of the {@link ReturnDelay}; null until a quorum has responded. */
  private @Nullable Long returnsAt;

  /** Since when the others have had no majority without this member; null while they have one. */
  private @Nullable Long neededSince;

  private boolean isCopying;
  private @Nullable JournalCopy copy;
  private @Nullable ReplicaId copiedFor;
  private long copyRecall;
  private @Nullable VersionVector goal;
  private long goalSetAt;
  private int rounds;
  private long nextRequestAt;
  private String status = "waiting for a majority of the members";

  public Resumption(
      MembershipContext context,
      Epochs epochs,
      LogSummary summary,
      Peers peers,
      Reopening reopening,
      Listener listener) {
    this.reopening = reopening;
    this.context = context;
    this.epochs = epochs;
    this.summary = summary;
    this.listener = listener;
    this.probe = new QuorumProbe(context, epochs, peers);
    this.tailCheck = new TailCheck(context, epochs);
    this.watch = new CatchUpWatch(context);
    this.journalRecall = Handover.recallOf(context.log);
    this.nextRequestAt = context.nanos();
  }

  /** Forgets a return that has ended, because a reopened log can be closed again. */
  public void reset() {
    returnsAt = null;
    neededSince = null;
    goal = null;
    rounds = 0;
  }

  /** Takes the next step; call it periodically until the replica is active and has its record. */
  public void tick() {
    probe.poll(this::advance);
    advance();
  }

  public void reported(ReplicaId peer, long epoch) {
    peerEpochs.merge(peer, epoch, Math::max);
  }

  private void advance() {
    Roster roster = epochs.roster();
    ReplicaId self = context.self();
    ReplicaId seat = roster.seatOf(self);
    boolean hasTail = roster.hasTail(context.log.held());
    String copyReason = copyReason(seat, hasTail);
    boolean staysAsItIs = copyReason == null && !hasTail;
    // One write in a pause of the preparation would make a tail, and require a new log.
    boolean hasQuorum = reopening.isPreparing() ? probe.mayHaveQuorum() : probe.hasQuorum();
    boolean reopens =
        roster.suspended().contains(self)
            && staysAsItIs
            && (reopening.isRequested() || (hasQuorum && listener.mayReopen() && !isDelayed()));
    reopening.prepare(reopens);
    if (epochs.isActive()) {
      status = "waiting for its join record from " + epochs.membership().sponsorOf(self);
      boolean isReopened = roster.reopenedIn(self) > 0;
      if ((isReopened ? summary.lacksReopening(self, roster) : summary.recordOf(self) == null)
          && epochs.membership().hasLostSponsor(self, context.log.held())) {
        requestAdmission(isReopened ? Reopening.TOPIC : TOPIC);
      }
    } else if (!probe.hasQuorum()) {
      status = "waiting for a majority of the members";
    } else if (seat == null) {
      listener.rejoin();
    } else if (reopens || (!roster.suspended().contains(self) && staysAsItIs)) {
      catchUp();
    } else if (reopening.isRequested()) {
      status = "withdrawing its request to reopen its log";
    } else if (!listener.mayHandOver()) {
      status = "waiting for all members to report on the commits that it may have lost";
    } else if (!isDelayed()) {
      if (staysAsItIs) {
        listener.handOver(context.nextIncarnation(), Handover.Way.SAME_JOURNAL, 0);
      } else if (copyReason == null) {
        removeTail();
      } else if (roster.isReleased(seat)) {
        status = "it was released, and asks the members to keep rows for it again";
        requestAdmission(TOPIC);
      } else if (copiedFor != null) {
        listener.handOver(copiedFor, Handover.Way.COPY, copyRecall);
      } else if (!isCopying) {
        beginCopy(roster.recalledIn(seat), copyReason);
      }
    }
  }

  /** Returns why this journal cannot continue; null if it can. */
  private @Nullable String copyReason(@Nullable ReplicaId seat, boolean hasTail) {
    Roster roster = epochs.roster();
    if (seat != null && (roster.isReleased(seat) || roster.recalledIn(seat) > journalRecall)) {
      return "was released"; // the members may have compacted rows that this journal lacks
    }
    if (listener.mayHaveForked()) {
      return "may have written to an older copy of its database";
    }
    if (watch.isStalled()) {
      return "does not receive the rows that it has missed";
    }
    return hasTail ? tailCheck.obstacle() : null;
  }

  private boolean isDelayed() {
    if (returnsAt == null) {
      List<Long> joins =
          Stream.concat(
                  summary.joins().stream()
                      .filter(join -> join.joiner().name().equals(context.self().name()))
                      .map(join -> join.time().millis()),
                  reopening.times().stream())
              .sorted()
              .toList();
      Duration delay =
          ReturnDelay.after(
              joins, context.clock.now().millis(), context.settings.suspendSlowAfter());
      returnsAt = context.nanos() + delay.toNanos();
    }
    Duration left = Duration.ofNanos(returnsAt - context.nanos());
    if (left.isNegative() || left.isZero() || isStillNeeded()) {
      return false;
    }
    status = "it was suspended repeatedly, and returns in " + (left.toSeconds() + 1) + " s";
    return true;
  }

  /** After a network partition, the first member to reconnect looks like the only one. */
  private boolean isStillNeeded() {
    if (!probe.isNeeded()) {
      neededSince = null;
      return false;
    }
    if (neededSince == null) {
      neededSince = context.nanos();
    }
    return context.nanos() - neededSince >= 8 * context.settings.retryInterval().toNanos();
  }

  private void removeTail() {
    status = "comparing its journal with a member's";
    NavigableMap<ReplicaId, VersionVector> members = probe.responding();
    if (!members.isEmpty() && tailCheck.advance(anyOf(members.keySet()))) {
      listener.handOver(context.nextIncarnation(), Handover.Way.WITHOUT_TAIL, journalRecall);
    }
  }

  private void beginCopy(long recalledIn, String reason) {
    // Others may have compacted whatever this replica has confirmed.
    VersionVector needed = epochs.membership().reachable(context.log.held());
    NavigableMap<ReplicaId, VersionVector> sources = probe.responding();
    sources.values().removeIf(held -> !held.covers(needed));
    // Until a member knows of the recall, what it confirms may become stable without this replica.
    sources.keySet().removeIf(source -> peerEpochs.getOrDefault(source, 0L) < recalledIn);
    status = "waiting for a member whose journal it can copy";
    if (sources.isEmpty()) {
      return;
    }
    String peer = anyOf(sources.keySet()).name();
    ReplicaId successor = context.nextIncarnation();
    LOG.info("{} {}, and copies the journal of {}", context.self(), reason, peer);
    isCopying = true;
    copyRecall = recalledIn;
    context.then(
        context.host.newJournal(successor), target -> copy(peer, target, needed), this::copyFailed);
  }

  private void copy(String peer, ReplicaLog target, VersionVector needed) {
    copy = new JournalCopy(context, peer, target);
    context.then(
        copy.start()
            .thenCompose(held ->
                held.covers(needed)
                    ? target.importEnd(held, Map.of())
                    : CompletableFuture.failedFuture(
                        new MembershipException(peer + " sent fewer rows than it had reported"))),
        _ -> {
          copy = null;
          copiedFor = target.self();
          advance();
        },
        this::copyFailed);
  }

  private void copyFailed(Throwable error) {
    copy = null;
    status = "copying a member's data failed and will be restarted: " + error.getMessage();
    LOG.warn("{}: {}", context.self(), status);
    context.later(context.settings.grace(), () -> isCopying = false);
  }

  private void catchUp() {
    VersionVector held = context.log.held();
    VersionVector theirs =
        epochs
            .membership()
            .reachable(probe.responding().values().stream().reduce(held, VersionVector::merge));
    if (goal == null || held.covers(goal.meet(theirs))) {
      boolean isClose =
          held.covers(theirs)
              || (goal != null
                  && context.nanos() - goalSetAt < context.settings.retryInterval().toNanos() * 4);
      rounds = isClose ? MAX_CATCH_UP_ROUNDS : rounds + 1;
      goal = theirs;
      goalSetAt = context.nanos();
    }
    if (rounds >= MAX_CATCH_UP_ROUNDS) {
      status = "waiting for its admission";
      if (!reopening.isPreparing()) {
        requestAdmission(TOPIC);
      } else if (reopening.request()) {
        requestAdmission(Reopening.TOPIC);
      }
    } else {
      long missing =
          theirs.entries().entrySet().stream()
              .mapToLong(end -> end.getValue() - held.get(end.getKey()))
              .sum();
      status = "catching up, " + missing + " rows behind";
      if (!reopening.isPreparing()) {
        watch.behind();
      }
    }
  }

  private void requestAdmission(String topic) {
    Set<ReplicaId> sponsors = probe.responding().keySet();
    if (!sponsors.isEmpty() && epochs.isIdle() && context.nanos() - nextRequestAt >= 0) {
      nextRequestAt = context.nanos() + context.settings.retryInterval().toNanos() * 2;
      byte[] request =
          VersionedWriter.write(FORMAT_VERSION, out -> out.number(epochs.set().epoch()));
      // The decision arrives over the link.
      context.link.ask(anyOf(sponsors).name(), topic, request, context.settings.patience());
    }
  }

  /** Chooses at random, so that one failing member does not stop the return. */
  private ReplicaId anyOf(Set<ReplicaId> members) {
    return List.copyOf(members).get(context.random.nextInt(members.size()));
  }

  /** Returns the epoch in which the sender of a request has no tail. */
  public static long epochOf(byte[] request) {
    return VersionedReader.read(
        "a request to resume", FORMAT_VERSION, request, VersionedReader::number);
  }

  public boolean isCopying() {
    return copy != null;
  }

  /** Describes the progress of the return. */
  public String status() {
    return copy == null ? status : copy.progress();
  }
}
