package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import java.net.HttpURLConnection;
import org.jspecify.annotations.Nullable;

/** A response of a gateway or a proxy that has another status than 200. */
final class HttpRefusal extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final long afterMillis;
  private final boolean asksForToken;

  HttpRefusal(String address, int status, HttpURLConnection response, byte[] body) {
    super(
        RedactedAddress.of(address) + " returned " + status + hint(status) + detail(body),
        null,
        false,
        false);
    this.status = status;
    this.afterMillis = response.getHeaderFieldLong("Retry-After", 0) * 1_000;
    this.asksForToken = response.getHeaderField("WWW-Authenticate") != null;
  }

  void report(long link, Transport.Listener listener) {
    String code = code();
    if (code == null) {
      listener.lost(link, String.valueOf(getMessage()), afterMillis);
    } else {
      listener.refused(link, code, String.valueOf(getMessage()), afterMillis);
    }
  }

  private @Nullable String code() {
    return switch (status) {
      case 401, 431 -> Transport.Listener.UNAUTHENTICATED;
      case 403 -> Frame.Problem.NOT_ALLOWED;
      case 404, 405 -> Transport.Listener.NO_GATEWAY;
      case 413 -> Frame.Problem.TOO_LARGE;
      case 429 -> asksForToken ? Transport.Listener.UNAUTHENTICATED : Frame.Problem.OVERLOADED;
      case 503 -> Frame.Problem.OVERLOADED;
      default -> null;
    };
  }

  private static String hint(int status) {
    return switch (status) {
      case 401, 403 -> ": access denied for this device";
      case 404, 405 -> ": the address is not a gateway, or sync is disabled on it";
      case 413 -> ": the message exceeds the body limit of the gateway or of a proxy";
      case 431 -> ": the token exceeds the header limit of the gateway or of a proxy";
      default -> "";
    };
  }

  private static String detail(byte[] body) {
    try {
      String detail = FrameCodec.json(body).path("detail").asText("");
      return detail.isEmpty() ? "" : " (" + detail + ")";
    } catch (FrameProblem e) {
      return ""; // a proxy's HTML page
    }
  }
}
