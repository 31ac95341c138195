package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.internal.platform.Authorities;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.FrameProblem;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The transport over {@code POST /v1/sync}, with one HTTP request for each message and its
 * response. A long poll does not block other requests.
 */
public final class HttpTransport implements Transport {
  private static final String SESSION = "X-Session-Id";
  static final int CONNECT_MILLIS = 5_000;
  private static final int OK = 200;
  private static final int MISROUTED_REPEATS = 4;

  private final List<String> gateways;
  final BearerToken token;
  final @Nullable SSLSocketFactory tls;
  private final int timeoutMillis;
  private final Map<Long, Link> links = new ConcurrentHashMap<>();
  private final ExecutorService threads;

  private static final class Link {
    final String address;
    final Listener listener;
    final Wire wire;

    Link(String address, Listener listener) {
      this.address = address;
      this.listener = listener;
      this.wire = new Wire(false, listener);
    }
  }

  /** Creates a transport to these gateways, using the JVM's trust store. */
  public HttpTransport(List<String> gateways, @Nullable String credential, long timeoutMillis) {
    this(gateways, credential, null, timeoutMillis);
  }

  /**
   * Creates a transport to these gateways.
   *
   * @param gateways their addresses, such as {@code http://127.0.0.1:8551}
   * @param credential for the header {@code Authorization}, as a bearer token; or null
   * @param authorities a PEM file with the trusted CA certificates; null for the JVM's trust store
   * @param timeoutMillis the response timeout, in addition to the duration of a long poll
   * @throws IllegalArgumentException if an address is invalid, or the file cannot be read
   */
  public HttpTransport(
      List<String> gateways,
      @Nullable String credential,
      @Nullable File authorities,
      long timeoutMillis) {
    this(BearerToken.of(credential), gateways, authorities, timeoutMillis);
  }

  /** Creates a transport whose token may change. */
  public HttpTransport(
      BearerToken token, List<String> gateways, @Nullable File authorities, long timeoutMillis) {
    this.gateways = new ArrayList<>();
    for (String gateway : gateways) {
      if (gateway.matches("https?://([^/@]*@)?[^/@]*_[^/@]*(/.*)?")) {
        throw new IllegalArgumentException(
            "the host name of the gateway '"
                + RedactedAddress.of(gateway)
                + "' has an underscore, which Java's URIs do not allow; use an alias or an IP address");
      }
      if (!isAddress(gateway)) {
        throw new IllegalArgumentException(
            "a gateway address must be an http:// or https:// URL, but was '"
                + RedactedAddress.of(gateway)
                + "'");
      }
      this.gateways.add(gateway.replaceAll("/+$", ""));
    }
    if (gateways.isEmpty()) {
      throw new IllegalArgumentException(
          "no gateway is configured; specify one, such as http://127.0.0.1:8551");
    }
    this.token = token;
    this.tls = authorities == null ? null : Authorities.trusting(authorities);
    this.timeoutMillis = (int) Math.min(timeoutMillis, Integer.MAX_VALUE / 2);
    this.threads =
        Executors.newCachedThreadPool(task -> {
          Thread thread = new Thread(task, "converge-sync-http");
          thread.setDaemon(true);
          return thread;
        });
  }

  private static boolean isAddress(String gateway) {
    try {
      URI address = new URI(gateway);
      return address.getHost() != null && String.valueOf(address.getScheme()).matches("https?");
    } catch (URISyntaxException e) {
      return false; // its message quotes the address, which may hold a password
    }
  }

  @Override
  public void open(long link, long gateway, Listener listener) {
    links.put(link, new Link(address(gateway), listener));
    run(() -> listener.opened(link));
  }

  String address(long gateway) {
    return gateways.get((int) Math.floorMod(gateway, (long) gateways.size()));
  }

  @Override
  public void send(long link, List<Frame> message) {
    Link to = links.get(link);
    if (to != null) {
      run(() -> exchange(link, to, message));
    }
  }

  void run(Runnable task) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException e) {
      links.clear(); // closed: nobody waits for it
    }
  }

  private void exchange(long link, Link to, List<Frame> message) {
    List<Frame> response;
    try {
      response = post(link, to, message);
      for (int repeats = 0; repeats < MISROUTED_REPEATS && isMisrouted(response); repeats++) {
        response = post(link, to, message);
      }
    } catch (IOException | FrameProblem e) {
      end(
          link,
          to,
          () -> to.listener.lost(link, RedactedAddress.of(to.address) + ": " + e.getMessage(), 0));
      return;
    } catch (HttpRefusal e) {
      end(link, to, () -> e.report(link, to.listener));
      return;
    } catch (BearerToken.UnavailableException e) {
      String why = String.valueOf(e.getMessage());
      end(link, to, () -> to.listener.refused(link, Listener.UNAUTHENTICATED, why, 0));
      return;
    }
    if (links.get(link) == to) {
      to.listener.received(link, response);
    }
  }

  /**
   * Returns whether a load balancer chose a node that cannot reach the session's gateway. That node
   * has run nothing, and the balancer may choose another one next time.
   */
  private static boolean isMisrouted(List<Frame> response) {
    return response.size() == 1
        && response.get(0) instanceof Frame.Problem problem
        && problem.code().equals(Frame.Problem.HELLO_FIRST)
        && "session".equals(problem.field());
  }

  private void end(long link, Link to, Runnable report) {
    if (links.remove(link, to)) {
      report.run();
    }
  }

  private List<Frame> post(long link, Link to, List<Frame> message)
      throws IOException, HttpRefusal, BearerToken.UnavailableException {
    long delay = 0;
    for (Frame frame : message) {
      delay = frame instanceof Frame.Got got ? Math.max(delay, got.delay()) : delay;
    }
    HttpURLConnection request =
        (HttpURLConnection) URI.create(to.address + "/v1/sync").toURL().openConnection();
    if (tls != null && request instanceof HttpsURLConnection encrypted) {
      encrypted.setSSLSocketFactory(tls);
    }
    request.setRequestMethod("POST");
    request.setDoOutput(true);
    request.setConnectTimeout(CONNECT_MILLIS);
    request.setReadTimeout((int) Math.min(delay + timeoutMillis, Integer.MAX_VALUE));
    request.setRequestProperty("Content-Type", "application/json");
    String credential = token.get();
    if (!credential.isEmpty()) {
      request.setRequestProperty("Authorization", "Bearer " + credential);
    }
    String session = to.wire.session();
    if (session != null) {
      request.setRequestProperty(SESSION, session);
    }
    byte[] body = to.wire.encode(message);
    request.setRequestProperty("Accept", "*/*"); // shorter than the default
    request.setRequestProperty("Accept-Encoding", "gzip");
    if (Compression.isPacked(body)) {
      request.setRequestProperty("Content-Encoding", "gzip");
    }
    // Not in streaming mode, in which the JDK discards the body of a 401 and with it the reason.
    request.setInstanceFollowRedirects(false);
    try (OutputStream out = request.getOutputStream()) {
      out.write(body);
    }
    int status = request.getResponseCode();
    if (status != OK) {
      try (InputStream in = request.getErrorStream()) {
        byte[] reason = in == null ? new byte[0] : all(in, () -> {});
        throw new HttpRefusal(to.address, status, request, reason);
      }
    }
    try (InputStream in = request.getInputStream()) {
      return to.wire.decode(all(in, () -> to.listener.progress(link)));
    }
  }

  private static byte[] all(InputStream in, Runnable progress) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    byte[] some = new byte[8_192];
    for (int n = in.read(some); n >= 0; n = in.read(some)) {
      if (bytes.size() > 0) {
        progress.run();
      }
      bytes.write(some, 0, n);
    }
    return bytes.toByteArray();
  }

  @Override
  public void close(long link) {
    links.remove(link);
  }

  @Override
  public void close() {
    links.clear();
    threads.shutdownNow();
  }
}
