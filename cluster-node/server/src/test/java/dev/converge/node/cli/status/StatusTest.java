package dev.converge.node.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.FakeNode;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.status.NodeView.Member;
import dev.converge.node.cli.status.NodeView.Replica;
import dev.converge.node.cli.status.NodeView.Replicas;
import dev.converge.node.cli.status.NodeView.Responding;
import dev.converge.node.cli.status.NodeView.Unreachable;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.Loopback;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusTest {
  private static final URI A = URI.create("http://127.0.0.1:8551");
  private static final URI B = URI.create("http://127.0.0.1:8552");

  @TempDir Path folder;

  @Test
  void theTableHasARowForEachNodeAndAClearLineForASilentOne() {
    List<Member> members =
        List.of(new Member("node-1", "Up", true), new Member("node-2~4", "Up", false));
    List<String> lines =
        StatusTable.lines(
            List.of(
                new Responding(A, "node-1", true, "", "node-1", members, Optional.empty()),
                new Unreachable(
                    B,
                    "is unreachable: connection failed; check the URL and that the node is running")));

    assertThat(lines)
        .containsExactly(
            "URL                    NODE    STATE  LEADER  MEMBERS",
            "http://127.0.0.1:8551  node-1  ready  node-1  node-1 up, node-2~4 up (unreachable)",
            "http://127.0.0.1:8552  is unreachable: connection failed; check the URL and that the node is running");
  }

  @Test
  void theReplicasHaveARowForEachNodeAndALineForEachRemark() {
    Replicas replicas =
        new Replicas(
            4,
            "active",
            Optional.of("the disk is full"),
            List.of(
                new Replica("node-1", true, 0, false),
                new Replica("node-2~2", false, 12, false),
                new Replica("node-3", true, 1, false)),
            1_540,
            List.of("node-2~2"),
            List.of("retire node-2~2"),
            List.of("a clock is off"),
            6);
    Replicas forming =
        new Replicas(
            -1, "unformed", Optional.empty(), List.of(), 0, List.of(), List.of(), List.of(), 2);
    assertThat(
            ReplicasTable.lines(
                List.of(
                    new Responding(A, "node-1", true, "", "-", List.of(), Optional.of(replicas)),
                    new Responding(B, "node-2", true, "", "-", List.of(), Optional.of(forming)),
                    new Unreachable(B, "does not answer"))))
        .containsExactly(
            "NODE    EPOCH  PHASE     NOT FINAL  WAITS FOR  REPLICAS",
            "node-1  4      active    1.5 s      node-2~2   node-1, node-2~2 (unreachable, 12 rows"
                + " behind), node-3 (1 row behind)",
            "node-2  -      unformed  -          -          -",
            "format version: 6",
            "node-1 rejects commands: the disk is full",
            "node-1 proposes: retire node-2~2",
            "node-1: a clock is off");
    assertThat(ReplicasTable.lines(List.of(new Unreachable(B, "does not answer")))).isEmpty();
  }

  @Test
  void nodesAreAskedForTheirViews() throws Exception {
    Endpoint http = new Endpoint("127.0.0.1", Loopback.port());
    Endpoint remote = new Endpoint("127.0.0.1", 1);
    NodeConfig config =
        NodeConfig.builder("node-1")
            .access(AccessConfig.ANONYMOUS_OPERATORS)
            .dataDir(folder)
            .http(http)
            .remote(remote)
            .peers(List.of(new Peer("node-2", remote, http)))
            .maxBodyBytes(1024)
            .build();
    FakeNode node = FakeNode.start(config);
    try {
      URI there = URI.create("http://" + http);
      URI nowhere = URI.create("http://127.0.0.1:" + Loopback.port());

      assertThat(
              new NodeViews(new Addresses(Map.of()).client(Duration.ofSeconds(3)))
                  .fetch(List.of(there, nowhere)))
          .containsExactly(
              new Responding(
                  there,
                  "node-1",
                  true,
                  "",
                  "node-1",
                  List.of(new Member("node-1", "Up", true), new Member("node-2", "Up", false)),
                  Optional.empty()),
              new Unreachable(
                  nowhere,
                  "is unreachable: connection failed; check the URL and that the node is running"));
    } finally {
      node.stop();
    }
  }
}
