package dev.converge.node.store;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import java.math.BigInteger;

/**
 * A node tried to decrement or transfer more of a bounded counter than it has rights to, or to
 * transfer rights to a node that is not a member. Nothing was changed. Use a smaller amount, or
 * request a transfer from a node that has rights.
 */
public final class NoRightsException extends StoreException {
  private static final long serialVersionUID = 1L;

  private final BigInteger wanted;
  private final BigInteger rights;

  NoRightsException(
      ReplicaId replica, BigInteger wanted, BigInteger rights, BigInteger value, boolean isAll) {
    super(
        "node "
            + replica
            + " has rights to "
            + rights
            + ", but needs "
            + wanted
            + " (the counter's value is "
            + value
            + "); use a smaller amount, transfer rights from a node that has them, or take over"
            + " the rights of a retired node"
            + (isAll
                ? ""
                : "; rights from before its last start, and rights transferred to it,"
                    + " become usable once it has synchronized with all other nodes"));
    this.wanted = wanted;
    this.rights = rights;
  }

  /** Creates the refusal of a takeover or a receiver, for which both amounts are 0. */
  @InternalApi
  public NoRightsException(String message) {
    this(message, BigInteger.ZERO, BigInteger.ZERO);
  }

  @InternalApi
  public NoRightsException(String message, BigInteger wanted, BigInteger rights) {
    super(message);
    this.wanted = wanted;
    this.rights = rights;
  }

  /** Returns the amount requested. */
  public BigInteger wanted() {
    return wanted;
  }

  /** Returns the amount that the replica has rights to. */
  public BigInteger rights() {
    return rights;
  }
}
