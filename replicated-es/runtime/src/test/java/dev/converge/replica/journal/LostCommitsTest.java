package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.lsns;
import static dev.converge.replica.journal.Samples.own;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server that fails over to a standby: to one that lacks the last commits, or is not promoted.
 */
@Tag("integration")
class LostCommitsTest {
  @TempDir Path folder;

  private TestDatabase server() {
    return TestDatabase.create(TestDatabase.Kind.POSTGRESQL, folder);
  }

  private static void writeEvents(JournalDatabase database, int from, int to) {
    for (int i = from; i <= to; i++) {
      await(submit(database, write("entity-" + i, own(1, 1_000 + i))));
    }
  }

  /** The committer checks only once a second, so the readers meet the loss first. */
  private static void assertRefused(JournalDatabase database, ThrowingCallable... reads) {
    assertThat(reads).allSatisfy(LostCommitsTest::assertReportsLoss);
    await(database.wentBack());
    await(database.putState("over", new byte[] {1}));
    assertThat(reads).allSatisfy(LostCommitsTest::assertReportsLoss);
  }

  private static void assertReportsLoss(ThrowingCallable read) {
    assertThatThrownBy(read).hasMessageContaining("has lost commits");
  }

  @Test
  void aDatabaseThatLacksConfirmedCommitsIsWrittenToNoMore() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      writeEvents(database, 1, 20);
      place.loseCommits(5);
      Write late = write("entity-21", own(1, 2_000));
      assertThatThrownBy(() -> await(submit(database, late)))
          .hasMessageContaining("has lost commits that it had acknowledged");
      assertThat(database.wentBack().toCompletableFuture()).isDone();
      assertThat(lsns(database, SELF)).hasSize(15);
      assertThat(database.held().get(SELF)).isEqualTo(15);
      // What the end of this incarnation is noted with.
      await(database.putState("over", new byte[] {1}));
      assertThat(place.number("SELECT \"next_lsn\" FROM \"log_head\"")).isEqualTo(16);
    }
  }

  @Test
  void anEntityIsNotReadWithoutItsLostEvents() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      writeEvents(database, 1, 3);
      long[] positions = {database.entityRows("entity-3", 0, 10).get(0).position()};
      place.loseCommits(1);
      assertRefused(
          database,
          () -> database.entityRows("entity-3", 0, 10),
          () -> database.entityRowsAt("entity-3", positions),
          () -> database.persistenceIds("entity-", "", 10));
    }
  }

  /** Feeds, hooks and indexes would take an empty result for compacted rows, and skip them. */
  @Test
  void lostRowsAreNotReportedAsAbsent() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      writeEvents(database, 1, 3);
      assertThat(database.log(SELF, 3, 10, Long.MAX_VALUE)).isEmpty();
      assertThat(database.row(SELF, 4)).isEmpty();
      place.loseCommits(1);
      assertRefused(
          database,
          () -> database.log(SELF, 2, 10, Long.MAX_VALUE),
          () -> database.row(SELF, 3),
          () -> database.spans(SELF, 1, 3, 10),
          () -> database.count(SELF, 0, 4));
    }
  }

  /** A backup or a joining replica would claim the log positions of rows that it lacks. */
  @Test
  void anExportDoesNotContinueAfterALoss() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      writeEvents(database, 1, 3);
      byte[] cursor = database.exportPage(new byte[0], 1).cursor();
      assertThat(cursor).isNotEmpty();
      place.loseCommits(1);
      assertRefused(
          database,
          () -> database.exportPage(cursor, 1 << 20),
          () -> database.exportPage(new byte[0], 1 << 20));
    }
  }

  @Test
  void aPersistentActorDoesNotRecoverAfterALoss() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      ActorSystem<Void> system =
          ActorSystem.create(
              Behaviors.empty(),
              "test",
              database.pluginConfig().withFallback(ConfigFactory.load()));
      try {
        JournalBinding.of(system.classicSystem()).bind(database);
        writeEvents(database, 1, 3);
        place.loseCommits(1);
        RestartedActorTest.Notes notes = new RestartedActorTest.Notes("notes");
        system.systemActorOf(notes, "notes", Props.empty());
        assertThatThrownBy(() -> await(notes.recovered)).hasMessageContaining("has lost commits");
      } finally {
        system.terminate();
        await(system.getWhenTerminated());
      }
    }
  }

  @Test
  void itIsNoticedAlsoWhileNobodyWrites() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      writeEvents(database, 1, 3);
      place.loseCommits(1);
      await(database.wentBack());
    }
  }

  @Test
  void anOwnerWhoseClaimIsLostIsNotTakenForTheNext() throws Exception {
    TestDatabase place = server();
    long before;
    try (JournalDatabase first = place.open()) {
      writeEvents(first, 1, 1);
      before = place.number("SELECT \"owner\" FROM \"log_head\"");
    }
    try (JournalDatabase running = place.open()) {
      place.run("UPDATE \"log_head\" SET \"owner\" = " + before);
      await(running.wentBack());
      try (JournalDatabase next = place.open()) {
        writeEvents(next, 2, 2);
        assertThat(await(running.ended())).isInstanceOf(FencedException.class);
      }
    }
  }

  @Test
  void aReplicaWhoseNumberIsLostGetsOneAgain() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      database.addKnownReplica(TWO);
      place.run("DELETE FROM \"converge_replica\" WHERE \"name\" = 'node-2'");
      place.endConnections();
      // The first one finds out.
      Awaitility.await()
          .atMost(30, TimeUnit.SECONDS)
          .untilAsserted(() ->
              assertThatCode(() -> await(database.store(List.of(Samples.row(TWO, 1, "entity-1")))))
                  .doesNotThrowAnyException());
    }
    try (JournalDatabase again = place.open()) {
      assertThat(again.held().get(TWO)).isEqualTo(1);
    }
  }

  @Test
  void aStandbyIsNamedAndWrittenToOnceItIsPromoted() throws Exception {
    TestDatabase place = server();
    try (JournalDatabase database = place.open()) {
      place.setReadOnly(true);
      place.endConnections();
      Awaitility.await()
          .atMost(30, TimeUnit.SECONDS)
          .untilAsserted(() ->
              assertThatThrownBy(() -> await(submit(database, write("entity-1", own(1, 1_000)))))
                  .hasMessageContaining("read-only, probably a standby"));
      assertThatThrownBy(place::open).hasMessageContaining("read-only, probably a standby");
      place.setReadOnly(false);
      Awaitility.await()
          .atMost(30, TimeUnit.SECONDS)
          .untilAsserted(() ->
              assertThatCode(() -> await(submit(database, write("entity-2", own(1, 1_001)))))
                  .doesNotThrowAnyException());
    } finally {
      place.setReadOnly(false);
    }
  }
}
