package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.loss.LostEventRecovery;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.membership.suspension.Tail;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One machine: a clock, databases, and a process that comes and goes. */
final class SimNode {
  private final SimWorld world;
  private final String name;
  private final Set<String> configured;
  private final long skew;
  private final List<SimDisk> attics = new ArrayList<>();
  private SimDisk disk;
  private long incarnation;
  private int boot;
  private long downUntil;
  private @Nullable SimProcess process;
  private boolean knowsPeers = true;

  /** The incarnation that had committed more than the journal has, by a file beside it. */
  @Nullable ReplicaId lost;

  private long clockOffset;
  private boolean gone;
  private boolean unsure;
  private Duration retireAfter = Duration.ZERO;
  private Duration suspendAfter = Duration.ZERO;

  /** The format versions that its messages state. */
  Forms forms = Forms.OWN;

  Duration releaseAfter = Duration.ZERO;

  /** So few that a node which was down for a moment needs a checkpoint. */
  int keptDecisions = 1;

  /** False if its snapshots include its tails, so that it must return on a copy. */
  boolean mayKeepJournal = true;

  private @Nullable SimDisk copy;

  SimNode(SimWorld world, String name, Set<String> configured) {
    this.world = world;
    this.name = name;
    this.configured = configured;
    this.skew = world.random().nextInt(80);
    this.incarnation = 100L + world.random().nextInt(100);
    this.disk =
        new SimDisk(new ReplicaId(name, world.hasMistakes ? newIncarnation() : incarnation));
  }

  String name() {
    return name;
  }

  Set<String> configured() {
    return knowsPeers ? configured : Set.of();
  }

  /** Chooses whether the configuration of the next process names the peers. */
  void knowPeers(boolean knows) {
    knowsPeers = knows;
  }

  void setClock(Duration offset) {
    clockOffset = offset.toMillis();
  }

  boolean isFast() {
    return clockOffset > 0;
  }

  /** Returns whether its clock is right and its disk responds. */
  boolean isSound() {
    return clockOffset == 0 && disk.hangsUntil <= world.now();
  }

  /** A copy of the data directory. */
  record Directory(SimDisk disk, List<SimDisk> attics) {}

  Directory copyDirectory() {
    return new Directory(disk.copy(), attics.stream().map(SimDisk::copy).toList());
  }

  /** Replaces the data directory by a copy, without a reboot that would raise a doubt. */
  void putBack(Directory earlier) {
    crash();
    disk = earlier.disk().copy();
    lost = null;
    attics.clear();
    earlier.attics().forEach(attic -> attics.add(attic.copy()));
    world.send(disk + " is put back");
  }

  /** Deletes the write-ahead log, which has everything since an earlier state of the journal. */
  void deleteLog(SimDisk earlier) {
    crash();
    if (earlier.id.equals(disk.id)) {
      lost = earlier.held.covers(disk.held) ? lost : disk.id;
      disk = earlier.copy();
    }
  }

  long wallMillis() {
    return world.trueMillis() + skew + clockOffset;
  }

  SimDisk disk() {
    return disk;
  }

  List<SimDisk> attics() {
    return attics;
  }

  @Nullable SimProcess process() {
    return process;
  }

  boolean isGone() {
    return gone;
  }

  void start() {
    if (process == null && !gone && world.now() >= downUntil) {
      if (!disk.states.containsKey(LostEventRecovery.OVER)) {
        Handover.dueIn(SimLog.attic(world, disk)).ifPresent(this::handOver);
      }
      copy = null;
      world.send(disk.id + " starts");
      SimProcess fresh = new SimProcess(world, this, disk, attics);
      process = fresh;
      fresh.start();
    }
  }

  void crash() {
    SimProcess running = process;
    if (running != null) {
      world.send(disk.id + " ends");
      running.end();
      process = null;
    }
  }

  /** Stops the process in good order. */
  void stop() {
    SimProcess running = process;
    if (running != null) {
      running
          .replicas()
          .depart(Duration.ofSeconds(1))
          .thenRun(() -> {
            if (process == running) {
              crash();
            }
          });
    }
  }

  /** Crashes the node, and ignores attempts to start it for a while. */
  void stayDown(long millis) {
    crash();
    downUntil = world.now() + millis * SimWorld.MS;
  }

  /** Makes the next process retire silent members. */
  void retireAfter(Duration silence) {
    retireAfter = silence;
  }

  Duration retireAfter() {
    return retireAfter;
  }

  /** Makes the next process suspend silent members. */
  void suspendAfter(Duration silence) {
    suspendAfter = silence;
  }

  Duration suspendAfter() {
    return suspendAfter;
  }

  SimDisk newCopy(ReplicaId successor) {
    copy = new SimDisk(successor);
    return copy;
  }

  /** Does what opening the journal of a suspended member does. */
  private void handOver(Handover handover) {
    Map<String, byte[]> states = handover.states(SimLog.attic(world, disk));
    if (handover.way() == Handover.Way.SAME_JOURNAL) {
      continueAs(handover.successor(), states);
    } else if (handover.way() == Handover.Way.WITHOUT_TAIL) {
      removeTail(handover);
    } else if (copy != null && copy.id.equals(handover.successor())) {
      copy.timeline = disk.timeline;
      copy.states.putAll(disk.states);
      copy.states.putAll(states);
      copy.committed();
      attics.add(disk);
      disk = copy;
      world.books().copies++;
    }
  }

  private void removeTail(Handover handover) {
    ReplicaLog log = SimLog.attic(world, disk);
    Tail tail;
    try {
      tail = Tail.of(log, (key, kept) -> mayKeepJournal);
    } catch (MembershipException e) {
      world.send(disk.id + " needs a copy: " + e.getMessage());
      disk.states.put(
          Handover.STATE,
          new Handover(handover.successor(), Handover.Way.COPY, handover.successor(), 0).encode());
      return;
    }
    SimDisk saved = disk.copy();
    saved.savedAfter = Handover.membershipIn(log).reachable(disk.held);
    saved.states.clear();
    saved.states.putAll(Tail.savedStates(disk.states));
    attics.add(saved);
    Map<String, byte[]> states = tail.states(handover);
    world.books().removedTail(disk, disk.remove(tail.cutOffs()));
    continueAs(handover.successor(), states);
  }

  /** Cuts the machine's power; it is restarted later. */
  void losePower() {
    crash();
    lostPower(disk.losePower(world.random()));
  }

  /** Cuts the power so that exactly the last {@code rows} rows are lost. */
  void losePower(int rows) {
    crash();
    lostPower(disk.loseLast(rows));
  }

  private void lostPower(List<LogRow> missing) {
    boot++;
    unsure = true;
    world.send(disk.id + " loses power, and with it " + missing.size() + " rows");
    world.books().lostPower(disk, missing);
  }

  /** Fails the database over to a server that is behind; the process may end with it. */
  void failOver() {
    unsure = true;
    SimProcess running = process;
    VersionVector held = disk.held;
    List<LogRow> missing = disk.failOver(world.random());
    world.send(disk.id + " fails over, and loses " + missing.size() + " rows");
    world.books().lostPower(disk, missing);
    if (running != null && world.chance(0.7)) {
      running.log().failedOver(held, running.replicas()::wentBack);
    } else {
      crash();
    }
  }

  /** Returns whether it has not accepted writes since it lost power. */
  boolean isUnsure() {
    SimProcess running = process;
    unsure &= running == null || running.replicas().refusesWrites() != null;
    return unsure;
  }

  String bootId() {
    return "boot " + boot;
  }

  private SimDisk fresh() {
    incarnation =
        world.hasMistakes ? newIncarnation() : incarnation + 1 + world.random().nextInt(5);
    return new SimDisk(new ReplicaId(name, incarnation));
  }

  long newIncarnation() {
    // As in a real node, the number comes from the clock.
    return world.hasMistakes ? wallMillis() << 20 | ++incarnation % 1_000 : ++incarnation;
  }

  void loseDisk() {
    crash();
    world.send(disk.id + " loses its disk");
    world.books().lost(disk);
    attics.forEach(world.books()::lost);
    attics.clear();
    lost = null;
    disk = fresh();
  }

  /** Replaces the database by a snapshot. */
  void putBack(SimDisk snapshot) {
    crash();
    boot++;
    disk = snapshot;
  }

  void destroy() {
    crash();
    world.send(disk.id + " is gone for good");
    world.books().lost(disk);
    attics.forEach(world.books()::lost);
    attics.clear();
    gone = true;
  }

  void comeBack() {
    crash();
    if (disk.states.containsKey(LostEventRecovery.OVER)) {
      world.books().cameBack();
      attics.add(disk);
      disk = fresh();
      world.send(attics.get(attics.size() - 1) + " comes back as " + disk.id);
    } else {
      ReplicaLog log = SimLog.attic(world, disk);
      Replicas.successor(log).ifPresent(id -> continueAs(id, Replicas.statesOf(id, log)));
    }
    world.later(1, this::start);
  }

  private void continueAs(ReplicaId successor, Map<String, byte[]> states) {
    SimDisk next = new SimDisk(successor);
    disk.arrivals.forEach(next::store);
    next.timeline = disk.timeline;
    next.states.putAll(disk.states);
    next.states.putAll(states);
    next.flush();
    world.send(disk.id + " continues as " + successor);
    world.books().succeeded(disk.id, successor);
    disk = next;
  }

  void formerRecovered(ReplicaId former) {
    attics.removeIf(attic -> attic.id.equals(former));
  }

  @Override
  public String toString() {
    return name;
  }
}
