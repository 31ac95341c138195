package dev.converge.edge.client.shell;

import dev.converge.edge.protocol.Compression;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.FrameProblem;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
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
 * {@code POST /v1/sync}: each message is a request, and its answer a message. An answer that may
 * wait for something new does not hold up others.
 */
public final class HttpTransport implements Transport {
  private static final String SESSION = "X-Session-Id";
  static final int CONNECT_MILLIS = 5_000;
  private static final int OK = 200;

  private final List<String> gateways;
  final @Nullable String credential;
  final @Nullable SSLSocketFactory tls;
  private final int answerMillis;
  private final Map<Long, Link> links = new ConcurrentHashMap<>();
  private final ExecutorService threads;

  private static final class Link {
    final String address;
    final Listener listener;
    final Wire wire = new Wire(false);

    Link(String address, Listener listener) {
      this.address = address;
      this.listener = listener;
    }
  }

  /** Creates a transport to these gateways, using the JVM's trust store. */
  public HttpTransport(List<String> gateways, @Nullable String credential, long answerMillis) {
    this(gateways, credential, null, answerMillis);
  }

  /**
   * Creates a transport to these gateways.
   *
   * @param gateways their addresses, such as {@code http://127.0.0.1:8551}
   * @param credential for the header {@code Authorization}, as a bearer token; or null
   * @param authorities whose certificates are taken, as a PEM file; null for those of the JVM
   * @param answerMillis how long to wait for an answer that has nothing to wait for
   * @throws IllegalArgumentException if an address is none, or the file cannot be read
   */
  public HttpTransport(
      List<String> gateways,
      @Nullable String credential,
      @Nullable File authorities,
      long answerMillis) {
    this.gateways = new ArrayList<>();
    for (String gateway : gateways) {
      URI address = URI.create(gateway);
      if (address.getHost() == null || !String.valueOf(address.getScheme()).matches("https?")) {
        throw new IllegalArgumentException(
            "a gateway's address begins with http:// or https://, not '" + gateway + "'");
      }
      this.gateways.add(gateway.replaceAll("/+$", ""));
    }
    if (gateways.isEmpty()) {
      throw new IllegalArgumentException("name a gateway, such as http://127.0.0.1:8551");
    }
    this.credential = credential;
    this.tls = authorities == null ? null : Authorities.trusting(authorities);
    this.answerMillis = (int) Math.min(answerMillis, Integer.MAX_VALUE / 2);
    this.threads =
        Executors.newCachedThreadPool(
            task -> {
              Thread thread = new Thread(task, "converge-sync-http");
              thread.setDaemon(true);
              return thread;
            });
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
    List<Frame> answer;
    try {
      answer = post(link, to, message);
    } catch (IOException | FrameProblem e) {
      tellLost(link, to, to.address + ": " + e.getMessage(), 0);
      return;
    } catch (StatusException e) {
      tellLost(link, to, String.valueOf(e.getMessage()), e.after);
      return;
    }
    if (links.get(link) == to) {
      to.listener.received(link, answer);
    }
  }

  private void tellLost(long link, Link to, String why, long after) {
    if (links.remove(link, to)) {
      to.listener.lost(link, why, after);
    }
  }

  private List<Frame> post(long link, Link to, List<Frame> message)
      throws IOException, StatusException {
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
    request.setReadTimeout((int) Math.min(delay + answerMillis, Integer.MAX_VALUE));
    request.setRequestProperty("Content-Type", "application/json");
    if (credential != null) {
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
    request.setFixedLengthStreamingMode(body.length);
    try (OutputStream out = request.getOutputStream()) {
      out.write(body);
    }
    int status = request.getResponseCode();
    if (status != OK) {
      throw new StatusException(to.address, status, request);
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

  /** The gateway answers something else than a message. */
  private static final class StatusException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;

    private final long after;

    StatusException(String address, int status, HttpURLConnection answer) throws IOException {
      super(address + " answers " + status + hint(status) + detail(answer));
      this.after = answer.getHeaderFieldLong("Retry-After", 0) * 1_000;
    }

    private static String hint(int status) {
      return switch (status) {
        case UNAUTHORIZED, FORBIDDEN -> ": it does not let this device in";
        case NOT_FOUND -> ": it is no gateway, or sync is switched off there";
        default -> "";
      };
    }

    private static String detail(HttpURLConnection answer) throws IOException {
      try (InputStream in = answer.getErrorStream()) {
        byte[] body = in == null ? new byte[0] : all(in, () -> {});
        String detail = FrameCodec.json(body).path("detail").asText("");
        return detail.isEmpty() ? "" : " (" + detail + ")";
      } catch (FrameProblem e) {
        return "";
      }
    }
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
