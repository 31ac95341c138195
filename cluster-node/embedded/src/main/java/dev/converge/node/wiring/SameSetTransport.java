package dev.converge.node.wiring;

import dev.converge.replica.Partition;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.PeerTransport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The store's transport, on which a peer is up only once a partition has learned its replica set,
 * and while none finds that foreign. The store ignores the messages of peers that are not up.
 * Thread-safe.
 */
final class SameSetTransport implements PeerTransport {
  private final PeerTransport transport;
  private final BiFunction<PartitionId, String, String> replicaName;
  private final Set<String> admitted = ConcurrentHashMap.newKeySet();

  // Guarded by this.
  private final Map<PartitionId, Partition> partitions = new HashMap<>();
  private final Set<String> peers = new HashSet<>();
  private Consumer<String> listener = _ -> {};

  /** Wraps a transport; {@code replicaName} translates its names of peers for a partition. */
  SameSetTransport(PeerTransport transport, BiFunction<PartitionId, String, String> replicaName) {
    this.transport = transport;
    this.replicaName = replicaName;
  }

  /** Follows what a partition learns. That counts until the partition is opened again. */
  void follow(Partition partition) {
    synchronized (this) {
      partitions.put(partition.id(), partition);
    }
    partition.replicas().onForeignPeers(this::reviewAll);
    reviewAll();
  }

  private synchronized void reviewAll() {
    peers.stream().filter(this::review).toList().forEach(listener);
  }

  /** Returns whether the decision on a peer has changed. It stays while all partitions restart. */
  private boolean review(String peer) {
    List<Boolean> foreign =
        partitions.values().stream()
            .map(it -> it.replicas().isForeign(replicaName.apply(it.id(), peer)))
            .filter(Objects::nonNull)
            .toList();
    return foreign.contains(true)
        ? admitted.remove(peer)
        : !foreign.isEmpty() && admitted.add(peer);
  }

  private synchronized void connected(String peer) {
    peers.add(peer);
    review(peer);
    listener.accept(peer);
  }

  @Override
  public void onNewWay(Consumer<String> changed) {
    synchronized (this) {
      listener = changed;
    }
    transport.onNewWay(this::connected);
  }

  @Override
  public boolean isUp(String peer) {
    return admitted.contains(peer) && transport.isUp(peer);
  }

  @Override
  public void send(String peer, byte[] frame) {
    if (admitted.contains(peer)) {
      transport.send(peer, frame);
    }
  }

  @Override
  public void onReceive(Consumer<byte[]> receiver) {
    transport.onReceive(receiver);
  }

  @Override
  public LinkLoad load(String peer) {
    return transport.load(peer);
  }

  @Override
  public void setPeer(String peer, String address) {
    transport.setPeer(peer, address);
  }

  @Override
  public void removePeer(String peer) {
    transport.removePeer(peer);
  }
}
