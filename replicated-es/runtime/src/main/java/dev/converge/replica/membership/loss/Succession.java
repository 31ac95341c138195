package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The way back to writing for a replica that may have lost the end of its log and cannot reach a
 * member that may hold it. The replica must not extend that log, so it proposes to admit a new
 * incarnation of itself, the successor, which then continues on the same database. Nobody is
 * retired, so nothing that the unreachable member holds is cut off. See rule 12 in
 * replicated-es/PROOFS.md.
 *
 * <p>A replica whose database has lost commits takes the same way even if all members respond,
 * because clients may hold the positions that its log would reuse. If no other member can sponsor
 * it, the successor writes its own join record. Runs on the loop.
 */
public final class Succession {
  public static final String STATE = "successor";

  /** The request for a sponsor, which only active members answer. */
  public static final String TOPIC = "sponsor";

  /** The name of the predecessor's last watermark, which its successor's clock must pass. */
  private static final String FORMER_WATERMARK = "former-watermark";

  private static final int FORMAT_VERSION = 1;

  /** The format version of a founder's choice, which is replaced when the founder takes over. */
  private static final int FOUNDS = 2;

  private static final Logger LOG = Loggers.of(Succession.class);

  /**
   * The stored choice of a successor. It is stored before it is proposed, so that an earlier copy
   * of the database cannot mistake the successor for its own. Naming the database's owner means
   * that there is no choice.
   *
   * @param isDue whether the successor is admitted, and takes over at the next start
   * @param founds whether it begins a replica set of its own, as after a restore
   */
  public record Choice(ReplicaId successor, boolean isDue, boolean founds) {
    public Choice(ReplicaId successor, boolean isDue) {
      this(successor, isDue, false);
    }

    public byte[] encode() {
      return VersionedWriter.write(
          founds ? FOUNDS : FORMAT_VERSION, out -> out.replica(successor).flag(isDue));
    }

    public static Choice decode(byte[] bytes) {
      boolean founds = VersionedReader.hasVersion(bytes, FOUNDS);
      return VersionedReader.read(
          "the successor",
          founds ? FOUNDS : FORMAT_VERSION,
          bytes,
          in -> new Choice(in.replica(), in.flag(), founds));
    }

    /** Reads the choice of the present incarnation; blocks on the database. */
    public static Optional<Choice> in(ReplicaLog log) {
      return log.state(STATE)
          .map(Choice::decode)
          .filter(choice -> !choice.successor().equals(log.self()));
    }
  }

  private final MembershipContext context;
  private final Epochs epochs;
  private final LogSummary summary;
  private final Predicate<ReplicaId> isAlive;
  private @Nullable ReplicaId successor;
  private boolean isStoring;

  /** Whether a peer has reported a row or a watermark of the successor. */
  private boolean hasRunElsewhere;

  /** The time of the next attempt; null while there is no reason for one. */
  private @Nullable Long nextAttempt;

  /** The time of the first call of {@link #insist}. */
  private @Nullable Long insistsSince;

  /** Returns the change by which a member's predecessor admitted it alone; null if none. */
  public static @Nullable EpochChange admittedAlone(Membership membership, ReplicaId joiner) {
    EpochChange change = membership.admissionOf(joiner);
    return change != null && Roster.selfSponsored(change) != null ? change : null;
  }

  /** Returns the named values that a successor starts with. Blocks on the database. */
  public static Map<String, byte[]> statesOf(ReplicaId successor, ReplicaLog log) {
    Membership former =
        Membership.of(MembershipCodec.durable(log.state(Epochs.STATE).orElseThrow()));
    boolean founds = Choice.in(log).filter(Choice::founds).isPresent();
    TreeSet<ReplicaId> known = new TreeSet<>(former.set().members());
    known.addAll(former.roster().cutOffs().keySet());
    known.add(log.self());
    known.remove(Membership.ROLLED_BACK);
    Membership next =
        founds
            ? Membership.restored(successor, known, log.held())
            : Membership.joining(successor, former, log.held());
    return Map.of(
        STATE,
        new Choice(successor, false).encode(),
        Epochs.STATE,
        MembershipCodec.durable(next.durable()),
        DiskCheck.STATE,
        DiskCheck.forSuccessor(log.timeline()),
        FORMER_WATERMARK,
        VersionedWriter.write(FORMAT_VERSION, out -> out.time(log.promise().time())));
  }

  /** Reads the last watermark of this replica's predecessor; blocks on the database. */
  public static Optional<HybridTimestamp> formerWatermark(ReplicaLog log) {
    return log.state(FORMER_WATERMARK)
        .map(it -> VersionedReader.read("a watermark", FORMAT_VERSION, it, VersionedReader::time));
  }

  public Succession(
      MembershipContext context,
      Epochs epochs,
      LogSummary summary,
      Predicate<ReplicaId> isAlive,
      @Nullable ReplicaId successor) {
    this.context = context;
    this.epochs = epochs;
    this.summary = summary;
    this.isAlive = isAlive;
    this.successor = successor;
  }

  /** Returns whether a successor is chosen, and so may still end this incarnation. */
  public boolean isPending() {
    return successor != null || isStoring;
  }

  /** Records whose rows and watermarks a peer has. */
  public void progressReported(VersionVector held, Set<ReplicaId> withWatermark) {
    hasRunElsewhere |=
        successor != null && (held.get(successor) > 0 || withWatermark.contains(successor));
  }

  /** Returns the successor once its join record is stored here, with all that the record names. */
  public @Nullable ReplicaId admitted() {
    ReplicaId chosen = successor;
    if (chosen == null || isOldCopy() || !epochs.set().isVoter(chosen)) {
      return null;
    }
    JoinRecord record = summary.recordOf(chosen);
    boolean isReady =
        record == null
            ? admittedAlone(epochs.membership(), chosen) != null
            : context.log.held().covers(record.holds());
    return isReady ? chosen : null;
  }

  /** Returns whether another database has continued this replica, so that this is an old copy. */
  public boolean isOldCopy() {
    ReplicaSet set = epochs.set();
    return set.superseded().contains(context.self())
        && (successor == null
            || !set.isVoter(successor)
            || hasRunElsewhere
            || context.log.held().get(successor) > 0);
  }

  /** Proposes the successor when a member stays unreachable; call it periodically while unsure. */
  public void tick() {
    ReplicaSet set = epochs.set();
    TreeSet<ReplicaId> present = present();
    if ((!context.maySucceed && successor == null)
        || !set.isVoter(context.self())
        || present.size() == set.voters().size()
        || !set.isMajority(present)) {
      nextAttempt = null;
      return;
    }
    advance(present, context.settings.patience());
  }

  /**
   * Proposes the successor without waiting for a member to be missing; call it periodically.
   *
   * @param mayGiveUp whether the replica may keep its incarnation if its host would not restart for
   *     another
   * @return false if it has given up
   */
  public boolean insist(boolean mayGiveUp) {
    if (insistsSince == null) {
      insistsSince = context.nanos();
    }
    if (successor != null && epochs.membership().retirementOf(successor) != null) {
      withdraw();
    }
    if (mayGiveUp && !context.maySucceed) {
      withdraw();
      if (!isPending()) {
        insistsSince = null;
        return false;
      }
    }
    if (epochs.set().isVoter(context.self())) {
      advance(present(), Duration.ZERO);
    }
    return true;
  }

  /** Returns whether the successor writes its own join record, because no other member has. */
  private boolean sponsorsItself() {
    return epochs.set().voters().size() == 1
        || (insistsSince != null
            && context.nanos() - insistsSince > context.settings.patience().toNanos());
  }

  private TreeSet<ReplicaId> present() {
    TreeSet<ReplicaId> present = new TreeSet<>(epochs.set().voters());
    present.removeIf(voter -> !voter.equals(context.self()) && !isAlive.test(voter));
    return present;
  }

  private void advance(TreeSet<ReplicaId> present, Duration delay) {
    long timeout = context.settings.patience().toNanos();
    if (nextAttempt == null) {
      nextAttempt = context.nanos() + delay.toNanos();
    }
    if (epochs.membership().isCoordinating() && context.nanos() - nextAttempt < timeout) {
      epochs.offer(new MembershipInput.Retry());
    } else if (context.nanos() - nextAttempt >= 0 && epochs.hasBase()) {
      attempt(present);
    }
  }

  private void attempt(TreeSet<ReplicaId> present) {
    ReplicaId chosen = successor;
    if (chosen == null) {
      choose();
      return;
    }
    nextAttempt = context.nanos() + context.settings.retryInterval().toNanos() * 4;
    if (sponsorsItself()) {
      // Members that have all lost commits must not keep overtaking each other.
      nextAttempt += context.random.nextLong(context.settings.retryInterval().toNanos() * 4);
      epochs.offer(new MembershipInput.Propose(Change.admit(chosen, context.self())));
      return;
    }
    TreeSet<ReplicaId> active = new TreeSet<>(List.of(context.self()));
    for (ReplicaId member : present) {
      if (!member.equals(context.self())) {
        context.then(
            context.link.ask(member.name(), TOPIC, new byte[0], context.settings.patience()),
            bytes -> onResponse(chosen, member, bytes, active),
            error -> LOG.debug("{} cannot sponsor a successor: {}", member, error.toString()));
      }
    }
  }

  private void choose() {
    if (isStoring) {
      return;
    }
    isStoring = true;
    ReplicaId chosen = context.nextIncarnation();
    context.then(
        context.log.putState(STATE, new Choice(chosen, false).encode()),
        _ -> {
          isStoring = false;
          successor = chosen;
        },
        _ -> isStoring = false); // the journal logs the cause
  }

  private void onResponse(
      ReplicaId chosen, ReplicaId member, byte[] response, TreeSet<ReplicaId> active) {
    ReplicaSet set = epochs.set();
    boolean wasMajority = set.isMajority(active);
    try {
      active.add(MajorityReads.replicaOf(response));
    } catch (WireException e) {
      LOG.warn("cannot decode the response of {}: {}", member, e.getMessage());
    }
    if (nextAttempt != null
        && chosen.equals(successor)
        && !wasMajority
        && set.isMajority(active)
        && set.isVoter(context.self())
        && active.contains(member)) {
      LOG.info(
          "{} may have lost the end of its log; proposing to continue as {}",
          context.self(),
          chosen);
      epochs.offer(new MembershipInput.Propose(Change.admit(chosen, member)));
    }
  }

  /**
   * Drops the choice unless it can still be admitted, so that neither a later crash nor a copy of
   * the database uses it. A proposer stores its own vote before it asks for others.
   */
  public void withdraw() {
    Membership membership = epochs.membership();
    if (successor != null
        && !membership.set().contains(successor)
        && !membership.isCoordinating()
        && membership.durable().vote() == null
        && epochs.isIdle()) {
      successor = null;
      context.then(
          context.log.putState(STATE, new Choice(context.self(), false).encode()),
          _ -> {},
          error ->
              LOG.debug(
                  "cannot discard the successor; it is discarded at the next start: {}",
                  error.toString()));
    }
  }

  /** Makes no further proposal, because the check is complete. */
  public void cancel() {
    nextAttempt = null;
  }
}
