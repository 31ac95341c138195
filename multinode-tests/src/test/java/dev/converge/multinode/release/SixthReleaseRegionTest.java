package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The region of release 6. */
@Tag("integration")
class SixthReleaseRegionTest extends ReleasedRegion {
  SixthReleaseRegionTest() {
    super(Release.SIXTH.part("region"));
  }
}
