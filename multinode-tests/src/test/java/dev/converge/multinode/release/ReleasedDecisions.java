package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Current nodes open what {@link DecisionsFixtureWriter} wrote with a release. */
abstract class ReleasedDecisions extends ReleasedSuspension {
  private final int savingsWithoutTheDebit;

  /** Takes the savings of a wallet in which one debit is not applied. */
  ReleasedDecisions(Release release, int savingsWithoutTheDebit) {
    super(release.part("decisions"));
    this.savingsWithoutTheDebit = savingsWithoutTheDebit;
  }

  @Override
  void configure() {
    DecisionsFixtureWriter.declareTypes(members);
  }

  @Override
  void assertBeforeTheReturn() throws Exception {
    super.assertBeforeTheReturn();
    assertThat(members.released(1)).containsExactly("node-2");
    assertThat(members.http(1).get("/v1/conflicts").body().findValuesAsText("entity"))
        .as("the stored list, before any entity is read")
        .containsExactlyInAnyOrder("new-open", "new-open-last", "old-open", "old-open-last");
  }

  @ParameterizedTest
  @Order(2)
  @CsvSource({"open, 30, 1", "open-last, 30, 1", "dismissed, 30, 0", "applied, 60, 0"})
  void aCommandWithADebitThatDidNotFitKeepsItsResult(String wallet, int current, int open) {
    DecisionsFixtureWriter.AGES.forEach(age -> assertWallet(age + wallet, current, open));
  }

  @ParameterizedTest
  @ValueSource(strings = {"new-open", "old-open-last"})
  void choosingWhatWasSetAsideAppliesItOnce(String wallet) {
    String side = conflicts(2, wallet).at("/0/sides/0/side").asText();
    assertThat(decide(wallet, side).status()).as("while it does not fit").isBetween(400, 499);
    run(2, path("wallet", wallet), Map.of("command", "deposit", "amount", 100));
    decide(wallet, side).expectSuccess();
    assertWallet(wallet, 60, 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"new-open-last", "old-open"})
  void dismissingWhatWasSetAsideKeepsTheState(String wallet) {
    decide(wallet, "as-it-is").expectSuccess();
    assertWallet(wallet, 30, 0);
  }

  @ParameterizedTest
  @CsvSource({"new-tea, 2", "old-tea, 62"})
  void aLinearizableEntityContinuesWithoutItsDiscardedAttempt(String id, int changes) {
    Map<String, ?> all = Map.of("command", "change", "units", -30);
    assertThat(run(3, path("stock", id), all))
        .hasToString("{\"units\":0,\"changes\":" + (changes + 1) + "}");
    assertThat(members.http(2).post(path("stock", id), all).body().toString())
        .contains("out of stock");
  }

  /** The release has recovered the first tail, and the current build the second. */
  @ParameterizedTest
  @ValueSource(strings = {"returned", "released"})
  void aReleasedNodeReturnsWithItsWritesButWithoutItsUndecidedCommand(String id) throws Exception {
    for (int node = 1; node <= 3; node++) {
      members.awaitCount(node, path("counter", id), 11);
      assertThat(latest(node, "stock", id)).hasToString("{\"units\":1,\"changes\":1}");
    }
  }

  @Test
  void aSessionWithShortPositionsContinuesInAReopenedLog() throws Exception {
    String context = Files.readString(release.file(DecisionsFixtureWriter.SHORT_CONTEXT));
    for (int node = 1; node <= 3; node++) {
      JsonHttp session = members.http(node).with("Converge-Context", context);
      JsonNode read = session.get(path("stock", "reopened") + "?read=session").body();
      assertThat(read.at("/state/units").asInt()).isEqualTo(2 + node);
      run(3, path("stock", "reopened"), Map.of("command", "change", "units", 1));
    }
  }

  @Test
  void aJavaDeviceShowsItsProvisionalStatesUntilTheyAreReplaced(@TempDir Path folder)
      throws Exception {
    devices(folder).assertJavaDeviceResumes(members.url(1));
  }

  @Test
  void aJavaScriptDeviceShowsItsProvisionalStatesUntilTheyAreReplaced(@TempDir Path folder)
      throws Exception {
    assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
    devices(folder).assertJavaScriptDeviceResumes(members.url(1));
  }

  private ResetDevices devices(Path folder) throws Exception {
    Zip.unpack(release.file("devices.zip"), folder);
    return new ResetDevices(release, folder);
  }

  private void assertWallet(String id, int current, int open) {
    int savings = current == 30 ? savingsWithoutTheDebit : 140;
    for (int node = 1; node <= 3; node++) {
      assertThat(latest(node, "wallet", id))
          .hasToString("{\"current\":" + current + ",\"savings\":" + savings + "}");
      assertThat(conflicts(node, id)).hasSize(open);
    }
  }

  private JsonNode latest(int node, String type, String id) {
    return state(node, path(type, id) + "?read=linearizable&timeout=9s");
  }

  private JsonNode conflicts(int node, String wallet) {
    String path = path("wallet", wallet) + "/conflicts";
    return members.http(node).get(path).expectSuccess().body().path("conflicts");
  }

  private JsonHttp.Answer decide(String wallet, String choice) {
    String conflict = conflicts(2, wallet).at("/0/id").asText();
    return members.http(2).post("/v1/conflicts/" + conflict, Map.of("choose", choice));
  }
}
