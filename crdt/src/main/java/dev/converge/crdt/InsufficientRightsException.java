package dev.converge.crdt;

import dev.converge.crdt.clock.ReplicaId;
import java.math.BigInteger;

/**
 * Thrown when a replica tries to decrement or transfer more of a {@link BoundedCounter} than its
 * rights allow. The counter is unchanged. The caller can use a smaller amount, or retry after
 * another replica has transferred rights.
 */
public final class InsufficientRightsException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private final transient ReplicaId replica;
  private final BigInteger wanted;
  private final BigInteger rights;

  InsufficientRightsException(ReplicaId replica, BigInteger wanted, BigInteger rights) {
    super(
        "replica "
            + replica
            + " has insufficient rights: "
            + rights
            + " available, "
            + wanted
            + " requested; use a smaller amount or transfer rights to it");
    this.replica = replica;
    this.wanted = wanted;
    this.rights = rights;
  }

  /** Returns the replica that exceeded its rights. */
  public ReplicaId replica() {
    return replica;
  }

  /** Returns the amount requested. */
  public BigInteger wanted() {
    return wanted;
  }

  /** Returns the rights that the replica holds. */
  public BigInteger rights() {
    return rights;
  }
}
