package dev.converge.pekko.connection;

import dev.converge.pekko.peer.PeerTransport;
import java.util.function.Consumer;

/**
 * A transport between one component of a node and its counterparts on peers; see {@link
 * PeerConnections#channel}.
 */
record Channel(PeerConnections connections, int number, PeerTransport other)
    implements PeerTransport {
  @Override
  public void send(String peer, byte[] frame) {
    if (!connections.send(peer, number, frame)) {
      other.send(peer, frame);
    }
  }

  @Override
  public void onReceive(Consumer<byte[]> receiver) {
    connections.onReceive(number, receiver);
    other.onReceive(receiver);
  }

  @Override
  public boolean isUp(String peer) {
    return connections.isUp(peer) || other.isUp(peer);
  }

  @Override
  public void onNewWay(Consumer<String> listener) {
    connections.onNewWay(listener);
  }

  @Override
  public void setPeer(String peer, String address) {
    connections.expect(peer);
    other.setPeer(peer, address);
  }

  @Override
  public void removePeer(String peer) {
    connections.remove(peer);
    other.removePeer(peer);
  }
}
