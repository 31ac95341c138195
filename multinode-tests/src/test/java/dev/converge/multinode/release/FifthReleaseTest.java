package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of release 5 with one partition, and their devices. */
@Tag("integration")
class FifthReleaseTest extends ReleasedCluster {
  FifthReleaseTest() {
    super(Release.FIFTH, Features.SETTINGS);
  }

  @Test
  void theKafkaConnectorResumesAtItsOffset() throws Exception {
    KafkaOffsets.assertResumes(release, members.url(1));
  }
}
