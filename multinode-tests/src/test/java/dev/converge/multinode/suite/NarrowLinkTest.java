package dev.converge.multinode.suite;

import static dev.converge.multinode.suite.DistantCluster.DISTANT;
import static dev.converge.multinode.suite.DistantCluster.NEAR;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import dev.converge.multinode.suite.DistantCluster.Condition;
import dev.converge.multinode.suite.Namespaces.Way;
import dev.converge.multinode.suite.Payloads.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Transfers over real TCP and a link with a limited rate. Each runs on a fast link first, which
 * shows how many bytes it needs. {@code -Dconverge.links=REGEX} selects from all cases by name.
 */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NarrowLinkTest {
  /** Has every kind of work with both numbers of partitions, and every rate in each direction. */
  private static final String SELECTION =
      "p1-(join-512k-both|catch_up-512k-in|burst-128k-out|store-512k-in|store_catch_up-2000k-out|attachment-128k-in)"
          + "|p4-(join-2000k-in|catch_up-128k-both|burst-2000k-both|store-128k-both|store_catch_up-512k-in|attachment-512k-out)";

  /** How long a transfer's payload keeps the link busy. */
  private static final int SECONDS = 14;

  private static final Duration SLACK = Duration.ofSeconds(30);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

  /** After this time, no connection keeps the window that it has learned on the fast link. */
  private static final Duration WINDOW_DECAY = Duration.ofSeconds(3);

  enum Work {
    JOIN,
    CATCH_UP,
    BURST,
    STORE,
    STORE_CATCH_UP,
    ATTACHMENT
  }

  /** Where the link is narrow, seen from the distant node. The data flows that way, if it can. */
  enum Direction {
    IN,
    OUT,
    BOTH;

    Set<Way> ways() {
      return this == BOTH ? Set.of(Way.values()) : Set.of(Way.valueOf(name()));
    }
  }

  record Case(int partitions, Work work, int kilobits, Direction direction) {
    int payloadBytes() {
      return kilobits * 1_000 / 8 * SECONDS;
    }

    /**
     * Returns the bytes that the case is meant to send. A fast run can need half of them by luck,
     * if one near node gets the distant node's values from the other.
     */
    long leastBaseline() {
      return work == Work.STORE_CATCH_UP ? (long) payloadBytes() * direction.ways().size() : 0;
    }

    boolean hasOutage() {
      return work == Work.JOIN || work == Work.CATCH_UP || work == Work.STORE_CATCH_UP;
    }

    /** On the narrowest link, the writes would be a large part of the traffic. */
    boolean hasFinalWrites() {
      return kilobits >= 512 && (work == Work.STORE || work == Work.ATTACHMENT);
    }

    @Override
    public String toString() {
      return "p%s-%s-%sk-%s"
          .formatted(partitions, work, kilobits, direction)
          .toLowerCase(Locale.ROOT);
    }
  }

  private record Outcome(
      boolean isDone, Duration time, Map<Way, Long> bytes, Duration pause, List<String> warnings) {
    long total() {
      return bytes.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private final List<String> table = new ArrayList<>();
  private Payload toJoin;
  private int partitions;
  private DistantCluster cluster;
  private Payloads payloads;

  static List<Case> cases() {
    Pattern names =
        Pattern.compile(
            System.getProperty(
                "converge.links", Boolean.getBoolean("tests.full") ? "" : SELECTION));
    List<Case> cases = new ArrayList<>();
    for (int partitions : List.of(1, 4)) {
      for (Work work : Work.values()) {
        for (int kilobits : List.of(128, 512, 2_000)) {
          for (Direction direction : Direction.values()) {
            cases.add(new Case(partitions, work, kilobits, direction));
          }
        }
      }
    }
    return cases.stream().filter(it -> names.matcher(it.toString()).find()).toList();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void aTransferTakesLittleMoreThanItsBytesNeed(Case it) throws IOException {
    useCluster(it);
    Outcome fast = transfer(it, Set.of(), DistantCluster.PATIENCE);
    long bytes = it.direction().ways().stream().mapToLong(fast.bytes()::get).max().orElseThrow();
    Duration needed = Duration.ofMillis(bytes * 8 / it.kilobits());
    Duration limit = needed.multipliedBy(2).plus(SLACK);
    Outcome narrow = transfer(it, it.direction().ways(), limit);

    double ratio = (double) narrow.total() / Math.max(fast.total(), it.leastBaseline());
    String row =
        String.format(
            Locale.ROOT,
            "%-28s %8d %9d %5.2f %7d %7d %7s %8s",
            it,
            fast.total() / 1_000,
            narrow.total() / 1_000,
            ratio,
            needed.toSeconds(),
            limit.toSeconds(),
            narrow.isDone() ? narrow.time().toSeconds() : "never",
            it.hasFinalWrites() ? narrow.pause().toMillis() : "");
    table.add(row);
    System.out.println(row);
    assertSoftly(softly -> {
      softly.assertThat(fast.isDone()).as("%s ends on a fast link", it).isTrue();
      softly.assertThat(narrow.isDone()).as("%s ends within %s", it, limit).isTrue();
      softly
          .assertThat(ratio)
          .as("%s: its bytes, relative to a fast link", it)
          .isLessThanOrEqualTo(1.5);
      softly.assertThat(narrow.warnings()).as("%s: warnings", it).isEmpty();
      softly
          .assertThat(narrow.pause())
          .as("%s: the slowest final write", it)
          .isLessThanOrEqualTo(LONGEST_PAUSE);
    });
  }

  /** After earlier outages, the distant node would count as flapping and delay its returns. */
  private void useCluster(Case it) throws IOException {
    int count = it.partitions();
    if (count != partitions || it.hasOutage()) {
      closeCluster();
      Path logs = Files.createDirectories(Path.of("target", "multinode")).toAbsolutePath();
      cluster = new DistantCluster(Files.createTempDirectory(logs, "links-p" + count + "-"), count);
      payloads = new Payloads(cluster);
      toJoin = null;
      cluster.start();
      partitions = count;
    }
  }

  private Outcome transfer(Case it, Set<Way> narrow, Duration limit) throws IOException {
    cluster.settle();
    List<Condition> pending = new ArrayList<>();
    prepare(it).forEach(payload -> pending.addAll(payload.atAllNodes()));
    List<String> earlier = cluster.warnings();
    cluster.limit(narrow, it.kilobits() * 1_000L);
    if (!narrow.isEmpty()) {
      LockSupport.parkNanos(WINDOW_DECAY.toNanos());
    }
    Map<Way, Long> bytes = new EnumMap<>(Way.class);
    for (Way way : Way.values()) {
      bytes.put(way, -cluster.bytes(way));
    }
    long start = System.nanoTime();
    AtomicBoolean isWriting = new AtomicBoolean(it.hasFinalWrites());
    CompletableFuture<Duration> pause =
        CompletableFuture.supplyAsync(() -> slowestFinalWrite(isWriting));
    boolean isDone;
    try {
      begin(it).forEach(payload -> pending.addAll(payload.atAllNodes()));
      pending.add(cluster::isWhole);
      isDone = DistantCluster.holdsWithin(limit.minus(since(start)), () -> drain(pending));
    } finally {
      isWriting.set(false);
    }
    Duration time = since(start);
    // Duplicates may still be queued behind the last useful byte.
    cluster.limit(Set.of(), 0);
    List<String> warnings = cluster.warnings();
    warnings.removeAll(earlier);
    cluster.settle();
    for (Way way : Way.values()) {
      bytes.merge(way, cluster.bytes(way), Long::sum);
    }
    return new Outcome(isDone, time, bytes, pause.join(), warnings);
  }

  /** Does what precedes the transfer. */
  private List<Payload> prepare(Case it) throws IOException {
    switch (it.work()) {
      case JOIN -> {
        if (toJoin == null) {
          toJoin = payloads.documents(NEAR, it.payloadBytes());
        }
        cluster.replaceDistantNode();
        return List.of(toJoin);
      }
      case CATCH_UP, STORE_CATCH_UP -> {
        cluster.isolate();
        return write(it);
      }
      default -> {
        return List.of();
      }
    }
  }

  private List<Payload> begin(Case it) throws IOException {
    cluster.reconnect();
    return switch (it.work()) {
      case BURST, STORE, ATTACHMENT -> write(it);
      case JOIN, CATCH_UP, STORE_CATCH_UP -> List.of();
    };
  }

  private List<Payload> write(Case it) throws IOException {
    List<Payload> written = new ArrayList<>();
    for (Way way : it.direction().ways()) {
      int writer = way == Way.IN ? NEAR : DISTANT;
      // The distant node sends its data to two peers.
      int bytes = it.payloadBytes() / (way == Way.IN ? 1 : 2);
      written.add(
          switch (it.work()) {
            case JOIN, CATCH_UP, BURST -> payloads.documents(writer, bytes);
            case STORE, STORE_CATCH_UP -> payloads.storeValues(writer, bytes);
            case ATTACHMENT -> payloads.attachment(writer, bytes);
          });
    }
    return written;
  }

  private static boolean drain(List<Condition> pending) throws IOException {
    while (!pending.isEmpty() && pending.get(0).holds()) {
      pending.remove(0);
    }
    return pending.isEmpty();
  }

  private Duration slowestFinalWrite(AtomicBoolean isWriting) {
    long slowest = 0;
    while (isWriting.get()) {
      long start = System.nanoTime();
      DistantCluster.await(
          "a final write", DistantCluster.PATIENCE, () -> cluster.writeFinally(NEAR) != null);
      slowest = Math.max(slowest, System.nanoTime() - start);
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
    return Duration.ofNanos(slowest);
  }

  private static Duration since(long start) {
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private void closeCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @AfterAll
  void report() {
    closeCluster();
    System.out.printf(
        "%-28s %8s %9s %5s %7s %7s %7s %8s%n%s%n",
        "case",
        "fast kB",
        "narrow kB",
        "ratio",
        "needs s",
        "limit s",
        "took s",
        "pause ms",
        String.join("\n", table));
  }
}
