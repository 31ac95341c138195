package dev.converge.node.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.Modes;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A device with the default settings keeps every write whose call has returned, whichever system
 * call was its last. The method is that of {@link EveryMomentTest}.
 */
@Tag("integration")
class DevicePowerLossTest {
  private static final long SEED = Long.getLong("converge.seed", 1L);
  private static final int WRITES = 10;

  @TempDir Path folder;
  private final Random random = new Random(SEED);

  /** The traced program: it writes offline, restarts, and writes while it syncs. */
  public static final class Device {
    private Device() {}

    public static void main(String[] args) throws Exception {
      Path data = Path.of(args[0]);
      try (OutputStream said = new FileOutputStream(data.resolve(DiskWriter.SAID).toFile())) {
        for (boolean isOnline : List.of(false, true)) {
          try (EdgeClient device =
              isOnline ? EdgeClient.open(config(data).gateway(args[1])) : offline(config(data))) {
            for (int i = 0; i < WRITES; i++) {
              counter(device).write(Json.object().put("command", "increment"));
              said.write(("writes " + count(device) + "\n").getBytes(US_ASCII));
              if (isOnline && i % 3 == 0) {
                assertThat(device.sync().join().error()).isNull();
              }
            }
          }
        }
      }
    }
  }

  private static EdgeConfig config(Path data) {
    return EdgeConfig.in(data.toFile()).device("till");
  }

  private static EdgeClient offline(EdgeConfig config) {
    return EdgeClient.open(
        config,
        new Transport() {
          @Override
          public void open(long link, long gateway, Listener listener) {}

          @Override
          public void send(long link, List<Frame> message) {}

          @Override
          public void close(long link) {}

          @Override
          public void close() {}
        });
  }

  private static EdgeEntity counter(EdgeClient device) {
    return device.entity("counter", "sales");
  }

  private static long count(EdgeClient device) {
    return ClockedCluster.json("%s", counter(device).view().value()).path("value").asLong();
  }

  @Test
  void aCutAtSomeSystemCallsLosesNoWrite() throws Exception {
    cutAt(40);
  }

  @Tag("full")
  @Test
  void aCutAtEachSystemCallLosesNoWrite() throws Exception {
    cutAt(Integer.MAX_VALUE);
  }

  private void cutAt(int moments) throws Exception {
    Path data = Files.createDirectory(folder.resolve("device"));
    Disk disk = Disk.of(data);
    List<Trace.Call> calls;
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 1, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(ClockedCluster.Deployment.BUILT_IN, 0);
      calls = Trace.read(Trace.record(folder, Device.class, data, cluster.uri(0, "")), data);
    }
    cut(
        disk,
        calls,
        moments,
        2 * WRITES,
        left -> {
          try (EdgeClient device = offline(config(left))) {
            assertThat(device.damage()).isEmpty();
            return count(device);
          }
        });
  }

  /** The traced program: it appends readings offline, and restarts once. */
  public static final class Sensor {
    private Sensor() {}

    public static void main(String[] args) throws Exception {
      Path log = Path.of(args[0]);
      try (OutputStream said = new FileOutputStream(log.resolve(DiskWriter.SAID).toFile())) {
        for (int run = 0; run < 2; run++) {
          try (EdgeTelemetry sensor = sensor(log)) {
            for (int i = 1; i <= WRITES; i++) {
              sensor.append("door", Map.of("angle", i));
              said.write(("readings " + (run * WRITES + i) + "\n").getBytes(US_ASCII));
            }
          }
        }
      }
    }
  }

  private static EdgeTelemetry sensor(Path log) {
    return EdgeTelemetry.open(
        config(log.getParent()), TelemetryOptions.DEFAULT, DevicePowerLossTest::offline);
  }

  @Test
  void aCutLosesNoReading() throws Exception {
    Path log = Files.createDirectories(folder.resolve("sensor/telemetry"));
    Disk disk = Disk.of(log);
    List<Trace.Call> calls = Trace.read(Trace.record(folder, Sensor.class, log), log);
    Files.delete(log.resolve(DiskWriter.SAID));
    Modes.assertPrivate(log.getParent());
    cut(
        disk,
        calls,
        40,
        2 * WRITES,
        left -> {
          try (EdgeTelemetry sensor = sensor(left)) {
            return sensor.append("door", Map.of()).sequence() - 1;
          }
        });
  }

  @Test
  void aCutLosesNoWriteOnNodeJs() throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of("../../node_modules/ws")),
        "needs Node.js, and 'npm ci' in the root of the repository");
    List<String> program = List.of("node", "../../edge/js/test/power-device.js");
    Path data = Files.createDirectory(folder.resolve("device"));
    Disk disk = Disk.of(data);
    cut(
        disk,
        Trace.read(Trace.record(folder, program, data, WRITES), data),
        20,
        WRITES,
        left -> {
          ProcessBuilder reader = new ProcessBuilder(new ArrayList<>(program));
          reader.command().add(left.toString());
          Process process = reader.redirectErrorStream(true).start();
          String output = new String(process.getInputStream().readAllBytes(), US_ASCII);
          assertThat(process.waitFor()).as(output).isZero();
          return Long.parseLong(output.strip());
        });
  }

  /** A device that opens what a cut has left, and returns the number of its writes. */
  private interface Restart {
    long count(Path left) throws Exception;
  }

  private void cut(Disk disk, List<Trace.Call> calls, int moments, int writes, Restart restart)
      throws Exception {
    long acknowledged = 0;
    int cuts = 0;
    for (int at = 0; at < calls.size(); at++) {
      calls.get(at).apply(disk);
      if (calls.get(at) instanceof Trace.Said said) {
        acknowledged = said.value();
      }
      if (random.nextDouble() * calls.size() < moments) {
        // The name makes it a sensor's log too.
        Path left = Files.createDirectories(folder.resolve("left/telemetry"));
        disk.writeSomeTo(left, random);
        assertThat(restart.count(left))
            .as("call " + at + " of " + calls.size() + ", seed " + SEED)
            .isBetween(acknowledged, acknowledged + 1);
        EveryMomentTest.delete(folder.resolve("left"));
        cuts++;
      }
    }
    assertThat(acknowledged).isEqualTo(writes);
    System.out.printf("power was cut after %s of %s system calls%n", cuts, calls.size());
  }
}
