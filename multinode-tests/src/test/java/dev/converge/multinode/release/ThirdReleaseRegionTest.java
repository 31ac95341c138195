package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The region of release 3. */
@Tag("integration")
class ThirdReleaseRegionTest extends ReleasedRegion {
  ThirdReleaseRegionTest() {
    super(Release.THIRD.part("region"));
  }
}
