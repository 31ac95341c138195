package dev.converge.node.cluster.topology;

import java.util.List;

/**
 * An action that the state machine requests. The caller executes actions in order and reports back
 * through inputs.
 */
public sealed interface TopologyEffect {
  /**
   * Ask these peers to let the cluster system in. May be asked again while an earlier attempt runs;
   * does nothing once the system is a member.
   *
   * @param names peers of one cluster, the best placed first; never empty
   */
  record JoinPeers(List<String> names) implements TopologyEffect {
    public JoinPeers {
      names = List.copyOf(names);
    }
  }

  /** Found a cluster: let the cluster system join itself. */
  record JoinSelf() implements TopologyEffect {}

  /**
   * Hand over, end the cluster system, start a new one at the same address, then send {@link
   * TopologyInput.SystemStarted}. The caller must come to that end, whatever it takes.
   *
   * @param reason why, for people
   */
  record Replace(String reason) implements TopologyEffect {}
}
