package dev.converge.node.store.internal.bucket;

import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks whether this node is up to date with all peers. It is up to date in a bucket if it has
 * been in continuous contact with each peer since their two copies were last equal. The peers are
 * the other members of the replica set, and the configured nodes that are not retired. What a
 * suspended one writes is concurrent with everything else, so it need not be in contact.
 * Thread-safe.
 */
public final class PeerTracker {
  /** Nodes compare twice a second, so a peer that is silent for longer is unreachable. */
  public static final long SILENCE_MILLIS = 5_000;

  /** After a longer silence, pushed writes may be missing until the copies are equal again. */
  private static final long GAP_MILLIS = 1_000;

  private static final class Peer {
    long heardAt;
    boolean isReachable;

    /** Whether only an earlier process run has sent messages for a while. */
    boolean isIgnored;

    /** The buckets that were found equal since the last gap in contact. */
    final BitSet same = new BitSet();
  }

  private final Set<String> configured;
  private final Map<String, Peer> peers = new TreeMap<>();

  private volatile Predicate<String> isRetired = _ -> false;
  private volatile Supplier<Optional<Set<String>>> otherMembers = Optional::empty;
  private volatile Predicate<String> isSuspended = _ -> false;

  /** Creates a tracker for which all peers are absent. */
  public PeerTracker(Set<String> configured) {
    this.configured = Set.copyOf(configured);
  }

  /**
   * Sets the source of the membership.
   *
   * @param otherMembers the other members of the replica set; empty while there is no set
   */
  public void membership(
      Predicate<String> isRetired, Supplier<Optional<Set<String>>> otherMembers) {
    this.isRetired = isRetired;
    this.otherMembers = otherMembers;
  }

  /** Sets the peers with which this node need not be in contact to be up to date. */
  public void suspended(Predicate<String> isSuspended) {
    this.isSuspended = isSuspended;
  }

  /** Returns the other members of the replica set; empty while there is no set. */
  public Optional<Set<String>> members() {
    return otherMembers.get();
  }

  /** Returns the configured peers that are retired. */
  public Set<String> retired() {
    return configured.stream().filter(isRetired).collect(Collectors.toSet());
  }

  /**
   * Returns the names of the peers that count. A configured node counts before it has joined,
   * because it already writes to the store and holds copies.
   */
  public Set<String> awaited() {
    Set<String> names = new HashSet<>(members().orElse(Set.of()));
    configured.stream().filter(isRetired.negate()).forEach(names::add);
    return names;
  }

  private Stream<Peer> active() {
    return awaited().stream().filter(isSuspended.negate()).map(this::peer);
  }

  private Peer peer(String name) {
    return peers.computeIfAbsent(name, _ -> new Peer());
  }

  /**
   * Returns the longest time for which a peer has been silent; valid if {@link
   * #isInContactWithAll}.
   */
  public synchronized long silence(long now) {
    return Math.max(0, active().mapToLong(peer -> now - peer.heardAt).max().orElse(0));
  }

  /** Records a message from a peer. */
  public synchronized void heard(String name, long now) {
    Peer peer = peer(name);
    look(peer, now);
    peer.isReachable = true;
    peer.isIgnored = false;
    peer.heardAt = now;
  }

  /** Records a message from a process run that precedes one of which this node has heard. */
  public synchronized void ignored(String name, long now) {
    Peer peer = peer(name);
    peer.isIgnored = now - peer.heardAt > SILENCE_MILLIS;
  }

  /** Returns the peers that are running, but whose messages are ignored. */
  public synchronized List<String> ignored() {
    return awaited().stream().filter(name -> peer(name).isIgnored).sorted().toList();
  }

  /** Records that a peer's copy of a bucket equals the local one, with nothing withheld. */
  public synchronized void same(String name, int bucket) {
    Peer peer = peers.get(name);
    if (peer != null && peer.isReachable) {
      peer.same.set(bucket);
    }
  }

  /** Records that all of a peer's buckets equal the local ones. */
  public synchronized void same(String name) {
    Peer peer = peers.get(name);
    if (peer != null && peer.isReachable) {
      peer.same.set(0, Buckets.COUNT);
    }
  }

  private static void look(Peer peer, long now) {
    if (peer.isReachable && now - peer.heardAt > GAP_MILLIS) {
      peer.isReachable = now - peer.heardAt <= SILENCE_MILLIS;
      peer.same.clear();
    }
  }

  /** Returns whether all peers are in contact. */
  public synchronized boolean isInContactWithAll(long now) {
    peers.values().forEach(peer -> look(peer, now));
    return active().allMatch(peer -> peer.isReachable);
  }

  /** Returns whether the bucket lacks nothing but writes currently in transit. */
  public synchronized boolean isUpToDate(int bucket) {
    return active().allMatch(peer -> peer.isReachable && peer.same.get(bucket));
  }
}
