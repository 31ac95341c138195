package dev.converge.pekko.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.frontier.Promise;
import dev.converge.engine.membership.Change;
import dev.converge.engine.membership.EpochChange;
import dev.converge.engine.membership.JoinRecord;
import dev.converge.engine.membership.LifeInput;
import dev.converge.engine.membership.Membership;
import dev.converge.engine.membership.MembershipInput;
import dev.converge.engine.membership.MembershipMessage;
import dev.converge.engine.membership.ReplicaLife;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.membership.codec.NodeDescription;
import dev.converge.pekko.membership.frontier.Frontiers;
import dev.converge.pekko.membership.frontier.LogSummary;
import dev.converge.pekko.membership.frontier.RelayedWatermarks;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica that belongs to a set: holds the parts together that drive the engine's machines. */
final class Member implements Epochs.Listener, Lifetime.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Member.class);

  /** A listener for changes that concern other components. */
  interface Listener {
    /** Signals that the set, the frontier, or whether writes are accepted may have changed. */
    void changed();

    /** Rechecks the waits for held or safe positions. */
    void settle();

    /** Signals the end of this incarnation. */
    void over(long after);

    /** Signals that the successor takes over this incarnation's database. */
    void handOver(ReplicaId successor);
  }

  private final MembershipContext shell;
  private final Peers peers;
  private final Listener listener;
  private final MembershipRecords markRows;
  private final Epochs epochs;
  private final Lifetime lifetime;
  private final Frontiers frontiers;
  private final Proposals proposals;
  private final AutoRetirement autoRetirement;
  private final Admissions door;
  private final Succession succession;
  private final WatermarkPublisher promises;
  private final Floors floors;
  private final LostEventRecovery carryBack;
  private final RelayedWatermarks vouched = new RelayedWatermarks();
  private final BaseFetch base;
  private final List<String> notes = new ArrayList<>();
  private final @Nullable JoinRecord joins;

  /** {origin → LSN}: the rows whose meaning is known here; the journal may be ahead. */
  private VersionVector applied;

  private HybridTimestamp latest = HybridTimestamp.ZERO;
  private Promise promised;
  private boolean accepts;
  private boolean over;
  private long agedMillis;

  /** True from a start after a machine crash until writes are accepted. */
  private boolean isUnsure;

  /** Null if the database is known to have all that it had. */
  private final @Nullable OldCopy oldCopy;

  /**
   * @param disk what is known of the database
   * @param joins the record of this replica, if it begins with it
   * @param successor the one that an earlier process has chosen
   * @param level the present {@link ClusterFormatVersion}
   */
  Member(
      MembershipContext shell,
      Peers peers,
      Membership.Durable stored,
      LogSummary summary,
      DiskCheck.Finding disk,
      @Nullable JoinRecord joins,
      @Nullable ReplicaId successor,
      IntSupplier level,
      List<ReplicaLog> attics,
      Listener listener) {
    this.shell = shell;
    this.peers = peers;
    this.listener = listener;
    this.joins = joins;
    this.isUnsure = disk == DiskCheck.Finding.UNSURE;
    this.oldCopy =
        disk == DiskCheck.Finding.OLDER
            ? new OldCopy(shell, this::stays, () -> over(LostEventRecovery.AS_RETIRED))
            : null;
    this.epochs = new Epochs(shell, stored, this);
    this.applied = shell.log.held();
    this.promised = shell.log.promise();
    this.frontiers = new Frontiers(epochs.membership(), summary, applied, promised);
    TreeSet<ReplicaId> others = new TreeSet<>(epochs.set().members());
    others.removeIf(member -> member.name().equals(shell.self().name()));
    this.lifetime =
        new Lifetime(
            shell,
            joins != null
                ? ReplicaLife.Disk.EMPTY
                : disk == DiskCheck.Finding.SURE ? ReplicaLife.Disk.SURE : ReplicaLife.Disk.UNSURE,
            others,
            epochs.membership().fenced(),
            this);
    this.proposals =
        new Proposals(
            shell,
            epochs,
            replica -> summary.recordOf(replica) != null || stored.first().contains(replica),
            peers::isAlive);
    this.autoRetirement = new AutoRetirement(shell, epochs, proposals, peers, () -> accepts);
    this.succession = new Succession(shell, epochs, summary, peers::isAlive, level, successor);
    this.door = new Admissions(shell, epochs, proposals, summary, peers::isAlive);
    this.promises = new WatermarkPublisher(shell, this::promised);
    this.floors = new Floors(shell, summary);
    this.carryBack = new LostEventRecovery(shell, attics, epochs::membership);
    this.base = new BaseFetch(shell, epochs);
    this.markRows = new MembershipRecords(shell, summary, epochs, frontiers);
  }

  void start() {
    EpochChange end = epochs.membership().retirementOf(shell.self());
    if (end != null) {
      lifetime.take(new LifeInput.Retired(end.cutOff(shell.self())));
      return;
    }
    lifetime.start();
    if (joins != null) {
      lifetime.take(new LifeInput.Joined(joins));
    }
    // What the journal has may be later than the newest promise: one promise settles that.
    promises.stored(shell.clock.now());
    epochs.offer(new MembershipInput.Restarted());
    peers.greet(true);
    listener.changed();
  }

  /** Runs the periodic work. */
  void tick() {
    if (!over && isSucceeded()) {
      return;
    }
    if (accepts) {
      proposals.tick();
      door.sponsor();
    }
    autoRetirement.tick();
    ageIfDue();
    promised();
    if (isStuck()) {
      LOG.warn(
          "{} may lack data held by {}, whose database is lost; continuing as a new"
              + " incarnation",
          shell.self(),
          lifetime.awaited());
      over(LostEventRecovery.AS_RETIRED);
      return;
    }
    carryBack.settle(frontiers.now().stable());
  }

  /** Advances the {@link Succession}; returns whether it has ended this incarnation. */
  private boolean isSucceeded() {
    ReplicaId successor = succession.admitted();
    if (successor != null) {
      stop();
      listener.handOver(successor);
    } else if (succession.isOldCopy()) {
      LOG.warn(
          "{} was continued on another database; this database is an outdated copy", shell.self());
      over(LostEventRecovery.AS_RETIRED);
    } else {
      if (!isUnsure || !shell.maySucceed) {
        succession.withdraw();
      }
      if (isUnsure) {
        succession.tick();
      }
    }
    return over;
  }

  /** Returns whether a successor may still end this incarnation. */
  boolean hasPendingSuccessor() {
    return succession.isPending();
  }

  /** Advances what depends on the age of events, once per interval of the node's clock. */
  private void ageIfDue() {
    long now = shell.clock.wallMillis().getAsLong();
    if (accepts && Math.abs(now - agedMillis) >= shell.settings.floorInterval().toMillis()) {
      agedMillis = now;
      floors.tick(frontiers.now().stable());
      frontiers.tick(shell.clock.now(), applied);
    }
  }

  /**
   * Returns whether this replica waits for somebody who can never answer, while the others can
   * decide without it. Without that, two failures at once (this disk may lack its end, that one is
   * lost) would wait for each other.
   */
  private boolean isStuck() {
    if (isUnsure && shell.maySucceed && succession.isSupported()) {
      // A successor keeps this replica's vote. Several that gave up theirs could end the majority.
      return false;
    }
    TreeSet<ReplicaId> gone = new TreeSet<>(lifetime.awaited());
    gone.removeIf(
        replica -> {
          Bootstrap.Peer now = peers.met(replica.name());
          // A later incarnation that belongs to the set may be a successor, which answers for it.
          return now == null
              || now.id().incarnation() <= replica.incarnation()
              || peers.isOfSameSet(now.id());
        });
    TreeSet<ReplicaId> stay = new TreeSet<>(epochs.set().members());
    stay.removeAll(gone);
    stay.remove(shell.self());
    return !over && !gone.isEmpty() && epochs.membership().quorum().isAmong(stay);
  }

  // What the machines say

  @Override
  public void fenced(Collection<ReplicaId> replicas) {
    LOG.info("fenced the logs of {}: their retirement has been proposed", replicas);
    frontiers.fence(replicas);
    shell.link.changed();
  }

  @Override
  public void began(ReplicaSet set, EpochChange change) {
    LOG.info("epoch {} begins with members {}", set.epoch(), set.members());
    frontiers.began(set, change, applied);
    proposals.began();
    lifetime.gone(change);
    lifetime.shareAnswers(set);
    shell.link.changed();
    settle();
    listener.changed();
  }

  @Override
  public void sponsors(EpochChange change) {
    door.sponsor();
  }

  @Override
  public void retired(long cutOff) {
    LOG.warn(
        "{} was retired: the rows of its own log after {} will be recovered under"
            + " a new incarnation",
        shell.self(),
        cutOff);
    lifetime.take(new LifeInput.Retired(cutOff));
  }

  @Override
  public void gaveUp(Change change, String reason) {
    LOG.info("proposal {} was abandoned for now: {}", change, reason);
    proposals.gaveUp();
  }

  @Override
  public void refused(Change change, String reason) {
    // A joiner repeats its request several times a second until an operator acts.
    if (!reason.equals(proposals.lastRefusal())) {
      LOG.warn("proposal {} was rejected: {}", change, reason);
    }
    proposals.refused(change, reason);
  }

  @Override
  public void diverged(ReplicaId peer, EpochChange here, EpochChange there) {
    String note =
        "epoch "
            + here.epoch()
            + " differs on "
            + peer
            + ": a membership change was forced on both sides. Choose one side, and give"
            + " the nodes of the other side a new incarnation ('converge rejoin')";
    if (!notes.contains(note)) {
      LOG.error("{}; local {}, remote {}", note, here, there);
      notes.add(note);
    }
  }

  @Override
  public boolean takesPart() {
    return lifetime.isActive() && !over;
  }

  @Override
  public void acceptsWrites(boolean yes) {
    accepts = yes;
    promises.setActive(yes);
    if (yes) {
      isUnsure = false;
      succession.cancel();
      carryBack.start();
      door.sponsor();
    }
    listener.changed();
  }

  @Override
  public void over(long after) {
    stop();
    listener.over(after);
  }

  /** Accepts nothing more, and has no say any more. */
  void stop() {
    over = true;
    accepts = false;
    promises.setActive(false);
  }

  // What is stored, and what others say

  void stored(List<LogRow> rows) {
    // Before these rows count: after a pause, what was stable until then is dated at once.
    ageIfDue();
    HybridTimestamp newest = HybridTimestamp.ZERO;
    boolean marked = false;
    for (LogRow row : rows) {
      applied = applied.with(row.origin(), row.lsn());
      if (row.entry() instanceof LogEntry.Event event) {
        newest = newest.max(MembershipRecords.timeOf(row, event));
        floors.stored(row.origin(), row.lsn());
      } else {
        marked = true;
        markRows.take(row);
      }
    }
    frontiers.received(applied);
    vouched.stored(applied);
    if (newest.compareTo(latest) > 0) {
      latest = newest;
      shell.clock.observe(newest);
      promises.stored(newest);
    }
    lifetime.stored();
    settle();
    if (marked) {
      markRows.store();
      shell.link.changed();
    }
  }

  /** Schedules a promise of this time, also where the local clock is behind it. */
  void promiseWanted(HybridTimestamp time) {
    shell.clock.observe(time);
    promises.wanted(time);
  }

  /** Takes up the newest local promise, whatever it was made for. */
  private void promised() {
    Promise newest = shell.log.promise();
    if (newest.time().compareTo(promised.time()) > 0) {
      promised = newest;
      frontiers.promised(shell.self(), newest);
      shell.link.changed();
      listener.settle();
    }
  }

  /** Handles a completed handshake with a peer. */
  void met(
      ReplicaId replica,
      long epoch,
      VersionVector held,
      Map<ReplicaId, Promise> promised,
      long ownLsn,
      long sameUpTo,
      NodeDescription greeting) {
    boolean isOther =
        greeting.state() == NodeDescription.State.FORMED && !peers.isOfSameSet(replica);
    if (isOther || over) {
      return;
    }
    LifeInput.PeerHas has =
        new LifeInput.PeerHas(
            replica,
            ownLsn,
            sameUpTo,
            held,
            promised.getOrDefault(shell.self(), new Promise(0, HybridTimestamp.ZERO)));
    if (oldCopy == null || lifetime.isActive()) {
      lifetime.take(has);
      lifetime.shareAnswers(epochs.set());
    } else {
      oldCopy.take(has, epochs.set(), epochs.membership().quorum());
    }
    if (!over && peers.isOfSameSet(replica)) {
      told(replica, epoch, held, promised);
    }
  }

  void told(ReplicaId from, long epoch, VersionVector held, Map<ReplicaId, Promise> promised) {
    succession.told(held, promised.keySet());
    epochs.meet(from, epoch);
    if (over) {
      return;
    }
    frontiers.confirmed(from, epoch, held);
    promised.forEach(
        (replica, promise) -> {
          if (!replica.equals(shell.self())) {
            vouched.heard(replica, promise, applied);
            frontiers.promised(replica, promise);
          }
        });
    base.fetch(from, held);
    settle();
  }

  void came(ReplicaId from, MembershipMessage message) {
    if (message instanceof MembershipMessage.Prepare) {
      proposals.makeRoom();
    }
    epochs.offer(new MembershipInput.Came(from, message));
  }

  private void settle() {
    promised();
    listener.settle();
  }

  // What others ask

  boolean mayStore(ReplicaId origin, long lsn) {
    return origin.equals(shell.self())
        ? lifetime.mayStoreOwn(lsn)
        : !over && frontiers.isKnown(origin) && epochs.mayStore(origin, lsn);
  }

  void waits(LogRow row) {
    if (lifetime.phase() == ReplicaLife.Phase.FETCHING) {
      // Not from within what the link does with the rows that have come.
      shell.run(() -> lifetime.waits(row));
    }
  }

  boolean tells(ReplicaId peer) {
    return epochs.tells(peer);
  }

  Map<ReplicaId, Promise> promises() {
    Map<ReplicaId, Promise> all = new TreeMap<>(vouched.promises());
    all.put(shell.self(), shell.log.promise());
    return all;
  }

  ReplicaSet set() {
    return epochs.set();
  }

  Membership membership() {
    return epochs.membership();
  }

  TreeSet<ReplicaId> first() {
    return new TreeSet<>(epochs.membership().durable().first().members());
  }

  VersionVector safe() {
    return frontiers.safe();
  }

  Frontier frontier() {
    return frontiers.now();
  }

  VersionVector ownFloor() {
    return floors.own();
  }

  byte[] stableHistory() {
    return floors.history();
  }

  /** Returns the time of the latest event that was stored since the start. */
  HybridTimestamp latest() {
    return latest;
  }

  Epochs epochs() {
    return epochs;
  }

  Admissions door() {
    return door;
  }

  Proposals proposals() {
    return proposals;
  }

  AutoRetirement autoRetirement() {
    return autoRetirement;
  }

  private void stays(LifeInput input) {
    lifetime.take(input);
    lifetime.shareAnswers(epochs.set());
  }

  Lifetime lifetime() {
    return lifetime;
  }

  Frontiers frontiers() {
    return frontiers;
  }

  Map<ReplicaId, Promise> newestPromises() {
    return vouched.newest();
  }

  List<String> notes() {
    return notes;
  }

  /** Returns the reason why writes are refused; null if they are accepted. */
  @Nullable String refusesWrites() {
    String waits = lifetime.waitsFor();
    if (isUnsure && !lifetime.awaited().isEmpty() && !succession.isSupported()) {
      waits +=
          "; it cannot continue without them until all members are upgraded and"
              + " write format version 2";
      List<String> older = Succession.olderMembers(shell, epochs.set());
      waits += older.isEmpty() ? "" : "; release 2 or older runs on " + String.join(", ", older);
    }
    return accepts ? null : waits.isEmpty() ? "this replica is starting" : waits;
  }
}
