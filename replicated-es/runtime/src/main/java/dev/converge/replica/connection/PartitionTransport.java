package dev.converge.replica.connection;

import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.peer.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The transport of one partition, from its opening to its closing. It takes and reports replica
 * names, and uses the node's connections, which are authenticated by node name. Thread-safe.
 */
public final class PartitionTransport implements PeerTransport, AutoCloseable {
  private final PeerConnections connections;
  private final PartitionPeers peers;
  private final PartitionId partition;
  private final int channel;
  private final List<Runnable> releases = new ArrayList<>();
  private volatile boolean isClosed;

  PartitionTransport(
      PeerConnections connections, PartitionPeers peers, PartitionId partition, int channel) {
    this.connections = connections;
    this.peers = peers;
    this.partition = partition;
    this.channel = channel;
  }

  @Override
  public void send(String peer, byte[] frame) {
    send(peer, frame, Traffic.ofLength(frame.length));
  }

  @Override
  public void send(String peer, byte[] frame, Traffic traffic) {
    if (!isClosed) {
      connections.send(partition.nodeName(peer), channel, frame, traffic);
    }
  }

  @Override
  public void dropRows(String peer) {
    if (!isClosed) {
      connections.dropRows(partition.nodeName(peer), channel);
    }
  }

  @Override
  public LinkLoad load(String peer) {
    return connections.load(partition.nodeName(peer));
  }

  @Override
  public synchronized void onReceive(Consumer<byte[]> receiver) {
    if (!isClosed) {
      connections.onReceive(channel, receiver);
      releases.add(() -> connections.removeReceiver(channel, receiver));
    }
  }

  @Override
  public boolean isUp(String peer) {
    return connections.isUp(partition.nodeName(peer));
  }

  @Override
  public boolean isRefused(String peer) {
    return connections.isRefused(partition.nodeName(peer));
  }

  @Override
  public synchronized void onNewWay(Consumer<String> listener) {
    if (!isClosed) {
      Consumer<String> byNode = node -> listener.accept(partition.replicaName(node));
      connections.onNewWay(partition.number(), byNode);
      releases.add(() -> connections.removeListener(byNode));
    }
  }

  @Override
  public void setPeer(String peer, String address) {
    peers.set(partition, partition.nodeName(peer), address);
  }

  @Override
  public void removePeer(String peer) {
    peers.remove(partition, partition.nodeName(peer));
  }

  /** Releases the receiver and the listeners. The connections stay open for the other users. */
  @Override
  public synchronized void close() {
    isClosed = true;
    releases.forEach(Runnable::run);
    releases.clear();
  }
}
