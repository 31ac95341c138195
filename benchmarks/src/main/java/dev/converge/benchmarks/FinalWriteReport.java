package dev.converge.benchmarks;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Measures the latency of {@code write=final} and {@code write=majority} over HTTP, on three idle
 * nodes with default settings. The arguments are the number of partitions (1) and of writes at each
 * level (200).
 */
public final class FinalWriteReport {
  private static final int NODES = 3;
  private static final double TARGET_MILLIS = 250;

  /** Lets the watermarks of the previous write settle, so that each finds an idle cluster. */
  private static final long PAUSE_MILLIS = 200;

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private FinalWriteReport() {}

  /** Prints the report, and exits with 1 if the median of final writes exceeds 250 ms. */
  public static void main(String[] args)
      throws IOException, InterruptedException, StartupException {
    int partitions = args.length > 0 ? Integer.parseInt(args[0]) : 1;
    int writes = args.length > 1 ? Integer.parseInt(args[1]) : 200;
    Path folder = Files.createTempDirectory("converge-final");
    int port = FreePorts.row(2 * NODES, new Random());
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      peers.add(
          new Peer(
              "node-" + (i + 1),
              new Endpoint("127.0.0.1", port + 2 * i),
              new Endpoint("127.0.0.1", port + 2 * i + 1)));
    }
    List<ConvergeNode> nodes = new ArrayList<>();
    double median;
    try {
      for (Peer self : peers) {
        NodeConfig config =
            NodeConfig.builder(self.name())
                .access(AccessConfig.ANONYMOUS_OPERATORS)
                .dataDir(folder.resolve(self.name()))
                .http(self.http())
                .remote(self.remote())
                .peers(peers)
                .build();
        nodes.add(
            ConvergeNode.builder(config)
                .settings(
                    ConfigFactory.parseMap(
                        Map.of(
                            "converge.partitions.count",
                            partitions,
                            "converge.link.secret",
                            "the-benchmark-cluster")))
                .start());
      }
      long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
      for (int warm = 0; warm < writes && System.nanoTime() - deadline < 0; ) {
        warm += take(port, warm, "warm-", "final").statusCode() == 200 ? 1 : 0;
      }
      measure(port, partitions, writes, "majority");
      median = measure(port, partitions, writes, "final");
    } finally {
      nodes.forEach(ConvergeNode::stop);
      try (Stream<Path> files = Files.walk(folder)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      }
    }
    System.exit(median <= TARGET_MILLIS ? 0 : 1);
  }

  /** Prints the latencies at one level, and returns their median. */
  private static double measure(int port, int partitions, int writes, String level)
      throws IOException, InterruptedException {
    double[] millis = new double[writes];
    for (int i = 0; i < writes; i++) {
      Thread.sleep(PAUSE_MILLIS);
      long start = System.nanoTime();
      HttpResponse<String> response = take(port, i, level, level);
      millis[i] = (System.nanoTime() - start) / 1e6;
      if (response.statusCode() != 200) {
        throw new IOException("a write failed: " + response.body());
      }
    }
    Arrays.sort(millis);
    System.out.printf(
        Locale.ROOT,
        "%d partitions, write=%s: median %.1f ms, p99 %.1f ms of %d writes%n",
        partitions,
        level,
        millis[writes / 2],
        millis[writes * 99 / 100],
        writes);
    return millis[writes / 2];
  }

  private static HttpResponse<String> take(int firstPort, int number, String prefix, String level)
      throws IOException, InterruptedException {
    URI uri =
        URI.create(
            "http://127.0.0.1:%s/v1/entities/claim/%s%s?write=%s"
                .formatted(firstPort + 2 * (number % NODES) + 1, prefix, number, level));
    return HTTP.send(
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"command\":\"take\",\"owner\":\"ada\"}"))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
