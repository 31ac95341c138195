package dev.converge.replica.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.connection.SimulatedLink.Way;
import dev.converge.replica.peer.LinkWorld.Node;
import dev.converge.replica.peer.PeerStatus.Saturation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three nodes with the default settings and real connections. The third is behind a line with a
 * bandwidth, a queue and a delay. All times are simulated.
 */
class NarrowLinkSimulationTest {
  private static final long GIGABIT = 1_000_000_000;

  /** Work that the line has to carry. */
  enum Job {
    CATCH_UP(world -> whileAway(world, () -> write(world, 10_000, 100, 0))),
    CATCH_UP_WITH_TWO_WRITERS(world -> whileAway(world, () -> write(world, 10_000, 100, 0, 1))),
    CATCH_UP_OF_LARGE_ROWS(world -> whileAway(world, () -> write(world, 20, 60_000, 0, 1))),
    CATCH_UP_WITHOUT_THE_WRITER(world ->
        whileAway(
            world,
            () -> {
              write(world, 10_000, 100, 0);
              world.cut(0, 2);
            })),
    CATCH_UP_WITH_A_RESTART(world -> {
      whileAway(world, () -> write(world, 8_000, 100, 0));
      world.run(1_000);
      world.node(2).crash();
      world.node(2).start();
    }),
    BURST(world -> write(world, 10_000, 100, 0)),
    BURST_AT_ALL_NODES(world -> write(world, 9_000, 100, 0, 1, 2));

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    final Consumer<LinkWorld> start;

    Job(Consumer<LinkWorld> start) {
      this.start = start;
    }
  }

  private record Line(LinkWorld world, Way in, Way out) {
    static Line of(long bitsIn, long bitsOut, long roundTrip) {
      LinkWorld world = new LinkWorld(1, 3, LinkSettings.DEFAULT);
      Line line = new Line(world, new Way(bitsIn, roundTrip / 2), new Way(bitsOut, roundTrip / 2));
      world.connect((from, to) -> to == 2 ? line.in : from == 2 ? line.out : new Way(GIGABIT, 0));
      world.run(10_000);
      assertThat(world.node(2).isUp(0) && world.node(2).isUp(1)).isTrue();
      return line;
    }
  }

  private record Cost(long bytesIn, long bytesOut, long millis) {}

  private static void write(LinkWorld world, int rows, int bytes, int... writers) {
    int each = Math.max(1, rows / 200);
    for (int i = 0; i < rows / each; i++) {
      world.node(writers[i % writers.length]).commit(each, bytes);
      world.run(10);
    }
  }

  private static void whileAway(LinkWorld world, Runnable work) {
    world.node(2).crash();
    world.run(6_000);
    work.run();
    world.run(1_000);
    world.nodes.forEach(node -> node.membership.lost.clear());
    world.node(2).start();
  }

  private static Cost run(Line line, Consumer<LinkWorld> job) {
    LinkWorld world = line.world();
    job.accept(world);
    long start = world.now();
    assertThat(world.runUntilEqual(400_000)).as("all hold the same").isTrue();
    long millis = world.now() - start;
    world.run(5_000); // what is still queued counts too
    for (Node node : world.nodes) {
      assertThat(node.membership.lost).as("peers taken for unreachable").isEmpty();
      assertThat(node.machine().peers()).noneMatch(peer -> peer.clock.isOff());
    }
    return new Cost(line.in().bytes, line.out().bytes, millis);
  }

  @ParameterizedTest
  @EnumSource
  void aNarrowLinkCarriesEachRowOnce(Job job) {
    Cost fast = run(Line.of(GIGABIT, GIGABIT, 2), job.start);
    long[][] lines = {
      {128_000, 128_000, 40},
      {512_000, GIGABIT, 80},
      {GIGABIT, 512_000, 80},
      {2_000_000, 2_000_000, 600}
    };
    for (long[] it : lines) {
      Cost narrow = run(Line.of(it[0], it[1], it[2]), job.start);
      String what = it[0] + " and " + it[1] + " bit/s: " + narrow + " against " + fast;
      System.out.println(job + " " + what);
      long needs = Math.max(fast.bytesIn() * 8_000 / it[0], fast.bytesOut() * 8_000 / it[1]);
      assertThat(narrow.bytesIn() + narrow.bytesOut())
          .as(what)
          .isLessThan((fast.bytesIn() + fast.bytesOut()) * 3 / 2);
      assertThat(narrow.millis()).as(what).isLessThan(2 * needs + 10_000);
    }
  }

  @Test
  void aFastLongLinkIsFilled() {
    Consumer<LinkWorld> job =
        world -> {
          whileAway(world, () -> write(world, 400_000, 40, 0));
          world.node(2).rowsPerMilli = 50;
        };
    Cost near = run(Line.of(GIGABIT, GIGABIT, 2), job);
    Cost far = run(Line.of(GIGABIT, GIGABIT, 250), job);
    System.out.println(far + " against " + near);
    assertThat(far.millis()).isLessThan(2 * near.millis());
    assertThat(far.bytesIn()).isLessThan(near.bytesIn() * 11 / 10);
  }

  @Test
  void statusMessagesLeaveAFullLinkToTheRows() {
    LinkWorld world = Line.of(128_000, 128_000, 40).world();
    world.statusesTo.clear();
    for (int i = 0; i < 800; i++) {
      world.node(0).commit(1, 1_000);
      world.run(25);
    }
    assertThat(world.statusesTo.get("n2")).isGreaterThan(20 * 15);
    assertThat(world.statusesTo.get("n3")).as("from two peers in 20 s").isLessThan(2 * 20 * 5);
  }

  /** Writes rows of about 1,070 bytes on the wire, and returns the first node's rates. */
  private static Saturation writeFor(LinkWorld world, int seconds, int rowsPerSecond) {
    for (int i = 0; i < seconds; i++) {
      world.node(0).commit(rowsPerSecond, 1_000);
      world.run(1_000);
    }
    assertThat(PeerStatus.of(world.node(0).machine().peer("n2")).saturation())
        .isEqualTo(Saturation.NONE);
    return PeerStatus.of(world.node(0).machine().peer("n3")).saturation();
  }

  @Test
  void aLinkThatStaysNarrowerThanTheWriteRateIsReportedWithBothRates() {
    LinkWorld world = Line.of(512_000, 512_000, 80).world();
    for (int i = 0; i < 24; i++) {
      assertThat(writeFor(world, 5, 48 + i % 5).fallsBehind()).as("it is enough").isFalse();
    }
    world.run(5_000);
    assertThat(writeFor(world, 50, 100).fallsBehind()).as("a burst").isFalse();

    Saturation rates = writeFor(world, 30, 100);
    assertThat(rates.fallsBehind()).isTrue();
    assertThat(rates.written()).isBetween(98.0, 102.0);
    assertThat(rates.delivered()).isBetween(50.0, 62.0);

    rates = writeFor(world, 65, 30);
    assertThat(rates.delivered()).isGreaterThan(50.0);
    assertThat(rates.fallsBehind()).as("the peer gains").isFalse();
  }

  private static CompletableFuture<byte[]> ask(LinkWorld world, String topic, int bytes) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    world.node(2).machine().ask("n1", topic, new byte[bytes], 3_000, answer);
    return answer;
  }

  @ParameterizedTest
  @CsvSource({"128000, 1000", "512000, 600", "2000000, 600"})
  void largeRequestsAndResponsesNeitherTimeOutNorHoldUpRows(long bits, long longestWait) {
    LinkWorld world = Line.of(bits, bits, 40).world();
    int bytes = (int) (bits / 8 * 20);
    LinkMachine server = world.node(0).machine();
    server.onAsk("get", (from, body) -> CompletableFuture.completedFuture(new byte[bytes / 2]));
    server.onAsk("put", (from, body) -> CompletableFuture.completedFuture(new byte[0]));
    server.onAsk("hang", (from, body) -> new CompletableFuture<>());
    List<CompletableFuture<byte[]>> large =
        List.of(ask(world, "get", 0), ask(world, "get", 0), ask(world, "put", bytes));
    world.run(2_000);
    CompletableFuture<byte[]> small = ask(world, "hang", 0);

    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      long start = world.now();
      world.node(i % 2 * 2).commit(1, 500);
      assertThat(world.runUntilEqual(60_000)).isTrue();
      waits.add(world.now() - start);
      world.run(500);
    }

    assertThat(waits).allMatch(it -> it <= longestWait);
    assertThat(large.get(2)).isNotDone();
    assertThat(small).as("a small request keeps its timeout").isCompletedExceptionally();
    world.run(20_000);
    assertThat(large).allSatisfy(it -> assertThat(it).isCompleted());
  }

  @Test
  void aLargeRequestWithoutAResponseTimesOutOnceItHasCrossed() {
    LinkWorld world = Line.of(512_000, 512_000, 40).world();
    world.node(0).machine().onAsk("hang", (from, body) -> new CompletableFuture<>());

    CompletableFuture<byte[]> answer = ask(world, "hang", 640_000);
    world.run(10_000);
    assertThat(answer).isNotDone();
    world.run(7_000);

    assertThat(answer.handle((body, error) -> error).getNow(null))
        .isInstanceOf(TimeoutException.class);
  }

  @ParameterizedTest
  @CsvSource({"longer, 400", "shared, 0"})
  void aTransferKeepsItsRateAfterTheDelayHasGrown(String cause, long addedDelay) {
    Line line = Line.of(2_000_000, 2_000_000, 20);
    LinkWorld world = line.world();
    write(world, 100, 60_000, 0);
    world.run(3_000);
    line.in().delay += addedDelay;
    if (cause.equals("shared")) {
      keepQueueFull(line);
    }
    assertThat(world.runUntilEqual(120_000)).isTrue();
  }

  /**
   * Acts as another program's TCP connection, which has 150 kB in the line's queue at all times.
   */
  private static void keepQueueFull(Line line) {
    for (int i = 0; i < 100; i++) {
      sendForeignPacket(line);
    }
  }

  private static void sendForeignPacket(Line line) {
    line.world().later(line.in().carry(1_448, line.world().now()), () -> sendForeignPacket(line));
  }
}
