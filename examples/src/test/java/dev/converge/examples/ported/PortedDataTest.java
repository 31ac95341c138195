package dev.converge.examples.ported;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.examples.NodesInJvm;
import dev.converge.examples.ported.UpdateSequence.Verdict;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each program on Pekko's Distributed Data and, with other imports, on Converge. */
@Tag("integration")
class PortedDataTest {
  static final String SETTINGS =
      """
      pekko.loglevel = WARNING
      pekko.actor {
        testkit.typed { single-expect-default = 60s, default-timeout = 60s, system-shutdown-default = 60s }
        serialization-bindings { "dev.converge.examples.ported.DataProgram$Stored" = jackson-json }
      }
      """;
  private static final String CLUSTER =
      """
      pekko.actor.provider = cluster
      # Programs flush changes, so that no timer races with a response.
      pekko.cluster.distributed-data.notify-subscribers-interval = 1h
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      """;
  private static final String OK = "UpdateSuccess";

  @TempDir private static Path directory;
  private static NodesInJvm nodes;
  private static ActorTestKit stock;

  @BeforeAll
  static void start() throws Exception {
    nodes = NodesInJvm.start(1, List.of());
    stock = ActorTestKit.create("stock", ConfigFactory.parseString(SETTINGS + CLUSTER));
    Cluster cluster = Cluster.get(stock.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
  }

  @AfterAll
  static void stop() {
    stock.shutdownTestKit();
    nodes.close();
  }

  private static List<String> run(Class<?> program, ActorTestKit kit) throws Exception {
    return ((DataProgram) program.getConstructor().newInstance()).run(kit, kit.createTestProbe());
  }

  private static void assertReplies(Class<? extends DataProgram> program, String... expected)
      throws Exception {
    assertThat(run(program, stock)).as("on Pekko").containsExactly(expected);

    Class<?> ported = Port.of(program, directory);
    // The serializers must load the ported classes, and a test kit takes no class loader.
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(ported.getClassLoader());
    ActorTestKit kit;
    try {
      kit = ActorTestKit.create("ported", ConfigFactory.parseString(SETTINGS));
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
    try {
      nodes.nodes().get(0).attach(kit.system());
      assertThat(run(ported, kit)).as("on Converge").containsExactly(expected);
    } finally {
      kit.shutdownTestKit();
    }
  }

  /** Each update has Pekko's result, or one of the differences that docs/pekko.md lists. */
  @Test
  void generatedUpdatesHaveTheResultOfPekkosMerge() throws Exception {
    var ported =
        Port.of(GeneratedUpdates.class, directory)
            .getConstructor(ActorTestKit.class, long.class, Runnable.class);
    ActorTestKit kit = ActorTestKit.create("ported", ConfigFactory.parseString(SETTINGS));
    Long only = Long.getLong("converge.seed");
    Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
    try {
      nodes.nodes().get(0).attach(kit.system());
      for (long seed : only == null ? LongStream.range(0, 1_000).toArray() : new long[] {only}) {
        var ours = (UpdateSequence) ported.newInstance(kit, seed, (Runnable) () -> {});
        var pekkos = new GeneratedUpdates(stock, seed, PortedDataTest::awaitNextMillisecond);
        UpdateSequence.compare(ours, pekkos, seed).forEach(it -> counts.merge(it, 1, Integer::sum));
      }
    } finally {
      kit.shutdownTestKit();
    }
    System.out.println("Generated updates: " + counts);
    if (only == null) {
      assertThat(counts).containsOnlyKeys(Verdict.values());
    }
  }

  /** Pekko cannot order the registers that one node creates within a millisecond. */
  private static void awaitNextMillisecond() {
    for (long start = System.currentTimeMillis(); System.currentTimeMillis() == start; ) {
      LockSupport.parkNanos(100_000);
    }
  }

  @Test
  void aCacheKeepsTheClassesOfItsValues() throws Exception {
    assertReplies(
        QuoteCache.class,
        OK,
        "NotFound",
        "Quote Quote[currency=EUR, price=2.50]",
        OK,
        "Long 7",
        OK,
        OK,
        "miss",
        "String @long:7");
  }

  @Test
  void aCartAddsToItsLines() throws Exception {
    assertReplies(
        GroceryCart.class,
        "NotFound",
        OK,
        OK,
        "{tea=5 tea}",
        "ModifyFailure",
        OK,
        "{egg=6 egg, tea=5 tea}");
  }

  @Test
  void metricsLoseAllHostsThatLeft() throws Exception {
    assertReplies(
        HostMetrics.class,
        OK,
        OK,
        OK,
        OK,
        "ModifyFailure",
        "{a=5, b=0, c=2}",
        OK,
        OK,
        "{a=1, c=2}");
  }

  @Test
  void aRegistryHoldsActorReferences() throws Exception {
    assertReplies(ServiceDirectory.class, OK, OK, OK, OK, "2 true", OK, OK, "1 true");
  }

  @Test
  void anInitialValueCountsOnce() throws Exception {
    assertReplies(
        FreeSeats.class,
        OK,
        "[Seat[number=2]] true",
        OK,
        OK,
        "[] false",
        OK,
        "[Seat[number=3]] false");
  }

  @Test
  void aChangeFollowsItsResponse() throws Exception {
    assertReplies(
        Turnstile.class, OK, "now 12", OK, "now -9", "DeleteSuccess", "closed", "1 replica");
  }

  @Test
  void aVoteSpansFourTypes() throws Exception {
    assertReplies(
        LunchVote.class,
        OK,
        "open false",
        OK,
        OK,
        OK,
        OK,
        OK,
        OK,
        OK,
        "open true",
        "2 voters true",
        "{1=3, 2=-2} null",
        "lunch!!");
  }
}
