package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.testkit.internal.NodeGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Has node 3 give one increment to node 1, and then, on an older copy of its data, another one at
 * the same position of its log to node 2.
 */
final class ForkFixtureWriter extends ClusterFixtureWriter {
  ForkFixtureWriter(Release release, Path folder) {
    super(release, folder);
  }

  @Override
  void writeData() throws Exception {
    start("", 1, 2, 3);
    incrementFor(1, "before");
    awaitFinal(1, path("counter", "before"));
    record(List.of(path("counter", "before") + "/history"), 1, 2);
    stop(2, 3);
    Zip.pack(folder.resolve("node-3"), folder.resolve("copy.zip"));
    start("", 3);
    incrementFor(1, "first");
    stop(3, 1);
    NodeGroup.delete(folder.resolve("node-3"));
    Zip.unpack(folder.resolve("copy.zip"), folder);
    start("", 2, 3);
    incrementFor(2, "second");
    stop(3);
    start("", 1);
    start("", 3); // its log is compared once it continues or ends
    for (int node : new int[] {1, 2}) {
      Members.await("the alarm", () -> members.alarms(node).contains("older copy of its data"));
    }
    stop(1, 2, 3);
    assertThat(namedValues(1)).contains("forked-logs");
  }

  private void incrementFor(int peer, String id) throws Exception {
    post(3, "counter", id, Map.of("command", "increment"));
    members.awaitCount(peer, path("counter", id), 1);
  }
}
