package dev.converge.engine.simulation;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One machine: a clock, a disk, and a process that comes and goes. */
final class Node {
  private final int index;
  private final World world;
  private final ReplicaSet first;
  private long skew;
  private Disk disk;
  private Journal journal;
  private @Nullable Shell shell;
  private boolean gone;
  private boolean everStarted;

  Node(int index, World world, ReplicaSet first, boolean configured) {
    this.index = index;
    this.world = world;
    this.first = first;
    this.skew = world.random().nextLong(200) - 100;
    this.disk = new Disk(ReplicaId.of(name(index)), first, configured);
    this.journal = new Journal(world, disk);
  }

  static String name(int index) {
    return "r" + (index + 1);
  }

  String name() {
    return name(index);
  }

  int index() {
    return index;
  }

  /** Returns whether it is more than a machine that may join some day. */
  boolean isInUse() {
    return everStarted;
  }

  /** Milliseconds, as its clock says. */
  long wallClock() {
    return Math.max(1, 1000 + world.now() + skew);
  }

  void setClock(long ahead) {
    skew = ahead;
  }

  /** Starts a process. Does nothing if one runs, or the machine is gone. */
  void start() {
    if (shell == null && !gone) {
      everStarted = true;
      world.trace().add(world.now(), "starts", index, disk.ownLsn());
      Shell fresh = new Shell(this, world, disk, journal);
      shell = fresh;
      fresh.start();
      world.invariants().started(this, fresh);
    }
  }

  /** Ends the process at an arbitrary point. */
  void crash(boolean storesOne) {
    if (shell != null) {
      world.trace().add(world.now(), "crashes", index);
      shell.end();
      shell = null;
      journal.crash(storesOne);
    }
  }

  /** Ends a process that has to stop, and starts another at once. */
  void restart() {
    crash(false);
    start();
  }

  /** Loses all stored data and starts a new incarnation. */
  void loseDisk() {
    crash(false);
    world.trace().add(world.now(), "loses its disk", index);
    world.books().diskLost(disk);
    if (world.mutation() == Mutation.DOT_REUSED) {
      Disk empty = new Disk(disk.id, first, true);
      empty.membership = disk.membership;
      setDisk(empty);
    } else {
      setDisk(new Disk(nextIncarnation(), first, false));
    }
  }

  /** Destroys the machine for good. */
  void destroy() {
    crash(false);
    world.trace().add(world.now(), "is gone", index);
    world.books().diskLost(disk);
    gone = true;
  }

  /**
   * Ends this incarnation and starts another, with the rows of its log that no other replica has.
   *
   * @param after the cut-off
   */
  void comeBack(long after) {
    List<Row> attic = new ArrayList<>(disk.attic);
    List<Row> former = new ArrayList<>(disk.former);
    former.addAll(disk.base());
    List<EpochChange> changes =
        disk.isMember ? disk.membership.history().changes() : List.copyOf(disk.formerChanges);
    List<Row> log = disk.log(disk.id);
    for (Row row : log.subList((int) Math.min(after, log.size()), log.size())) {
      if (row.event() != null) {
        attic.add(row);
      }
    }
    crash(false);
    ReplicaId old = disk.id;
    setDisk(new Disk(nextIncarnation(), first, false));
    disk.former.addAll(former);
    disk.formerChanges.addAll(changes);
    if (world.mutation() != Mutation.NO_CARRY_OVER) {
      disk.attic.addAll(attic);
    }
    world.books().cameBack(old, disk.id);
    world.trace().add(world.now(), "comes back", index, after, attic.size());
    start();
  }

  /** Continues a suspended member as its next incarnation, with the rows of {@code source}. */
  void resume(Disk source) {
    crash(false);
    Membership membership = Membership.of(disk.membership);
    Disk next = new Disk(nextIncarnation(), first, true);
    source.arrivals().forEach(next::store);
    next.isResuming = true;
    next.membership = membership.resumingAs(next.id, next.held()).durable();
    if (world.mutation() != Mutation.NO_CARRY_OVER) {
      next.attic.addAll(disk.attic);
      disk.log(disk.id).stream()
          .filter(row -> row.event() != null && !membership.mayStore(row.origin(), row.lsn()))
          .forEach(next.attic::add);
    }
    world.books().cameBack(disk.id, next.id);
    world.trace().add(world.now(), "resumes", index, next.attic.size());
    setDisk(next);
    start();
  }

  private ReplicaId nextIncarnation() {
    return new ReplicaId(name(), disk.id.incarnation() + 1);
  }

  private void setDisk(Disk next) {
    disk = next;
    journal = new Journal(world, next);
  }

  boolean isGone() {
    return gone;
  }

  /** Returns the process; null while none runs. */
  @Nullable Shell shell() {
    return shell;
  }

  Disk disk() {
    return disk;
  }

  Journal journal() {
    return journal;
  }

  @Override
  public String toString() {
    return disk.id.toString();
  }
}
