package dev.converge.node.sync;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.partition.PartitionLayout;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SyncAfterSplitTest {
  private static final Filter COUNTERS = Filter.all("counter", "");

  @TempDir Path directory;

  private final NodeGroup group = new NodeGroup(1);
  private final Endpoint at = group.peers().get(0).http();
  private final Phone phone = new Phone("phone", COUNTERS);

  @Test
  void anOfflineDeviceGetsOnlyWhatChangedAndItsWritesCountOnce() throws Exception {
    Path backup = directory.resolve("backup");
    WriteItem[] writes =
        IntStream.range(0, 12).mapToObj(i -> increment(phone, "c" + i)).toArray(WriteItem[]::new);
    Phone other = new Phone("other", COUNTERS);
    List<Frame> synced;
    ConvergeNode whole = start(1);
    try (whole) {
      hello(null);
      phone.write(at, writes);
      synced = phone.say(at, new Frame.Got(1, null, List.of(), 0));
      other.write(at, increment(other, "c1"), increment(other, "c2"));
      HTTP.send(Requests.request(at, "GET", "/v1/backup", ""), BodyHandlers.ofFile(backup));
    }
    Frame.Changes loaded = (Frame.Changes) synced.get(synced.size() - 1);
    assertThat(loaded.items()).hasSize(writes.length);

    PartitionLayout four = new PartitionLayout(4, 1);
    OfflineRestore.run(
        config(4), Optional.empty(), four, backup, BackupContents.check(backup), null);

    ConvergeNode split = start(4);
    try (split) {
      assertThat(hello(((Frame.Mark) synced.get(0)).history())).isInstanceOf(Frame.Welcome.class);
      assertThat(phone.write(at, writes))
          .hasSize(writes.length)
          .extracting(Verdict::is)
          .containsOnly(Verdict.Is.APPLIED);
      other.connect(at);
      other.write(at, increment(other, "c3"));
      assertThat(phone.changes(at, loaded.from(), 0).items())
          .extracting(EntityState::id)
          .containsExactly("c1", "c2", "c3");
    }
  }

  private static WriteItem increment(Phone by, String id) {
    return by.item("counter", id, "{'command':'increment'}", "");
  }

  private NodeConfig config(int partitions) {
    return group.config(0).dataDir(directory.resolve("with-" + partitions)).build();
  }

  private ConvergeNode start(int partitions) throws Exception {
    return ConvergeNode.start(
        config(partitions), ConfigFactory.parseString("converge.partitions.count = " + partitions));
  }

  private Frame hello(@Nullable String history) throws Exception {
    Frame.Hello hello =
        new Frame.Hello(
            1,
            1,
            phone.name,
            "run",
            "",
            Map.of(),
            List.of(COUNTERS),
            new TreeSet<>(),
            0,
            0,
            0,
            0,
            Capabilities.DEVICE,
            history);
    return phone.connect(at, hello);
  }
}
