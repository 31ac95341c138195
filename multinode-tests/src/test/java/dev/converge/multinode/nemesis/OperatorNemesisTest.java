package dev.converge.multinode.nemesis;

import com.typesafe.config.ConfigRenderOptions;
import dev.converge.multinode.Layout;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.ConvergeTestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Three processes with the replica settings of the production template, through each of an
 * operator's mistakes in a random order. Each acknowledged write is present, or an alarm names the
 * loss; and once the alarms' remedies are applied, all nodes agree.
 */
@Tag("integration")
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address for each node")
class OperatorNemesisTest {
  @Test
  void noMistakeLosesAWriteOrSplitsTheClusterInSilence() throws Exception {
    long first = Long.getLong("converge.seed", 1);
    for (long seed = first; seed < first + Long.getLong("converge.seeds", 5); seed++) {
      run(seed);
    }
  }

  private static void run(long seed) throws Exception {
    Path output = Layout.outputRoot().resolve("mistakes-" + seed);
    System.out.println("Seed " + seed + ", logs in " + output.toAbsolutePath());
    String hocon =
        OutageNemesisTest.settings().atKey("converge").root().render(ConfigRenderOptions.concise());
    Layout layout =
        Layout.of("mistakes", List.of("node-1", "node-2", "node-3"), ConvergeTestNode.class, output)
            .withConfig(hocon.substring(1, hocon.length() - 1) + ", test.machine-clock = on")
            .withProxies();
    try (MultiNode group = MultiNode.start(layout)) {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      // Beside the data directories, so that they can be moved there, and are deleted with them.
      Path scratch = Files.createDirectory(group.dataFolder("node-1").resolveSibling("scratch"));
      Mistakes mistakes = new Mistakes(group, random, scratch);
      group.names().forEach(mistakes::awaitFinalWrite);
      List<Mistakes.Kind> deck = new ArrayList<>(List.of(Mistakes.Kind.values()));
      Collections.shuffle(deck, random);
      deck.removeIf(it -> !it.name().matches(System.getProperty("converge.mistakes", ".*")));
      for (Mistakes.Kind kind : deck) {
        mistakes.make(kind);
        mistakes.check();
      }
    }
  }
}
