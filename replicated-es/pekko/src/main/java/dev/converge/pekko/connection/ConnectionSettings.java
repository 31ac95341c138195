package dev.converge.pekko.connection;

import java.util.Optional;

/**
 * The settings for a node's incoming and outgoing peer connections.
 *
 * @param secret which all peers know
 * @param host what peers are told to connect to
 * @param port the same; 0 for the one that it listens on
 * @param bindHost where it listens
 * @param bindPort the same; 0 for any free one
 * @param clientHost the local address that it connects from; empty for any
 * @param tls how connections are encrypted; empty for not at all
 */
public record ConnectionSettings(
    Secret secret,
    String host,
    int port,
    String bindHost,
    int bindPort,
    String clientHost,
    Optional<ConnectionTls> tls) {

  /** Listens there, on any free port, and connects from anywhere. */
  public static ConnectionSettings at(String host, Secret secret) {
    return new ConnectionSettings(secret, host, 0, host, 0, "", Optional.empty());
  }

  /** Returns a copy with another bind port. */
  public ConnectionSettings withBindPort(int bindPort) {
    return new ConnectionSettings(secret, host, port, bindHost, bindPort, clientHost, tls);
  }
}
