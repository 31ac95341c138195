package dev.converge.replica.connection;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings for a node's incoming and outgoing peer connections.
 *
 * @param secret the secret that all peers share
 * @param host the host that is announced to peers
 * @param port the port that is announced to peers; 0 for the one that the node listens on
 * @param bindHost the address to listen on
 * @param bindPort the port to listen on; 0 for any free port
 * @param clientHost the local address to connect from; empty for any
 * @param silence the time without data after which a connection is closed
 * @param tls the encryption of connections; empty for none
 */
public record ConnectionSettings(
    Secret secret,
    String host,
    int port,
    String bindHost,
    int bindPort,
    String clientHost,
    Duration silence,
    Optional<ConnectionTls> tls) {

  /** Returns settings that listen on any free port of a host, with the default timeout. */
  public static ConnectionSettings at(String host, Secret secret) {
    Duration silence = Duration.ofMillis(Connection.SILENCE);
    return new ConnectionSettings(secret, host, 0, host, 0, "", silence, Optional.empty());
  }

  /** Returns a copy that listens on another port. */
  public ConnectionSettings withBindPort(int other) {
    return new ConnectionSettings(secret, host, port, bindHost, other, clientHost, silence, tls);
  }
}
