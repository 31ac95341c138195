package dev.converge.replica.peer;

import dev.converge.replica.threads.Scheduler;
import java.time.Duration;

/**
 * Decides when a link ticks: soon after each input, at its deadlines, and once in every heartbeat
 * interval. An idle link therefore does not wake its thread at the tick interval. Confined to the
 * loop.
 */
final class TickSchedule {
  private final Scheduler loop;
  private final LinkSettings.Timing timing;
  private final Runnable tick;
  private boolean isStarted;
  private boolean isPlanned;

  /** The earliest deadline that has a timer. */
  private long alarmAt = Long.MAX_VALUE;

  private volatile boolean isStopped;

  TickSchedule(Scheduler loop, LinkSettings.Timing timing, Runnable tick) {
    this.loop = loop;
    this.timing = timing;
    this.tick = tick;
  }

  /** Runs {@code heartbeat} and a tick, now and in every heartbeat interval. */
  void start(Runnable heartbeat) {
    isStarted = true;
    beat(heartbeat);
  }

  private void beat(Runnable heartbeat) {
    if (!isStopped) {
      loop.aligned(Duration.ofMillis(timing.heartbeat()), () -> beat(heartbeat));
      heartbeat.run();
      tick.run();
    }
  }

  /** Plans a tick within the tick interval. */
  void soon() {
    if (isStarted && !isPlanned) {
      isPlanned = true;
      loop.aligned(
          Duration.ofMillis(timing.tick()),
          () -> {
            isPlanned = false;
            fire();
          });
    }
  }

  /** Plans a tick for a deadline, unless an earlier tick will see it. Times are in milliseconds. */
  void at(long deadline, long now) {
    long wait = deadline - now;
    if (wait <= 0) {
      soon();
    } else if (wait < timing.heartbeat() && deadline < alarmAt) {
      alarmAt = deadline;
      loop.later(
          Duration.ofMillis(wait),
          () -> {
            alarmAt = alarmAt == deadline ? Long.MAX_VALUE : alarmAt;
            fire();
          });
    }
  }

  private void fire() {
    if (!isStopped) {
      tick.run();
    }
  }

  /** Ends the ticks; may be called on any thread. */
  void stop() {
    isStopped = true;
  }
}
