package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Has three nodes start alone, each with an increment. Node 3 then joins the replica set of node 1,
 * but cannot move the events that it has compacted. Node 2 remains in its own set.
 */
final class SplitFixtureWriter extends ClusterFixtureWriter {
  static final String COUNTER = path("counter", "all");

  SplitFixtureWriter(Release release, Path folder) {
    super(release, folder);
  }

  @Override
  void writeData() throws Exception {
    start("converge.peers = []", 1, 2, 3);
    for (int i = 0; i < OutageFixtureWriter.OLD_EVENTS; i++) {
      post(3, "cart", "old", Map.of("command", "add", "item", "tea"));
    }
    post(1, "counter", "own", Map.of("command", "increment"));
    awaitFinal(3, path("cart", "old"));
    awaitIdle(3);
    for (int node = 1; node <= 3; node++) {
      post(node, "counter", "all", Map.of("command", "increment"));
    }
    stop(1, 2, 3);
    compact(3);

    start("", 1, 3);
    Members.await("the alarm", () -> members.alarms(3).contains("converge rejoin"));
    members.rejoin(3);
    members.awaitCount(1, COUNTER, 2);
    members.awaitCount(3, COUNTER, 2);
    awaitFinal(1, path("counter", "own"));
    record(List.of(path("counter", "own") + "/history"), 1, 3);
    start("", 2);
    for (int node : new int[] {1, 3}) {
      Members.await(
          "the alarm", () -> members.alarms(node).contains("'converge rejoin' on node-2"));
    }
    stop(1, 2, 3);

    assertThat(namedValues(3)).contains("foreign-peers").anyMatch(it -> it.startsWith("unproved."));
    try (Stream<Path> attic = Files.walk(folder.resolve("node-3/attic"))) {
      Path former = attic.filter(it -> it.endsWith("journal.db")).findAny().orElseThrow();
      assertThat(query(former.toString(), "SELECT name FROM converge_state")).contains("left-set");
    }
  }
}
