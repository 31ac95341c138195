package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes of release 3 with one partition, and their devices. */
@Tag("integration")
class ThirdReleaseTest extends ReleasedCluster {
  ThirdReleaseTest() {
    super(Release.THIRD, Features.SETTINGS);
  }
}
