package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.Databases;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.features.OfflineRestore;
import java.io.IOException;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Current nodes and devices open the data that {@link FixtureWriter} wrote with a release. The
 * tests of a subclass share one cluster.
 */
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ReleasedCluster {
  final Release release;
  private final String settings;
  private final List<ConvergeNode> running = new ArrayList<>();
  private @Nullable Databases databases;
  private WebhookReceiver receiver;

  Path shared;
  Members members;

  @TempDir Path folder;

  /** Takes the settings, in HOCON, that the release's nodes had. */
  ReleasedCluster(Release release, String settings) {
    this.release = release;
    this.settings = settings;
  }

  @BeforeAll
  void start(@TempDir Path shared) throws Exception {
    this.shared = shared;
    receiver = new WebhookReceiver();
    members = new Members(shared);
    members.configure(settings);
    members.configure(FourthFeatures.settings(release, receiver, shared));
    members.install(release.program());
    members.returnTo(release);
    databases = members.unpack(release);
    for (int node = 1; node <= 3; node++) {
      running.add(members.start(node));
    }
  }

  @AfterAll
  void stop() {
    running.forEach(ConvergeNode::stop);
    receiver.close();
    if (databases != null) {
      databases.close();
    }
  }

  /** Configures node 1 of another cluster, without data or peers. */
  private Members alone() throws IOException {
    Members alone = new Members(folder);
    alone.configure(settings);
    alone.configure(FourthFeatures.settings(release, receiver, folder));
    alone.leaveAlone(1);
    return alone;
  }

  @Test
  @Order(1) // the other tests add entities and keys to the lists that this one compares
  void sqliteAndPostgresqlDatabasesGiveTheRecordedAnswers() throws Exception {
    new RecordedAnswers(release).awaitAll(members);
    assertThat(members.addOnce(3).at("/state/value").asInt())
        .as("after a request that the release has counted")
        .isEqualTo(5);
    assertPendingWorkResumes(members, shared);
  }

  private void assertPendingWorkResumes(Members nodes, Path home) throws Exception {
    if (release != Release.SECOND) { // it has no timers or reactions
      new Features(home, FixtureWriter.KEY).assertResumed(release, nodes.http(1));
    }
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

  private boolean isFinalWith(int events, int node) {
    JsonNode ledger = ledger(node);
    return ledger.path("final").asBoolean() && ledger.at("/state/events").asInt() == events;
  }

  private JsonNode ledger(int node) {
    return members.http(node).get("/v1/entities/ledger/old").body();
  }

  @Test
  void aJavaDeviceOpensItsFolderAndSendsItsPendingWrites() throws Exception {
    Zip.unpack(release.file("devices.zip"), folder);
    UpgradedDevices.assertVanGoesOn(members.url(1), folder.resolve("devices"));
    if (release != Release.SECOND) { // it has no attachments
      new Camera(members.url(1), folder.resolve("devices"), FixtureWriter.KEY, null)
          .assertResumes(members.http(1));
    }
  }

  @Test
  void aBackupIsRestoredWhole() throws Exception {
    Members restored = alone();
    restored.install(release.program());
    restored.returnTo(release);
    Path backup = release.file("node-1.backup");
    OfflineRestore.run(restored.config(1), backup, BackupContents.check(backup), null);
    ConvergeNode node = restored.start(1);
    try (node) {
      new RecordedAnswers(release).await(1, restored.http(1), path -> true);
      assertThat(restored.addOnce(1).at("/state/value").asInt()).isEqualTo(5);
      assertPendingWorkResumes(restored, folder);
    }
  }
}
