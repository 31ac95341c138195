package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The region of release 5. */
@Tag("integration")
class FifthReleaseRegionTest extends ReleasedRegion {
  FifthReleaseRegionTest() {
    super(Release.FIFTH.part("region"));
  }
}
