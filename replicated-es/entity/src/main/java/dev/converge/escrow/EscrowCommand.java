package dev.converge.escrow;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A command of an {@link Escrow}. Each amount must be from 1 to {@link Escrow#MAX_AMOUNT}. The node
 * that runs a command determines whose share it concerns.
 */
public sealed interface EscrowCommand {
  /** Adds stock. With an idempotency key, it can be sold once its event is final. */
  record Add(long amount) implements EscrowCommand {}

  /**
   * Sells the whole amount, or nothing. If too little is available, the reason of the refusal has
   * the code {@link Escrow#SOLD_OUT} or {@link Escrow#HELD_ELSEWHERE}.
   */
  record Take(long amount) implements EscrowCommand {}

  /** Undoes a sale, so that its units can be sold again. */
  record Return(long amount) implements EscrowCommand {}

  /** Moves units from the nodes to the device that sends it. It is refused like a {@link Take}. */
  record Acquire(long amount) implements EscrowCommand {}

  /** Moves units from the device that sends it back to the nodes. */
  record Release(long amount) implements EscrowCommand {}

  /**
   * Takes the share of a lost device or a retired node. <strong>Its sales that no node has received
   * can then be sold again.</strong>
   *
   * @param holder {@code device:NAME} or {@code node:NAME}
   */
  record Reclaim(String holder) implements EscrowCommand {}

  /**
   * Gives away what a node can spare.
   *
   * @param peers the nodes that it reaches, as holders
   * @param waiting the amounts of the node's own waiting commands that go first
   * @param asker the peer that lacks {@code missing} units for its waiting commands, if one asks
   */
  record Distribute(Set<String> peers, List<Long> waiting, @Nullable String asker, long missing)
      implements EscrowCommand {}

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
      implements EscrowCommand {}

  /**
   * A command as a device previews it.
   *
   * @param device that device, as a holder
   * @param isNew false for a queued command, which counts whatever the share has become since
   */
  record OnDevice(String device, boolean isNew, EscrowCommand command) implements EscrowCommand {}
}
