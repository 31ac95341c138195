package tally;

import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.converge.engine.testkit.EntityLaws;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityTestKit;
import org.junit.jupiter.api.Test;

class TallyTest {
  @Test
  void everyDeliveryOrderGivesTheSameValue() {
    EntityLaws.of(Tally.TYPE)
        .events(random -> random.nextInt(4) == 0 ? new Tally.Reset(0) : new Tally.Added(1))
        .check();
  }

  @Test
  void aResetKeepsOnlyTheAdditionsThatItHasNotSeen() {
    var kit = EntityTestKit.of(Tally.TYPE, "a", "b");
    kit.at("a").run(new Tally.Add(10, noReply()));
    kit.deliverAll();

    kit.at("a").run(new Tally.Add(5, noReply()));
    kit.at("b").run(new Tally.ResetTo(0, noReply()));
    kit.deliverAll().assertConverged();

    assertEquals(5L, kit.at("b").state());
  }

  @Test
  void realNodesConvergeAfterANetworkPartitionAndARestart() {
    try (var cluster = ClusterTestKit.start(3, Tally.TYPE)) {
      cluster.partition(3);
      ThreeNodes.add(cluster.node(1), 5);
      ThreeNodes.reset(cluster.node(3), 100);
      cluster.restart(3);
      cluster.heal();
      cluster.awaitConverged();
      assertEquals(105L, ThreeNodes.value(cluster.node(2)));
    }
  }
}
