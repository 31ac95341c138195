package dev.converge.node.http.admin;

import dev.converge.node.http.Access;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.metrics.NodeMetrics;
import java.nio.charset.StandardCharsets;

/** {@code GET /metrics}, for Prometheus. */
final class MetricsRoutes {
  private final NodeMetrics metrics;

  MetricsRoutes(NodeMetrics metrics) {
    this.metrics = metrics;
  }

  void addTo(Router router) {
    router.add(
        "GET",
        RoutePaths.METRICS,
        Access.READ,
        call -> {
          call.onlyQuery();
          return metrics
              .scrape(call.header("Accept").orElse(""))
              .thenApply(MetricsRoutes::response);
        });
  }

  private static HttpResponse response(NodeMetrics.Scrape scrape) {

    return HttpResponse.create()
        .withBody(scrape.contentType(), scrape.body().getBytes(StandardCharsets.UTF_8));
  }
}
