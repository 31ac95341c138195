package dev.converge.node.membership;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.store.BoundedCounterValue;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.StoreType;
import dev.converge.node.testing.Requests.Response;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The receivers of a bounded counter's rights. */
@Tag("integration")
class RightsTransferTest {
  private static final String COUNTER = "{'type':'boundedcounter',%s}";
  private static final String IN_MAP =
      "{'type':'ormap','op':'update','field':'f','update':" + COUNTER + "}";

  @TempDir Path folder;

  @Test
  void onlyAMemberReceivesRights() {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 2, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1);
      for (String key : List.of("stock", "map")) {
        update(cluster, key, "'op':'increment','by':5").expect(200);
        assertThat(
                update(cluster, key, "'op':'transfer','to':'node2'").expect(422).body().toString())
            .contains("node2: it is not a member", "[node-2]");
        update(cluster, key, "'op':'transfer','to':'node-2'").expect(200);
      }
      DistributedData store = cluster.node(0).store();
      Key<BoundedCounterValue> stock = Key.of("stock", StoreType.BOUNDEDCOUNTER);
      Mutation<BoundedCounterValue> mistyped =
          (value, writer) ->
              value.withTransfer(writer.replica(), ReplicaId.of("x"), BigInteger.ONE);
      assertThatThrownBy(
              () -> store.update(stock, mistyped, Consistency.LOCAL).toCompletableFuture().join())
          .hasCauseInstanceOf(NoRightsException.class);

      cluster.stop(1);
      await("the retirement")
          .untilAsserted(() ->
              cluster
                  .post(0, "/v1/replicas/retire", json("{'replicas':['node-2'],'force':true}"), "")
                  .expect(200));
      for (String key : List.of("stock", "map")) {
        update(cluster, key, "'op':'transfer','to':'node-2'").expect(422);
        update(cluster, key, "'op':'decrement','by':4").expect(200);
      }
    }
  }

  private static Response update(ClockedCluster cluster, String key, String operation) {
    String body = (key.equals("map") ? IN_MAP : COUNTER).replace("%s", operation);
    return cluster.post(0, "/v1/data/" + key, json(body), "");
  }
}
