package dev.converge.examples.edgefleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.examples.Run;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class EdgeFleetTest {
  @Test
  void everyWriteOfASmallFleetIsConfirmedAndReachesItsTeam(@TempDir Path folder) throws Exception {
    int port = FreePorts.row(2, new Random());
    ConvergeNode node =
        ConvergeNode.start(
            NodeConfig.builder("node-1")
                .access(AccessConfig.ANONYMOUS_OPERATORS)
                .dataDir(folder)
                .http(new Endpoint("127.0.0.1", port))
                .remote(new Endpoint("127.0.0.1", port + 1))
                .documents(
                    Map.of(
                        "profile",
                        new DocumentTypeConfig(
                            Resolver.FIELD_MERGE,
                            OnDeleteUpdate.UPDATE_WINS,
                            OnCreateCreate.MERGE)))
                .build(),
            ConfigFactory.empty());
    try {
      Run run = Run.of(new EdgeFleet(), "--devices", "10", "--url", "http://127.0.0.1:" + port);

      assertThat(run.lines())
          .contains(
              "Confirmed: 200 of 200 writes",
              "In sync: 10 of 10 devices have all of their team's writes",
              "Connections lost: 0",
              "Errors: 0");
      assertThat(run.exit()).isZero();
    } finally {
      node.stop();
    }
  }

  @Test
  void aFleetWithoutDevicesIsAUsageError() {
    assertThat(Run.of(new EdgeFleet(), "--devices", "0").exit()).isEqualTo(2);
  }
}
