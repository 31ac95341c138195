package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A split during which one side drops the other, and both write many entities. The nodes meet again
 * by themselves.
 */
@Tag("full")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    node = ConvergeTestNode.class)
class LongSplitAcceptanceTest extends Scenario {
  LongSplitAcceptanceTest(MultiNode group) {
    super(group);
  }

  @Test
  void separatedPeersMeetAgainByThemselvesAndConverge() {
    nodes.count(1, "q", 1);
    nodes.awaitCounted("at the beginning", "q", 1, 1, 2, 3);

    nodes.cut(3, 1, 2);
    nodes.awaitUnreachable("cut off", 1, 3);
    nodes.remove(1, 3);
    nodes.awaitOneCluster("without node-3", 1, 2);
    for (int i = 0; i < 50; i++) {
      nodes.count(1 + i % 3, "q", 10);
      nodes.count(1 + i % 3, "q-" + i, 1);
    }
    assertThat(nodes.counted(3, "q")).as("the cut holds").isLessThan(501);

    nodes.heal();
    nodes.awaitOneCluster("healed", 1, 2, 3);
    nodes.awaitCounted("healed", "q", 501, 1, 2, 3);
    for (int i = 0; i < 50; i++) {
      nodes.awaitCounted("healed", "q-" + i, 1, 1, 2, 3);
    }
  }
}
