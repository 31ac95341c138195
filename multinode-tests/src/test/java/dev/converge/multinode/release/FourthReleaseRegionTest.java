package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The region of release 4. */
@Tag("integration")
class FourthReleaseRegionTest extends ReleasedRegion {
  FourthReleaseRegionTest() {
    super(Release.FOURTH.part("region"));
  }
}
