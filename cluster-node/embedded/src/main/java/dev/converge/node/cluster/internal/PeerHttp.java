package dev.converge.node.cluster.internal;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.security.NodeTls;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client for requests to peers, with the node's certificate if it has one. Thread-safe.
 */
public final class PeerHttp {
  /** The request header with which a node proves the link secret. */
  public static final String SIGNATURE_HEADER = "Converge-Signature";

  private final HttpClient client;
  private final String scheme;
  private final Optional<NodeTls> tls;

  private PeerHttp(HttpClient client, String scheme, Optional<NodeTls> tls) {
    this.scheme = scheme;
    this.client = client;
    this.tls = tls;
  }

  /**
   * Returns a client for the peers of that node.
   *
   * @param connectLimit how long connecting may take
   */
  public static PeerHttp of(NodeConfig config, Duration connectLimit) {
    Optional<NodeTls> tls = config.tls().map(NodeTls::of);
    return new PeerHttp(
        tls.map(it -> PlainHttp.client(connectLimit, it.clientContext()))
            .orElseGet(() -> PlainHttp.client(connectLimit)),
        tls.isPresent() ? "https" : "http",
        tls);
  }

  /** Returns a supplier that creates the client at its first use, since the client has a thread. */
  public static Supplier<PeerHttp> lazy(NodeConfig config, Duration connectLimit) {
    return new Supplier<>() {
      private @Nullable PeerHttp created;

      @Override
      public synchronized PeerHttp get() {
        if (created == null) {
          created = of(config, connectLimit);
        }
        return created;
      }
    };
  }

  /** Returns whether a peer has an HTTP API. */
  static boolean isServedBy(NodeConfig.Peer peer) {
    return !peer.http().equals(peer.remote());
  }

  public HttpClient client() {
    return client;
  }

  public String scheme() {
    return scheme;
  }

  /**
   * Returns the URI of a path at a peer. It may look up the peer's address, so use it for one
   * request only.
   *
   * <p>The address replaces a name with an underscore, which the JDK's client refuses, and any name
   * where nodes have a second certificate for HTTP, with which they would answer that name.
   */
  public URI uri(Endpoint peer, String path) {
    boolean needsAddress =
        peer.host().contains("_") || tls.filter(NodeTls::hasHttpCertificate).isPresent();
    return URI.create(scheme + "://" + (needsAddress ? resolved(peer) : peer) + path);
  }

  private static Endpoint resolved(Endpoint peer) {
    try {
      String address = InetAddress.getByName(peer.host()).getHostAddress();
      return new Endpoint(address.contains(":") ? "[" + address + "]" : address, peer.port());
    } catch (UnknownHostException e) {
      // Never resolves (RFC 6761), so the request fails like any other to an unknown host.
      return new Endpoint("unresolved.invalid", peer.port());
    }
  }
}
