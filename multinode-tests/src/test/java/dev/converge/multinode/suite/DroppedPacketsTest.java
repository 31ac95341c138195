package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  private NamespacedNodes nodes;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    nodes = new NamespacedNodes(folder, NODES, "");
    for (int i = 1; i <= NODES; i++) {
      nodes.start(i);
    }
  }

  @AfterAll
  void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  /** The output of the last request that failed, with the status and body of its response. */
  private String lastFailure = "";

  /** An answer to a request that is made where the node is; empty if there is none. */
  private String ask(int node, String path, String... options) {
    try {
      return nodes.request(node, path, Duration.ofSeconds(5), options);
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
          "node-%s did not accept %s: %s%nIts log:%n%s"
              .formatted(node, key, lastFailure, nodes.log(node)));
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
    String pid = Long.toString(nodes.pid(node));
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

    nodes.network().cut(1, isDeaf);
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
    nodes.network().heal(1);
    long healed = System.nanoTime();
    await(
        "it goes on",
        RESUMES,
        () -> isEverywhere(cut + "last-here") && isEverywhere(cut + "last-there"));
    System.out.printf(
        "all is everywhere %s ms after a cut of %s s%n",
        (System.nanoTime() - healed) / 1_000_000, CUT.toSeconds());
  }
}
