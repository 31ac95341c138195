package dev.converge.node.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runs of one {@link SensorProcess}, with a device's libraries alone on its class path. */
final class SensorRuns {
  /** The flags of {@code docs/telemetry.md} for a small device. */
  static final String SMALL =
      "-Xint -Xmx8m -Xmn1m -Xshare:off -XX:-UseCompressedClassPointers -XX:-UsePerfData"
          + " -XX:StringTableSize=4096 -XX:TrimNativeHeapInterval=1000";

  private static final String LIBRARIES =
      "(converge|jackson|sqlite-jdbc|Java-WebSocket|slf4j-api)-.*";

  /** The ids of the readings whose append has returned. */
  final Set<String> acknowledged = new HashSet<>();

  private final ProcessBuilder sensor;
  private long peakKiB;

  SensorRuns(Path temporary, String flags, List<String> arguments) {
    sensor =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dslf4j.internal.verbosity=ERROR",
                "-Djava.io.tmpdir=" + temporary)
            .redirectErrorStream(true);
    sensor.command().addAll(List.of(flags.split(" ")));
    sensor.command().add(SensorProcess.class.getName());
    sensor.command().addAll(arguments);
    sensor.environment().put("MALLOC_ARENA_MAX", "1");
    sensor
        .environment()
        .put(
            "CLASSPATH",
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(File::new)
                .filter(entry -> entry.isDirectory() || entry.getName().matches(LIBRARIES))
                .map(File::getPath)
                .collect(Collectors.joining(File.pathSeparator)));
  }

  /** Runs the sensor until it ends, or kills it at so many readings. Returns its exit code. */
  int runUntil(int killAt) throws IOException, InterruptedException {
    Process process = sensor.start();
    boolean isKilled = false;
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("appended ")) {
          acknowledged.add(line.substring("appended ".length()));
        } else {
          System.out.println(line);
          notePeak(line);
        }
        if (!isKilled && acknowledged.size() >= killAt) {
          SensorProcess.memoryOf("" + process.pid()).forEach(this::notePeak);
          isKilled = process.toHandle().destroyForcibly(); // leaves the output readable
        }
      }
      return process.waitFor();
    } finally {
      process.destroyForcibly();
    }
  }

  private void notePeak(String line) {
    if (line.startsWith("VmHWM")) {
      peakKiB = Math.max(peakKiB, Long.parseLong(line.replaceAll("\\D", "")));
    }
  }

  /** Returns the most resident memory of any run; 0 on other systems than Linux. */
  long peakKiB() {
    return peakKiB;
  }
}
