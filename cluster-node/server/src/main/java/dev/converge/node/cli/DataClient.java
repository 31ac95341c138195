package dev.converge.node.cli;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.client.NoAnswerException;
import dev.converge.client.OutcomeUnknownException;
import dev.converge.edge.client.internal.shell.RedactedAddress;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.TerminalText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends each request to the first node that can serve it, and stays with that node. The client's
 * typed calls do not suit a shell: they round decimals, drop fields, and retry a stopped cluster
 * until their timeout. Not thread-safe.
 */
final class DataClient {
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private static final Set<String> NOT_EXECUTED =
      Set.of("/problems/starting", "/problems/damaged", "/problems/code-failed");

  private final NodeClient client;
  private final List<URI> nodes;
  private int current;

  /**
   * A response of any status.
   *
   * @param body missing if it is not JSON
   */
  record Response(int status, JsonNode body, Optional<String> etag) {
    boolean isSuccess() {
      return status == 200 && body.isObject();
    }

    /** Returns whether a write was committed although it failed. */
    boolean isCommitted() {
      return body.path("stands").asBoolean();
    }

    /** Returns whether a write may take effect although it failed. */
    boolean isOutcomeUnknown() {
      if (body.has("writeOutcome")) {
        return body.path("writeOutcome").asText().equals("unknown");
      }
      // Proxies do not state the outcome.
      return status >= 500 && status != 501 && status != 507 && !NOT_EXECUTED.contains(type());
    }

    private String type() {
      return body.path("type").asText();
    }

    /** Returns the cause of a failure, safe to print. */
    String detail() {
      return status == 200
          ? "the response is not JSON; check that the URL is that of a Converge node"
          : TerminalText.escape(new NodeClient.Response(status, body).detail());
    }

    /** Returns this response if it is a success, and fails the command otherwise. */
    Response orFail() throws CommandFailedException {
      if (!isSuccess()) {
        throw new CommandFailedException("Request failed: " + detail());
      }
      return this;
    }
  }

  /** No node could serve a request. */
  static final class UnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String causes;
    private final boolean mayBeCommitted;

    private UnavailableException(String causes, boolean mayBeCommitted) {
      super(causes);
      this.causes = causes;
      this.mayBeCommitted = mayBeCommitted;
    }

    boolean mayBeCommitted() {
      return mayBeCommitted;
    }

    /** Returns a sentence with the cause for each node. */
    String explanation() {
      return "No node can serve the request: " + causes + ".";
    }
  }

  DataClient(NodeClient client, List<URI> nodes) {
    this.client = client;
    this.nodes = List.copyOf(nodes);
  }

  /** Returns a client that does not fail over. */
  DataClient firstNodeOnly() {
    return new DataClient(client, nodes.subList(0, 1));
  }

  /** Starts the next request at another node. */
  void rotate() {
    current = (current + 1) % nodes.size();
  }

  /** Reads a resource, and fails the command unless that succeeds. */
  Response read(RequestPath path) throws CommandFailedException {
    try {
      return get(path).orFail();
    } catch (UnavailableException e) {
      throw new CommandFailedException(e.explanation());
    }
  }

  Response get(RequestPath path) throws UnavailableException {
    return send(path, _ -> Map.of(), null, false, false);
  }

  /** Sends a write. It may reach several nodes, so the headers must have an idempotency key. */
  Response post(RequestPath path, Map<String, String> headers, JsonNode body)
      throws UnavailableException {
    return send(path, _ -> headers, body, false, false);
  }

  /**
   * Sends a write that only its receiver can deduplicate, so at most one process may execute it.
   */
  Response postOnce(RequestPath path, StoreRequestKey key, JsonNode body)
      throws UnavailableException {
    boolean isRetry = key.isRetry();
    return send(
        path, node -> isRetry ? key.headers() : key.boundTo(runOf(node)), body, !isRetry, isRetry);
  }

  private String runOf(URI node) throws IOException {
    return client
        .exchange(node, "GET", "/health/live", Map.of(), null)
        .headers()
        .firstValue(StoreRequestKey.RUN)
        .orElse("");
  }

  /** The headers of a request to one node. */
  private interface Headers {
    Map<String, String> at(URI node) throws IOException;
  }

  /**
   * Sends a request to one node after the other.
   *
   * @param isOnce whether it must stop at the first node that may have executed it
   * @param isRetry whether an earlier request may have been executed
   */
  private Response send(
      RequestPath path, Headers headers, @Nullable JsonNode body, boolean isOnce, boolean isRetry)
      throws UnavailableException {
    boolean isWrite = body != null;
    boolean mayBeCommitted = isRetry;
    boolean mayBeWaiting = false;
    List<String> causes = new ArrayList<>();
    for (int attempt = 0; attempt < nodes.size(); attempt++) {
      URI node = nodes.get(current);
      String shown = RedactedAddress.of(node.toString());
      boolean isSent = false;
      try {
        Map<String, String> own = headers.at(node);
        isSent = isWrite;
        Response response =
            parse(client.exchange(node, isWrite ? "POST" : "GET", path.text(), own, body));
        mayBeCommitted |= isWrite && (response.isOutcomeUnknown() || response.status() == 200);
        // A rejection does not undo what another node may have committed, unless it is final.
        if (response.isSuccess()
            || response.isCommitted()
            || (!isTemporary(response) && !mayBeCommitted)
            || (response.body().path("final").asBoolean() && !mayBeWaiting)) {
          return response;
        }
        mayBeWaiting |= response.isOutcomeUnknown() && !response.body().has("status");
        causes.add(shown + " responded: " + response.detail());
      } catch (IOException e) {
        mayBeWaiting |= isSent && mayHaveArrived(e);
        mayBeCommitted |= mayBeWaiting;
        causes.add(shown + " " + TerminalText.escape(String.valueOf(e.getMessage())));
      }
      if (mayBeCommitted && isOnce) {
        break;
      }
      rotate();
    }
    throw new UnavailableException(String.join("; ", causes), mayBeCommitted);
  }

  private static Response parse(HttpResponse<byte[]> response) {
    JsonNode body;
    try {
      body = JSON.readTree(response.body());
    } catch (IOException e) {
      body = MissingNode.getInstance();
    }
    return new Response(response.statusCode(), body, response.headers().firstValue("ETag"));
  }

  private static boolean isTemporary(Response response) {
    int status = response.status();
    return response.type().equals("/problems/other-run")
        || status == 408
        || status == 429
        || (status >= 502 && status <= 504);
  }

  private static boolean mayHaveArrived(IOException e) {
    Throwable cause = e.getCause();
    if (cause instanceof OutcomeUnknownException unknown) {
      return !(unknown.getCause() instanceof SSLHandshakeException);
    }
    return !(cause instanceof NoAnswerException);
  }
}
