package dev.converge.node.store.internal.region;

import dev.converge.replica.Partition;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.PeerTransport;
import java.util.function.Consumer;

/**
 * A partition's transport, with the names of regions in place of those of replicas. It sends
 * nothing without the lease, because another region would count a stale response towards a read.
 */
record ShareTransport(PeerTransport transport, Partition partition) implements PeerTransport {
  @Override
  public void send(String peer, byte[] frame) {
    if (partition.database().isConfirmed()) {
      transport.send(partition.id().replicaName(peer), frame);
    }
  }

  @Override
  public void onReceive(Consumer<byte[]> receiver) {
    transport.onReceive(receiver);
  }

  @Override
  public boolean isUp(String peer) {
    return transport.isUp(partition.id().replicaName(peer));
  }

  @Override
  public void onNewWay(Consumer<String> listener) {
    transport.onNewWay(replica -> listener.accept(partition.id().nodeName(replica)));
  }

  @Override
  public LinkLoad load(String peer) {
    return transport.load(partition.id().replicaName(peer));
  }

  @Override
  public void setPeer(String peer, String address) {
    transport.setPeer(partition.id().replicaName(peer), address);
  }

  @Override
  public void removePeer(String peer) {
    transport.removePeer(partition.id().replicaName(peer));
  }
}
