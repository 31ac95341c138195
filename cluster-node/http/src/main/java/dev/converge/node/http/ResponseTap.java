package dev.converge.node.http;

import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import org.jspecify.annotations.Nullable;

/** Lets tests compare the responses of all nodes in their JVM with the OpenAPI file. */
public final class ResponseTap {
  /** Receives the response of each request that has a route; must not throw. */
  interface Listener {
    void responded(HttpRequest request, Router.Route route, HttpResponse response);
  }

  private static volatile @Nullable Listener listener;

  private ResponseTap() {}

  static void listen(Listener replacement) {
    listener = replacement;
  }

  public static HttpResponse pass(
      HttpRequest request, Router.@Nullable Match match, HttpResponse response) {
    Listener present = listener;
    if (present != null && match != null) {
      present.responded(request, match.route(), response);
    }
    return response;
  }
}
