package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A current worker meets a region whose release is too old for a rolling upgrade. */
@Tag("integration")
class OlderWorkerTest {
  @Test
  void itStopsWithTheRemedyAndOpensTheRegionOnceTheOldWorkerHasStopped(@TempDir Path folder)
      throws Exception {
    try (Workers workers = new Workers(Release.SIXTH, folder)) {
      Process old = workers.startReleased("eu-1");
      try {
        workers.awaitReady("eu-1");
        incrementInEachPartition(workers);

        var current = ConvergeNode.builder(ConfigLoader.load(workers.configFile("eu-2", "")));
        assertThatThrownBy(
                () -> current.start().terminated().toCompletableFuture().get(2, TimeUnit.MINUTES))
            .hasStackTraceContaining("eu-1 of the region runs 0.6.0 or older; upgrade all workers");

        workers.awaitReady("eu-1");
        incrementInEachPartition(workers);
        old.destroy();
        old.waitFor();
      } finally {
        old.destroyForcibly().onExit().join();
      }

      workers.start("eu-2", "");
      for (String key : Workers.KEYS) {
        assertThat(workers.http("eu-2").get(path("counter", key + "c")).body().path("state"))
            .hasToString("{\"value\":2}");
      }
    }
  }

  private static void incrementInEachPartition(Workers workers) {
    for (String key : Workers.KEYS) {
      workers
          .http("eu-1")
          .post(path("counter", key + "c") + "?timeout=30s", Map.of("command", "increment"))
          .expectSuccess();
    }
  }
}
