package dev.converge.escrow;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.escrow.Bookkeeping;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of an {@link Escrow}. Its shares add up to {@link #available}. Immutable.
 *
 * @param added all units that were ever added
 * @param sold the units that were taken and not returned
 * @param shares the units of each holder that has any, as {@code node:NAME} or {@code device:NAME};
 *     negative for a holder that has sold more than its share
 * @param bookkeeping not part of the API
 */
public record EscrowState(
    long added, long sold, Map<String, Long> shares, @InternalApi Bookkeeping bookkeeping) {
  static final EscrowState EMPTY = new EscrowState(0, 0, new TreeMap<>(), Bookkeeping.EMPTY);

  /** Copies the shares. */
  @InternalApi
  public EscrowState {
    shares = Collections.unmodifiableMap(new TreeMap<>(shares));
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
}
