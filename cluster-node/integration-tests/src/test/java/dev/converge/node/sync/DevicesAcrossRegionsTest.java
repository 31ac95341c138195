package dev.converge.node.sync;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.access.RuledRegion.received;
import static dev.converge.node.access.RuledRegion.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.node.RuledNode;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.access.RuledRegion;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.cli.local.LocalBroker;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.json.Json;
import dev.converge.node.region.TestRegion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Devices that meet regions of their own: two connected ones, one with a broker, a split one. */
@Tag("full")
class DevicesAcrossRegionsTest {
  @TempDir Path folder;

  @Test
  void roomsCursorsTheDirectoryAndRevocationsSpanRegions() throws Exception {
    try (RuledRegion eu = new RuledRegion(folder, "eu");
        RuledRegion us = new RuledRegion(folder, "us")) {
      TestRegion.connect(eu.workers, us.workers);
      eu.workers.launch(1);
      us.workers.launch(1);
      eu.workers.start(2);
      us.workers.awaitBalanced();
      List<String> jobs = eu.jobsOf("ann");
      RuledDevice paris = eu.device("paris", 2, OPERATOR);
      RuledDevice boston = us.device("boston", 1, OPERATOR);

      for (String job : jobs) {
        Frame.Presence here = new Frame.Presence("job", job, Json.text("here"));
        await()
            .atMost(LIMIT)
            .pollInSameThread()
            .until(() ->
                Stream.of(paris.ask(here), boston.ask(here))
                    .allMatch(room -> ((Frame.Peers) room).peers().size() == 1));
      }
      JsonNode fromUs = RuledNode.json(us.send(1, OPERATOR, "GET", "/v1/devices", ""));
      assertThat(fromUs.path("devices").findValuesAsText("node")).containsExactly("us-1", "eu-2");
      JsonNode fromEu = RuledNode.json(eu.send(2, OPERATOR, "GET", "/v1/devices", ""));
      assertThat(fromEu.path("online").asInt()).isEqualTo(2);

      await().atMost(LIMIT).pollInSameThread().until(() -> boston.sync().size() == jobs.size());
      assertThat(received(boston)).containsExactlyInAnyOrderElementsOf(jobs);
      boston.moveTo(eu.at(1, OPERATOR));
      boston.sync();
      assertThat(received(boston)).isEmpty();

      us.send(1, OPERATOR, "DELETE", "/v1/devices/paris", "");
      await().atMost(LIMIT).pollInSameThread().until(() -> paris.poll(0) instanceof Frame.Problem);
      assertThat(((Frame.Problem) paris.hello()).code()).isEqualTo(Frame.Problem.REVOKED);
    }
  }

  @Test
  void workersShareTheDevicesOfOneBroker() throws Exception {
    assumeTrue(LocalBroker.isInstalled(), "mosquitto is not installed");
    try (LocalBroker broker = LocalBroker.start();
        RuledRegion eu = new RuledRegion(folder, "eu")) {
      eu.workers.settings("converge.edge.mqtt.url = \"" + broker.url() + '"').start(1, 2);

      for (int i = 0; i < 4; i++) {
        try (EdgeClient sensor = EdgeClient.open(eu.client("sensor-" + i, broker.url()))) {
          sensor.document("job", eu.workers.idIn(i, "sensor-")).patch(Map.of("rank", i));
          settle(sensor);
        }
      }

      assertThat(eu.device("desk", 1, OPERATOR).sync()).hasSize(4);
      JsonNode sensors =
          RuledNode.json(eu.send(1, OPERATOR, "GET", "/v1/devices?prefix=sensor", ""));
      assertThat(sensors.findValuesAsText("transport")).containsOnly("mqtt");
      assertThat(sensors.path("devices").findValuesAsText("node")).containsOnly("eu-1", "eu-2");
    }
  }

  @Test
  void devicesThatWereOfflineDuringASplitGetOnlyWhatHasChanged() throws Exception {
    try (RuledRegion eu = new RuledRegion(folder, "eu")) {
      Path backup = folder.resolve("old.backup");
      RuledDevice user;
      RuledDevice operator;
      try (RuledNode old =
          new RuledNode(Files.createDirectory(folder.resolve("old")), RuledRegion.TASKS)) {
        String token = old.member("ann", "ann", "write");
        for (int i = 0; i < 20; i++) {
          old.put(OPERATOR, "job/j" + i, "'team':'ann'");
        }
        user = syncedAt(old, "phone", token);
        operator = syncedAt(old, "desk", OPERATOR);
        old.put(OPERATOR, "job/j3", "'title':'before the backup'");
        old.backUp(backup);
      }
      LoadedConfig config = ConfigLoader.load(eu.workers.configFile(1));
      OfflineRestore.run(
          config.node(),
          config.node().region(),
          eu.workers.layout(),
          backup,
          BackupContents.check(backup),
          null);
      eu.workers.start(1, 2);
      eu.assign("j20", "ann");

      assertThat(user.moveTo(eu.at(1, eu.tokenOf("ann")))).isInstanceOf(Frame.Welcome.class);
      assertThat(operator.moveTo(eu.at(2, OPERATOR))).isInstanceOf(Frame.Welcome.class);
      for (RuledDevice device : List.of(user, operator)) {
        assertThat(device.sync()).hasSize(21);
        assertThat(received(device)).containsExactlyInAnyOrder("j3", "j20");
      }
      assertThat(user.write(user.patch("job", "j5", "'team':'ann','rank':1")).get(0).is())
          .isEqualTo(Verdict.Is.APPLIED);
      eu.assign("j6", "others");
      assertThat(user.sync()).hasSize(20).doesNotContain("job|j6");
    }
  }

  private static RuledDevice syncedAt(RuledNode node, String name, String token) throws Exception {
    RuledDevice device =
        new RuledDevice(
            name,
            (body, headers) -> node.send(token, "POST", "/v1/sync", body, headers),
            "job",
            "text");
    device.hello();
    device.sync();
    assertThat(received(device)).hasSize(20);
    return device;
  }
}
