package dev.converge.node.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The one timeout of tests that are not about time. {@code -Dtests.await=SECONDS} changes it. */
public final class Waits {
  /** Only a failing test waits this long, so it can exceed any pause of a busy machine. */
  public static final Duration LIMIT = Duration.ofSeconds(Long.getLong("tests.await", 90));

  private Waits() {}

  public static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(LIMIT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(25));
  }
}
