package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of release 5 with four partitions, their devices, and the release's clients. */
@Tag("integration")
class FifthReleasePartitionsTest extends ReleasedClusterWithClients {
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
