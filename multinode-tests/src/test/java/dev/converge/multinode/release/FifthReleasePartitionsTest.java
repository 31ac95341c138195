package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of release 5 with four partitions, and their devices. */
@Tag("integration")
class FifthReleasePartitionsTest extends ReleasedClusterWithBrowser {
  FifthReleasePartitionsTest() {
    super(Release.FIFTH.part("partitioned"), Features.SETTINGS + "converge.partitions.count = 4");
  }

  @Test
  void theKafkaConnectorResumesAtItsOffset() throws Exception {
    KafkaOffsets.assertResumes(release, members.url(1));
  }

  @Test
  void aSqliteStoreAndAHubOpenTheirDatabasesAndSendTheirPendingWrites() throws Exception {
    browser().openSqliteFixture();
  }
}
