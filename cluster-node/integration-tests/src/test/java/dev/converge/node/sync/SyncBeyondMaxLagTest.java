package dev.converge.node.sync;

import static dev.converge.node.security.SecuredCluster.LIMIT;
import static dev.converge.node.security.SecuredCluster.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.RuledNode;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.security.SecuredCluster;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway that is cut off for longer than {@code max-lag} may have outdated memberships. */
@Tag("integration")
class SyncBeyondMaxLagTest {
  private static final String SETTINGS = RuledNode.RULES + "converge.access.max-lag = 2s\n";
  private static final String PATCH = "{'command':'patch','fields':{'user':'ann','team':'a'}}";

  @Test
  void writesWaitAndNothingIsSentUntilTheGatewayHasCaughtUp(@TempDir Path folder) throws Exception {
    try (SecuredCluster cluster = new SecuredCluster(folder, SETTINGS, SETTINGS)) {
      String token = cluster.issuer.token("ann", "write");
      cluster.ask(0, OPERATOR, "/v1/entities/member/ann", PATCH);
      cluster.ask(0, OPERATOR, "/v1/entities/job/j1", PATCH);
      RuledDevice ann =
          new RuledDevice(
              "phone", (body, headers) -> cluster.ask(1, token, "/v1/sync", body, headers), "job");
      ann.hello();
      ann.awaitKeys("job|j1");

      cluster.node(1).faults().cut(Set.of("node-0"));
      cluster.ask(0, OPERATOR, "/v1/entities/member/ann", "{'command':'delete'}");
      await()
          .atMost(LIMIT)
          .pollInSameThread()
          .until(() -> ann.poll(0) instanceof Frame.Problem it && it.detail().contains("max-lag"));
      WriteItem edit = ann.patch("job", "j1", "'title':'late'");
      assertThat(ann.send(edit).get(0).rule()).isEqualTo(Verdict.ACCESS);

      cluster.node(1).faults().heal();
      ann.awaitKeys();
      assertThat(ann.write(edit).get(0).rule()).isEqualTo(Frame.Problem.NOT_ALLOWED);
    }
  }
}
