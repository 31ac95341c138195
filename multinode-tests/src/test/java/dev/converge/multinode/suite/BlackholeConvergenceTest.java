package dev.converge.multinode.suite;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import org.junit.jupiter.api.Tag;

/**
 * The scenarios of {@link ConvergenceTest} in a Pekko cluster, where each network partition is a
 * {@code blackhole} of Pekko's Multi-Node TestKit.
 */
@Tag("integration")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    node = ClusterMemberNode.class,
    config = ConvergeTestNode.DOCUMENT_TYPES)
class BlackholeConvergenceTest extends ConvergenceTest {
  BlackholeConvergenceTest(MultiNode group) {
    super(group);
  }
}
