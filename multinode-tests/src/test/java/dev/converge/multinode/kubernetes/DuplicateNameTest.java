package dev.converge.multinode.kubernetes;

import static dev.converge.multinode.kubernetes.StatefulSet.awaitReady;
import static dev.converge.multinode.kubernetes.StatefulSet.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A second process with the name of a running node. */
@Tag("integration")
@Timeout(900)
class DuplicateNameTest {
  private static final String ALARM = "duplicate-peer";
  private static final String CAUSE = "duplicate-name";

  @TempDir Path directory;

  @Test
  void aCloneAndAnEmptyNodeAreRefusedWhileTheFirstContinues() throws Exception {
    try (StatefulSet set = new StatefulSet(directory)) {
      set.scaleUp(3, Duration.ZERO);
      writeFinal(set.pod(2));
      String address = set.delete(2).address();
      copy(set.volume(2), directory.resolve("clone"));
      awaitReady(set.create(2, address, Duration.ZERO));
      writeFinal(set.pod(2));

      isRefused(set, directory.resolve("clone"));
      isRefused(set, directory.resolve("empty"));
    }
  }

  private static void isRefused(StatefulSet set, Path volume) throws Exception {
    Pod first = set.pod(2);
    List<Pod> members = List.of(set.pod(0), set.pod(1));
    long epoch = first.get("/v1/replicas").body().path("epoch").asLong();
    int logged = first.log().length();
    Pod second = set.run(first.name(), set.network().newAddress(), volume);

    for (Pod member : members) {
      patiently(member + " has the alarm")
          .until(() -> {
            writeFinal(first);
            return !member.alarms(ALARM).isEmpty();
          });
      assertThat(member.alarms(ALARM))
          .singleElement()
          .asString()
          .contains("converge-2", first.address(), second.address());
    }
    patiently("the second process knows")
        .ignoreExceptions()
        .untilAsserted(() -> {
          assertThat(second.get("/health/ready").body().path("cause").asText()).isEqualTo(CAUSE);
          assertThat(second.log()).contains("a replica named converge-2 is still running");
        });
    assertThat(second.alarms(CAUSE))
        .singleElement()
        .asString()
        .contains("a replica named converge-2 is still running", first.address());
    assertThat(second.increment("lost", "").status()).isEqualTo(503);
    assertThat(
            second
                .post("/v1/data/lost", "{\"type\": \"gcounter\", \"op\": \"increment\"}")
                .body()
                .path("detail")
                .asText())
        .contains("the same node name");
    assertThat(second.log()).doesNotContain("converge-2 is ready");

    writeFinal(first);
    assertThat(first.isReady()).isTrue();
    assertThat(first.alarms(CAUSE)).isEmpty();
    assertThat(first.get("/v1/replicas").body().path("epoch").asLong()).isEqualTo(epoch);
    assertThat(first.log().substring(logged)).doesNotContain("lost its connection");

    second.process().destroyForcibly().waitFor();
    for (Pod member : members) {
      patiently("the alarm ends").until(() -> member.alarms(ALARM).isEmpty());
    }
  }

  private static void writeFinal(Pod pod) throws IOException, InterruptedException {
    pod.increment("final", "?write=final&timeout=10s").expectSuccess();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
