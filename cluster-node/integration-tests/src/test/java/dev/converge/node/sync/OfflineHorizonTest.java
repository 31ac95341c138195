package dev.converge.node.sync;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.console.Browser;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.Requests.Response;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A device removes the tea, changes a price and edits a note while it is offline. Meanwhile others
 * add tea, change the price and delete the note. All settings are the defaults; the browser client
 * takes part where Chromium is installed.
 */
@Tag("integration")
class OfflineHorizonTest {
  private static final List<String> TYPES = List.of("cart", "contract", "note");

  /** Enough events for an entity to write a checkpoint when its node stops. */
  private static final int BURST = 110;

  private static final JsonNode INCREMENT = json("{'command':'increment'}");
  private static final JsonNode REMOVE_TEA = json("{'command':'remove','item':'tea'}");

  private static final TestClock CLOCK = TestClock.inThePast();

  @TempDir static Path folder;
  static ClockedCluster cluster;
  static @Nullable Browser browser;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ClockedCluster(folder, 1, CLOCK, () -> DatabaseConfig.DEFAULT);
    cluster.start(Deployment.BUILT_IN, 0);
    if (Browser.installed().isPresent()) {
      URI page = cluster.uri(0, "/console/design.css");
      browser = Browser.open(Browser.installed().orElseThrow(), folder.resolve("profile"), page);
      browser.await("document.readyState + location.href", "complete" + page);
    }
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT72M", "P7D", "P29D"})
  void withinTheHorizonTheOutcomeDoesNotDependOnTheAbsence(Duration absence) throws Exception {
    List<OfflineDevice> devices = devices(absence.toString());
    editConcurrently(devices, absence);
    for (OfflineDevice device : devices) {
      assertMergedAsAtOnce(device);
    }
  }

  static void assertMergedAsAtOnce(OfflineDevice device) throws Exception {
    device.switchOn();
    awaitValue(device, "cart", "/items/tea", "5");
    awaitValue(device, "contract", "/fields/price", "12");
    awaitValue(device, "note", "/deleted", "true");
    assertThat(openConflicts("contract/" + device.name())).isEqualTo(1);
    assertThat(device.held()).isEmpty();
    device.switchOff();
  }

  @Test
  void beyondTheHorizonTheApplicationDecidesAndARemovalStaysExact() throws Exception {
    List<OfflineDevice> devices = devices("P60D");
    editConcurrently(devices, Duration.ofDays(60));
    for (OfflineDevice device : devices) {
      device.switchOn();
      awaitValue(device, "cart", "/items/tea", "5");
      awaitValue(device, "contract", "/fields/price", "12");
      awaitValue(device, "note", "/deleted", "true");
      assertThat(device.held()).containsExactly("contract: stale-context", "note: stale-context");

      device.retryFirstHeld();
      awaitValue(device, "contract", "/fields/price", "11");

      // The decision also survives a restart of the device that comes before it is sent.
      device.pause();
      device.retryFirstHeld();
      device.switchOff();
      device.switchOn();
      awaitValue(device, "note", "/fields/text", "edited offline");
      assertThat(openConflicts("contract/" + device.name())).isZero();
      device.switchOff();
    }
  }

  @Test
  void httpClientsWithAnOldContextAreTreatedAlike() {
    String unchanged = write("contract/unchanged", price(10)).context();
    String changed = write("contract/changed", price(10)).context();
    String counter = write("counter/changed", INCREMENT).context();
    write("contract/changed", price(12));
    write("counter/changed", INCREMENT);
    cluster.pass(Duration.ofHours(4));
    cluster.pass(Duration.ofDays(28));
    cluster.write(0, "contract/changed", price(11), changed).expect(200);
    assertThat(openConflicts("contract/changed")).isEqualTo(1);

    String editor = write("ydoc/changed", chunk("s0", "")).context();
    for (int i = 1; i <= BURST; i++) {
      write("ydoc/changed", chunk("s" + i, "'s" + (i - 1) + "'"));
    }
    cluster.read(0, "ydoc/changed"); // so that age() awaits its release too
    age("note/old");
    cluster.pass(Duration.ofDays(32));
    cluster.awaitCompaction("note/old");
    Response held = cluster.write(0, "contract/changed", price(13), changed).expect(409);
    assertThat(held.body().path("type").asText()).isEqualTo("/problems/stale-context");
    assertThat(held.body().path("detail").asText()).contains("contract/changed", "offline horizon");
    assertThat(state("contract/changed", "/fields/price")).isEqualTo("12");

    cluster.write(0, "contract/unchanged", price(11), unchanged).expect(200);
    assertThat(state("contract/unchanged", "/fields/price")).isEqualTo("11");
    assertThat(openConflicts("contract/unchanged")).isZero();
    cluster.write(0, "counter/changed", INCREMENT, counter).expect(200);
    assertThat(state("counter/changed", "/value")).isEqualTo("3");
    cluster.awaitCompaction("ydoc/changed");
    cluster.write(0, "ydoc/changed", chunk("late", ""), editor).expect(200);
    assertThat(cluster.read(0, "ydoc/changed").body().at("/state/chunks").fieldNames())
        .toIterable()
        .containsExactly("late", "s" + BURST);
  }

  private static JsonNode chunk(String id, String replaced) {
    return json(
        "{'command':'add','id':'%s','bytes':'AAAA','replaces':[%s]}".formatted(id, replaced));
  }

  @Test
  void compactionKeepsWhatAnEarlierOfflineWriteWasConcurrentWith() {
    String older = write("contract/late", price(10)).context();
    age("contract/late");
    cluster.pass(Duration.ofDays(10));
    String newer = cluster.read(0, "contract/late").context();
    cluster.write(0, "contract/late", price(11), older).expect(200);
    age("contract/late");
    cluster.pass(Duration.ofDays(21));
    cluster.awaitCompaction("contract/late");
    checkpoint(cluster, List.of());

    // This write needs the fold from the oldest checkpoint, with the first one behind that.
    cluster.write(0, "contract/late", price(12), newer).expect(200);
    JsonNode history = cluster.get(0, "/v1/entities/contract/late/history?limit=1").body();
    assertThat(history.at("/events/0/decision").asText()).as("%s", history).startsWith("escalate");
    assertThat(state("contract/late", "/fields/price")).isEqualTo("1");
  }

  @Test
  void aRestoredNodeStillMergesWritesFromBeforeItsNewestCheckpoint(@TempDir Path other)
      throws Exception {
    try (ClockedCluster one =
        new ClockedCluster(other, 1, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      one.start(Deployment.BUILT_IN, 0);
      checkpoint(one, List.of("contract/c"));
      one.pass(Duration.ofHours(4));
      one.pass(Duration.ofDays(31));
      one.awaitCompaction("contract/c");
      String context = one.read(0, "contract/c").context();
      checkpoint(one, List.of("contract/c"));
      one.backUpAndRestore(0, Deployment.BUILT_IN);

      one.write(0, "contract/c", price(11), context).expect(200);
      assertThat(one.get(0, "/v1/entities/contract/c/conflicts").body().path("conflicts"))
          .hasSize(1);
    }
  }

  @Test
  void aCounterIsCompactedAfterTheRetentionAndStillTakesOldWrites() {
    String context = write("counter/busy", INCREMENT).context();
    age("counter/busy", "note/busy");
    cluster.pass(Duration.ofDays(7));
    cluster.awaitCompaction("counter/busy");
    assertThat(cluster.isCompacted(0, "note/busy")).isFalse();
    cluster.write(0, "counter/busy", INCREMENT, context).expect(200);
    assertThat(state("counter/busy", "/value")).isEqualTo(String.valueOf(BURST + 2));
  }

  static List<OfflineDevice> devices(String suffix) {
    List<OfflineDevice> devices = new ArrayList<>();
    devices.add(new OfflineDevice.InJava(cluster, "java-" + suffix));
    if (browser != null) {
      devices.add(new OfflineDevice.InBrowser(browser, CLOCK, "browser-" + suffix));
    }
    return devices;
  }

  /** Plays the scenario, with a restart and a compaction during an absence that is not zero. */
  private static void editConcurrently(List<OfflineDevice> devices, Duration absence)
      throws Exception {
    List<String> entities = new ArrayList<>();
    devices.forEach(device -> TYPES.forEach(type -> entities.add(type + "/" + device.name())));
    if (!absence.isZero()) {
      age(entities.toArray(String[]::new));
      cluster.pass(Duration.ofDays(30).minusHours(5));
      entities.forEach(entity -> assertThat(cluster.isCompacted(0, entity)).isFalse());
    }
    for (OfflineDevice device : devices) {
      diverge(device);
    }
    if (!absence.isZero()) {
      // A checkpoint now covers what the devices have not seen.
      checkpoint(cluster, entities.stream().filter(entity -> entity.startsWith("cart/")).toList());
      Duration first = absence.toHours() > 4 ? Duration.ofHours(4) : absence;
      cluster.pass(first);
      cluster.pass(absence.minus(first));
      entities.forEach(cluster::awaitCompaction);
    }
  }

  static void diverge(OfflineDevice device) throws Exception {
    String id = device.name();
    write("cart/" + id, add("tea", 2));
    write("contract/" + id, price(10));
    write("note/" + id, json("{'command':'patch','fields':{'text':'first'}}"));
    device.switchOn();
    awaitValue(device, "cart", "/items/tea", "2");
    awaitValue(device, "contract", "/fields/price", "10");
    awaitValue(device, "note", "/fields/text", "first");
    device.pause();
    device.write("cart", REMOVE_TEA);
    device.write("contract", price(11));
    device.write("note", json("{'command':'patch','fields':{'text':'edited offline'}}"));
    device.switchOff();
    write("cart/" + id, add("tea", 5));
    write("contract/" + id, price(12));
    write("note/" + id, json("{'command':'delete'}"));
  }

  /** Gives entities a history, four hours old, that compaction will remove. */
  private static void age(String... entities) {
    checkpoint(cluster, List.of(entities));
    cluster.pass(Duration.ofHours(4));
  }

  private static void checkpoint(ClockedCluster cluster, List<String> entities) {
    for (String entity : entities) {
      JsonNode filler =
          entity.startsWith("cart/")
              ? add("sugar", 1)
              : entity.startsWith("counter/") ? INCREMENT : price(1);
      cluster.writeAll(0, entity, Collections.nCopies(BURST, filler));
    }
    cluster.settle();
    entities.forEach(entity -> cluster.read(0, entity));
    cluster.awaitRelease(0);
    cluster.stop(0);
    cluster.start(Deployment.BUILT_IN, 0);
  }

  private static void awaitValue(OfflineDevice device, String type, String path, String expected) {
    await(type + " of " + device.name())
        .untilAsserted(() -> {
          JsonNode value = device.synced(type);
          if (value == null) {
            cluster.passBatchDeadline();
          }
          assertThat(value == null ? "pending" : value.at(path).asText()).isEqualTo(expected);
        });
    assertThat(state(type + "/" + device.name(), path)).isEqualTo(expected);
  }

  private static String state(String entity, String path) {
    return cluster.read(0, entity).expect(200).body().path("state").at(path).asText();
  }

  private static int openConflicts(String entity) {
    return cluster.get(0, "/v1/entities/" + entity + "/conflicts").body().path("conflicts").size();
  }

  private static Response write(String entity, JsonNode command) {
    return cluster.write(0, entity, command).expect(200);
  }

  private static JsonNode add(String item, int quantity) {
    return json("{'command':'add','item':'%s','quantity':%s}", item, quantity);
  }

  private static JsonNode price(int price) {
    return json("{'command':'patch','fields':{'price':%s}}", price);
  }
}
