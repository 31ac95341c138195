package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;

/**
 * The admission of a new replica by a sponsor. The new replica may write once the sponsor's log
 * contains a {@link JoinRecord} for it. Exactly one replica may write that record, so the
 * membership decision names the sponsor.
 *
 * @param joiner an incarnation that has never been a member
 * @param sponsor a current member
 */
public record Admission(ReplicaId joiner, ReplicaId sponsor) {
  /**
   * Checks that the joiner is not its own sponsor.
   *
   * @throws IllegalArgumentException if they are the same replica
   */
  public Admission {
    if (joiner.equals(sponsor)) {
      throw new IllegalArgumentException(joiner + " cannot sponsor itself");
    }
  }
}
