package dev.converge.replica.connection;

import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.peer.Traffic;
import java.util.function.Consumer;

/**
 * A transport between one component of a node and its counterparts on peers; see {@link
 * PeerConnections#channel}.
 */
record Channel(PeerConnections connections, int number) implements PeerTransport {
  @Override
  public void send(String peer, byte[] frame) {
    send(peer, frame, Traffic.ofLength(frame.length));
  }

  @Override
  public void send(String peer, byte[] frame, Traffic traffic) {
    connections.send(peer, number, frame, traffic);
  }

  @Override
  public void dropRows(String peer) {
    connections.dropRows(peer, number);
  }

  @Override
  public LinkLoad load(String peer) {
    return connections.load(peer);
  }

  @Override
  public void onReceive(Consumer<byte[]> receiver) {
    connections.onReceive(number, receiver);
  }

  @Override
  public boolean isUp(String peer) {
    return connections.isUp(peer);
  }

  @Override
  public void onNewWay(Consumer<String> listener) {
    connections.onNewWay(listener);
  }

  @Override
  public void setPeer(String peer, String address) {
    connections.expect(peer, address);
  }

  @Override
  public void removePeer(String peer) {
    connections.remove(peer);
  }
}
