package dev.converge.node.telemetry;

import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.telemetry.Reading;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A sensor as a process to be killed. It prints the id of each reading once that is appended. */
final class SensorProcess {
  static final int MILLIS_APART = 5;

  private SensorProcess() {}

  /**
   * Takes a folder, a name, a gateway, a token, the time of the first reading, and their number.
   */
  public static void main(String[] args) throws Exception {
    EdgeConfig config =
        EdgeConfig.in(new File(args[0])).device(args[1]).gateway(args[2]).credential(args[3]);
    long start = Long.parseLong(args[4]);
    try (EdgeTelemetry sensor = EdgeTelemetry.open(config, TelemetryOptions.DEFAULT)) {
      // A schedule for all runs: each catches up on the time that its start took.
      for (long n = sensor.status().lastSequence() + 1; n <= Long.parseLong(args[5]); n++) {
        TimeUnit.MILLISECONDS.sleep(start + n * MILLIS_APART - System.currentTimeMillis());
        Reading reading =
            sensor.append(
                "vibration", Map.of("n", n, "x", Math.round(1e4 * Math.sin((double) n)) / 1e3));
        System.out.print("appended " + reading.eventId() + "\n");
      }
      sensor.flush().get(2, TimeUnit.MINUTES);
      System.out.println(sensor.status());
      memoryOf("self").forEach(System.out::println);
    }
  }

  /** Returns Linux's lines on the memory of a process; none elsewhere, or once it has ended. */
  static List<String> memoryOf(String pid) {
    try {
      return Files.readAllLines(Path.of("/proc", pid, "status")).stream()
          .filter(line -> line.matches("(VmHWM|RssAnon).*"))
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
