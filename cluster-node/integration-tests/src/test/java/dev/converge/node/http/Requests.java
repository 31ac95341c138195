package dev.converge.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.replica.memory.MemoryBudget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;

/** Sends requests to routes as the HTTP server does, without a socket. */
public final class Requests implements AutoCloseable {
  private final ActorSystem system = ActorSystem.create("routes");
  private final Router router;

  /** The caller of the requests. */
  public Principal who = Principal.anybody(Role.OPERATE);

  /**
   * A response.
   *
   * @param status the status
   * @param headers by name
   * @param body the body; an empty object without one
   */
  public record Answer(int status, Map<String, String> headers, JsonNode body) {
    public String text() {
      return body.toString();
    }

    public String detail() {
      return body.get("detail").textValue();
    }
  }

  public Requests(Router router) {
    this.router = router;
  }

  /**
   * Sends one request.
   *
   * @param uri path, and query if there is one
   * @param body JSON, in which ' stands for "
   * @param headers names and values, in turn
   */
  public Answer call(String method, String uri, String body, String... headers) throws Exception {
    HttpResponse response = respond(method, uri, body, headers);
    ByteString bytes = bytes(response);
    Map<String, String> said = new HashMap<>();
    response.headers().forEach(header -> said.put(header.name(), header.value()));
    return new Answer(
        response.status(), said, bytes.isEmpty() ? Json.object() : Json.read(bytes.toArray()));
  }

  /** Returns the body of a GET that is no JSON document. */
  public String text(String uri) throws Exception {
    return bytes(respond("GET", uri, "")).utf8String();
  }

  private ByteString bytes(HttpResponse response) throws Exception {
    return response
        .body()
        .bytes()
        .runFold(ByteString.emptyByteString(), ByteString::concat, system)
        .toCompletableFuture()
        .get(5, TimeUnit.SECONDS);
  }

  private HttpResponse respond(String method, String uri, String body, String... headers) {
    String[] parts = uri.split("\\?", 2);
    Map<String, String> query = new HashMap<>();
    if (parts.length > 1) {
      for (String pair : parts[1].split("&")) {
        String[] nameAndValue = pair.split("=", 2);
        query.put(nameAndValue[0], nameAndValue[1]);
      }
    }
    List<HttpHeader> sent = new ArrayList<>();
    for (int i = 0; i < headers.length; i += 2) {
      sent.add(new HttpHeader(headers[i], headers[i + 1]));
    }
    try {
      Router.Match match = router.find(method, Arrays.asList(parts[0].substring(1).split("/")));
      Call call =
          new Call(
              HttpRequest.of(method, uri).addHeaders(sent),
              match.path(),
              query,
              body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
              who,
              CallerLimits.of(MemoryBudget.ofHeap(), Runnable::run).share(""),
              Set.of());
      HttpResponse response = match.handler().handle(call).toCompletableFuture().join();
      return ResponseTap.pass(call.request(), match, response);
    } catch (CompletionException | Problem | BadInputException e) {
      return Problem.of(e).response();
    }
  }

  /** Returns the Server-Sent Events of a GET, to be read with {@link #next}. */
  public SinkQueueWithCancel<ByteString> events(String uri, String... headers) {
    HttpResponse response = respond("GET", uri, "", headers);
    if (!response.body().type().startsWith("text/event-stream")) {
      throw new AssertionError("no events: " + response);
    }
    return response.body().bytes().toMat(Sink.queue(), Keep.right()).run(system);
  }

  public static String next(SinkQueueWithCancel<ByteString> events) throws Exception {
    return events
        .pull()
        .toCompletableFuture()
        .get(Duration.ofSeconds(5).toMillis(), TimeUnit.MILLISECONDS)
        .orElseThrow()
        .utf8String();
  }

  @Override
  public void close() {
    system.terminate();
  }
}
