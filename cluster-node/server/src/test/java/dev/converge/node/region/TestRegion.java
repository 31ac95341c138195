package dev.converge.node.region;

import static dev.converge.node.testing.Waits.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.NodeInternals;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Loopback;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A region of up to four workers in this JVM, numbered from 1. They gossip and poll more often than
 * by default. They stall together and never crash, so their failure detection tolerates long
 * pauses. Leases keep their time.
 */
public final class TestRegion implements AutoCloseable {
  private static final int MOST = 4;

  private final Path directory;
  private final String name;
  private final PartitionLayout layout;
  private final int firstPort = FreePorts.row(3 * MOST, new Random());
  private final List<String> databases = new ArrayList<>(List.of(TestPostgres.newDatabase()));
  private final Map<Integer, ConvergeNode> running = new ConcurrentSkipListMap<>();
  private String settings = "";
  private UnaryOperator<NodeBuilder> building = UnaryOperator.identity();

  public TestRegion(Path directory, String name, int partitions) {
    this.directory = directory.resolve(name);
    this.name = name;
    this.layout = new PartitionLayout(partitions, partitions == 1 ? 0 : 1);
  }

  /** Adds settings in HOCON, for the workers that start later. */
  public TestRegion settings(String hocon) {
    settings += "\n" + hocon;
    return this;
  }

  /** Keeps the default intervals. */
  public TestRegion inRealTime() {
    return settings("converge-test.interval-factor = 1");
  }

  /** Customizes the workers that start later, for example with entity types or a clock. */
  public TestRegion building(UnaryOperator<NodeBuilder> how) {
    building = how;
    return this;
  }

  /** Returns the JDBC URLs, which can be changed before the first start. */
  public List<String> databases() {
    return databases;
  }

  /** Gives each region the first two workers of the others as contacts. */
  public static void connect(TestRegion... regions) {
    for (TestRegion region : regions) {
      for (TestRegion other : regions) {
        region.settings(
            "converge.regions.%s.contact = [\"127.0.0.1:%s\", \"127.0.0.1:%s\"]"
                .formatted(other.name, other.remotePort(1), other.remotePort(2)));
      }
    }
  }

  /** Starts worker 1 of all regions at once, because each would wait for the other regions. */
  public static void found(TestRegion... regions) throws Exception {
    List<FutureTask<TestRegion>> starts = new ArrayList<>();
    for (TestRegion region : regions) {
      FutureTask<TestRegion> start = new FutureTask<>(() -> region.start(1));
      starts.add(start);
      new Thread(start).start();
    }
    for (FutureTask<TestRegion> start : starts) {
      start.get();
    }
  }

  public String name() {
    return name;
  }

  public PartitionLayout layout() {
    return layout;
  }

  public Path sharedDir() {
    return directory.resolve("shared");
  }

  public Path dataDir(int worker) {
    return directory.resolve("worker-" + worker);
  }

  public int remotePort(int worker) {
    return firstPort + MOST + worker - 1;
  }

  /** Returns the address of the first running worker. */
  public URI http() {
    return http(running.keySet().iterator().next());
  }

  public URI http(int worker) {
    return URI.create("http://127.0.0.1:" + (firstPort + worker - 1));
  }

  /** Writes a worker's configuration file and returns its path. */
  public Path configFile(int worker) {
    String text =
        """
        converge {
          node { name = %s-%s, data-dir = %s, drain-time = 0s }
          http.port = %s
          remote.port = %s
          actors.port = %s
          database { kind = postgresql, user = postgres }
          partitions.count = %s
          region { name = %s, databases = [%s], shared-dir = %s }
        }
        converge-test.interval-factor = 4
        pekko.cluster.failure-detector.acceptable-heartbeat-pause = 30s
        """
            .formatted(
                name,
                worker,
                ConfigUtil.quoteString(dataDir(worker).toString()),
                http(worker).getPort(),
                remotePort(worker),
                remotePort(worker) + MOST,
                layout.count(),
                name,
                databases.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(", ")),
                ConfigUtil.quoteString(sharedDir().toString()));
    try {
      Files.createDirectories(sharedDir());
      return Files.writeString(
          directory.resolve("worker-" + worker + ".conf"),
          text + Loopback.openUnlessSecured(settings) + settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts workers one after the other, and waits until all running ones share the partitions. */
  public TestRegion start(int... workers) throws StartupException, InvalidConfigException {
    for (int worker : workers) {
      launch(worker);
    }
    awaitBalanced();
    return this;
  }

  /** Starts a worker without waiting for partitions to move to it. */
  public ConvergeNode launch(int worker) throws StartupException, InvalidConfigException {
    ConvergeNode node =
        building.apply(ConvergeNode.builder(ConfigLoader.load(configFile(worker)))).start();
    running.put(worker, node);
    return node;
  }

  /** Stops a worker gracefully, which hands its partitions over. */
  public void stop(int worker) {
    Objects.requireNonNull(running.remove(worker)).stop();
  }

  public ConvergeNode node(int worker) {
    return Objects.requireNonNull(running.get(worker));
  }

  /** Returns the partitions as a worker sees them, with its {@link Partitions#region}. */
  public Partitions partitions(int worker) {
    return NodeInternals.partitions(node(worker));
  }

  /** Waits until each partition is open, and the workers' shares differ by at most one. */
  public void awaitBalanced() {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(() -> {
          IntSummaryStatistics shares =
              running.keySet().stream()
                  .mapToInt(it -> partitions(it).open().size())
                  .summaryStatistics();
          assertThat(shares.getSum()).as("open partitions").isEqualTo(layout.count());
          assertThat(shares.getMax() - shares.getMin()).as("imbalance").isLessThanOrEqualTo(1);
          running.values().forEach(node -> assertThat(node.notReadyCause()).isEmpty());
          running.values().forEach(node -> assertThat(node.unavailablePartitions()).isEmpty());
        });
  }

  /** Returns the worker that hosts a partition now. */
  public int hostOf(int partition) {
    return running.keySet().stream()
        .filter(worker -> partitions(worker).find(partition).isPresent())
        .findFirst()
        .orElseThrow();
  }

  /** Returns an id, beginning with {@code prefix}, whose partition a worker hosts now. */
  public String idAt(int worker, String prefix) {
    return idIn(partitions(worker).open().get(0).id().number(), prefix);
  }

  public String idIn(int partition, String prefix) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(id -> layout.partitionOf(id) == partition)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    List<CompletableFuture<Void>> stops = new ArrayList<>();
    for (ConvergeNode node : running.values()) {
      stops.add(CompletableFuture.runAsync(node::stop, task -> new Thread(task).start()));
    }
    running.clear();
    stops.forEach(CompletableFuture::join);
  }
}
