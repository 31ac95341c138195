package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.storage.OfflineRestore;
import dev.converge.pekko.partition.PartitionLayout;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SplitReleaseTest {
  /** Those of {@link Members#start}, with four partitions. */
  private static final String SETTINGS =
      """
      pekko.fail-mixed-versions = off
      converge { entities.offline-horizon = 36500d, partitions.count = 4 }
      """;

  @Test
  void aReleasedBackupSplitsIntoEqualStates(@TempDir Path folder) throws Exception {
    Members restored = new Members(folder);
    restored.install(Release.LAST.file("program.jar"));
    restored.leaveAlone(1);
    Path backup = Release.LAST.file("node-1.backup");

    OfflineRestore.run(
        restored.config(1),
        Optional.empty(),
        new PartitionLayout(4, 1),
        backup,
        BackupContents.check(backup),
        null);

    ConvergeNode node = ConvergeNode.start(restored.config(1), ConfigFactory.parseString(SETTINGS));
    try (node) {
      // Feed cursors do not survive a split.
      new RecordedAnswers(Release.LAST)
          .await(1, restored.http(1), path -> !path.startsWith("feed"));
      assertThat(restored.addOnce(1).at("/state/value").asInt()).isEqualTo(5);
    }
  }
}
