package dev.converge.node.store.bucket;

import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A tracker of whether this node is up to date with all peers. That holds for a bucket if each peer
 * has been heard continuously since the two copies were last equal. Thread-safe.
 */
public final class Contact {
  /** Nodes compare twice a second; who is silent for longer than this is away. */
  public static final long SILENCE_MILLIS = 5_000;

  private static final class Peer {
    long heardAt;
    boolean isHere;

    /** Buckets that were the same since it is here. */
    final BitSet same = new BitSet();
  }

  private final Map<String, Peer> peers = new TreeMap<>();

  /** Tracks these peers, all initially absent. */
  Contact(Set<String> names) {
    names.forEach(name -> peers.put(name, new Peer()));
  }

  /** Records a message from a peer. */
  public synchronized void heard(String name, long now) {
    Peer peer = peers.get(name);
    if (peer != null) {
      look(peer, now);
      peer.isHere = true;
      peer.heardAt = now;
    }
  }

  /** Records that a peer's copy of a bucket equals the local one, with nothing withheld. */
  public synchronized void same(String name, int bucket) {
    Peer peer = peers.get(name);
    if (peer != null && peer.isHere) {
      peer.same.set(bucket);
    }
  }

  /** Records that all of a peer's buckets equal the local ones. */
  public synchronized void same(String name) {
    Peer peer = peers.get(name);
    if (peer != null && peer.isHere) {
      peer.same.set(0, Buckets.COUNT);
    }
  }

  private static void look(Peer peer, long now) {
    if (peer.isHere && now - peer.heardAt > SILENCE_MILLIS) {
      peer.isHere = false;
      peer.same.clear();
    }
  }

  /** Returns whether all peers are in contact. */
  public synchronized boolean isWhole(long now) {
    peers.values().forEach(peer -> look(peer, now));
    return peers.values().stream().allMatch(peer -> peer.isHere);
  }

  /** Returns whether the bucket lacks nothing but writes currently in transit. */
  public synchronized boolean isSure(int bucket) {
    return peers.values().stream().allMatch(peer -> peer.isHere && peer.same.get(bucket));
  }
}
