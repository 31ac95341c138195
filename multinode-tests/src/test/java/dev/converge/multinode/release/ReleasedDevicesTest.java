package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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
        .dataDir(folder.resolve("node"))
        .http(new Endpoint("127.0.0.1", port))
        .remote(new Endpoint("127.0.0.1", port + 1))
        .documents(
            Map.of(
                "profile",
                new DocumentTypeConfig(
                    Resolver.FIELD_MERGE, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE)))
        .build();
  }

  @Test
  void aReleasedClientSyncsWithThisGatewayAndThisClientOpensItsData() throws Exception {
    ConvergeNode gateway = ConvergeNode.start(node(), MIXED);
    try (gateway) {
      assertThat(Release.WITH_DEVICES.run(folder, DeviceTour.class, url, folder.toString()))
          .contains("/release/a01615c7/lib/converge-edge-client");
      UpgradedDevices.assertVanGoesOn(url, folder);
    }
  }

  @Test
  void bothCurrentClientsWorkWithANodeOfTheSecondRelease() throws Exception {
    String origins = "converge.http.origins = [\"" + BrowserRelease.ORIGIN + "\"]";
    ReleasedNode released = ReleasedNode.start(Release.SECOND, node(), origins);
    try (released) {
      DeviceTour.run(url, folder);
      UpgradedDevices.assertVanGoesOn(url, folder);
      assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
      new BrowserRelease(Release.SECOND, url, folder).tourOfCurrentClient();
    }
  }

  @Test
  void thisClientSyncsWithAReleasedGatewayAndGoesOnWhenThatIsUpgraded() throws Exception {
    ReleasedNode released = ReleasedNode.start(Release.WITH_DEVICES, node());
    try (released) {
      DeviceTour.run(url, folder);
    }
    ConvergeNode upgraded = ConvergeNode.start(node(), MIXED);
    try {
      UpgradedDevices.assertVanGoesOn(url, folder);
    } finally {
      upgraded.stop();
    }
  }
}
