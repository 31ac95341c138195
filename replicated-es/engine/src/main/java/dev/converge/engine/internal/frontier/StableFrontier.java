package dev.converge.engine.internal.frontier;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the log positions that all members have reached: the pointwise minimum of one vector
 * {origin → LSN} per member. Mutable and not thread-safe. A call costs O(members · origins).
 *
 * <p>The class has two uses. Given the positions that members have stored and applied, it computes
 * what is <em>causally stable</em>, that is, present on every replica. Given the floors that
 * members have announced, it computes the events with which no future event can be concurrent; see
 * {@link Retention}. For causal stability as a minimum over observed vectors, see Baquero, Almeida
 * and Shoker, <em>Making Operation-based CRDTs Operation-based</em> (DAIS 2014).
 *
 * <table>
 *   <caption>Member state transitions</caption>
 *   <tr><th>State</th><th>Input</th><th>Result</th></tr>
 *   <tr><td>unknown</td><td>join(holds), covering the stable vector</td><td>active</td></tr>
 *   <tr><td>active</td><td>confirmed(vector)</td><td>active, with the vector merged
 *       in</td></tr>
 *   <tr><td>active</td><td>retire</td><td>retired; its vector is removed</td></tr>
 *   <tr><td>retired</td><td>confirmed, retire</td><td>retired</td></tr>
 * </table>
 *
 * <p>Invariant: {@link #vector} never decreases.
 */
public final class StableFrontier {
  private final Map<ReplicaId, VersionVector> rows = new TreeMap<>();
  private VersionVector stable = VersionVector.empty();

  /** Creates an empty frontier. */
  public StableFrontier() {}

  /**
   * Adds a member; the local replica must also be added. Known members are ignored.
   *
   * @param holds the member's initial positions: empty for initial members, otherwise those of its
   *     sponsor's snapshot
   * @throws IllegalArgumentException if {@code holds} does not cover the stable vector; other
   *     members may already have removed the missing events
   */
  public void join(ReplicaId replica, VersionVector holds) {
    if (rows.containsKey(replica)) {
      return;
    }
    if (!holds.covers(stable)) {
      throw new IllegalArgumentException(
          replica
              + " cannot join with "
              + holds
              + ", which does not cover the stable vector "
              + stable);
    }
    rows.put(replica, holds);
    advance();
  }

  /** Records that a member has all of {@code vector}. Stale confirmations change nothing. */
  public void confirmed(ReplicaId replica, VersionVector vector) {
    if (rows.computeIfPresent(replica, (r, row) -> row.merge(vector)) != null) {
      advance();
    }
  }

  /** Removes a member. */
  public void retire(ReplicaId replica) {
    if (rows.remove(replica) != null) {
      advance();
    }
  }

  private void advance() {
    VersionVector least = null;
    for (VersionVector row : rows.values()) {
      least = least == null ? row : least.meet(row);
    }
    if (least != null) {
      stable = stable.merge(least);
    }
  }

  /** Returns the positions that every member has: {origin → LSN}. */
  public VersionVector vector() {
    return stable;
  }

  /** Formats the complete state: instances with equal strings behave alike. */
  @Override
  public String toString() {
    return stable + " of " + rows;
  }
}
