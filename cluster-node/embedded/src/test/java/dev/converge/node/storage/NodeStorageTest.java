package dev.converge.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.store.StoreDatabase;
import dev.converge.pekko.ReplicaHome;
import dev.converge.pekko.journal.JournalGroup;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files a node has, by what its configuration says and what is there. */
class NodeStorageTest {
  private final AtomicLong incarnations = new AtomicLong();

  @TempDir Path folder;

  /** Opens and closes both databases. */
  private ReplicaId run(String... settings) throws Exception {
    Path file = folder.resolve("node.conf");
    Path data = folder.resolve("data");
    String own =
        "converge.node { name = node-1, data-dir = "
            + ConfigUtil.quoteString(data.toString())
            + " }\n";
    Files.writeString(file, own + String.join("\n", settings));
    NodeConfig config = ConfigLoader.load(file).node();
    try (JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
        ReplicaHome home =
            NodeStorage.open(config, PartitionId.WHOLE, incarnations::incrementAndGet, group);
        StoreDatabase store = Objects.requireNonNull(NodeStorage.openStore(config))) {
      assertThat(store).isNotNull();
      return home.database().self();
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

  @Test
  void aFolderOfH2IsCarriedOverUnlessTheConfigurationSaysH2() throws Exception {
    ReplicaId self = run("converge.database.kind = h2");
    assertThat(run("converge.database.kind = h2")).isEqualTo(self);
    assertThat(files()).containsExactly("journal.mv.db", "store.mv.db");
    assertThat(run()).isEqualTo(self);
    assertThat(files())
        .containsExactly("carried-journal.mv.db", "carried-store.mv.db", "journal.db", "store.db");
  }
}
