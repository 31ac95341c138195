package dev.converge.entity.internal.escrow;

import dev.converge.escrow.EscrowCommand;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A command that a holder makes for its own copy of an escrow. It is never stored or sent. */
public sealed interface HolderCommand extends EscrowCommand.Internal {
  /**
   * Gives away what a node can spare.
   *
   * @param peers the nodes that it reaches, as holders
   * @param waiting the amounts of the node's own waiting commands that go first
   * @param asker the peer that lacks {@code missing} units for its waiting commands, if one asks
   */
  record Distribute(Set<String> peers, List<Long> waiting, @Nullable String asker, long missing)
      implements HolderCommand {}

  /**
   * Sets the units of a take aside until a {@link Settle}. It is decided like that take, and must
   * have no request id.
   *
   * @param hold a name that no other attempt has
   */
  record Hold(String hold, EscrowCommand.Take take) implements HolderCommand {}

  /**
   * Sells or frees the units of a hold, at any node that has its event. It does nothing if the hold
   * is not open.
   *
   * @param isSold the same in all settlements of one hold
   */
  record Settle(String hold, boolean isSold) implements HolderCommand {}

  /**
   * What a node knows of the replica set.
   *
   * @param holders the members, as holders
   * @param outdated a member that is not known to read events of version 2, if there is one
   */
  record Members(Set<String> holders, @Nullable String outdated) {}

  /** Returns the units that a command needs from a share; 0 if none. */
  static long unitsOf(Object command) {
    if (command instanceof EscrowCommand.Take it) {
      return it.amount();
    } else if (command instanceof Hold it) {
      return it.take().amount();
    } else if (command instanceof EscrowCommand.Acquire it) {
      return it.amount();
    } else if (command instanceof EscrowCommand.WriteOff it) {
      return it.amount();
    }
    return command instanceof EscrowCommand.Transfer it ? it.amount() : 0;
  }

  /**
   * A command as a node runs it.
   *
   * @param node that node, as a holder
   * @param replica the name of the node's replica
   * @param device the device that has sent the command, as a holder
   * @param isKeyed whether the command has a request id, so that another node may run it too
   * @param finalTime the node's final time, packed
   */
  record AtNode(
      String node,
      String replica,
      @Nullable String device,
      boolean isKeyed,
      long finalTime,
      Members members,
      EscrowCommand command)
      implements HolderCommand {}

  /**
   * A command as a device previews it.
   *
   * @param device that device, as a holder
   * @param isNew false for a queued command, which counts whatever the share has become since
   */
  record OnDevice(String device, boolean isNew, EscrowCommand command) implements HolderCommand {}
}
