package dev.converge.entity.internal.escrow;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of an escrow's state from which nodes decide what they may spend and give. Immutable.
 *
 * @param demand a moving sum of the units that each node has spent lately
 * @param lots the parts of the nodes' shares that may still be provisional
 * @param counted the number of each replica's events that were applied or are known duplicates
 * @param largest the most units that a node has spent with one command
 */
public record Bookkeeping(
    Map<String, Long> demand, List<Lot> lots, Map<String, Long> counted, long largest) {
  public static final Bookkeeping EMPTY =
      new Bookkeeping(new TreeMap<>(), new ArrayList<>(), new TreeMap<>(), 0);

  /**
   * Units that a node must not spend before a packed time is final.
   *
   * <p>Until then, an earlier event may still arrive that gives the same units to another node,
   * such as a second execution of the same request.
   */
  public record Lot(String node, long units, long time) {}

  public Bookkeeping {
    demand = Collections.unmodifiableMap(new TreeMap<>(demand));
    lots = Collections.unmodifiableList(new ArrayList<>(lots));
    counted = Collections.unmodifiableMap(new TreeMap<>(counted));
  }
}
