package dev.converge.node.lifecycle;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The same at a worker, where the membership and the entities may be on another one. */
@Tag("integration")
class LostAccessInRegionTest extends LostAccessUnderRulesTest {
  @Override
  ClockedCluster newCluster(Path folder, Accounts callers) {
    ClockedCluster region =
        new ClockedCluster(folder, 1, TestClock.inThePast(), LifecycleTest::newDatabase, callers);
    region.useRegions();
    return region;
  }
}
