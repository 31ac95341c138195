package dev.converge.edge.client.internal.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.internal.platform.Authorities;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The requests to {@code /v1/entities/{type}/{id}/files/{sha256}}. They use connections of their
 * own, so files never hold back a sync. Methods block. Thread-safe.
 */
public final class FileClient {
  private static final String HEX = "0123456789ABCDEF";
  private static final int PARTIAL_CONTENT = 206;
  private static final int LONGEST_JSON = 64 << 10;

  private final List<String> gateways;
  private final BearerToken token;
  private final @Nullable SSLSocketFactory tls;
  private final int timeoutMillis;

  /**
   * The outcome of a request.
   *
   * @param status the HTTP status; 0 if no response arrived
   * @param code the name of the node's problem type, or a code of the device; empty on success
   */
  public record Reply(int status, String code, String message, JsonNode body) {
    /** Returns whether the request has succeeded. */
    public boolean isOk() {
      return code.isEmpty();
    }

    /** Returns whether another gateway may do better. */
    public boolean isGatewayFailure() {
      return status == 0 || (status >= 500 && !code.equals("quota-exceeded"));
    }
  }

  /** Creates a client for HTTP addresses, of which there is at least one. */
  public FileClient(
      List<String> gateways, BearerToken token, @Nullable File authorities, long timeoutMillis) {
    this.gateways = List.copyOf(gateways);
    this.token = token;
    this.tls = authorities == null ? null : Authorities.trusting(authorities);
    // A gateway gives a request body 10 s, and its 408 must arrive before this timeout.
    this.timeoutMillis = (int) Math.min(timeoutMillis + 10_000, Integer.MAX_VALUE / 2);
  }

  /** Returns the number of gateways. */
  public int size() {
    return gateways.size();
  }

  /** Returns the path of a file. */
  public static String path(String type, String id, String hash) {
    return "/v1/entities/" + encoded(type) + "/" + encoded(id) + "/files/" + hash;
  }

  private static String encoded(String segment) {
    StringBuilder ascii = new StringBuilder();
    for (byte signed : segment.getBytes(UTF_8)) {
      int unit = signed & 0xff;
      if (unit < 0x80 && (Character.isLetterOrDigit(unit) || unit == '-' || unit == '_')) {
        ascii.append((char) unit);
      } else {
        ascii.append('%').append(HEX.charAt(unit >> 4)).append(HEX.charAt(unit & 15));
      }
    }
    return ascii.toString();
  }

  /**
   * Appends {@code length} bytes from {@code offset}. With no bytes, it only asks for the offset.
   */
  public Reply append(long gateway, String path, byte[] content, int offset, int length) {
    try {
      HttpURLConnection request = open(gateway, path);
      request.setRequestMethod("PUT"); // HttpURLConnection does not allow PATCH
      request.setDoOutput(true);
      request.setRequestProperty("Content-Type", "application/octet-stream");
      if (length > 0) {
        request.setRequestProperty("Upload-Offset", String.valueOf(offset));
      }
      try (OutputStream out = request.getOutputStream()) {
        out.write(content, offset, length);
      }
      int status = request.getResponseCode();
      return status == HttpURLConnection.HTTP_OK
          ? new Reply(status, "", "", json(request.getInputStream()))
          : problem(gateway, request);
    } catch (IOException | BearerToken.UnavailableException e) {
      return failed(gateway, e);
    }
  }

  /** Downloads the rest of a file into {@code bytes}. What arrives before a failure stays in it. */
  public Reply fetch(long gateway, String path, int size, ByteArrayOutputStream bytes) {
    try {
      HttpURLConnection request = open(gateway, path);
      request.setRequestProperty("Accept-Encoding", "identity");
      if (bytes.size() > 0) {
        request.setRequestProperty("Range", "bytes=" + bytes.size() + "-" + (size - 1));
      }
      int status = request.getResponseCode();
      if (status == HttpURLConnection.HTTP_OK) {
        bytes.reset();
      } else if (status != PARTIAL_CONTENT) {
        return problem(gateway, request);
      }
      try (InputStream in = request.getInputStream()) {
        copy(in, bytes, size);
      }
      if (bytes.size() < size) {
        throw new IOException(
            "the response ended after " + bytes.size() + " of " + size + " bytes");
      }
      return new Reply(status, "", "", MissingNode.getInstance());
    } catch (IOException | BearerToken.UnavailableException e) {
      return failed(gateway, e);
    }
  }

  private String address(long gateway) {
    return gateways.get((int) Math.floorMod(gateway, (long) gateways.size())).replaceAll("/+$", "");
  }

  private HttpURLConnection open(long gateway, String path)
      throws IOException, BearerToken.UnavailableException {
    HttpURLConnection request =
        (HttpURLConnection) URI.create(address(gateway) + path).toURL().openConnection();
    if (tls != null && request instanceof HttpsURLConnection encrypted) {
      encrypted.setSSLSocketFactory(tls);
    }
    request.setConnectTimeout(HttpTransport.CONNECT_MILLIS);
    request.setReadTimeout(timeoutMillis);
    request.setInstanceFollowRedirects(false);
    request.setRequestProperty("Accept", "*/*");
    String credential = token.get();
    if (!credential.isEmpty()) {
      request.setRequestProperty("Authorization", "Bearer " + credential);
    }
    return request;
  }

  private Reply problem(long gateway, HttpURLConnection response) throws IOException {
    int status = response.getResponseCode();
    JsonNode body = json(response.getErrorStream());
    String type = body.path("type").asText("");
    String code =
        switch (status) {
          case 401 -> Transport.Listener.UNAUTHENTICATED;
          case 403 -> "not-allowed";
          case 429, 503 -> "overloaded";
          default -> type.substring(type.lastIndexOf('/') + 1);
        };
    String detail = body.path("detail").asText("");
    return new Reply(
        status,
        code.isEmpty() ? "http-" + status : code,
        RedactedAddress.of(address(gateway))
            + " returned "
            + status
            + (detail.isEmpty() ? "" : ": " + detail),
        body);
  }

  private Reply failed(long gateway, Exception cause) {
    return new Reply(
        0,
        cause instanceof IOException ? "offline" : Transport.Listener.UNAUTHENTICATED,
        RedactedAddress.of(address(gateway)) + ": " + cause.getMessage(),
        MissingNode.getInstance());
  }

  private static JsonNode json(@Nullable InputStream body) throws IOException {
    if (body == null) {
      return MissingNode.getInstance();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (InputStream in = body) {
      copy(in, bytes, LONGEST_JSON);
      return FrameCodec.json(bytes.toByteArray());
    } catch (FrameProblem e) {
      return MissingNode.getInstance(); // a proxy's HTML page
    }
  }

  private static void copy(InputStream in, ByteArrayOutputStream to, int limit) throws IOException {
    byte[] some = new byte[16 << 10];
    while (to.size() < limit) {
      int count = in.read(some, 0, Math.min(some.length, limit - to.size()));
      if (count < 0) {
        return;
      }
      to.write(some, 0, count);
    }
  }
}
