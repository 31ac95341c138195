package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The nodes of release 7 after two suspensions. */
@Tag("integration")
class SeventhReleaseOutageTest extends ReleasedOutage {
  SeventhReleaseOutageTest() {
    super(Release.SEVENTH);
  }
}
