package dev.converge.multinode.suite;

import static dev.converge.multinode.suite.ProjectionTestNode.EARLY;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Projections advance while their runner's node is suspended, and get its tail afterwards. */
@Tag("integration")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    node = ProjectionTestNode.class,
    config = "converge { replicas.suspend-after = 10s, database.durability = power }")
class ProjectionOutageTest extends ProjectionScenario {
  ProjectionOutageTest(MultiNode group) {
    super(group);
  }

  @Test
  void theUnreplicatedWritesOfADeadRunnerAreAppliedOnceAfterItsReturn()
      throws IOException, SQLException {
    startProjections();
    write(all);
    awaitApplied("before the outage", EARLY);

    int runner = runner();
    nodes.cut(runner, others(runner));
    List<Runnable> tail =
        IntStream.range(0, 24).mapToObj(i -> addUnexpected(runner, "c" + i % 12)).toList();
    cluster.node(runner).kill();
    nodes.heal();
    write(others(runner));
    awaitApplied("after the kill", EARLY);
    write(others(runner));
    awaitApplied("during the suspension", EARLY);

    cluster.node(runner).start();
    tail.forEach(Runnable::run);
    awaitApplied("after the return", EARLY);
    awaitWritable(all);
    awaitActors(runner);
    write(all);
    awaitApplied("with three nodes again", EARLY);
    assertEachEventOnce();
  }
}
