package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.features.OfflineRestore;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SplitReleaseTest {
  @Test
  void aReleasedBackupSplitsIntoEqualStates(@TempDir Path folder) throws Exception {
    Members restored = new Members(folder);
    restored.install(Release.SECOND.program());
    restored.leaveAlone(1);
    restored.returnTo(Release.SECOND);
    restored.configure("converge.partitions.count = 4");
    Path backup = Release.SECOND.file("node-1.backup");

    OfflineRestore.run(
        restored.config(1),
        Optional.empty(),
        new PartitionLayout(4, 1),
        backup,
        BackupContents.check(backup),
        null);

    ConvergeNode node = restored.start(1);
    try (node) {
      // Feed cursors do not survive a split.
      new RecordedAnswers(Release.SECOND)
          .await(1, restored.http(1), path -> !path.startsWith("feed"));
      assertThat(restored.addOnce(1).at("/state/value").asInt()).isEqualTo(5);
    }
  }
}
