package dev.converge.node.cli.local;

import dev.converge.client.ConvergeClient;
import dev.converge.node.cluster.internal.PlainHttp;
import dev.converge.replica.threads.Daemon;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Asks {@code /health/ready} of nodes that start until they say yes. Thread-safe. */
final class ReadyProbe implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long PERIOD_MILLIS = 100;

  private final LocalLayout layout;
  private final BiConsumer<Integer, Integer> onReady;
  private final Map<Integer, Integer> runsByNode = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer;
  private final HttpClient client;

  /** Creates a probe that calls {@code onReady} with node and run. */
  ReadyProbe(
      LocalLayout layout, Optional<LocalSecurity> security, BiConsumer<Integer, Integer> onReady) {
    this.layout = layout;
    this.onReady = onReady;
    this.timer = Executors.newSingleThreadScheduledExecutor(Daemon.threads("ready probe"));
    this.client =
        security
            .map(it -> PlainHttp.client(TIMEOUT, it.trust()))
            .orElseGet(() -> PlainHttp.client(TIMEOUT));
    timer.scheduleWithFixedDelay(this::askAll, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  void watch(int node, int run) {
    runsByNode.put(node, run);
  }

  void forget(int node) {
    runsByNode.remove(node);
  }

  private void askAll() {
    runsByNode.forEach((node, run) -> {
      URI url = layout.url(node);
      if (isListening(url) && isReady(url) && runsByNode.remove(node, run)) {
        onReady.accept(node, run);
      }
    });
  }

  /** Costs far less than a failed request, and starting nodes need the CPU. */
  private static boolean isListening(URI url) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), (int) TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private boolean isReady(URI url) {
    try (ConvergeClient node =
        ConvergeClient.builder().nodes(List.of(url)).http(client).timeout(TIMEOUT).build()) {
      return node.send("GET", "/health/ready", null, BodyHandlers.discarding())
              .toCompletableFuture()
              .get()
              .statusCode()
          == 200;
    } catch (ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
