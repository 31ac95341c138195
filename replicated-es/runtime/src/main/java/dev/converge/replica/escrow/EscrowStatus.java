package dev.converge.replica.escrow;

import java.util.Map;
import java.util.TreeMap;

/**
 * What a node knows of its escrows. The counts are those of commands and batches that needed units.
 *
 * @param oversold the oversold units, by key
 * @param local those that the node's own share covered
 * @param waited those that succeeded after a wait for other nodes
 * @param refused those for which there were no units
 */
public record EscrowStatus(Map<String, Long> oversold, long local, long waited, long refused) {
  public static final EscrowStatus NONE = new EscrowStatus(Map.of(), 0, 0, 0);

  /** Adds the status of another partition. */
  public EscrowStatus plus(EscrowStatus other) {
    Map<String, Long> all = new TreeMap<>(oversold);
    all.putAll(other.oversold);
    return new EscrowStatus(
        all, local + other.local, waited + other.waited, refused + other.refused);
  }
}
