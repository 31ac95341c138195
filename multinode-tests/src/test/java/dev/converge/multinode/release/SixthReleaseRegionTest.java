package dev.converge.multinode.release;

import org.junit.jupiter.api.Tag;

/** The region of release 6, and a worker of that release. */
@Tag("integration")
class SixthReleaseRegionTest extends ReleasedRegion {
  SixthReleaseRegionTest() {
    super(Release.SIXTH.part("region"));
  }
}
