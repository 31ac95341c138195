package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes of release 3 with four partitions, their devices, and the release's clients. */
@Tag("integration")
class ThirdReleasePartitionsTest extends ReleasedClusterWithClients {
  ThirdReleasePartitionsTest() {
    super(Release.THIRD.part("partitioned"), Features.SETTINGS + "converge.partitions.count = 4");
  }
}
