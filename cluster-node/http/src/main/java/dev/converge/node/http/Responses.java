package dev.converge.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.json.Json;
import dev.converge.node.store.StoreSession;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.SessionToken;
import java.time.Instant;
import java.util.function.UnaryOperator;

/** Builds successful responses; errors are {@link Problem}s. */
public final class Responses {
  /** The header with a client's opaque session token. */
  public static final String CONTEXT_HEADER = "Converge-Context";

  static final String SESSION_HEADER = "Converge-Session";

  private static final HttpHeader MINIMAL = new HttpHeader("Preference-Applied", "return=minimal");

  private Responses() {}

  public static HttpResponse json(JsonNode body) {
    return HttpResponse.create().withBody(MediaTypes.JSON, Json.show(body));
  }

  /** Returns 204 for a client that prefers it, else {@code body}. */
  public static HttpResponse afterWrite(Call call, JsonNode body) {
    return call.wantsMinimal() ? noContent().addHeader(MINIMAL) : json(body);
  }

  /** Returns the header with the client's updated session token. */
  public static HttpHeader context(SessionToken token) {
    return new HttpHeader(CONTEXT_HEADER, token.text());
  }

  /**
   * Adds the entity's context token and, if the client sent one, the merged token for its next
   * request about any entity.
   */
  public static HttpResponse seen(
      Call call, HttpResponse response, SessionToken token, UnaryOperator<SessionToken> shorten) {
    HttpResponse withContext = response.addHeader(context(shorten.apply(token)));
    return ClientContext.of(call)
        .map(before ->
            joined(
                withContext,
                new ClientContext(shorten.apply(before.entities().merge(token)), before.store())))
        .orElse(withContext);
  }

  /** Adds the context tokens for keys of the store. */
  public static HttpResponse seen(Call call, HttpResponse response, StoreSession here) {
    HttpResponse withContext = response.addHeader(context(here));
    return ClientContext.of(call)
        .map(seen ->
            joined(withContext, new ClientContext(seen.entities(), seen.store().merge(here))))
        .orElse(withContext);
  }

  /**
   * Adds the context tokens for store keys, after this node has caught up with all that the client
   * had seen of them.
   */
  public static HttpResponse caughtUp(Call call, HttpResponse response, StoreSession here) {
    HttpResponse withContext = response.addHeader(context(here));
    return ClientContext.of(call)
        .map(seen ->
            joined(withContext, new ClientContext(seen.entities(), seen.store().replacedBy(here))))
        .orElse(withContext);
  }

  private static HttpHeader context(StoreSession session) {
    return new HttpHeader(CONTEXT_HEADER, session.text());
  }

  private static HttpResponse joined(HttpResponse withContext, ClientContext all) {
    return withContext.addHeader(new HttpHeader(SESSION_HEADER, all.text()));
  }

  /** Renders an erasure that {@code node} accepted, which is all that is shown of the entity. */
  public static ObjectNode erased(Erasure erasure, String node) {
    return Json.object()
        .put("time", erasure.time().toString())
        .put("at", Instant.ofEpochMilli(erasure.time().millis()).toString())
        .put("by", node)
        .put("reason", erasure.reason());
  }

  public static HttpResponse noContent() {
    return HttpResponse.create().withStatus(204);
  }
}
