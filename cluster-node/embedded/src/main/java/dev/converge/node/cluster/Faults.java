package dev.converge.node.cluster;

import dev.converge.node.config.NodeConfig;
import dev.converge.pekko.region.Region;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Simulates network partitions between this node and its peers, for tests and demonstrations. A
 * partition drops all replication traffic to and from the peer, and rejects the peer's probes. It
 * does not affect the Pekko cluster of application actors, and ends when the node stops. Creating
 * it on one side is enough to block both directions. On a worker, a change applies to the whole
 * region and lasts until all its workers have stopped; it blocks until the other workers have
 * applied it, for two seconds at most. Thread-safe.
 */
public final class Faults {
  private final boolean enabled;
  private final String self;
  private final Supplier<Set<String>> peers;
  private volatile Set<String> published = Set.of();

  private volatile Predicate<String> blocked = name -> false;

  /** Makes a new set of names take effect. Guarded by this. */
  private Consumer<Set<String>> publisher = names -> published = Set.copyOf(names);

  Faults(NodeConfig config, Supplier<Set<String>> peers) {
    this.enabled = config.faultsEnabled();
    this.self = config.name();
    this.peers = peers;
  }

  /** Shares all later changes with the other workers of a region. */
  synchronized RegionFaults shareWith(Region region) {
    RegionFaults shared = new RegionFaults(region, names -> published = names);
    shared.start();
    publisher = shared::change;
    return shared;
  }

  /**
   * Also drops the traffic of the peers that a test harness currently blocks. {@link #heal} does
   * not affect them.
   *
   * <p>For Converge's own modules; not part of the API.
   */
  public void follow(Predicate<String> isBlocked) {
    blocked = isBlocked;
  }

  /**
   * Immediately partitions this node from the given peers, in both directions. Existing partitions
   * remain.
   *
   * @param names names of peers, which may be configured or learned
   * @throws IllegalStateException if fault injection is disabled in the configuration
   * @throws IllegalArgumentException if a name is not a peer's; nothing is changed in that case
   */
  public synchronized void cut(Set<String> names) {
    requireEnabled();
    Set<String> known = new TreeSet<>(peers.get());
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "Cannot partition "
                + self
                + " from "
                + name
                + ", which is not a peer; its peers are "
                + String.join(", ", known));
      }
    }
    Set<String> cut = new TreeSet<>(published);
    cut.addAll(names);
    publisher.accept(cut);
  }

  /**
   * Heals this node's partition from a peer, if there is one. A partition that the peer created
   * remains.
   *
   * @throws IllegalStateException if fault injection is disabled in the configuration
   */
  public synchronized void heal(String name) {
    requireEnabled();
    Set<String> cut = new TreeSet<>(published);
    if (cut.remove(name)) {
      publisher.accept(cut);
    }
  }

  /**
   * Heals all partitions that this node created. Partitions that peers created remain.
   *
   * @throws IllegalStateException if fault injection is disabled in the configuration
   */
  public synchronized void heal() {
    requireEnabled();
    publisher.accept(Set.of());
  }

  /**
   * Returns whether this node has partitioned itself from a peer.
   *
   * @param name the peer's name
   * @return whether this node blocks traffic to and from the peer
   */
  public boolean isCut(String name) {
    return published.contains(name) || blocked.test(name);
  }

  /**
   * Returns the peers from which this node has partitioned itself.
   *
   * @return their names
   */
  public Set<String> cutOff() {
    return published;
  }

  private void requireEnabled() {
    if (!enabled) {
      throw new IllegalStateException(
          "Fault injection is disabled. Set converge.faults.enabled = on, in tests and"
              + " local clusters only.");
    }
  }
}
