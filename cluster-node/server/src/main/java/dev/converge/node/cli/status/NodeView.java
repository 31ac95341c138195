package dev.converge.node.cli.status;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The status of one node, as seen from outside. */
sealed interface NodeView {
  /** Returns the URL that was queried. */
  URI url();

  /** Returns whether the node responds and is ready. */
  default boolean isHealthy() {
    return this instanceof Responding a && a.ready();
  }

  /**
   * A node that responds.
   *
   * @param cause why it is not ready; empty if it is, or if its version does not say
   */
  record Responding(
      URI url,
      String self,
      boolean ready,
      String cause,
      String leader,
      List<Member> members,
      Optional<Replicas> replicas)
      implements NodeView {}

  /** A node that does not respond, with the reason. */
  record Unreachable(URI url, String reason) implements NodeView {}

  /** A node's report on a member of its cluster. */
  record Member(String replica, String status, boolean reachable) {}

  /**
   * A node's report on the set of replicas.
   *
   * @param refusesWrites why it rejects commands, if it does
   * @param heldBackBy the replicas that finality waits for
   * @param proposals changes that are being decided
   * @param notes what an operator should know
   * @param formatVersion the cluster format version that the node writes
   */
  record Replicas(
      long epoch,
      String phase,
      Optional<String> refusesWrites,
      List<Replica> members,
      long finalityLagMillis,
      List<String> heldBackBy,
      List<String> proposals,
      List<String> notes,
      int formatVersion) {}

  /**
   * A node's report on a replica.
   *
   * @param lag how many rows of all logs it has not confirmed
   */
  record Replica(String name, boolean reachable, long lag, boolean suspended) {}
}
