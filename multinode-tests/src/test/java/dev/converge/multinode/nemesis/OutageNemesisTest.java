package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import dev.converge.multinode.Layout;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.history.Anomaly;
import dev.converge.multinode.nemesis.Outages.Scenario;
import dev.converge.multinode.suite.ConvergeTestNode;
import dev.converge.node.config.NodeConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Nodes with the replica settings of the production template, through outages that outlast them.
 * The module's README lists the properties.
 */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address for each node")
class OutageNemesisTest {
  private static final int NODES = Integer.getInteger("converge.nodes", 3);
  private static final long SECONDS =
      Long.getLong("converge.outages", Boolean.getBoolean("tests.full") ? 1_800 : 90);
  private static final long SEED = Long.getLong("converge.seed", 1);
  private static final String FIRST = System.getProperty("converge.scenarios", "PARTITION");

  @Test
  void clientsSeeNoAnomaly() throws IOException {
    Path output = Layout.outputRoot().resolve("outages-" + NODES + "-" + SEED);
    Path file = output.resolve("history.jsonl");
    Config settings = settings();
    String hocon = settings.atKey("converge").root().render(ConfigRenderOptions.concise());
    System.out.println("Seed " + SEED + ", " + hocon + ", logs in " + output.toAbsolutePath());
    List<String> names = IntStream.rangeClosed(1, NODES).mapToObj(it -> "node-" + it).toList();
    try (MultiNode group =
            MultiNode.start(
                Layout.of("outages", names, ConvergeTestNode.class, output)
                    .withConfig(hocon)
                    .withProxies());
        Recorder recorder = new Recorder(file)) {
      Duration silence =
          settings.hasPath("replicas.retire-after")
              ? settings.getDuration("replicas.retire-after")
              : NodeConfig.builder("a")
                  .build()
                  .withSettings(settings.withOnlyPath("replicas").atKey("converge"))
                  .withSuspension()
                  .replicas()
                  .suspendAfter();
      List<Anomaly> anomalies = run(group, recorder, silence);
      String report =
          Report.of(
              "Outages of " + NODES + " nodes",
              List.of(new NemesisRun.Result(SEED, file, recorder.history(), anomalies)));
      Files.writeString(output.resolve("report.md"), report);
      Files.write(
          output.resolve("anomalies.txt"),
          anomalies.stream().map(it -> it.kind() + ": " + it.what()).toList());
      System.out.println(report);
      assertThat(
              anomalies.stream()
                  .collect(Collectors.groupingBy(Anomaly::kind, Collectors.counting())))
          .as("the anomalies of seed %d; see %s", SEED, output)
          .isEmpty();
    }
  }

  static Config settings() {
    Config template =
        ConfigFactory.parseFile(new File("../config/production/node.conf"))
            .resolve()
            .getConfig("converge");
    String other = System.getProperty("converge.replica-settings");
    Config replicas =
        other == null ? template.getConfig("replicas") : ConfigFactory.parseString(other);
    return replicas.atKey("replicas");
  }

  /** Checks after each scenario, and stops at the first that has an anomaly. */
  private static List<Anomaly> run(MultiNode group, Recorder recorder, Duration silence) {
    Random random = new Random(SEED);
    OutageLoad load = new OutageLoad(group, recorder, SEED);
    Outages outages = new Outages(group, recorder, random, silence);
    Audit audit = new Audit(group, recorder);
    List<Scenario> deck =
        new ArrayList<>(Stream.of(FIRST.split(",")).map(Scenario::valueOf).toList());
    do {
      Scenario next = deck.remove(0);
      load.during(() -> {
        outages.awaitProgress("the start of the load", group.names());
        outages.run(next);
      });
      List<Anomaly> anomalies = audit.check(outages.isStalled() ? Duration.ZERO : Outages.LIMIT);
      if (!anomalies.isEmpty()) {
        return anomalies;
      }
      if (deck.isEmpty()) {
        Collections.addAll(deck, Scenario.values());
        Collections.shuffle(deck, random);
      }
    } while (recorder.now() < SECONDS * 1_000_000);
    // A return may also have damaged what an earlier audit has passed.
    return new Audit(group, recorder).check(Outages.LIMIT);
  }
}
