package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.internal.HttpAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Devices and gateways are upgraded in any order. The older side runs on the release's own jars.
 */
@Tag("integration")
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReleasedDevicesTest {
  /** The test kit on this class path is of another version of Pekko. */
  private static final Config MIXED = ConfigFactory.parseString("pekko.fail-mixed-versions = off");

  private final int port = FreePorts.row(2, new Random());
  private final String url = "http://127.0.0.1:" + port;

  @TempDir Path folder;

  private NodeConfig node() {
    return NodeConfig.builder("node-1")
        .access(AccessConfig.ANONYMOUS_OPERATORS)
        .dataDir(folder.resolve("node"))
        .http(new Endpoint("127.0.0.1", port))
        .remote(new Endpoint("127.0.0.1", port + 1))
        .httpAccess(new HttpAccess(4_096, Set.of(BrowserRelease.ORIGIN), Set.of()))
        .documents(
            Map.of(
                "profile",
                new DocumentTypeConfig(
                    Resolver.FIELD_MERGE, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE)))
        .build();
  }

  /** The oldest release whose clients are served, and the latest. */
  static List<Release> served() {
    return List.of(Release.FIFTH, Release.LATEST);
  }

  @ParameterizedTest
  @MethodSource("served")
  void releasedClientsWorkWithThisGatewayAndThisClientOpensTheirData(Release release)
      throws Exception {
    try (var _ = ConvergeNode.start(node(), MIXED)) {
      String lib = release.requireJars().toRealPath().toString();
      assertThat(release.run(folder, ClientTour.class, url, folder.toString()))
          .contains(lib + "/converge-client", lib + "/converge-edge-client");
      UpgradedDevices.assertVanGoesOn(url, folder);
    }
  }

  @ParameterizedTest
  @MethodSource("served")
  void aReleasedBrowserClientWorksWithThisGateway(Release release) throws Exception {
    assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
    try (var _ = ConvergeNode.start(node(), MIXED)) {
      new BrowserRelease(release, url, folder).tour();
    }
  }

  @Test
  void bothCurrentClientsWorkWithANodeOfTheLatestRelease() throws Exception {
    String origins = "converge.http.origins = [\"" + BrowserRelease.ORIGIN + "\"]";
    try (var _ = ReleasedNode.start(Release.LATEST, node(), origins)) {
      DeviceTour.run(url, folder);
      UpgradedDevices.assertVanGoesOn(url, folder);

      assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
      new BrowserRelease(Release.LATEST, url, folder).tourOfCurrentClient();
    }
  }

  @Test
  void anOlderClientIsToldToUpgradeAndItsWritesThenTakeEffectOnce() throws Exception {
    try (var _ = ConvergeNode.start(node(), MIXED)) {
      assertThat(Release.FOURTH.run(folder, QueuedWrites.class, url, folder.toString()))
          .contains("upgrade-required", "Install the latest version; your changes are kept");
      QueuedWrites.assertEachTakesEffectOnce(url, folder);
    }
  }

  @Test
  void thisClientKeepsItsWritesUntilAnOlderGatewayIsUpgraded() throws Exception {
    try (var _ = ReleasedNode.start(Release.THIRD, node())) {
      assertThat(QueuedWrites.queueUntilRefused(url, folder))
          .contains("upgrade-required", "kept until the servers are upgraded");
    }
    try (var _ = ConvergeNode.start(node(), MIXED)) {
      QueuedWrites.assertEachTakesEffectOnce(url, folder);
    }
  }

  @Test
  void theDataOfTheFirstGatewayAndItsDevicesOpens() throws Exception {
    try (var _ = ReleasedNode.start(Release.WITH_DEVICES, node())) {
      assertThat(Release.WITH_DEVICES.run(folder, DeviceTour.class, url, folder.toString()))
          .contains("/release/a01615c7/lib/converge-edge-client");
    }
    try (var _ = ConvergeNode.start(node(), MIXED)) {
      UpgradedDevices.assertVanGoesOn(url, folder);
    }
  }
}
