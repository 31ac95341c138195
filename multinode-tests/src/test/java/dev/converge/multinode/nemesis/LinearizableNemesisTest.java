package dev.converge.multinode.nemesis;

import dev.converge.multinode.Layout;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.ConvergeTestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The histories of linearizable accounts and of a lease on real processes, under faults. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address for each node")
class LinearizableNemesisTest {
  static final long SEED = Long.getLong("converge.seed", 1);
  static final Duration TIME = Duration.ofSeconds(Integer.getInteger("converge.nemesis", 30));

  @Test
  void threeNodes() throws IOException {
    run(3);
  }

  @Test
  void fiveNodes() throws IOException {
    run(5);
  }

  private static void run(int nodes) throws IOException {
    Path output = Layout.outputRoot().resolve("linearizable-" + nodes);
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(it -> "node-" + it).toList();
    try (MultiNode group =
            MultiNode.start(
                Layout.of("linearizable", names, ConvergeTestNode.class, output)
                    .withConfig("test.accounts = on, converge.replicas.suspend-after = 2s")
                    .withProxies());
        Recorder recorder = new Recorder(output.resolve("faults.jsonl"))) {
      group.setClock("node-1", Duration.ofMillis(-1_500));
      group.setClock("node-2", Duration.ofMillis(1_500));
      AccountLoad load = new AccountLoad(group, SEED, false);
      LeaseLoad leases = new LeaseLoad(group, SEED);
      load.awaitProgress(names);
      new Nemesis(new NodeFaults(group, null), recorder, SEED).run(TIME);
      load.awaitProgress(names);
      outage(group, load, names.subList(0, nodes / 2), false);
      outage(group, load, names.subList(nodes - nodes / 2, nodes), true);
      leases.check();
      load.check();
    }
  }

  /** Isolates a minority until the majority has suspended it, and lets it return. */
  private static void outage(
      MultiNode group, AccountLoad load, List<String> minority, boolean isKilled) {
    List<String> majority = group.names().stream().filter(it -> !minority.contains(it)).toList();
    for (String one : minority) {
      for (String other : majority) {
        group.cutOneWay(one, other);
        group.cutOneWay(other, one);
      }
    }
    load.writeTail(minority.get(0));
    load.awaitProgress(majority);
    if (isKilled) {
      minority.forEach(group::kill);
    }
    group.heal();
    group.start(minority.toArray(String[]::new));
    load.awaitProgress(group.names());
    load.checkTail(minority.get(0));
  }
}
