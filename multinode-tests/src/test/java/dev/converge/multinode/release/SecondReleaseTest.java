package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes, devices and clients of release 2. */
@Tag("integration")
class SecondReleaseTest extends ReleasedClusterWithClients {
  SecondReleaseTest() {
    super(Release.SECOND, "");
  }
}
