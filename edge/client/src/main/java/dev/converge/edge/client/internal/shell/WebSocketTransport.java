package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.java_websocket.client.WebSocketClient;
import org.java_websocket.drafts.Draft;
import org.java_websocket.drafts.Draft_6455;
import org.java_websocket.exceptions.InvalidDataException;
import org.java_websocket.exceptions.WebsocketNotConnectedException;
import org.java_websocket.framing.CloseFrame;
import org.java_websocket.framing.Framedata;
import org.java_websocket.handshake.ServerHandshake;
import org.java_websocket.protocols.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * The transport over one WebSocket, which saves the HTTP headers of each message. If no WebSocket
 * can be opened, as behind some proxies, it falls back to HTTP. HTTP also gives the most precise
 * reason when a device is rejected.
 */
public final class WebSocketTransport implements Transport {
  /** A handshake that is abandoned sooner has not timed out; the application has paused. */
  private static final long SILENT_NANOS = 2_000_000_000L;

  private final HttpTransport http;
  private final Predicate<String> allowsCleartext;
  private final Map<Long, Link> links = new ConcurrentHashMap<>();

  /** Gateways whose last handshake got no response: the next connection goes over HTTP at once. */
  private final Set<String> silent = ConcurrentHashMap.newKeySet();

  /**
   * Creates a transport with the gateways, credential and CA certificates of {@code http}. Closing
   * it closes {@code http} too.
   */
  public WebSocketTransport(HttpTransport http) {
    this(http, host -> true);
  }

  /**
   * Creates a transport that opens no socket without TLS to a host that {@code allowsCleartext}
   * refuses. Android applies its policy to HTTP requests, but not to sockets.
   */
  public WebSocketTransport(HttpTransport http, Predicate<String> allowsCleartext) {
    this.http = http;
    this.allowsCleartext = allowsCleartext;
  }

  @Override
  public void open(long link, long gateway, Listener listener) {
    if (silent.remove(http.address(gateway))) {
      http.open(link, gateway, listener);
      return;
    }
    Link socket = new Link(link, gateway, listener);
    links.put(link, socket);
    http.run(socket::authenticateAndConnect);
  }

  @Override
  public void send(long link, List<Frame> message) {
    Link socket = links.get(link);
    if (socket == null) {
      http.send(link, message);
      return;
    }
    try {
      socket.wire.send(message, socket::send, socket::send);
    } catch (WebsocketNotConnectedException e) {
      http.run(() -> socket.lost("the connection was closed"));
    }
  }

  @Override
  public boolean keepsOrder(long link) {
    return links.containsKey(link);
  }

  @Override
  public synchronized void close(long link) {
    Link socket = links.remove(link);
    if (socket != null) {
      if (!socket.wasOpen && System.nanoTime() - socket.began > SILENT_NANOS) {
        silent.add(http.address(socket.gateway));
      }
      // Not on this thread: the library holds a lock while it calls the listener, who may wait for
      // the caller.
      http.run(socket::abort);
    }
    http.close(link);
  }

  @Override
  public void close() {
    List<Link> open = List.copyOf(links.values());
    links.clear();
    open.forEach(Link::abort);
    http.close();
  }

  private synchronized void fallBack(Link socket) {
    if (links.remove(socket.link, socket)) {
      http.open(socket.link, socket.gateway, socket.listener);
    }
  }

  private final class Link extends WebSocketClient {
    final long link;
    final long gateway;
    final Listener listener;
    final SocketWire wire;
    final long began = System.nanoTime();
    volatile boolean wasOpen;

    Link(long link, long gateway, Listener listener) {
      super(
          URI.create(http.address(gateway).replaceFirst("^http", "ws") + "/v1/sync"),
          new Framing(() -> listener.progress(link)),
          Map.of(),
          HttpTransport.CONNECT_MILLIS);
      this.link = link;
      this.gateway = gateway;
      this.listener = listener;
      this.wire = new SocketWire(listener);
      setDaemon(true);
      setTcpNoDelay(true);
      setConnectionLostTimeout(0); // a pong may wait behind a large page; the client probes
      if (http.tls != null && uri.getScheme().equals("wss")) {
        setSocketFactory(http.tls);
      }
    }

    void authenticateAndConnect() {
      URI address = URI.create(http.address(gateway));
      if (address.getScheme().equals("http") && !allowsCleartext.test(address.getHost())) {
        fallBack(this); // where the platform refuses the request, with its own message
        return;
      }
      useProxyFor(address);
      String credential;
      try {
        credential = http.token.get();
      } catch (BearerToken.UnavailableException e) {
        if (links.remove(link, this)) {
          listener.refused(link, Listener.UNAUTHENTICATED, String.valueOf(e.getMessage()), 0);
        }
        return;
      }
      if (!credential.isEmpty()) {
        addHeader("Authorization", "Bearer " + credential);
      }
      if (links.get(link) == this) {
        connect();
      }
    }

    /** Tunnels through the proxy that HTTP requests would use; the library asks for none. */
    private void useProxyFor(URI address) {
      ProxySelector selector = ProxySelector.getDefault();
      List<Proxy> proxies = selector == null ? List.of() : selector.select(address);
      if (!proxies.isEmpty() && proxies.get(0).type() != Proxy.Type.DIRECT) {
        setProxy(proxies.get(0));
        setDnsResolver(null); // the proxy resolves the name
      }
    }

    @Override
    public void onOpen(ServerHandshake handshake) {
      wasOpen = true;
      if (links.get(link) == this) {
        listener.opened(link);
      } else {
        abort();
      }
    }

    @Override
    public void onMessage(String text) {
      received(wire.decode(text));
    }

    @Override
    public void onMessage(ByteBuffer buffer) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.get(bytes);
      received(wire.decode(bytes));
    }

    private void received(List<Frame> message) {
      if (links.get(link) == this) {
        listener.received(link, message);
      }
    }

    @Override
    public void onClose(int code, @Nullable String reason, boolean byGateway) {
      lost(reason == null || reason.isEmpty() ? "the connection was closed" : reason);
    }

    @Override
    public void onError(Exception e) {
      lost(String.valueOf(e.getMessage()));
      http.run(this::abort);
    }

    void lost(String why) {
      if (!wasOpen) {
        fallBack(this);
      } else if (links.remove(link, this)) {
        listener.lost(link, RedactedAddress.of(http.address(gateway)) + ": " + why, 0);
      }
    }

    /** Closes without the closing handshake, which would never complete on a dead connection. */
    void abort() {
      closeConnection(CloseFrame.GOING_AWAY, "");
    }
  }

  /** The framing of RFC 6455, which reports bytes that complete no message. */
  private static final class Framing extends Draft_6455 {
    private final Runnable progress;

    Framing(Runnable progress) {
      super(List.of(), List.of(new Protocol(Capabilities.SUBPROTOCOL)), Wire.ANSWERS.message());
      this.progress = progress;
    }

    @Override
    public Draft copyInstance() {
      return new Framing(progress);
    }

    @Override
    public List<Framedata> translateFrame(ByteBuffer buffer) throws InvalidDataException {
      List<Framedata> frames = super.translateFrame(buffer);
      if (frames.stream().noneMatch(Framedata::isFin)) {
        progress.run();
      }
      return frames;
    }
  }
}
