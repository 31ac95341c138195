package dev.converge.testsupport;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Occupies every thread of the common pool while a test class runs, as an application's own work
 * can. Code that depends on that pool then times out. It applies to all classes of a module that
 * depends on this one, or with JUnit's parameter {@code converge.common-pool.only-tagged} to those
 * with the tag {@code blocked-common-pool}.
 */
public final class BlockedCommonPool implements TestExecutionListener {
  private static final TestTag TAG = TestTag.create("blocked-common-pool");

  private boolean isOnlyForTagged;
  private String blockedFor = "";
  private CountDownLatch end = new CountDownLatch(0);

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    isOnlyForTagged =
        plan.getConfigurationParameters()
            .getBoolean("converge.common-pool.only-tagged")
            .orElse(false);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (blockedFor.isEmpty()
        && test.getSource().orElse(null) instanceof ClassSource
        && (!isOnlyForTagged || test.getTags().contains(TAG))) {
      blockedFor = test.getUniqueId();
      CountDownLatch latch = new CountDownLatch(1);
      end = latch;
      // Unlike join, a latch does not make the pool add a thread.
      for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
        ForkJoinPool.commonPool().submit(() -> blockOnPurpose(latch));
      }
    }
  }

  /** The name explains a thread dump. */
  private static boolean blockOnPurpose(CountDownLatch latch) throws InterruptedException {
    latch.await();
    return true;
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (test.getUniqueId().equals(blockedFor)) {
      blockedFor = "";
      end.countDown();
    }
  }
}
