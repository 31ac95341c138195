package dev.converge.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.RestartingNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes are restarted, one after the other, and clients behind a balancer notice nothing. */
@Tag("integration")
class RollingRestartTest {
  private static final int CLIENTS = 3;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<NodeConfig> configs = new ArrayList<>();
  private final List<RestartingNode> nodes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean isOver;

  /** Nodes whose health check said yes when the balancer asked last. */
  private final ConcurrentSkipListSet<Integer> healthy = new ConcurrentSkipListSet<>();

  private final AtomicInteger turn = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  @TempDir private Path folder;

  private void configure() {
    List<Peer> all = new NodeGroup(3).peers();
    for (Peer self : all) {
      configs.add(
          Loopback.config(self, folder.resolve(self.name()))
              .peers(all)
              .drainTime(Duration.ofMillis(800))
              .build());
    }
  }

  @AfterEach
  void stop() throws Exception {
    isOver = true;
    for (Thread thread : threads) {
      thread.join();
    }
    nodes.parallelStream().forEach(RestartingNode::stop);
  }

  @Test
  void noRequestFails() throws Exception {
    configure();
    for (NodeConfig config : configs) {
      nodes.add(RestartingNode.start(config, FirstStart.of(config, configs)));
    }
    run(this::checkHealth);
    await("all are healthy", () -> healthy.size() == 3);
    for (int i = 0; i < CLIENTS; i++) {
      run(this::write);
    }
    for (int node = 0; node < 3; node++) {
      awaitWrites(20);
      assertThat(send("POST", node, "/v1/drain", "").statusCode()).isEqualTo(202);
      nodes.get(node).terminated().toCompletableFuture().join();
      awaitWrites(20);
      nodes.set(node, RestartingNode.start(configs.get(node), ConfigFactory.empty()));
      await("it is healthy again", () -> healthy.size() == 3);
    }
    awaitWrites(20);
    isOver = true;
    for (Thread thread : threads) {
      thread.join();
    }

    assertThat(failures).isEmpty();
    for (int i = 0; i < 3; i++) {
      int node = i;
      await("all counts at each", () -> value(node).contains("\"value\":" + written + "}"));
    }
  }

  private void run(Runnable task) {
    Thread thread =
        new Thread(() -> {
          while (!isOver) {
            task.run();
          }
        });
    thread.start();
    threads.add(thread);
  }

  private void checkHealth() {
    for (int node = 0; node < 3; node++) {
      try {
        if (send("GET", node, "/health/ready", "").statusCode() == 200) {
          healthy.add(node);
        } else {
          healthy.remove(node);
        }
      } catch (IOException e) {
        healthy.remove(node);
      }
    }
    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
  }

  private void write() {
    List<Integer> there = List.copyOf(healthy);
    int node = there.get(turn.incrementAndGet() % there.size());
    try {
      HttpResponse<String> answer =
          send("POST", node, "/v1/entities/counter/all", "{\"command\":\"increment\"}");
      if (answer.statusCode() == 200) {
        written.incrementAndGet();
      } else {
        failures.add("node " + node + " says " + answer.body());
      }
    } catch (IOException e) {
      failures.add("node " + node + ": " + e);
    }
  }

  private String value(int node) {
    try {
      return send("GET", node, "/v1/entities/counter/all", "").body();
    } catch (IOException e) {
      return "";
    }
  }

  private HttpResponse<String> send(String method, int node, String path, String body)
      throws IOException {
    URI url = URI.create("http://" + configs.get(node).http() + path);
    HttpRequest.Builder request = HttpRequest.newBuilder(url).timeout(LIMIT);
    try {
      return http.send(
          request.method(method, BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void awaitWrites(int more) {
    int before = written.get();
    await("clients go on; " + failures, () -> written.get() >= before + more);
  }

  private static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as(what).isLessThan(end);
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }
}
