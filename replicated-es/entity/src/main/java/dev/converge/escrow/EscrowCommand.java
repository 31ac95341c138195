package dev.converge.escrow;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.escrow.HolderCommand;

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
   * The commands that nodes and devices send themselves; not part of the API. The list of subtypes
   * lets workers derive their codec.
   */
  @InternalApi
  @JsonSubTypes(@JsonSubTypes.Type(HolderCommand.class))
  non-sealed interface Internal extends EscrowCommand {}
}
