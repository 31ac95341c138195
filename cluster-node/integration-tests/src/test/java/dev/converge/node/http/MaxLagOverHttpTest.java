package dev.converge.node.http;

import static dev.converge.node.security.SecuredCluster.LIMIT;
import static dev.converge.node.security.SecuredCluster.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.RuledNode;
import dev.converge.node.security.SecuredCluster;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is cut off for longer than {@code max-lag} may have outdated memberships. */
@Tag("integration")
class MaxLagOverHttpTest {
  private static final String SETTINGS = RuledNode.RULES + "converge.access.max-lag = 2s\n";
  private static final String JOB = "/v1/entities/job/j1";
  private static final String MEMBER = "/v1/entities/member/ann";
  private static final String PATCH = "{'command':'patch','fields':{'user':'ann','team':'a'}}";

  @Test
  void aNodeWithoutAMajorityServesNoUserUntilItHasCaughtUp(@TempDir Path folder) throws Exception {
    try (SecuredCluster cluster = new SecuredCluster(folder, SETTINGS, SETTINGS)) {
      String ann = cluster.issuer.token("ann", "write");
      assertThat(cluster.ask(0, OPERATOR, MEMBER, PATCH).statusCode()).isEqualTo(200);
      assertThat(cluster.ask(0, OPERATOR, JOB, PATCH).statusCode()).isEqualTo(200);
      await().atMost(LIMIT).until(() -> cluster.ask(1, ann, JOB, "").statusCode() == 200);

      cluster.node(1).faults().cut(Set.of("node-0"));
      await().atMost(LIMIT).until(() -> cluster.ask(1, ann, JOB, "").body().contains("max-lag"));
      assertThat(cluster.ask(0, OPERATOR, MEMBER, "{'command':'delete'}").statusCode())
          .isEqualTo(200);
      for (String path :
          List.of(
              JOB,
              JOB + "/history",
              JOB + "/changes",
              JOB + "/conflicts",
              "/v1/entities/job/unused",
              "/v1/entities/job",
              "/v1/entities/job?index=by-rank",
              "/v1/conflicts")) {
        HttpResponse<String> response = cluster.ask(1, ann, path, "");
        assertThat(response.statusCode()).as(path).isEqualTo(503);
        assertThat(response.headers().firstValue("Retry-After")).isPresent();
      }
      assertThat(cluster.ask(1, ann, JOB, PATCH).statusCode()).isEqualTo(503);
      assertThat(cluster.ask(1, OPERATOR, JOB, "").statusCode()).isEqualTo(200);

      cluster.node(1).faults().heal();
      await().atMost(LIMIT).until(() -> cluster.ask(1, ann, JOB, "").statusCode() == 404);
    }
  }
}
