package dev.converge.replica.connection;

import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.net.InetAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The outgoing connections to one peer. Addresses are {@code host:port}. Thread-safe. */
interface Remote {
  /** Makes the connection attempts that are due. */
  void tick();

  /** Sets the address from the configuration or the replica set. */
  void expectAt(String address);

  /** Returns the address that was given to {@link #expectAt}. */
  Optional<String> standardAddress();

  /** Records an address that the peer has announced through another node, or over HTTP. */
  void moved(String address);

  /** Records that the peer has connected from {@code source}, and listens at {@code address}. */
  void callBack(String address, @Nullable InetAddress source);

  /** Records an IP address at which the host name of {@code address} was reached a moment ago. */
  void seenAt(String address, InetAddress host);

  boolean isUp();

  /** Returns an address at which the peer is connected. */
  Optional<String> connectedAddress();

  /** Returns the IP address behind {@link #connectedAddress}, if that has a host name. */
  Optional<InetAddress> connectedHost();

  /** See {@link PeerConnections#refusesSecret}. */
  boolean refusesSecret();

  /** See {@link PeerConnections#trouble}. */
  String trouble();

  /** Sends a message, or drops it if the peer is not connected. */
  void send(int channel, byte[] message, Traffic traffic);

  /** Drops the rows that wait on a channel. */
  void dropRows(int channel);

  /** Returns the load of the outgoing connections. */
  LinkLoad load();

  /** Closes the connections, which are then opened again. */
  void disconnect(String why);

  /** Closes the connections permanently. */
  void close(String why);

  long waitingBytes();
}
