package dev.converge.node.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A device with {@code survivingPowerLoss()} keeps every write whose call has returned, whichever
 * system call was its last. The method is that of {@link EveryMomentTest}.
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
              isOnline ? EdgeClient.open(config(data).gateway(args[1])) : offline(data)) {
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
    return EdgeConfig.in(data.toFile()).device("till").survivingPowerLoss();
  }

  private static EdgeClient offline(Path data) {
    return EdgeClient.open(
        config(data),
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
    long acknowledged = 0;
    int cuts = 0;
    for (int at = 0; at < calls.size(); at++) {
      calls.get(at).apply(disk);
      if (calls.get(at) instanceof Trace.Said said) {
        acknowledged = said.value();
      }
      if (random.nextDouble() * calls.size() < moments) {
        Path left = Files.createDirectory(folder.resolve("left"));
        disk.writeSomeTo(left, random);
        try (EdgeClient device = offline(left)) {
          String when = "call " + at + " of " + calls.size() + ", seed " + SEED;
          assertThat(device.damage()).as(when).isEmpty();
          assertThat(count(device)).as(when).isBetween(acknowledged, acknowledged + 1);
        }
        EveryMomentTest.delete(left);
        cuts++;
      }
    }
    assertThat(acknowledged).isEqualTo(2 * WRITES);
    System.out.printf("power was cut after %s of %s system calls%n", cuts, calls.size());
  }
}
