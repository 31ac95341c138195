package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** Release 7 set the events of a command aside together. */
@Tag("integration")
class SeventhReleaseDecisionsTest extends ReleasedDecisions {
  SeventhReleaseDecisionsTest() {
    super(Release.SEVENTH, 70);
  }
}
