package dev.converge.client;

import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link Hosts} informed. It finds hosts in the background with health checks, which need no
 * token, so that no call waits for a URL that is unreachable or in another region. Thread-safe.
 */
final class HostSearch {
  private static final Logger LOG = LoggerFactory.getLogger(HostSearch.class);

  private final Exchanges exchanges;
  private final Nodes nodes;
  private final Callable<? extends Collection<URI>> workers;
  private final Duration limit;
  private final Hosts hosts;
  private final AtomicBoolean isListing = new AtomicBoolean();

  /**
   * Creates a search that has not started.
   *
   * @param workers returns URLs beside those of {@code nodes}; may block
   * @param limit the timeout of a health check
   */
  HostSearch(
      Exchanges exchanges,
      Nodes nodes,
      Callable<? extends Collection<URI>> workers,
      Duration limit) {
    this.exchanges = exchanges;
    this.nodes = nodes;
    this.workers = workers;
    this.limit = limit;
    this.hosts = new Hosts(nodes, this::start, System.nanoTime());
  }

  Hosts hosts() {
    return hosts;
  }

  /** Records what a response says about its sender. */
  void learn(Nodes.Node from, HttpHeaders headers) {
    String run = headers.firstValue(Request.RUN).orElse("");
    if (!run.isEmpty()) {
      nodes.runs(from, run);
    }
    headers
        .firstValue(Placement.HEADER)
        .ifPresentOrElse(
            header -> hosts.responded(from, header, run, System.nanoTime()),
            () -> hosts.lost(from));
  }

  private void start() {
    if (isListing.compareAndSet(false, true)) {
      Later.THREADS.execute(this::search);
    }
  }

  private void search() {
    try {
      hosts.offer(List.copyOf(workers.call()), System.nanoTime());
    } catch (Exception e) {
      LOG.warn("Cannot list the workers; using the previous list: {}", e.toString());
    } finally {
      isListing.set(false);
    }
    List<Nodes.Node> candidates = hosts.candidates();
    if (candidates.size() > 1) {
      candidates.forEach(this::ask);
    }
  }

  private void ask(Nodes.Node node) {
    CompletableFuture.completedFuture(node.url())
        .thenApply(url -> HttpRequest.newBuilder(Transport.at(url, "/health/live")).timeout(limit))
        .thenCompose(request -> exchanges.text(request.build()))
        .whenComplete((response, error) -> {
          if (error == null) {
            learn(node, response.headers());
          } else {
            LOG.debug("Not sending requests directly to {}: {}", node, error.toString());
            hosts.lost(node);
          }
        });
  }
}
