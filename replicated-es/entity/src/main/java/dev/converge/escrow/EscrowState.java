package dev.converge.escrow;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.escrow.Bookkeeping;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of an {@link Escrow}. Its shares add up to {@link #available}. Immutable.
 *
 * @param added all units that were ever added
 * @param sold the units that were taken and not returned
 * @param writtenOff the units that were written off
 * @param transferred the units that went to other escrows
 * @param closed whether sales are stopped
 * @param home the node that keeps the units, as {@code node:NAME}; null if the nodes divide them
 * @param shares the units of each holder that has any, as {@code node:NAME} or {@code device:NAME};
 *     negative for a holder that has sold more than its share
 * @param bookkeeping not part of the API
 */
public record EscrowState(
    long added,
    long sold,
    long writtenOff,
    long transferred,
    boolean closed,
    @Nullable String home,
    Map<String, Long> shares,
    @InternalApi Bookkeeping bookkeeping) {
  static final EscrowState EMPTY =
      new EscrowState(0, 0, 0, 0, false, null, Map.of(), Bookkeeping.EMPTY);

  /** Copies the shares. */
  @InternalApi
  public EscrowState {
    shares = Collections.unmodifiableMap(new TreeMap<>(shares));
  }

  /** Returns the units that are left, whoever holds them; negative after an oversale. */
  public long available() {
    return added - sold - writtenOff - transferred;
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

  /** Returns whether a reclaim would take units from a holder, or end its role as the home. */
  @InternalApi
  public boolean isReclaimable(String holder) {
    Bookkeeping.Receiver receiver = bookkeeping.receiver();
    return share(holder) > bookkeeping.held(holder)
        || holder.equals(home)
        || (receiver != null && receiver.node().equals(holder));
  }

  /** Returns whether the state has anything that 0.7.0 lacks. A home implies a receiver. */
  boolean isExtended() {
    return writtenOff != 0
        || transferred != 0
        || bookkeeping.closures() != 0
        || bookkeeping.receiver() != null
        || !bookkeeping.holds().isEmpty()
        || !bookkeeping.returns().isEmpty();
  }
}
