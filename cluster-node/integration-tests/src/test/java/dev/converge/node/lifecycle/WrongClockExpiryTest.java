package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests.Response;
import dev.converge.replica.clock.MachineClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Documents and leases expire by true time, although the clock of the last node is wrong. */
@Tag("integration")
class WrongClockExpiryTest {
  private static final int NOTES = 12;

  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private final AtomicLong error = new AtomicLong();
  private final Deployment right = Deployment.BUILT_IN;
  private final Deployment wrong =
      new Deployment(
          Resolver.FIELD_MERGE,
          node -> node.clock((MachineClock) () -> clock.wallMillis() + error.get()));
  private ClockedCluster cluster;
  private Operator operator;

  private void start(int size) {
    cluster = new ClockedCluster(folder, size, clock, Lifecycle.SQLITE);
    operator = new Operator(cluster);
    cluster.settings(
        """
        converge.lifetimes { note.expire-after = 15minutes, offer.expire-after = 1minutes }
        converge.timers.takeover-delay = 100ms
        converge.replicas.suspend-after = off
        """);
    cluster.launch(size - 1, wrong);
    cluster.start(right, IntStream.range(0, size - 1).toArray());
    cluster.settle();
    cluster.running().forEach(node -> await("expiry runs").until(() -> !isPaused(node)));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void oneOfTwoClocksExpiresNothingAlthoughItHasDatedAWrite() {
    start(2);
    writeNotes(0);
    cluster.settle();
    cluster.close();
    error.set(Duration.ofDays(40).toMillis());
    cluster.launch(1, wrong);
    operator.eventually(() -> operator.increment(1, "c", "").expect(200));
    cluster.launch(0, right);

    await("an alarm or a loss")
        .until(() -> liveNotes(1) < NOTES || status(1).contains("timers-paused"));
    assertThat(liveNotes(1)).isEqualTo(NOTES);
    assertThat(operator.awaitAlarm(1, "timers-paused")).contains("40 days ahead of", "node-1");
    assertThat(operator.awaitAlarm(1, "clock-ahead")).contains("node-1");
    assertThat(operator.awaitAlarm(0, "events-ahead"))
        .contains("the clock of node-2")
        .doesNotContain("this clock is slow");

    error.set(0);
    assertOnlyDueDocumentsExpire();
  }

  @Test
  void aContradictedClockStaysPausedWhenAPeerFallsSilent() {
    start(3);
    writeNotes(0);
    cluster.settle();
    error.set(Duration.ofMinutes(20).toMillis());
    await("newer readings of both peers").until(() -> !status(2).contains("\"clockOff\":false"));
    cluster.stop(1);
    await("the loss of the peer")
        .until(() -> cluster.metrics(2).matches("(?s).*converge_peer_up\\{[^}]*node-2\"} 0.*"));

    assertThat(operator.awaitAlarm(2, "timers-paused"))
        .contains("ahead of the clocks of node-1, node-2");
    assertThat(liveNotes(2)).isEqualTo(NOTES);
    error.set(0);
    cluster.start(right, 1);
    assertOnlyDueDocumentsExpire();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteWithASlowClockLivesItsWholeTime(boolean isAlone) {
    start(3);
    if (isAlone) {
      cluster.stop(0);
      cluster.stop(1);
    }
    // A quiet hour passes, which this clock misses.
    error.set(-Duration.ofHours(1).toMillis());
    clock.advance(Duration.ofHours(1));
    if (isAlone) {
      writeNotes(2);
      cluster.stop(2);
      error.set(0);
      cluster.start(right, 0, 1, 2);
    } else {
      operator.awaitAlarm(2, "timers-paused");
      writeNotes(2);
      cluster.replicate();
    }
    assertOnlyDueDocumentsExpire();
  }

  @ParameterizedTest
  @ValueSource(ints = {20, -20})
  void aNodeWhoseClockIsOffGrantsNoLease(int seconds) {
    start(3);
    error.set(seconds * 1_000L);
    assertThat(acquire(2, "ada", 15_000).expect(503).body().path("detail").asText())
        .contains(seconds > 0 ? "ahead of" : "behind", "node-1");
    acquire(0, "bob", 15_000).expect(200);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aClockThatIsAFewSecondsOffNeitherShortensALeaseNorTakesIt(int size) {
    start(size);
    error.set(-4_000);
    long before = clock.wallMillis();
    JsonNode lease = acquire(size - 1, "ada", 60_000).expect(200).body().path("state");
    long expiresAt = lease.path("expiresAt").asLong();
    assertThat(expiresAt).isGreaterThan(before + 59_000);

    error.set(4_000);
    clock.advance(Duration.ofMillis(expiresAt - 3_900 - clock.wallMillis()));
    Response second =
        await("a decision").until(() -> acquire(size - 1, "bob", 60_000), it -> it.status() != 503);
    assertThat(second.status() == 422 || clock.wallMillis() >= expiresAt).isTrue();
  }

  private Response acquire(int node, String owner, long millis) {
    return cluster.write(
        node,
        "lease/job",
        json("{'command':'acquire','owner':'%s','durationMillis':%s}", owner, millis));
  }

  private void writeNotes(int node) {
    JsonNode patch = json("{'command':'patch','fields':{'a':1}}");
    for (int i = 0; i < NOTES; i++) {
      cluster.write(node, "note/" + i, patch).expect(200);
    }
    cluster.write(node, "offer/o", patch).expect(200);
  }

  /** The offer has the shorter lifetime, but shows that the notes have had their turn. */
  private void assertOnlyDueDocumentsExpire() {
    await("expiry runs").until(() -> !isPaused(0) && !isPaused(1));
    clock.advance(Duration.ofMinutes(2));
    await("the expiry of the offer").until(() -> !isLive(0, "offer", "o"));
    assertThat(liveNotes(0)).isEqualTo(NOTES);
    clock.advance(Duration.ofMinutes(14));
    await("the expiry of the notes").until(() -> liveNotes(0) == 0);
  }

  private boolean isPaused(int node) {
    return !cluster.metrics(node).contains("converge_lifetime_paused 0");
  }

  private String status(int node) {
    return cluster.get(node, "/v1/status").body().toString();
  }

  private long liveNotes(int node) {
    return IntStream.range(0, NOTES).filter(id -> isLive(node, "note", "" + id)).count();
  }

  private boolean isLive(int node, String type, String id) {
    return LifetimesTest.stored(cluster.node(node), type, id).status() == Document.Status.LIVE;
  }
}
