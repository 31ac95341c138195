package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

/**
 * Three nodes between which packets vanish, as behind a cable that is out: no connection is closed.
 * {@code -Dconverge.cut=180} for cuts of other lengths, in seconds.
 */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DroppedPacketsTest {
  private static final int NODES = 3;
  private static final Duration CUT = Duration.ofSeconds(Integer.getInteger("converge.cut", 10));

  /**
   * How long after the network's return all have what was written meanwhile, on a machine that has
   * much else to do.
   */
  private static final Duration RESUMES = Duration.ofSeconds(8);

  private static final Duration STARTS = Duration.ofMinutes(2);
  private static final String VALUE = "\"value\":";
  private static final long SPARE_BYTES = 16 << 20;

  @TempDir static Path folder = Path.of(".");

  private final List<Process> processes = new ArrayList<>();
  private final Namespaces network = network();

  private static Namespaces network() {
    try {
      return Namespaces.of(NODES);
    } catch (IOException e) {
      throw new TestAbortedException("no network namespaces here: " + e.getMessage(), e);
    }
  }

  @BeforeAll
  void start() throws IOException {
    for (int i = 1; i <= NODES; i++) {
      Path config = folder.resolve("node-" + i + ".conf");
      Files.writeString(config, config(i));
      List<String> command =
          network.inside(
              i,
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-Xmx256m",
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              "dev.converge.node.cli.Main",
              "node",
              "--supervised",
              "--config",
              config.toString());
      ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
      process.redirectOutput(folder.resolve("node-" + i + ".log").toFile());
      process.environment().put("CLASSPATH", System.getProperty("java.class.path"));
      processes.add(process.start());
    }
  }

  @AfterAll
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor(20, TimeUnit.SECONDS);
    }
    network.close();
  }

  private String config(int node) {
    StringBuilder peers = new StringBuilder();
    for (int i = 1; i <= NODES; i++) {
      peers.append("{ name = node-").append(i).append(", ").append(endpoints(i)).append(" } ");
    }
    return String.format(
        "converge { node { name = node-%d, data-dir = \"%s\" }, %s, peers = [ %s ] }%n"
            + "pekko.fail-mixed-versions = off%n",
        node, folder.resolve("data-" + node), endpoints(node), peers);
  }

  private static String endpoints(int node) {
    String host = Namespaces.address(node);
    return String.format(
        "http { host = %s, port = 8551 }, remote { host = %s, port = 25551 }", host, host);
  }

  /** The output of the last request that failed, with the status and body of its response. */
  private String lastFailure = "";

  /** An answer to a request that is made where the node is; empty if there is none. */
  private String ask(int node, String path, String... options) {
    List<String> command =
        network.inside(node, "curl", "-sS", "--fail-with-body", "--max-time", "5");
    command.addAll(List.of(options));
    command.add("http://" + Namespaces.address(node) + ":8551" + path);
    try {
      return Namespaces.run(command);
    } catch (IOException e) {
      lastFailure = String.valueOf(e.getMessage());
      return "";
    }
  }

  private boolean isWritten(int node, String key) {
    String counter = "{\"type\": \"pncounter\", \"op\": \"increment\"}";
    String command = "{\"command\": \"increment\", \"by\": 1}";
    return ask(node, "/v1/data/" + key, "--json", counter).contains(VALUE)
        && ask(node, "/v1/entities/counter/" + key, "--json", command).contains(VALUE);
  }

  /** Writes a key and an entity; a failure shows the node's log. */
  private void write(int node, String key) throws IOException {
    if (!isWritten(node, key)) {
      throw new AssertionError(
          "node-%d did not accept %s: %s%nIts log:%n%s"
              .formatted(
                  node,
                  key,
                  lastFailure,
                  Files.readString(folder.resolve("node-" + node + ".log"))));
    }
  }

  private boolean isEverywhere(String key) {
    for (int i = 1; i <= NODES; i++) {
      // A counter that was never written has a value too, which is 0.
      String counter = ask(i, "/v1/entities/counter/" + key);
      if (!ask(i, "/v1/data/" + key).contains(VALUE)
          || !counter.contains(VALUE)
          || counter.contains(VALUE + "0")) {
        return false;
      }
    }
    return true;
  }

  private static void await(String what, Duration limit, BooleanSupplier condition) {
    long end = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as("%s within %s", what, limit).isLessThan(end);
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }

  /** Bytes that are in use at a node, without garbage. */
  private long heap(int node) throws IOException {
    String tool = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String pid = Long.toString(processes.get(node - 1).pid());
    String histogram = Namespaces.run(List.of(tool, pid, "GC.class_histogram")).strip();
    String[] total = histogram.substring(histogram.lastIndexOf('\n') + 1).trim().split(" +");
    return Long.parseLong(total[2]);
  }

  @ParameterizedTest(name = "node-1 hears nothing either: {0}")
  @ValueSource(booleans = {true, false})
  void storeAndEntitiesGoOnSoonAfterPacketsOfANodeWereDropped(boolean isDeaf) throws IOException {
    String cut = isDeaf ? "deaf-" : "mute-";
    for (int i = 1; i <= NODES; i++) {
      int node = i;
      await("node-" + i + " starts", STARTS, () -> ask(node, "/health/ready").length() > 0);
    }
    await("it takes writes", STARTS, () -> isWritten(1, cut + "before"));
    await("it is whole", STARTS, () -> isEverywhere(cut + "before"));
    long before = heap(2);

    network.cut(1, isDeaf);
    long end = System.nanoTime() + CUT.toNanos();
    for (int i = 0; System.nanoTime() < end; i++) {
      write(1, cut + "here-" + i);
      write(2, cut + "there-" + i);
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
    write(1, cut + "last-here");
    write(2, cut + "last-there");
    assertThat(isEverywhere(cut + "last-here")).as("it is cut off").isFalse();
    assertThat(heap(2)).as("the heap of a node that talks to it").isLessThan(before + SPARE_BYTES);
    network.heal(1);
    long healed = System.nanoTime();
    await(
        "it goes on",
        RESUMES,
        () -> isEverywhere(cut + "last-here") && isEverywhere(cut + "last-there"));
    System.out.printf(
        "all is everywhere %d ms after a cut of %d s%n",
        (System.nanoTime() - healed) / 1_000_000, CUT.toSeconds());
  }
}
