package dev.converge.multinode.device;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.Layout;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.ConvergeTestNode;
import dev.converge.node.cli.local.LocalBroker;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two devices under each {@link Fault}. {@code -Dconverge.device.rates=1,5,20,50} and {@code
 * -Dconverge.device.seeds=10} are the whole table. What was run is kept in the file {@code
 * -Dconverge.device.results}, and is not run again. {@code -Dconverge.device.faults=loss} picks
 * faults by a pattern; over a broker they are called {@code mqtt loss} and so on.
 */
@Tag("integration")
class DeviceFaultsTest {
  private static final List<String> NODES = List.of("node-1", "node-2", "node-3");
  private static final String RATES = System.getProperty("converge.device.rates", "20");
  private static final int SEEDS = Integer.getInteger("converge.device.seeds", 1);

  /** Kills start many JVMs, so over MQTT they are left to runs with several seeds. */
  private static final String FAULTS =
      System.getProperty("converge.device.faults", SEEDS > 1 ? ".*" : "(?!mqtt.*kill).*");

  /** Runs mostly wait, and each has a network of its own to the one cluster. */
  private static final int AT_ONCE = Integer.getInteger("converge.device.together", 8);

  /** Devices that are killed are processes of their own, and start again and again. */
  private static final int PROCESSES = 2;

  @TempDir Path folder;

  private record Run(Optional<URI> broker, Fault fault, int percent, long seed) {
    String word() {
      return (broker.isPresent() ? "mqtt " : "") + fault.word();
    }

    String key() {
      return word() + "," + percent + "," + seed;
    }
  }

  @Test
  void nothingIsLostDoubledOrStuckWhateverHappensToRequestsDevicesAndNodes() throws Exception {
    String said = System.getProperty("converge.device.results");
    Path results = said == null ? folder.resolve("results") : Path.of(said);
    Set<String> done = new HashSet<>();
    if (Files.exists(results)) {
      Files.readAllLines(results).forEach(line -> done.add(key(line)));
    }
    List<String> bad = new CopyOnWriteArrayList<>();
    ExecutorService together = Executors.newFixedThreadPool(AT_ONCE);
    ExecutorService processes = Executors.newFixedThreadPool(PROCESSES);
    try (LocalBroker broker = LocalBroker.isInstalled() ? LocalBroker.start() : null;
        MultiNode group = MultiNode.start(layout(broker))) {
      List<Run> alone = new ArrayList<>();
      List<Future<?>> runs = new ArrayList<>();
      for (Run run : table(broker)) {
        if (done.contains(run.key()) || !run.word().matches(FAULTS)) {
          continue;
        }
        if (run.fault() == Fault.GATEWAY_KILL) {
          alone.add(run); // a dead node is dead for all
        } else {
          ExecutorService row = run.fault() == Fault.DEVICE_KILL ? processes : together;
          runs.add(row.submit(() -> run(group, run, results, bad)));
        }
      }
      for (Future<?> run : runs) {
        run.get();
      }
      for (Run run : alone) {
        run(group, run, results, bad);
      }
    } finally {
      together.shutdownNow();
      processes.shutdownNow();
    }
    assertThat(bad).isEmpty();
  }

  private static Layout layout(@Nullable LocalBroker broker) {
    Layout layout = Layout.of("devices", NODES, ConvergeTestNode.class, Layout.outputRoot());
    if (broker == null) {
      System.out.println("Mosquitto is not installed, so the runs over MQTT are skipped.");
      return layout;
    }
    return layout.withConfig(
        "converge.edge.mqtt { anonymous = on, url = \"" + broker.url() + "\" }");
  }

  private static List<Run> table(@Nullable LocalBroker broker) {
    List<Run> all = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      for (Fault fault : Fault.values()) {
        for (String percent : RATES.split(",")) {
          all.add(new Run(Optional.empty(), fault, Integer.parseInt(percent), seed));
          if (broker != null) {
            all.add(
                new Run(
                    Optional.of(URI.create(broker.url())), fault, Integer.parseInt(percent), seed));
          }
        }
      }
    }
    return all;
  }

  private @Nullable Void run(MultiNode group, Run run, Path results, List<String> bad)
      throws IOException {
    DeviceRun.Outcome outcome =
        DeviceRun.run(group, run.broker(), run.fault(), run.percent(), run.seed(), folder);
    String line = run.key() + "," + outcome;
    synchronized (this) {
      Files.writeString(results, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
    System.out.println(line);
    if (!outcome.isGood()) {
      bad.add(line);
    }
    return null;
  }

  private static String key(String line) {
    return String.join(",", List.of(line.split(",")).subList(0, 3));
  }
}
