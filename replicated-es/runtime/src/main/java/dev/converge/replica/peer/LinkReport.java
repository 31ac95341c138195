package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;

/**
 * A fault between two nodes that will not resolve itself.
 *
 * @param kind the kind of fault
 * @param peer the peer's configured name
 * @param origin the replica whose log is affected
 * @param lsn the affected row; 0 if none in particular
 * @param detail the evidence and the remedy
 */
public record LinkReport(Kind kind, String peer, ReplicaId origin, long lsn, String detail) {
  /** The kind of fault. */
  public enum Kind {
    /** Two rows at one place of one log say different things. Neither is merged into the other. */
    CONTRADICTION,
    /** A row does not match its own hash. It is not stored, and asked of another peer. */
    DAMAGED,
    /** The peer needs rows that were compacted away here. */
    COMPACTED,
    /** The peer speaks no version of the protocol that this node speaks. */
    INCOMPATIBLE
  }
}
