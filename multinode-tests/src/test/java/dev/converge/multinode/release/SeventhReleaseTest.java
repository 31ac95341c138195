package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of release 7 with one partition, and their devices. */
@Tag("integration")
class SeventhReleaseTest extends ReleasedCluster {
  SeventhReleaseTest() {
    super(Release.SEVENTH, Features.SETTINGS);
  }

  @Test
  void theKafkaConnectorResumesAtItsOffset() throws Exception {
    KafkaOffsets.assertResumes(release, members.url(1));
  }
}
