package dev.converge.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files a node has. */
class NodeStorageTest {
  private final AtomicLong incarnations = new AtomicLong();

  @TempDir Path folder;

  /** Opens and closes both databases. */
  private void run() throws Exception {
    Path file = folder.resolve("node.conf");
    Path data = folder.resolve("data");
    String own =
        "converge.node { name = node-1, data-dir = "
            + ConfigUtil.quoteString(data.toString())
            + " }\n";
    Files.writeString(file, own);
    NodeConfig config = ConfigLoader.load(file).node();
    try (JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
        ReplicaHome home =
            NodeStorage.open(config, PartitionId.WHOLE, incarnations::incrementAndGet, group);
        StoreDatabase store = Objects.requireNonNull(NodeStorage.openStore(config))) {
      assertThat(store).isNotNull();
      assertThat(home.database().self().name()).isEqualTo("node-1");
    }
  }

  private TreeSet<String> files() throws Exception {
    try (Stream<Path> found = Files.list(folder.resolve("data"))) {
      TreeSet<String> names = new TreeSet<>();
      found
          .map(path -> path.getFileName().toString())
          .filter(name -> name.endsWith(".db"))
          .forEach(names::add);
      return names;
    }
  }

  @Test
  void aNewFolderIsOfSqlite() throws Exception {
    run();
    assertThat(files()).containsExactly("journal.db", "store.db");
  }
}
