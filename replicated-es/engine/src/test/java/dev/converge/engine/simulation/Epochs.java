package dev.converge.engine.simulation;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.LifecycleEffect;
import dev.converge.engine.internal.membership.LifecycleInput;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipEffect;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.engine.internal.membership.Step;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** The driver of the state machines for membership, write permission and finality. */
final class Epochs {
  /**
   * The time after which a proposal yields to another, since a member that it needs may be gone.
   */
  private static final int PATIENCE = 300;

  private final Shell shell;
  private final World world;
  private final Node node;
  private final Disk disk;
  private final Journal journal;
  private Membership membership;
  private ReplicaLifecycle life;
  private Frontiers frontiers;
  private long quietUntil;
  private long proposedAt;

  Epochs(Shell shell, World world, Node node, Disk disk, Journal journal) {
    this.shell = shell;
    this.world = world;
    this.node = node;
    this.disk = disk;
    this.journal = journal;
    Membership.Durable old = disk.membership;
    this.membership =
        Membership.of(
            new Membership.Durable(
                old.self(),
                old.first(),
                old.history(),
                disk.held(),
                old.promised(),
                old.vote(),
                old.fenced()));
    this.life =
        ReplicaLifecycle.start(
                disk.id,
                disk.isMember && !disk.isResuming
                    ? ReplicaLifecycle.Disk.SURE
                    : ReplicaLifecycle.Disk.EMPTY,
                disk.held(),
                List.of())
            .state();
    this.frontiers = new Frontiers(disk.id, old.first(), world.mutation());
  }

  /** Hands in what the disk has, and begins. */
  void start() {
    if (!disk.isMember) {
      return;
    }
    membership.durable().history().changes().forEach(this::began);
    for (Row row : disk.arrivals()) {
      if (row.join() != null) {
        frontiers.joined(row.join());
      }
    }
    disk.held().forEach(frontiers::received);
    frontiers.promised(disk.id, disk.promise);
    frontiers.fence(membership.fenced());
    shell.advance();
    take(new MembershipInput.Restarted());
    if (!shell.isOver()) {
      EpochChange retirement = membership.retirementOf(disk.id);
      if (retirement != null) {
        live(new LifecycleInput.Retired(retirement.cutOff(disk.id)));
      }
    }
    shell.later(10 + world.random().nextInt(30), this::again);
  }

  private void again() {
    take(new MembershipInput.Retry());
    if (!shell.isOver()) {
      sponsor();
      shell.later(20 + world.random().nextInt(30), this::again);
    }
  }

  /** Writes the join records that this replica owes, also after a crash. */
  private void sponsor() {
    for (EpochChange change : membership.durable().history().changes()) {
      Admission admission = change.admission();
      if (admission != null
          && admission.sponsor().equals(disk.id)
          && !membership.roster().suspended().contains(disk.id)
          && world.mutation() != Mutation.JOIN_WITHOUT_RECORD
          && disk.joinOf(admission.joiner()) == null) {
        journal.submit(shell, new Journal.Job.Sponsor(change));
      }
    }
  }

  /** Steps the real state machine and carries out its effects. */
  private void take(MembershipInput input) {
    Step<Membership, MembershipEffect> step = membership.step(input);
    membership = step.state();
    disk.membership = membership.durable();
    // What it still has to say, a replica says before it goes.
    for (MembershipEffect effect : step.effects()) {
      if (effect instanceof MembershipEffect.Send send) {
        world.send(node, send.to(), new Message.About(mutated(send.message())));
      }
    }
    for (MembershipEffect effect : step.effects()) {
      if (!shell.isOver()) {
        carryOut(effect);
      }
    }
  }

  private MembershipMessage mutated(MembershipMessage message) {
    return world.mutation() == Mutation.SUSPENDED_ADDS_TO_BASE
            && message instanceof MembershipMessage.Prepared it
        ? new MembershipMessage.Prepared(it.epoch(), it.ballot(), disk.held(), it.vote())
        : message;
  }

  private void carryOut(MembershipEffect effect) {
    if (effect instanceof MembershipEffect.Fence fence) {
      frontiers.fence(fence.replicas());
      dropWaiting(fence.replicas());
    } else if (effect instanceof MembershipEffect.Began began) {
      world.trace().add(world.now(), "epoch", node.index(), began.roster().set().epoch());
      world.invariants().began(shell, began.roster().set(), began.change());
      began(began.change());
      dropWaiting(began.change().retired());
      if (world.settings().suspends()) {
        dropWaiting(membership.roster().cutOffs().keySet());
      }
      shell.inbox().drain();
      shell.advance();
    } else if (effect instanceof MembershipEffect.Sponsor) {
      sponsor();
      if (world.settings().suspends() && !world.isCalm() && world.random().nextInt(4) == 0) {
        shell.later(0, () -> new Faults(world).killSponsor(node));
      }
    } else if (effect instanceof MembershipEffect.Retired retired) {
      live(new LifecycleInput.Retired(retired.cutOff()));
    } else if (effect instanceof MembershipEffect.GaveUp) {
      world.count(Coverage.OVERTAKEN_PROPOSALS);
    } else if (effect instanceof MembershipEffect.Diverged diverged) {
      throw new AssertionError(
          "two sets of replicas: " + diverged.here() + " and " + diverged.there());
    }
  }

  /** Rows in causal buffers would be stored later, whatever was said meanwhile. */
  private void dropWaiting(Collection<ReplicaId> origins) {
    if (shell.inbox().isWaitingFor(origins)) {
      shell.later(0, () -> shell.restart("rows of closed logs wait"));
    }
  }

  private void began(EpochChange change) {
    frontiers.began(change);
    Admission admission = change.admission();
    if (admission != null && world.mutation() == Mutation.JOIN_WITHOUT_RECORD) {
      frontiers.joined(unrecorded(change));
    }
  }

  /** Implements {@link Mutation#JOIN_WITHOUT_RECORD}: counted from what is final here and now. */
  JoinRecord unrecorded(EpochChange change) {
    return new JoinRecord(change, frontiers.finalTime(), frontiers.stable());
  }

  private void live(LifecycleInput input) {
    Step<ReplicaLifecycle, LifecycleEffect> step = life.step(input);
    life = step.state();
    for (LifecycleEffect effect : step.effects()) {
      if (effect instanceof LifecycleEffect.ComeBack back) {
        world.count(Coverage.RETIRED_ALIVE);
        node.comeBack(back.after());
      } else if (effect instanceof LifecycleEffect.RaisePromise raise) {
        disk.promise = new Promise(disk.ownLsn(), raise.time());
      }
    }
  }

  boolean acceptsWrites() {
    return life.isActive();
  }

  boolean isJoining() {
    return life.phase() == ReplicaLifecycle.Phase.JOINING;
  }

  // What is stored

  void recordCame(Row row) {
    JoinRecord record = Objects.requireNonNull(row.join());
    take(
        new MembershipInput.Came(
            row.origin(), new MembershipMessage.Decided(List.of(record.change()))));
    if (!shell.isOver()) {
      frontiers.joined(record);
    }
  }

  /** Handles a stored row or a promise. */
  void stored() {
    VersionVector held = disk.held();
    if (held.get(disk.id) > life.held().get(disk.id)) {
      live(new LifecycleInput.Stored(held));
    }
    take(new MembershipInput.Stored(world.mutation() == Mutation.FENCE_IGNORED ? told() : held));
    held.forEach(frontiers::received);
    frontiers.promised(disk.id, disk.promise);
    shell.advance();
  }

  /** Implements {@link Mutation#FENCE_IGNORED}: what is stored, without what should not be. */
  private VersionVector told() {
    VersionVector[] told = {membership.durable().held()};
    disk.held()
        .forEach((origin, lsn) -> {
          if (!membership.fenced().contains(origin)) {
            told[0] = told[0].with(origin, lsn);
          }
        });
    return told[0];
  }

  /** Returns whether a row may be stored. */
  boolean mayStore(ReplicaId origin, long lsn) {
    return frontiers.isKnown(origin)
        && (!membership.roster().suspended().contains(disk.id)
            || world.mutation() == Mutation.SUSPENDED_FINALIZES)
        && !origin.equals(disk.id)
        && (membership.mayStore(origin, lsn)
            || (world.mutation() == Mutation.FENCE_IGNORED
                && membership.fenced().contains(origin)));
  }

  /** Returns whether a row will never be stored here. */
  boolean isBehindCutOff(ReplicaId origin, long lsn) {
    return lsn > membership.roster().cutOffs().getOrDefault(origin, Long.MAX_VALUE);
  }

  // What others say

  /** Brings whichever side is behind up to date on decided changes. */
  void meet(ReplicaId from, long there) {
    long here = set().epoch();
    if (there < here) {
      take(new MembershipInput.Came(from, new MembershipMessage.InEpoch(there)));
    } else if (there > here) {
      world.send(node, from, new Message.About(new MembershipMessage.InEpoch(here)));
    }
  }

  void told(ReplicaId from, Message.Tell tell) {
    meet(from, tell.epoch());
    if (shell.isOver()) {
      return;
    }
    confirmed(from, tell.epoch(), tell.held());
    tell.promises()
        .forEach((replica, promise) -> {
          if (!precedesRecordInTail(replica, promise)) {
            frontiers.promised(replica, promise);
          }
        });
    shell.advance();
  }

  /**
   * A suspended sponsor may have a join record in its tail that is later than the one that counts.
   * A real node ignores the watermarks that contradict it.
   */
  private boolean precedesRecordInTail(ReplicaId joiner, Promise promise) {
    JoinRecord record = disk.joinOf(joiner);
    return record != null
        && promise.time().compareTo(record.time()) < 0
        && world.books().changes().stream()
            .skip(record.change().epoch())
            .map(EpochChange::admission)
            .anyMatch(later -> later != null && later.joiner().equals(joiner));
  }

  void confirmed(ReplicaId from, long epoch, VersionVector held) {
    frontiers.confirmed(from, epoch, held);
  }

  void came(ReplicaId from, MembershipMessage message) {
    if (message instanceof MembershipMessage.Prepare prepare
        && journal.isStoring(prepare.retired())) {
      // What it says it holds is all that it will ever hold: first, commits under way end.
      shell.later(2, () -> came(from, message));
      return;
    }
    if (message instanceof MembershipMessage.Prepare) {
      // Somebody else tries: two that overtake each other for ever would decide nothing.
      quietUntil = world.now() + world.network().slowest() * 4L + world.random().nextInt(100);
    }
    take(new MembershipInput.Came(from, message));
  }

  /**
   * Proposes a change for an operator or a sponsor.
   *
   * @return whether it is under way
   */
  boolean propose(Change change) {
    if (!acceptsWrites()
        || world.now() < quietUntil
        || (membership.isCoordinating() && world.now() < proposedAt + PATIENCE)
        || journal.isStoring(membership.roster().closedBy(change))) {
      return false;
    }
    if ((world.mutation() == Mutation.RETIRE_WITHOUT_MAJORITY && !change.retired().isEmpty())
        || (world.mutation() == Mutation.SUSPEND_WITHOUT_MAJORITY
            && !change.suspended().isEmpty())) {
      EpochChange alone = Roster.decision(set().epoch() + 1, change, disk.held());
      MembershipMessage.Decided decided = new MembershipMessage.Decided(List.of(alone));
      set().members().stream()
          .filter(member -> !member.equals(disk.id))
          .forEach(member -> world.send(node, member, new Message.About(decided)));
      take(new MembershipInput.Came(disk.id, decided));
      return true;
    }
    proposedAt = world.now();
    take(new MembershipInput.Propose(change));
    return shell.isOver() || membership.isCoordinating();
  }

  /** Signals that the join record and a snapshot have come, and are stored. */
  void joined(JoinRecord record) {
    disk.isResuming = false;
    live(new LifecycleInput.Joined(record));
  }

  // What is known

  ReplicaSet set() {
    return membership.set();
  }

  Membership membership() {
    return membership;
  }

  Collection<ReplicaId> fenced() {
    return membership.fenced();
  }

  HybridTimestamp finalTime() {
    return frontiers.finalTime();
  }

  VersionVector stable() {
    return frontiers.stable();
  }

  Frontiers frontiers() {
    return frontiers;
  }
}
