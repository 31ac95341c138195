package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipEffect;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.engine.internal.membership.Step;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives {@link Membership} one input at a time, and stores each new state before its effects are
 * carried out.
 *
 * <p>A log is fenced in three steps: no more of its rows are submitted to the journal; the
 * submitted rows are committed, which a write queued after them confirms; then the state machine
 * reports the stored positions. The report therefore covers all that this node will ever store of
 * that log.
 */
public final class Epochs {
  public static final String STATE = "membership";
  private static final Duration AFTER_ERROR = Duration.ofMillis(500);
  private static final int MAX_WAITING = 10_000;
  private static final Logger LOG = Loggers.of(Epochs.class);

  /** A listener for the state machine's decisions. */
  public interface Listener {
    void fenced(Collection<ReplicaId> replicas);

    /** Signals a later epoch, which is not the next one if it comes from a checkpoint. */
    void began(Roster before, Roster after);

    void sponsors(EpochChange change);

    void gaveUp(Change change, String reason);

    void refused(Change change, String reason);

    void diverged(ReplicaId peer, Decision here, Decision there);

    /** Returns whether this replica may take part in decisions. */
    boolean votes();

    /** Returns whether this suspended member is about to reopen its log. */
    boolean isReopening();
  }

  private final MembershipContext context;
  private final Listener listener;
  private final Deque<MembershipInput> waiting = new ArrayDeque<>();
  private Membership membership;

  /** Logs that are being closed. */
  private final TreeSet<ReplicaId> closing = new TreeSet<>();

  /** The last roster that the listener has heard of; one step can begin several epochs. */
  private Roster announced;

  private boolean busy;
  private boolean isDraining;

  /** Starts from the stored state. */
  public Epochs(MembershipContext context, Membership.Durable stored, Listener listener) {
    this.context = context;
    this.listener = listener;
    this.membership =
        Membership.of(
            new Membership.Durable(
                stored.self(),
                stored.first(),
                stored.history(),
                context.log.held(),
                stored.promised(),
                stored.vote(),
                stored.fenced()));
    this.announced = membership.roster();
  }

  /** Returns the state in a journal; null if its replica never was a member. May block. */
  public static Membership.@Nullable Durable storedIn(ReplicaLog log) {
    return log.state(STATE).map(MembershipCodec::durable).orElse(null);
  }

  public Membership membership() {
    return membership;
  }

  public ReplicaSet set() {
    return membership.set();
  }

  public Roster roster() {
    return membership.roster();
  }

  /** Returns whether this replica is a member that is not suspended. */
  public boolean isActive() {
    return membership.isActive();
  }

  /** Returns whether all inputs have taken effect. */
  public boolean isIdle() {
    return !busy;
  }

  /** Takes an input, now or after those before it. */
  public void offer(MembershipInput input) {
    if (waiting.size() < MAX_WAITING) {
      waiting.add(input);
    }
    next();
  }

  private void next() {
    if (isDraining) {
      return; // thousands of inputs wait behind a disk that hangs, too many for recursion
    }
    isDraining = true;
    try {
      while (!busy && !waiting.isEmpty() && !context.isOver()) {
        busy = true;
        take(waiting.remove());
      }
    } finally {
      isDraining = false;
    }
  }

  private void done() {
    busy = false;
    closing.clear();
    next();
  }

  private void take(MembershipInput input) {
    if (requiresParticipation(input) && !listener.votes() && !proposesSuccessor(input)) {
      done();
      return;
    }
    TreeSet<ReplicaId> more = new TreeSet<>(toClose(input));
    more.removeAll(membership.fenced());
    if (more.isEmpty()) {
      apply(input);
      return;
    }
    closing.addAll(more);
    context.then(
        context.log.putState(STATE, MembershipCodec.durable(membership.durable())),
        _ -> apply(input),
        this::failed);
  }

  private static boolean requiresParticipation(MembershipInput input) {
    return input instanceof MembershipInput.Propose
        || (input instanceof MembershipInput.Came came
            && (came.message() instanceof MembershipMessage.Prepare
                || came.message() instanceof MembershipMessage.Accept));
  }

  /**
   * A replica that is unsure of its rows still has its votes, and a change that retires nobody does
   * not depend on what it claims to hold.
   */
  private boolean proposesSuccessor(MembershipInput input) {
    if (!(input instanceof MembershipInput.Propose propose)) {
      return false;
    }
    Admission admission = propose.change().admission();
    return admission != null
        && admission.joiner().name().equals(context.self().name())
        && propose.change().retired().isEmpty();
  }

  private Collection<ReplicaId> toClose(MembershipInput input) {
    if (input instanceof MembershipInput.Propose propose) {
      return roster().closedBy(propose.change());
    }
    return input instanceof MembershipInput.Came came
            && came.message() instanceof MembershipMessage.Prepare prepare
        ? prepare.retired()
        : List.of();
  }

  private void apply(MembershipInput input) {
    Membership before = membership;
    Step<Membership, MembershipEffect> step;
    try {
      // The reported positions must include all that was confirmed to any peer.
      Membership current = before.step(new MembershipInput.Stored(context.log.held())).state();
      step = trimmed(current).step(input);
    } catch (IllegalArgumentException e) {
      LOG.error("the replica set cannot process {}: {}", input, e.getMessage());
      done();
      return;
    }
    if (isStored(before.durable(), step.state().durable())) {
      carryOut(step);
    } else {
      context.then(
          context.log.putState(STATE, MembershipCodec.durable(trimmed(step.state()).durable())),
          _ -> carryOut(step),
          this::failed);
    }
  }

  private Membership trimmed(Membership state) {
    return state.keeping(context.settings.keptDecisions());
  }

  /** Returns whether two states differ only in what the journal already records. */
  private static boolean isStored(Membership.Durable a, Membership.Durable b) {
    return a.promised().equals(b.promised())
        && Objects.equals(a.vote(), b.vote())
        && a.fenced().equals(b.fenced())
        && a.history().epoch() == b.history().epoch();
  }

  private void failed(Throwable error) {
    LOG.warn("cannot store the replica set; retrying: {}", error.toString());
    // A peer that waits for a response repeats its request.
    context.later(AFTER_ERROR, this::done);
  }

  private void carryOut(Step<Membership, MembershipEffect> step) {

    membership = step.state();
    for (MembershipEffect effect : step.effects()) {
      // Send first, because a later effect may end this incarnation.
      if (effect instanceof MembershipEffect.Send send) {
        send(send.to(), send.message());
      }
    }
    for (MembershipEffect effect : step.effects()) {
      if (!context.isOver()) {
        carryOut(effect);
      }
    }
    done();
  }

  private void announce(Roster next) {
    Roster before = announced;
    announced = next;
    listener.began(before, next);
  }

  public void send(ReplicaId to, MembershipMessage message) {
    context.link.send(to.name(), Message.encode(new Message.EpochMessage(to, message)));
  }

  private void carryOut(MembershipEffect effect) {
    switch (effect) {
      case MembershipEffect.Fence fence -> listener.fenced(fence.replicas());
      case MembershipEffect.Began began -> announce(began.roster());
      case MembershipEffect.Skipped skipped -> announce(skipped.roster());
      case MembershipEffect.Sponsor sponsor -> listener.sponsors(sponsor.change());
      case MembershipEffect.GaveUp gaveUp -> listener.gaveUp(gaveUp.change(), gaveUp.reason());
      case MembershipEffect.Refused refused -> listener.refused(refused.change(), refused.reason());
      case MembershipEffect.Diverged diverged ->
          listener.diverged(diverged.peer(), diverged.here(), diverged.there());
      case MembershipEffect.Send _, MembershipEffect.Retired _ -> {}
    }
  }

  /**
   * Sends the decided changes to a peer that is behind, or requests them from one that is ahead.
   */
  public void meet(ReplicaId from, long there) {
    long here = set().epoch();
    if (there >= 0 && there < here) {
      offer(new MembershipInput.Came(from, new MembershipMessage.InEpoch(there)));
    } else if (there > here) {
      send(from, new MembershipMessage.InEpoch(here));
    }
  }

  public boolean mayStore(ReplicaId origin, long lsn) {
    return !closing.contains(origin)
        && membership.mayStore(origin, lsn)
        && (isActive() || isCatchingUp());
  }

  /**
   * Of the replicas outside the active set, only one that returns without a tail stores rows. It
   * takes no part in fences, so no row may be in flight when it learns of a cut-off.
   */
  private boolean isCatchingUp() {
    return !busy
        && (!roster().cutOffs().containsKey(context.self()) || listener.isReopening())
        && !roster().hasTail(context.log.held());
  }

  public boolean tells(ReplicaId peer) {
    return !closing.contains(peer) && !membership.fenced().contains(peer);
  }

  /**
   * Nobody stores the tail of a closed log, which a later epoch may have made of this one. A
   * replica outside the active set stores nothing until it has removed its tail.
   */
  public boolean pushesTo(ReplicaId peer, long epoch, VersionVector held) {
    return epoch <= set().epoch()
        && !roster().cutOffs().containsKey(context.self())
        && (roster().isActive(peer) || !roster().hasTail(held));
  }

  /** Asks the journal, because the state machine learns of new rows only with its next input. */
  public boolean hasBase() {
    return context.log.held().covers(base());
  }

  /** Returns whether rows of the base are missing that no forced retirement of these gives up. */
  public boolean lacksBaseWithout(Set<ReplicaId> retired) {
    Set<ReplicaId> closed = roster().closedBy(Change.retire(retired));
    return base().entries().entrySet().stream()
        .anyMatch(end ->
            !closed.contains(end.getKey())
                && context.log.held().get(end.getKey()) < end.getValue());
  }

  /** Returns the log positions that belong to the current epoch. */
  public VersionVector base() {
    return roster().base();
  }
}
