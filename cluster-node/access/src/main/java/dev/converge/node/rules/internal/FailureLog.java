package dev.converge.node.rules.internal;

import com.google.common.base.CharMatcher;
import dev.converge.replica.logging.Loggers;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;

/** Logs the failures of a type's rules, each at most once a minute: callers can cause them. */
final class FailureLog {
  private static final Logger LOG = Loggers.of(FailureLog.class);
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final String type;
  private final Map<RuleKind, Long> loggedAt = new EnumMap<>(RuleKind.class);

  FailureLog(String type) {
    this.type = type;
  }

  void report(RuleKind kind, String id, RuleException failure) {
    if (isDue(kind)) {
      // The message can quote a caller's values.
      String why = Texts.shortened(String.valueOf(failure.getMessage()));
      LOG.warn(
          "converge.access.{}.{} denied access to '{}'; the rule {}",
          type,
          kind.key(),
          id,
          CharMatcher.javaIsoControl().replaceFrom(why, ' '));
    }
  }

  private synchronized boolean isDue(RuleKind kind) {
    long now = System.nanoTime();
    Long last = loggedAt.get(kind);
    if (last != null && now - last < PAUSE.toNanos()) {
      return false;
    }
    loggedAt.put(kind, now);
    return true;
  }
}
