package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The region of release 3, and a worker of that release. */
@Tag("integration")
class ThirdReleaseRegionTest extends ReleasedRegion {
  ThirdReleaseRegionTest() {
    super(Release.THIRD.part("region"));
  }
}
