package dev.converge.node.cli;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.TestClock;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Backups of a node that lacks a write which a majority has acknowledged. */
@Tag("integration")
class IsolatedBackupTest {
  @TempDir Path folder;

  @Test
  void aBackupHasTheWritesOfAMajorityOrFails() {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1, 2);
      cluster.settle();
      cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
      cluster
          .post(0, "/v1/entities/counter/c?write=majority", json("{'command':'increment'}"), "")
          .expect(200);

      cluster.get(2, "/v1/backup?timeout=1s").expect(503);
      cluster.get(2, "/v1/backup?complete=yes").expect(400);
      assertThat(backUp(cluster, 2, "plain")).startsWith("1 ").contains("--possibly-incomplete");
      assertThat(folder.resolve("plain")).doesNotExist();
      assertThat(backUp(cluster, 2, "last", "--possibly-incomplete"))
          .startsWith("0 ")
          .contains("of 1 entities");
      await("a backup on the majority's side")
          .untilAsserted(() ->
              assertThat(backUp(cluster, 1, "daily", "--complete"))
                  .startsWith("0 ")
                  .contains("of 2 entities"));
    }
  }

  private String backUp(ClockedCluster cluster, int node, String file, String... options) {
    CommandLine line =
        Main.commandLine(
            IsolatedBackupTest.class,
            _ -> {
              throw new StartupException("no node here");
            });
    StringWriter text = new StringWriter();
    line.setOut(new PrintWriter(text, true)).setErr(new PrintWriter(text, true));
    Stream<String> command =
        Stream.of("backup", "--url=" + cluster.uri(node, ""), "--out=" + folder.resolve(file));
    return line.execute(Stream.concat(command, Stream.of(options)).toArray(String[]::new))
        + " "
        + text;
  }
}
