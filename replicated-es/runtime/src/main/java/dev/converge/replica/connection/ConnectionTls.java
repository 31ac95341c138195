package dev.converge.replica.connection;

import javax.net.ssl.SSLEngine;

/** TLS for connections between nodes. Its engines accept only nodes. Thread-safe. */
public interface ConnectionTls {
  /** Creates an engine for an outgoing connection. */
  SSLEngine client(String host, int port);

  /** Creates an engine for an incoming connection. */
  SSLEngine server();
}
