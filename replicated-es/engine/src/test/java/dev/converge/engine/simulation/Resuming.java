package dev.converge.engine.simulation;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Roster;

/**
 * The return of a suspended member: it drops its tail, changes its incarnation, and asks to be
 * admitted.
 */
final class Resuming {
  private final Shell shell;
  private final World world;
  private final Disk disk;
  private final Epochs epochs;

  Resuming(Shell shell, World world) {
    this.shell = shell;
    this.world = world;
    this.disk = shell.disk();
    this.epochs = shell.epochs();
  }

  void start() {
    if (world.settings().suspends()) {
      shell.later(5 + world.random().nextInt(40), this::step);
    }
  }

  private void step() {
    start();
    Roster roster = epochs.membership().roster();
    Node peer = world.nodes().get(world.random().nextInt(world.nodes().size()));
    if (peer == shell.node()
        || !shell.journal().isIdle()
        || world.network().isCut(shell.node().index(), peer.index())) {
      return;
    }
    if (!roster.isActive(disk.id)
        && roster.hasTail(disk.held())
        && world.mutation() != Mutation.RETURN_WITH_TAIL) {
      copy(peer);
    } else if (roster.suspended().contains(disk.id)) {
      world.count(Coverage.RETURNS_IN_PLACE);
      shell.node().resume(disk);
    } else if (epochs.isJoining()) {
      JoinRecord record = disk.joinOf(disk.id);
      if (roster.isActive(disk.id) && record != null && disk.held().covers(record.holds())) {
        epochs.joined(record);
      } else if (roster.isActive(disk.id) && world.mutation() == Mutation.RETURN_BEFORE_RECORD) {
        disk.isResuming = false;
        shell.restart("admitted");
      } else {
        world.send(shell.node(), peer, null, new Message.ResumeAsk(roster.set().epoch()));
      }
      if (!epochs.isJoining()) {
        shell.restart("resumed");
      }
    }
  }

  private void copy(Node peer) {
    Shell source = peer.shell();
    if (source != null
        && source.epochs().membership().isActive()
        && source.epochs().set().epoch() >= epochs.set().epoch()
        && peer.disk().held().covers(epochs.membership().reachable(disk.held()))) {
      world.count(Coverage.RETURNS_BY_COPY);
      shell.node().resume(peer.disk());
    }
  }

  /** Handles a successor's request at a member. */
  void asked(ReplicaId successor, long epoch) {
    ReplicaId seat = epochs.membership().roster().seatOf(successor);
    if (seat == null || epoch != epochs.set().epoch() || epochs.isJoining()) {
      return;
    }
    if (!seat.equals(successor)) {
      epochs.propose(Change.replace(seat, successor, disk.id));
    } else if (disk.joinOf(successor) == null
        && world.mutation() != Mutation.NO_SECOND_SPONSOR
        && epochs.membership().hasLostSponsor(successor, disk.held())
        && epochs.propose(Change.admit(successor, disk.id))) {
      world.count(Coverage.SECOND_SPONSORS);
    }
  }
}
