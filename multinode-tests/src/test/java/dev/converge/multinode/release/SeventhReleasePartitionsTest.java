package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of release 7 with four partitions, and their devices. */
@Tag("integration")
class SeventhReleasePartitionsTest extends ReleasedClusterWithBrowser {
  SeventhReleasePartitionsTest() {
    super(Release.SEVENTH.part("partitioned"), Features.SETTINGS + "converge.partitions.count = 4");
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
