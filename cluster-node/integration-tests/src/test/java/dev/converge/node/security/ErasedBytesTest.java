package dev.converge.node.security;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.store.Consistency;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches the files of running nodes for what was erased or deleted. */
@Tag("integration")
class ErasedBytesTest {
  private static final String ERASED = "erased-jane@example.org";
  private static final String DELETED = "deleted-joe@example.org";
  private static final String KEPT = "kept-kim@example.org";

  @Test
  void erasedEntitiesAndDeletedKeysLeaveTheFilesOfAllNodes(@TempDir Path folder) throws Exception {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1, 2);
      cluster.writeAll(
          0, "cart/old", Collections.nCopies(110, json("{'command':'add','item':'%s'}", ERASED)));
      cluster.settle();
      for (int node : cluster.running()) {
        cluster.read(node, "cart/old");
        cluster.awaitRelease(node);
        cluster.stop(node); // which writes a checkpoint
        cluster.start(Deployment.BUILT_IN, node);
      }
      cluster.pass(Duration.ofHours(4));
      cluster.pass(Duration.ofDays(31));
      cluster.awaitCompaction("cart/old");
      for (int i = 0; i < 20; i++) {
        cluster
            .write(
                1,
                "note/new",
                json("{'command':'patch','fields':{'f%s':'%s'}}", i, ERASED.repeat(130)))
            .expect(200);
      }
      cluster
          .write(1, "note/kept", json("{'command':'patch','fields':{'f':'%s'}}", KEPT))
          .expect(200);
      for (String value : List.of(DELETED, KEPT)) {
        JsonNode set = json("{'type':'lwwregister','op':'set','value':'%s'}", value);
        cluster.post(0, "/v1/data/" + value + "?write=all", set, "").expect(200);
      }
      cluster.settle();
      for (int node : cluster.running()) {
        assertThat(filesWith(cluster.dataFolder(node), ERASED)).isNotEmpty();
        assertThat(filesWith(cluster.dataFolder(node), DELETED)).isNotEmpty();
      }

      cluster.stop(2);
      for (String entity : List.of("cart/old", "note/new")) {
        cluster
            .post(0, "/v1/entities/" + entity + "/erase", json("{'reason':'asked'}"), "")
            .expect(200);
      }
      cluster.node(0).store().delete(DELETED, Consistency.LOCAL).toCompletableFuture().join();
      cluster.start(Deployment.BUILT_IN, 2);

      for (int node : cluster.running()) {
        Path data = cluster.dataFolder(node);
        await("no bytes at " + cluster.name(node))
            .pollInterval(Duration.ofMillis(250))
            .untilAsserted(() -> {
              assertThat(filesWith(data, ERASED)).isEmpty();
              assertThat(filesWith(data, DELETED)).isEmpty();
            });
        assertThat(cluster.read(node, "note/kept").body().toString()).contains(KEPT);
        assertThat(filesWith(data, KEPT)).anyMatch(file -> file.toString().contains("store.db"));
      }
    }
  }

  private static List<Path> filesWith(Path folder, String text) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          found.add(file);
        }
      }
    }
    return found;
  }
}
