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
