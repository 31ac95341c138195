package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of release 4 with one partition, and their devices. */
@Tag("integration")
class FourthReleaseTest extends ReleasedCluster {
  FourthReleaseTest() {
    super(Release.FOURTH, Features.SETTINGS);
  }

  @Test
  void theKafkaConnectorResumesAtItsOffset() throws Exception {
    KafkaOffsets.assertResumes(release, members.url(1));
  }
}
