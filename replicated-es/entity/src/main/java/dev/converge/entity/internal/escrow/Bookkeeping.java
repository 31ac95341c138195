package dev.converge.entity.internal.escrow;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of an escrow's state from which nodes decide what they may spend and give. Immutable.
 *
 * @param demand a moving sum of the units that each node has spent lately
 * @param lots the parts of the nodes' shares that may still be provisional
 * @param counted the number of each replica's events that were applied or are known duplicates
 * @param largest the most units that a node has spent with one command
 * @param holds the open holds, by name
 * @param returns the hashes of the names of the sales that were returned last, oldest first
 * @param closures how often the escrow was closed
 */
public record Bookkeeping(
    Map<String, Long> demand,
    List<Lot> lots,
    Map<String, Long> counted,
    long largest,
    Map<String, Hold> holds,
    List<Long> returns,
    long closures,
    @Nullable Receiver receiver) {
  public static final Bookkeeping EMPTY =
      new Bookkeeping(Map.of(), List.of(), Map.of(), 0, Map.of(), List.of(), 0, null);

  /**
   * Units that a node must not spend before a packed time is final.
   *
   * <p>Until then, an earlier event may still arrive that gives the same units to another node,
   * such as a second execution of the same request.
   *
   * @param device the device that has returned the units, and then gets them
   */
  public record Lot(String node, long units, long time, @Nullable String device) {}

  /** Units that a node has set aside at a packed time, and can neither sell nor give away. */
  public record Hold(String node, long units, long time) {}

  /**
   * The node that gets the additions with a request id, whichever node executes them. That is the
   * home, or a former home until it hands over.
   *
   * @param since the packed time at which it became the receiver; 0 once it has seen that final
   */
  public record Receiver(String node, long since) {}

  public Bookkeeping {
    demand = Collections.unmodifiableMap(new TreeMap<>(demand));
    lots = List.copyOf(lots);
    counted = Collections.unmodifiableMap(new TreeMap<>(counted));
    holds = Collections.unmodifiableMap(new TreeMap<>(holds));
    returns = List.copyOf(returns);
  }

  /** Returns the units of a node's open holds. */
  public long held(String node) {
    long units = 0;
    for (Hold hold : holds.values()) {
      units += hold.node().equals(node) ? hold.units() : 0;
    }
    return units;
  }
}
