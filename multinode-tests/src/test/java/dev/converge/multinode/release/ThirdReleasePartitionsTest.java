package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes of release 3 with four partitions, and their devices. */
@Tag("integration")
class ThirdReleasePartitionsTest extends ReleasedClusterWithBrowser {
  ThirdReleasePartitionsTest() {
    super(Release.THIRD.part("partitioned"), Features.SETTINGS + "converge.partitions.count = 4");
  }
}
