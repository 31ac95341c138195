package dev.converge.node.timer;

import dev.converge.node.metrics.AlarmKind;
import dev.converge.node.metrics.StuckWork;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Timers that remain due although their command has run, because it was rejected or left the time
 * set. They are not attempted until their entity changes, so their states are read again here.
 * Confined to the thread of the timers.
 */
final class IdleTimers {
  /**
   * The time of an index entry that marks such a timer, so that its alarm outlasts a restart or a
   * move. It is never due, and differs from {@code Instant.MAX}, which applications use for
   * "never".
   */
  static final Instant MARK = Instant.MAX.minusNanos(1);

  private static final long RECHECK_MILLIS = 5_000;

  private final Map<List<String>, Idle> all = new LinkedHashMap<>();

  private static final class Idle {
    final DueTimer timer;
    Firing.Result result;
    long checkAt;

    /** False at first, because a duplicate may only mean that another node has just fired. */
    boolean isConfirmed;

    Idle(DueTimer timer, Firing.Result result) {
      this.timer = timer;
      this.result = result;
    }
  }

  void attempted(DueTimer timer, Firing.Result result) {
    List<String> key = keyOf(timer, result);
    Idle known = all.get(key);
    if (!result.isIdle()) {
      all.remove(key);
    } else if (known == null
        ? all.size() < FailingTimers.CAPACITY
        : !known.result.due().equals(result.due())) {
      all.put(key, new Idle(timer, result));
    } else if (known != null && result.cause() != null) {
      known.result = result;
    }
  }

  /** Adds a timer whose {@link #MARK} a partition had when it opened. */
  void marked(DueTimer timer) {
    Firing.Result unknown = new Firing.Result(Outcome.DUPLICATE, "", MARK, null);
    if (!all.containsKey(keyOf(timer, unknown))) {
      attempted(timer, unknown);
    }
  }

  private static List<String> keyOf(DueTimer timer, Firing.Result result) {
    return List.of(timer.type(), timer.timer(), timer.id(), result.key());
  }

  /** Reads those that the status can show, and drops each that is no longer due. */
  void check(
      long nowMillis,
      BiFunction<DueTimer, Firing.Result, CompletionStage<Optional<Firing.Result>>> stillDue,
      Executor thread) {
    for (List<String> key : all.keySet().stream().limit(StuckWork.MOST_OF_A_KIND).toList()) {
      Idle idle = all.get(key);
      if (idle != null && (idle.checkAt == 0 || nowMillis >= idle.checkAt)) {
        idle.checkAt = nowMillis + RECHECK_MILLIS;
        stillDue
            .apply(idle.timer, idle.result)
            .whenCompleteAsync(
                (due, error) -> {
                  if (error == null && due.isPresent()) {
                    confirm(key, idle, due.get());
                  } else if (error == null
                      || !(Failures.cause(error) instanceof EntityUnavailableException)) {
                    all.remove(key, idle);
                  }
                },
                thread);
      }
    }
  }

  private void confirm(List<String> key, Idle idle, Firing.Result due) {
    if (!idle.result.due().equals(MARK)) {
      idle.isConfirmed = true;
    } else if (all.remove(key, idle)) {
      attempted(idle.timer, due);
    }
  }

  Stream<StuckWork.Alarm> alarms() {
    return all.values().stream()
        .limit(StuckWork.MOST_OF_A_KIND)
        .filter(it -> it.isConfirmed)
        .map(it -> alarm(it.timer, it.result));
  }

  private static StuckWork.Alarm alarm(DueTimer timer, Firing.Result result) {
    Throwable cause = result.cause();
    String problem =
        cause != null && result.due().equals(Firing.UNKNOWN_TIME)
            ? "has no due time: " + cause.getMessage()
            : "has been due since %s: its command %s; clear or move the due time"
                .formatted(
                    result.due(),
                    cause == null
                        ? "has left it set"
                        : "was rejected (" + cause.getMessage() + ")");
    String detail =
        "%s of %s/%s %s".formatted(result.shown(timer.timer()), timer.type(), timer.id(), problem);
    return new StuckWork.Alarm(AlarmKind.TIMER, new EntityKey(timer.type(), timer.id()), detail);
  }
}
