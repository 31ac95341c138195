package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes and devices of release 2. */
@Tag("integration")
class SecondReleaseTest extends ReleasedClusterWithBrowser {
  SecondReleaseTest() {
    super(Release.SECOND, "");
  }
}
