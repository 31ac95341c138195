package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.edge.protocol.Verdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process that is killed while it writes, at any moment, as phones do with apps. */
@Tag("integration")
class KilledDeviceTest {
  private static final int MOST_WRITES = 100;
  private static final int NANOS_IN_MICRO = 1_000;

  @TempDir Path folder;
  @TempDir Path temporary;

  /** The device that is killed: writes for ever, and says each number once it is stored. */
  public static void main(String[] args) {
    EdgeClient phone = open(Path.of(args[0]), Boolean.parseBoolean(args[1]));
    EdgeDocument note = phone.document("note", "n1");
    for (int i = 0; ; i++) {
      long start = System.nanoTime();
      long number = note.patch(Map.of("f" + i % 10, i)).number();
      System.out.println(number + " " + (System.nanoTime() - start) / NANOS_IN_MICRO);
    }
  }

  private static EdgeClient open(Path folder, boolean survivesPowerLoss) {
    ScriptedGateway nobody = new ScriptedGateway(item -> Verdict.none(item.name()));
    nobody.isThere = false;
    EdgeConfig config = EdgeConfig.in(folder.toFile()).documents("note");
    return EdgeClient.open(survivesPowerLoss ? config : config.riskingWritesOnPowerLoss(), nobody);
  }

  @Test
  void whatever_was_acknowledged_is_there_after_each_kill() throws Exception {
    kill(2, false);
    kill(1, true);

    assertThat(temporary).as("copies of SQLite's library").isEmptyDirectory();
    assertThat(folder.resolve("native").toFile().list()).hasSize(1);
  }

  @Test
  void a_device_opens_where_no_program_may_run_from_the_temporary_folder() throws Exception {
    assumeTrue(
        succeeds("mount", "-t", "tmpfs", "-o", "size=8m,noexec", "tmpfs", temporary.toString()),
        "only root can mount a file system");
    try {
      kill(1, false);
    } finally {
      succeeds("umount", "-l", temporary.toString());
    }
  }

  private static boolean succeeds(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatever_was_acknowledged_is_there_after_each_of_fifty_kills(boolean survivesPowerLoss)
      throws Exception {
    List<Long> micros = kill(50, survivesPowerLoss);
    Collections.sort(micros);
    System.out.printf(
        "%s: %s writes acknowledged and there; one takes %s us, of a hundred the slowest %s us%n",
        survivesPowerLoss ? "surviving loss of power" : "surviving the process",
        micros.size(),
        micros.get(micros.size() / 2),
        micros.get(micros.size() * 99 / 100));
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void prints_how_long_a_write_takes_until_it_is_stored_and_shown(boolean survivesPowerLoss) {
    long[] micros = new long[5_000];
    try (EdgeClient phone = open(folder, survivesPowerLoss)) {
      for (int i = 0; i < micros.length; i++) {
        long start = System.nanoTime();
        View view = phone.document("note", "n" + i % 50).patch(Map.of("count", i)).view();
        micros[i] = (System.nanoTime() - start) / NANOS_IN_MICRO;
        assertThat(view.pending()).isEqualTo(i / 50 + 1);
      }
    }
    Arrays.sort(micros);
    System.out.printf(
        "survivesPowerLoss=%s: p50 %s us, p99 %s us%n",
        survivesPowerLoss, micros[micros.length / 2], micros[micros.length * 99 / 100]);
  }

  /** Returns how long each write took, in microseconds. */
  private List<Long> kill(int kills, boolean survivesPowerLoss) throws Exception {
    Random random = new Random(kills);
    List<Long> micros = new ArrayList<>();
    for (int kill = 1; kill <= kills; kill++) {
      long last = write(1 + random.nextInt(MOST_WRITES), survivesPowerLoss, micros);
      try (EdgeClient phone = open(folder, survivesPowerLoss)) {
        assertThat(phone.damage()).isEmpty();
        List<QueuedWrite> queue = phone.queue().all();
        assertThat(queue).as("after kill %s", kill).hasSizeGreaterThanOrEqualTo((int) last);
        assertThat(queue.get(queue.size() - 1).number()).isEqualTo(queue.size());
        assertThat(phone.document("note", "n1").view().pending()).isEqualTo(queue.size());
      }
    }
    return micros;
  }

  /** Lets a process write, and kills it. Returns the last number that it said. */
  private long write(int writes, boolean survivesPowerLoss, List<Long> micros) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                KilledDeviceTest.class.getName(),
                folder.toString(),
                Boolean.toString(survivesPowerLoss))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    long last = 0;
    try (BufferedReader said = process.inputReader(StandardCharsets.UTF_8)) {
      for (int i = 0; i < writes; i++) {
        String[] line = String.valueOf(said.readLine()).split(" ");
        last = Long.parseLong(line[0]);
        micros.add(Long.parseLong(line[1]));
      }
    } finally {
      process.toHandle().destroyForcibly(); // the process itself would close what it said
    }
    process.waitFor();
    return last;
  }
}
