package dev.converge.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredLayoutTest {
  private static final PartitionLayout FOUR = new PartitionLayout(4, 1);

  /** Format version 1. */
  private static final String STORED = "{\"version\":1,\"count\":4,\"keySegments\":1}";

  @TempDir Path folder;

  private NodeConfig config() {
    return NodeConfig.builder("node-1").dataDir(folder).build();
  }

  private Path file() {
    return folder.resolve("partitions.json");
  }

  /** Opens and closes the first partition, and returns its replica's name. */
  private String open(PartitionLayout layout) {
    try (JournalGroup group = new JournalGroup(layout);
        ReplicaHome home = NodeStorage.open(config(), layout.id(0), () -> 7, group)) {
      return home.database().self().name();
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.sorted().toList();
    }
  }

  private void assertRefused(PartitionLayout layout, String... parts) throws IOException {
    List<Path> before = files();
    assertThatThrownBy(() -> StoredLayout.require(config(), layout))
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll(parts);
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void aSinglePartitionStoresNoLayoutAndMayChangeItsKey() throws Exception {
    StoredLayout.require(config(), new PartitionLayout(1, 2));
    assertThat(folder).isEmptyDirectory();
    assertThat(open(PartitionLayout.SINGLE)).isEqualTo("node-1");

    StoredLayout.require(config(), new PartitionLayout(1, 3));
    assertThat(StoredLayout.read(config())).isEmpty();
    assertRefused(FOUR, "count is 4", "written with 1", "set it to 1");
  }

  @Test
  void theFirstStartRecordsTheLayoutWhichOlderReleasesCannotOpen() throws Exception {
    StoredLayout.require(config(), FOUR);

    assertThat(file()).hasContent(STORED);
    assertThat(open(FOUR)).isEqualTo("node-1.0");
    assertThat(folder.resolve("partitions/0/journal.db")).exists();
    StoredLayout.require(config(), FOUR);
    // They open the journal without looking for a layout.
    assertThatThrownBy(() -> open(PartitionLayout.SINGLE))
        .hasMessageContaining("it belongs to replica 'partitioned'");

    Files.delete(file());
    assertRefused(new PartitionLayout(8, 1), file() + " is missing");
  }

  @Test
  void anotherLayoutIsRefusedWithBothValues() throws Exception {
    Files.writeString(file(), STORED);

    assertThat(StoredLayout.read(config())).contains(FOUR);
    assertRefused(PartitionLayout.SINGLE, "count is 1", "written with 4", "set it to 4");
    assertRefused(new PartitionLayout(8, 1), "count is 8", "written with 4");
    assertRefused(new PartitionLayout(4, 2), "key-segments is 2", "written with 1");
  }

  @Test
  void aCrashBeforeTheLayoutIsStoredLeavesTheCountOpen() throws Exception {
    Files.createDirectories(folder.resolve("partitions/0"));
    Files.writeString(folder.resolve("partitions.json.part"), "{\"version\":1,\"count\":8,");

    StoredLayout.require(config(), FOUR);

    assertThat(StoredLayout.read(config())).contains(FOUR);
  }

  @Test
  void aRestoreThatStopsRightAfterStoringTheLayoutKeepsTheNodeFromStarting() throws Exception {
    StoredLayout.requireForRestore(config(), FOUR);
    assertThat(file()).hasContent(STORED.replace("}", ",\"restoring\":true}"));

    StoredLayout.require(config(), FOUR);
    assertThatThrownBy(this::requireNoRestore)
        .hasMessageContaining("run converge restore-from again");

    RestoreTarget.requireEmpty(config(), FOUR);
    RestoreMark.set(config(), FOUR);
    RestoreMark.clear(config(), FOUR);
    requireNoRestore();
    assertThat(file()).hasContent(STORED);
  }

  @Test
  void aDamagedOrNewerLayoutIsNotGuessed() throws Exception {
    for (String damaged : List.of("", "{", "{\"version\":1,\"count\":3}")) {
      Files.writeString(file(), damaged);
      assertThatThrownBy(() -> StoredLayout.require(config(), FOUR))
          .isInstanceOf(JournalException.class)
          .hasMessageContaining("is damaged");
    }
    Files.writeString(file(), "{\"version\":2}");
    assertThatThrownBy(() -> StoredLayout.require(config(), FOUR))
        .hasMessageContaining("run a newer version");
  }

  private void requireNoRestore() throws Exception {
    try (JournalGroup journals = new JournalGroup(FOUR)) {
      RestoreMark.requireAbsent(config(), FOUR, journals);
    }
  }
}
