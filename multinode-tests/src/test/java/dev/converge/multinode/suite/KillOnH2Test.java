package dev.converge.multinode.suite;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node on H2 is killed under load; see {@link Kills} for options. */
@Tag("integration")
@MultiNodeTest(
    nodes = "node-1",
    node = ConvergeTestNode.class,
    config = "converge.database.kind = h2")
class KillOnH2Test extends Scenario {
  KillOnH2Test(MultiNode group) {
    super(group);
  }

  @Test
  void aNodeAloneKeepsWhatItHasAcknowledgedThroughEveryKill() throws InterruptedException {
    new Kills("one node, H2", cluster, nodes).ofOneAlone();
  }
}
