package dev.converge.escrow;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.escrow.HolderCommand;
import org.jspecify.annotations.Nullable;

/**
 * A command of an {@link Escrow}. Each amount must be from 1 to {@link Escrow#MAX_AMOUNT}. The node
 * that runs a command determines whose share it concerns.
 */
public sealed interface EscrowCommand {
  /**
   * Adds stock. With an idempotency key, it can be sold at once at the escrow's {@linkplain SetHome
   * home}, and otherwise once its event is final.
   */
  record Add(long amount) implements EscrowCommand {}

  /**
   * Makes a node the escrow's {@linkplain SetHome home}, and adds stock there. That node can sell
   * it at once, even if the escrow is new and the node is isolated.
   *
   * @param home a member of the cluster, as {@link Escrow#node} names it
   */
  record Deliver(long amount, String home) implements EscrowCommand {}

  /**
   * Sets the node or region that keeps the units until another holder asks for them.
   *
   * @param home a member of the cluster, as {@link Escrow#node} names it; null to divide the units
   *     among all nodes
   */
  record SetHome(@Nullable String home) implements EscrowCommand {}

  /**
   * Sells the whole amount, or nothing. If too little is available, the reason of the refusal has
   * the code {@link Escrow#SOLD_OUT} or {@link Escrow#HELD_ELSEWHERE}. A closed escrow refuses it
   * with {@link Escrow#CLOSED}.
   */
  record Take(long amount) implements EscrowCommand {}

  /**
   * Undoes a sale, so that its units can be sold again once its event is final. Prefer {@link
   * ReturnSale}, because two of these both count as long as that many units are sold.
   */
  record Return(long amount) implements EscrowCommand {}

  /**
   * Works like {@link Return}, but counts once for each name, even if several nodes accept it. An
   * escrow remembers its last {@value Escrow#REMEMBERED_RETURNS} names.
   *
   * @param sale the application's name of the sale, such as the id of its order
   */
  record ReturnSale(long amount, String sale) implements EscrowCommand {}

  /** Removes units without a sale. It is refused like a {@link Take}, except for a closure. */
  record WriteOff(long amount) implements EscrowCommand {}

  /**
   * Removes units that go to another escrow. It is refused like a {@link Take}. Add them to that
   * escrow in the same batch, or when they arrive.
   *
   * @param to the id of that escrow, which is only recorded
   */
  record Transfer(long amount, String to) implements EscrowCommand {}

  /**
   * Counts sold units as written off instead, such as a lent tool that is lost. It is refused, and
   * counts once, like a {@link ReturnSale}, with which it shares its names.
   */
  record WriteOffSale(long amount, String sale) implements EscrowCommand {}

  /**
   * Counts sold units as transferred instead, because they were returned at another site. Add them
   * to its escrow in the same batch. Otherwise it works like {@link WriteOffSale}.
   */
  record TransferSale(long amount, String sale, String to) implements EscrowCommand {}

  /** Stops the sales of each holder as soon as it has received the event. */
  record Close() implements EscrowCommand {}

  /** Undoes the closures that the node has received. A concurrent closure wins. */
  record Reopen() implements EscrowCommand {}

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
