package dev.converge.node.timer;

import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.logging.Loggers;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;

/** Logs why timers did not fire, once a minute for each timer and cause. Not thread-safe. */
final class TimerLog {
  private static final Logger LOG = Loggers.of(Timers.class);
  private static final long PAUSE_MILLIS = 60_000;

  private final Map<String, Long> loggedAt = new HashMap<>();

  void attempted(DueTimer timer, Firing.Result result, long nowMillis) {
    Throwable cause = result.cause();
    Outcome outcome = result.outcome();
    if ((cause == null && outcome != Outcome.DUPLICATE)
        || !isTime(timer.type(), timer.timer(), outcome.label(), nowMillis)) {
      return;
    }
    String name = "%s of %s/%s".formatted(result.shown(timer.timer()), timer.type(), timer.id());
    if (cause == null) {
      LOG.info(
          "{} has already fired for {}; to fire again, its command must clear or move the due time",
          name,
          result.due());
    } else if (outcome == Outcome.REJECTED) {
      LOG.info("{} was rejected, and waits until the entity changes: {}", name, cause.getMessage());
    } else if (outcome == Outcome.WAITING || cause instanceof EntityUnavailableException) {
      LOG.warn("{} is delayed: {}", name, cause.getMessage());
    } else {
      LOG.warn("{} failed and will be retried; correct the entity's code", name, cause);
    }
  }

  void paused(String why, long nowMillis) {
    if (isTime("", "", "paused", nowMillis)) {
      LOG.warn("{}", why);
    }
  }

  void indexFailed(String type, String timer, Throwable cause, long nowMillis) {
    if (cause instanceof EntityUnavailableException) {
      LOG.debug("timer '{}' of type '{}' waits for its index: {}", timer, type, cause.getMessage());
    } else if (isTime(type, timer, "index", nowMillis)) {
      LOG.warn("timer '{}' of type '{}' cannot use its index, and will retry", timer, type, cause);
    }
  }

  private boolean isTime(String type, String timer, String what, long nowMillis) {
    String key = type + "/" + timer + "/" + what;
    Long last = loggedAt.get(key);
    if (last != null && nowMillis - last < PAUSE_MILLIS) {
      return false;
    }
    loggedAt.put(key, nowMillis);
    return true;
  }
}
