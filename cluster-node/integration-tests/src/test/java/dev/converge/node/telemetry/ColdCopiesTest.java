package dev.converge.node.telemetry;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.Modes;
import dev.converge.node.testing.Requests;
import dev.converge.telemetry.TelemetryType;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joins and backups with the data that is not in the replicated logs. */
@Tag("integration")
class ColdCopiesTest {
  private static final int READINGS = 150;
  private static final String ENTITY = TelemetryType.NAME + "/Sensor-1";
  private static final Deployment TYPES = Deployment.BUILT_IN;

  @TempDir Path folder;
  private final TestClock clock = TestClock.inThePast();

  /** Stores the strings that it receives, and reports what is stored or recovered. */
  static final class Notes extends AbstractPersistentActor {
    private final List<String> seen;

    Notes(List<String> seen) {
      this.seen = seen;
    }

    @Override
    public String persistenceId() {
      return "notes";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(String.class, seen::add)
          .match(SnapshotOffer.class, offer -> seen.add((String) offer.snapshot()))
          .matchAny(other -> {})
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchEquals("snapshot", order -> saveSnapshot("saved"))
          .match(SaveSnapshotSuccess.class, saved -> seen.add("saved"))
          .match(String.class, note -> persist(note, seen::add))
          .build();
    }
  }

  private static List<String> notes(ClockedCluster cluster, String... messages) {
    List<String> seen = new CopyOnWriteArrayList<>();
    ActorRef actor =
        ((ExtendedActorSystem) cluster.node(0).system().classicSystem())
            .systemActorOf(Props.create(Notes.class, () -> new Notes(seen)), "notes");
    Stream.of(messages).forEach(message -> actor.tell(message, ActorRef.noSender()));
    await("the notes are stored")
        .until(() -> seen.size() == messages.length || messages.length == 0);
    return seen;
  }

  private static DatabaseConfig postgres() {
    return new DatabaseConfig(
        DatabaseConfig.Kind.POSTGRESQL,
        TestPostgres.newDatabase(),
        "postgres",
        "",
        DatabaseConfig.Durability.POWER);
  }

  private static HttpResponse<String> query(ClockedCluster cluster, int node) {
    HttpRequest request =
        HttpRequest.newBuilder(cluster.uri(node, "/v1/telemetry/Sensor-1")).build();
    return Requests.HTTP.sendAsync(request, BodyHandlers.ofString()).join();
  }

  /** No response may have fewer readings, also before the files have arrived. */
  private static void awaitAllReadings(ClockedCluster cluster, int node) {
    await("the readings at " + cluster.name(node))
        .until(() -> {
          HttpResponse<String> response = query(cluster, node);
          if (response.statusCode() != 503) {
            assertThat(response.body().lines()).hasSize(READINGS);
          }
          return response.statusCode() == 200;
        });
  }

  private static void assertRestored(ClockedCluster cluster) {
    assertThat(query(cluster, 0).body().lines()).hasSize(READINGS);
    List<String> recovered = notes(cluster);
    await("the notes have recovered")
        .untilAsserted(() -> assertThat(recovered).containsExactly("saved", "after"));
  }

  @Test
  void aBackupAndAJoinBringCompactedReadings() throws Exception {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 2, clock, () -> DatabaseConfig.DEFAULT)) {
      cluster.start(TYPES, 0, 1);
      for (int n = 1; n <= READINGS; n++) {
        cluster.write(0, ENTITY, Segments.range(n, n).command()).expect(200);
      }
      notes(cluster, "before", "snapshot", "after");
      cluster.settle();
      cluster.read(0, ENTITY);
      cluster.awaitRelease(0);
      cluster.stop(0); // the entity takes a snapshot when it leaves memory
      cluster.start(TYPES, 0);
      cluster.pass(Duration.ofDays(40));
      cluster.awaitCompaction(0, ENTITY);

      Path backup = cluster.backUp(0);
      cluster.restore(backup, TYPES);
      assertRestored(cluster);
      awaitAllReadings(cluster, 1);

      cluster.stop(1);
      cluster.stop(0);
      Modes.assertPrivate(cluster.dataFolder(0));
      Modes.assertPrivate(cluster.dataFolder(1));
      Files.move(cluster.dataFolder(0).resolve("telemetry"), folder.resolve("lost"));
      cluster.launch(0, TYPES);
      await("a query that fails")
          .untilAsserted(
              () -> assertThat(query(cluster, 0).body()).contains("lacks readings of Sensor-1"));
      assertThat(query(cluster, 0).statusCode()).isEqualTo(503);

      cluster.start(TYPES, 1);
      await("a complete backup, which first copies the files")
          .until(() -> Files.exists(cluster.backUp(0)) && query(cluster, 0).statusCode() == 200);
      awaitAllReadings(cluster, 0);
    }
  }

  @Test
  void formatVersion4FromSqliteIsRestoredToPostgresqlAndBackedUpAgain() throws Exception {
    Path backup = folder.resolve("form-4.backup");
    try (InputStream in =
        getClass().getResourceAsStream("/dev/converge/node/backup/form-4.backup")) {
      Files.copy(in, backup);
    }
    clock.advance(Duration.ofDays(100)); // past the time of the backup
    try (ClockedCluster cluster = new ClockedCluster(folder, 1, clock, ColdCopiesTest::postgres)) {
      cluster.restore(backup, TYPES);
      cluster.backUpAndRestore(0, TYPES);
      assertRestored(cluster);
    }
  }
}
