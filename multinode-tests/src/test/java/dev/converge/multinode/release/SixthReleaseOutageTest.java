package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes of release 6 after two suspensions. */
@Tag("integration")
class SixthReleaseOutageTest extends ReleasedOutage {
  SixthReleaseOutageTest() {
    super(Release.SIXTH);
  }
}
