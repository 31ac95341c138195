package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes of release 5 after two suspensions. */
@Tag("integration")
class FifthReleaseOutageTest extends ReleasedOutage {
  FifthReleaseOutageTest() {
    super(Release.FIFTH);
  }
}
