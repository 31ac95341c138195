package dev.converge.multinode.suite;

import dev.converge.multinode.MultiNode;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Spawned actors and Distributed Data converge through a network partition and a kill. */
@ThreeNodes
@Tag("integration")
class PekkoProgramTest extends Scenario {
  PekkoProgramTest(MultiNode group) {
    super(group);
  }

  private void write(int at, String word) {
    group.runOn("node-" + at, node -> new PekkoProgram(node).write(word));
  }

  private void awaitValues(String expected, int... at) {
    for (int one : at) {
      nodes.await(
          "node-" + one + " has " + expected,
          () ->
              expected.equals(group.callOn("node-" + one, node -> new PekkoProgram(node).read())));
    }
  }

  @Test
  void writesOfThreeSidesAndOfAKilledNodeCountOnce() {
    write(1, "a");
    awaitValues("[[a], 1, -2, [a], [a], a]", all);
    nodes.cut(1, 2, 3);
    nodes.cut(2, 3);
    write(3, "b");
    write(2, "c");
    write(1, "d");
    awaitValues("[[a, b], 2, -4, [a, b], [b], b]", 3);

    cluster.node(3).kill();
    nodes.heal();
    awaitValues("[[a, c, d], 3, -6, [a, c, d], [c, d], d]", 1, 2);
    write(2, "e");
    // This waits for the suspension of node-3, whose write then returns after all others.
    cluster
        .node(1)
        .http()
        .post(
            "/v1/entities/counter/suspended?write=final&timeout=60s",
            Map.of("command", "increment"))
        .expectSuccess();
    cluster.node(3).start();
    awaitValues("[[a, c, d, e, b], 5, -10, [a, b, c, d, e], [b, e], e]", all);
    write(3, "f");
    awaitValues("[[a, c, d, e, b, f], 6, -12, [a, b, c, d, e, f], [f], f]", all);
  }
}
