package dev.converge.node;

import static dev.converge.node.testing.Requests.HTTP;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.wiring.LocalPartitions;
import dev.converge.pekko.EntityRef;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.stream.IntStream;

/** A node with one counter in each of its partitions. */
public record CountingNode(NodeConfig config, ConvergeNode node) implements AutoCloseable {
  public static final Duration LIMIT = Duration.ofSeconds(60);

  public static CountingNode start(NodeConfig config, int partitions) throws StartupException {
    return new CountingNode(
        config,
        ConvergeNode.start(
            config, ConfigFactory.parseString("converge.partitions.count = " + partitions)));
  }

  public LocalPartitions partitions() {
    return node.partitions();
  }

  /** Returns the id of a partition's counter. */
  public String idIn(int partition) {
    return IntStream.range(0, 1_000)
        .mapToObj(number -> "c" + number)
        .filter(id -> partitions().layout().partitionOf(id) == partition)
        .findFirst()
        .orElseThrow();
  }

  private EntityRef<CounterType.Add, CounterType.Added, BigInteger> counter(int partition) {
    return node.entities().get(new CounterType().type(), idIn(partition));
  }

  /** Waits until a partition accepts writes, and increments its counter. */
  public void increment(int partition) {
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(() ->
            partitions()
                .find(partition)
                .filter(open -> open.replicas().refusesWrites() == null)
                .isPresent());
    counter(partition).run(new CounterType.Add(BigInteger.ONE)).toCompletableFuture().join();
  }

  public int value(int partition) {
    return counter(partition).get().toCompletableFuture().join().state().intValueExact();
  }

  public HttpResponse<String> get(String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + config.http() + path)).timeout(LIMIT).build();
    return HTTP.sendAsync(request, BodyHandlers.ofString()).join();
  }

  @Override
  public void close() {
    node.stop();
  }
}
