package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of release 6 with one partition, and their devices. */
@Tag("integration")
class SixthReleaseTest extends ReleasedCluster {
  SixthReleaseTest() {
    super(Release.SIXTH, Features.SETTINGS);
  }

  @Test
  void theKafkaConnectorResumesAtItsOffset() throws Exception {
    KafkaOffsets.assertResumes(release, members.url(1));
  }
}
