package dev.converge.node.disk;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with the default durability lose power together, right after a response. The method
 * is that of {@link EveryMomentTest}.
 */
@Tag("integration")
class ClusterPowerLossTest {
  private static final List<Integer> NODES = List.of(0, 1, 2);
  private static final int WRITES = 10;
  private static final String ENTITY = "/v1/entities/counter/sales";
  private static final String KEY = "/v1/data/visits";

  @TempDir Path folder;

  /** The traced program. */
  public static final class Cluster {
    private Cluster() {}

    public static void main(String[] args) {
      try {
        NodeGroup group = start(Path.of(args[0]));
        for (int i = 0; i < WRITES; i++) {
          // Every other write is acknowledged by its own node alone.
          String level = i % 2 == 0 ? "?write=majority" : "";
          write(group, i % 3, ENTITY + level, "{'command':'increment'}");
          write(group, i % 3, KEY + level, "{'type':'gcounter','op':'increment'}");
        }
        Runtime.getRuntime().halt(0);
      } catch (Exception | AssertionError e) {
        e.printStackTrace();
        Runtime.getRuntime().halt(1);
      }
    }

    private static void write(NodeGroup group, int node, String path, String body)
        throws Exception {
      var response = Requests.text(group.peers().get(node).http(), "POST", path, body);
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
  }

  private static NodeGroup start(Path data) {
    NodeGroup group = new NodeGroup(NODES.size());
    NodeGroup.inParallel(
        NODES,
        node -> {
          String name = group.peers().get(node).name();
          NodeConfig config =
              group
                  .place(node, NodeConfig.builder(name))
                  .dataDir(data.resolve(name))
                  .access(AccessConfig.ANONYMOUS_OPERATORS)
                  .build();
          try {
            group.add(node, ConvergeNode.builder(config).startRestarting());
          } catch (StartupException e) {
            throw new IllegalStateException(e);
          }
        });
    await("all nodes are ready")
        .until(() -> NODES.stream().allMatch(it -> group.node(it).isReady()));
    return group;
  }

  @Test
  void noAcknowledgedWriteIsMissing() throws Exception {
    Path before = folder.resolve("before");
    Path after = folder.resolve("after");
    Path trace = Trace.record(folder, Cluster.class, before);
    for (String name : List.of("node-1", "node-2", "node-3")) {
      Path left = Files.createDirectories(after.resolve(name));
      Disk disk = Disk.of(left);
      Trace.read(trace, before.resolve(name)).forEach(call -> call.apply(disk));
      disk.writeFlushedTo(left);
    }

    NodeGroup group = start(after);
    try {
      for (String path : List.of(ENTITY, KEY)) {
        await(path + " has all writes")
            .untilAsserted(() ->
                assertThat(Requests.text(group.peers().getFirst().http(), "GET", path, "").body())
                    .contains("\"value\":" + WRITES));
      }
    } finally {
      NodeGroup.inParallel(group.running(), group::stop);
    }
  }
}
