package dev.converge.node.cluster;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.cluster.internal.RegionFaults;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.remote.Region;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Simulates network partitions and distance between this node and its peers, for tests and
 * demonstrations. A partition drops all replication traffic to and from the peer, and rejects the
 * peer's probes. It does not affect the Pekko cluster of application actors, and ends when the node
 * stops. Creating it on one side is enough to block both directions. On a worker, a change applies
 * to the whole region and lasts until all its workers have stopped; it blocks until the other
 * workers have applied it, for two seconds at most. Thread-safe.
 */
public final class Faults {
  /** Beyond this, the round trip exceeds the timeouts of requests between nodes. */
  private static final Duration MAX_DELAY = Duration.ofMillis(500);

  private final boolean enabled;
  private final String self;
  private final Supplier<Set<String>> peers;
  private volatile Set<String> published = Set.of();

  private volatile Predicate<String> blocked = _ -> false;
  private volatile Map<String, Duration> delays = Map.of();

  /** Makes a new set of names take effect. Guarded by this. */
  private Consumer<Set<String>> publisher = names -> published = Set.copyOf(names);

  @InternalApi
  public Faults(NodeConfig config, Supplier<Set<String>> peers) {
    this.enabled = config.faultsEnabled();
    this.self = config.name();
    this.peers = peers;
  }

  /** Shares all later changes with the other workers of a region. */
  @InternalApi
  public synchronized RegionFaults shareWith(Region region) {
    RegionFaults shared = new RegionFaults(region, names -> published = names);
    shared.start();
    publisher = shared::change;
    return shared;
  }

  /**
   * Also drops the traffic of the peers that a test harness currently blocks. {@link #heal} does
   * not affect them.
   */
  @InternalApi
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
    requirePeers(names, "partition");
    Set<String> cut = new TreeSet<>(published);
    cut.addAll(names);
    publisher.accept(cut);
  }

  /**
   * Delays the messages that arrive from the given peers, until the node stops. Call it on both
   * nodes of a link, with half of the round trip each. On a worker, it applies only to that worker.
   *
   * @param delay from zero, which removes the delay, to 500 ms
   * @throws IllegalStateException if fault injection is disabled in the configuration
   * @throws IllegalArgumentException if a name is not a peer's, or the delay is out of range
   */
  public synchronized void delay(Set<String> names, Duration delay) {
    requirePeers(names, "distance");
    if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException(
          "The delay must be from 0 to 500 ms in each direction, but was "
              + delay.toMillis()
              + " ms");
    }
    Map<String, Duration> all = new TreeMap<>(delays);
    names.forEach(name -> all.put(name, delay));
    all.values().removeIf(Duration::isZero);
    delays = Collections.unmodifiableMap(all);
  }

  /** Returns the delays of this node's peers, sorted by name. */
  public Map<String, Duration> delays() {
    return delays;
  }

  private void requirePeers(Set<String> names, String action) {
    requireEnabled();
    Set<String> known = new TreeSet<>(peers.get());
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "Cannot "
                + action
                + " "
                + self
                + " from "
                + name
                + ", which is not a peer; its peers are "
                + String.join(", ", known));
      }
    }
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
