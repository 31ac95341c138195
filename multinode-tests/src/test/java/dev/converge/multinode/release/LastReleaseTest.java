package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.Databases;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.storage.OfflineRestore;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Current nodes and clients open the data of the last release, and its clients work with current
 * nodes. The tests share one cluster, which starts on the fixtures of {@link FixtureWriter}.
 */
@Tag("integration")
@TestMethodOrder(OrderAnnotation.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LastReleaseTest {
  private static final Release RELEASE = Release.LAST;
  private static final List<ConvergeNode> RUNNING = new ArrayList<>();

  @TempDir private static Path shared;
  private static @Nullable Databases databases;
  private static Members members;

  @TempDir private Path folder;

  @BeforeAll
  static void start() throws Exception {
    members = new Members(shared);
    members.install(RELEASE.file("program.jar"));
    databases = members.unpack(RELEASE);
    for (int node = 1; node <= 3; node++) {
      RUNNING.add(members.start(node));
    }
  }

  @AfterAll
  static void stop() {
    RUNNING.forEach(ConvergeNode::stop);
    if (databases != null) {
      databases.close();
    }
  }

  @Test
  @Order(1) // the other tests add entities and keys to the lists that this one compares
  void sqliteAndPostgresqlDatabasesGiveTheRecordedAnswers() throws Exception {
    new RecordedAnswers(RELEASE).awaitAll(members);
    assertThat(members.addOnce(3).at("/state/value").asInt())
        .as("after a request that the release has counted")
        .isEqualTo(5);
  }

  @Test
  void compactedEntitiesAcceptWritesAndHooksResume() throws Exception {
    for (int node = 1; node <= 3; node++) {
      Map<String, Object> posting = Map.of("command", "posted", "account", "new", "amount", node);
      members.http(node).post("/v1/entities/ledger/old", posting).expectSuccess();
    }
    for (int node = 1; node <= 3; node++) {
      int asked = node;
      Members.await("the postings are final", () -> isFinalWith(123, asked));
      JsonNode balances = ledger(node).at("/state/balances");
      assertThat(balances.path("new").asInt()).isEqualTo(6);
      assertThat(balances.path("cash-2").decimalValue())
          .isEqualByComparingTo(new BigDecimal("50.00"));
    }
    Path hooks = shared.resolve("hooks.log");
    Members.await("the hooks ran", () -> Files.exists(hooks) && calls(hooks) >= 3);
    assertThat(calls(hooks)).as("calls for an entity with 120 older events").isEqualTo(3);
  }

  private static long calls(Path hooks) throws Exception {
    return Files.readAllLines(hooks).stream().filter("old"::equals).count();
  }

  private static boolean isFinalWith(int events, int node) {
    JsonNode ledger = ledger(node);
    return ledger.path("final").asBoolean() && ledger.at("/state/events").asInt() == events;
  }

  private static JsonNode ledger(int node) {
    return members.http(node).get("/v1/entities/ledger/old").body();
  }

  @Test
  void aJavaDeviceOpensItsFolderAndSendsItsPendingWrites() throws Exception {
    Zip.unpack(RELEASE.file("devices.zip"), folder);
    UpgradedDevices.assertVanGoesOn(members.url(1), folder.resolve("devices"));
  }

  @Test
  void aBrowserOpensItsDatabaseAndSendsItsPendingWrites() throws Exception {
    browser().openFixture();
  }

  @Test
  void theReleasedJavaScriptClientWorksWithCurrentNodes() throws Exception {
    browser().tour();
  }

  private BrowserRelease browser() {
    assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
    return new BrowserRelease(RELEASE, members.url(1), folder);
  }

  @Test
  void theReleasedJavaClientsWorkWithACurrentNode() throws Exception {
    // The tour needs entities and device names that the fixtures have used.
    Members empty = new Members(folder);
    empty.leaveAlone(1);
    ConvergeNode node = empty.start(1);
    try (node) {
      String output = RELEASE.run(folder, ClientTour.class, empty.url(1), folder.toString());
      assertThat(output)
          .contains("/5a07fdc5/lib/converge-client", "/5a07fdc5/lib/converge-edge-client");
    }
  }

  @Test
  void aBackupIsRestoredWhole() throws Exception {
    Members restored = new Members(folder);
    restored.install(RELEASE.file("program.jar"));
    restored.leaveAlone(1);
    Path backup = RELEASE.file("node-1.backup");
    OfflineRestore.run(restored.config(1), backup, BackupContents.check(backup), null);
    ConvergeNode node = restored.start(1);
    try (node) {
      new RecordedAnswers(RELEASE).await(1, restored.http(1), path -> true);
      assertThat(restored.addOnce(1).at("/state/value").asInt()).isEqualTo(5);
    }
  }
}
