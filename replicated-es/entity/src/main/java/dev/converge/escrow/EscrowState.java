package dev.converge.escrow;

import dev.converge.crdt.internal.InternalApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of an {@link Escrow}. Its shares add up to {@link #available}. Immutable.
 *
 * @param added all units that were ever added
 * @param sold the units that were taken and not returned
 * @param shares the units of each holder that has any, as {@code node:NAME} or {@code device:NAME};
 *     negative for a holder that has sold more than its share
 * @param demand a moving sum of the units that each node has spent lately; not part of the API
 * @param lots the parts of the nodes' shares that may still be provisional; not part of the API
 * @param counted the number of each replica's events that were applied or are known duplicates; not
 *     part of the API
 * @param largest the most units that a node has spent with one command; not part of the API
 */
public record EscrowState(
    long added,
    long sold,
    Map<String, Long> shares,
    Map<String, Long> demand,
    List<Lot> lots,
    Map<String, Long> counted,
    long largest) {
  static final EscrowState EMPTY =
      new EscrowState(
          0, 0, new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), new TreeMap<>(), 0);

  /**
   * Units that a node must not spend before a packed time is final.
   *
   * <p>Until then, an earlier event may still arrive that gives the same units to another node,
   * such as a second execution of the same request.
   */
  @InternalApi
  public record Lot(String node, long units, long time) {}

  /** Copies the collections. */
  public EscrowState {
    shares = Collections.unmodifiableMap(new TreeMap<>(shares));
    demand = Collections.unmodifiableMap(new TreeMap<>(demand));
    lots = Collections.unmodifiableList(new ArrayList<>(lots));
    counted = Collections.unmodifiableMap(new TreeMap<>(counted));
  }

  /** Returns the units that are not sold, whoever holds them; negative after an oversale. */
  public long available() {
    return added - sold;
  }

  /** Returns the units of a holder. */
  public long share(String holder) {
    return shares.getOrDefault(holder, 0L);
  }

  /** Returns by how many units the sales and the devices' shares exceed what was added. */
  public long oversold() {
    return Math.max(0, -free());
  }

  /** Returns the units that the nodes can sell together, after they have covered all debts. */
  @InternalApi
  public long free() {
    long free = 0;
    for (Map.Entry<String, Long> share : shares.entrySet()) {
      free += Escrow.isNode(share.getKey()) ? share.getValue() : Math.min(0, share.getValue());
    }
    return free;
  }

  /** Returns the part of a share that is certain when a packed time is final. */
  @InternalApi
  public long spendable(String holder, long finalTime) {
    long units = share(holder);
    for (Lot lot : lots) {
      units -= lot.node().equals(holder) && lot.time() > finalTime ? lot.units() : 0;
    }
    return Math.max(0, units);
  }
}
