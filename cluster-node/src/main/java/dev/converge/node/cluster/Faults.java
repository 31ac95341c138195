package dev.converge.node.cluster;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.Address;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Simulates network partitions between this node and its peers, for tests and demonstrations. A
 * partition drops all remoting traffic to and from the peer, on the control, ordinary and large
 * streams, and rejects the peer's probes. It survives a cluster merge and ends when the process
 * exits. Creating it on one side is enough to block both directions. Thread-safe.
 */
public final class Faults {
  private final boolean enabled;
  private final String self;
  private final Map<String, Address> peers = new HashMap<>();
  private final Set<String> cut = new TreeSet<>();
  private volatile Set<String> published = Set.of();
  private @Nullable ClusterSystem system;

  Faults(NodeConfig config) {
    enabled = config.faultsEnabled();
    self = config.name();
    for (Peer peer : config.peers()) {
      peers.put(peer.name(), ClusterSystem.address(peer.remote()));
    }
  }

  /**
   * Immediately partitions this node from the given peers, in both directions. Existing partitions
   * remain.
   *
   * @param names configured names of peers
   * @throws IllegalStateException if fault injection is disabled in the configuration
   * @throws IllegalArgumentException if a name is not a peer's; nothing is changed in that case
   */
  public synchronized void cut(Set<String> names) {
    requireEnabled();
    for (String name : names) {
      if (!peers.containsKey(name)) {
        throw new IllegalArgumentException(
            "Cannot partition "
                + self
                + " from "
                + name
                + ", which is not a peer; its peers are "
                + String.join(", ", new TreeSet<>(peers.keySet())));
      }
    }
    cut.addAll(names);
    published = Set.copyOf(cut);
    names.forEach(name -> throttle(name, true));
  }

  /**
   * Heals this node's partition from a peer, if there is one. A partition that the peer created
   * remains.
   *
   * @throws IllegalStateException if fault injection is disabled in the configuration
   */
  public synchronized void heal(String name) {
    requireEnabled();
    if (cut.remove(name)) {
      published = Set.copyOf(cut);
      throttle(name, false);
    }
  }

  /**
   * Heals all partitions that this node created. Partitions that peers created remain.
   *
   * @throws IllegalStateException if fault injection is disabled in the configuration
   */
  public synchronized void heal() {
    requireEnabled();
    cut.forEach(name -> throttle(name, false));
    cut.clear();
    published = Set.of();
  }

  /**
   * Returns whether this node has partitioned itself from a peer.
   *
   * @param name the peer's name
   * @return whether this node blocks traffic to and from the peer
   */
  public boolean isCut(String name) {
    return published.contains(name);
  }

  /**
   * Returns the peers from which this node has partitioned itself.
   *
   * @return their names
   */
  public Set<String> cutOff() {
    return published;
  }

  /** Puts the cuts on a new system, before it joins anybody. */
  synchronized void apply(ClusterSystem fresh) {
    system = fresh;
    cut.forEach(name -> throttle(name, true));
  }

  @SuppressWarnings(
      "deprecation") // Artery takes the commands of the old transport, and has no others.
  private void throttle(String name, boolean closed) {
    Address address = peers.get(name);
    if (system != null && address != null) {
      system
          .transport()
          .managementCommand(
              new ThrottlerTransportAdapter.SetThrottle(
                  address,
                  ThrottlerTransportAdapter.bothDirection(),
                  closed
                      ? ThrottlerTransportAdapter.blackholeThrottleMode()
                      : ThrottlerTransportAdapter.unthrottledThrottleMode()));
    }
  }

  private void requireEnabled() {
    if (!enabled) {
      throw new IllegalStateException(
          "Fault injection is disabled. Set converge.faults.enabled = on, in tests and"
              + " local clusters only.");
    }
  }
}
