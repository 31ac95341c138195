package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** Release 6 set single events aside, and applied the rest of their commands. That must stay so. */
@Tag("integration")
class SixthReleaseDecisionsTest extends ReleasedDecisions {
  SixthReleaseDecisionsTest() {
    super(Release.SIXTH, 140);
  }
}
