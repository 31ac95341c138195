package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.health.Cause;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Whether a node is starting, running or draining. Only {@link ConvergeNode} changes it. */
public final class RunState {
  private static final Duration DEPARTURE = Duration.ofSeconds(4);

  /** From the end of the start until the node stops or fails. */
  public volatile boolean isRunning;

  /** Distinguishes a graceful shutdown from a failure or a restart. */
  public volatile boolean isLeaving;

  /** An operator may ask for a drain while the node is still starting. */
  public volatile boolean isLeaveRequested;

  private @Nullable Instant departureEnd;

  /** Returns what is left of the time that all partitions share to announce the stop. */
  synchronized Duration departureLeft() {
    Instant now = Instant.now();
    departureEnd = departureEnd == null ? now.plus(DEPARTURE) : departureEnd;
    return now.isBefore(departureEnd) ? Duration.between(now, departureEnd) : Duration.ZERO;
  }

  /** Returns the cause to report while the node starts or drains. */
  Optional<Cause> transition() {
    if (isLeaveRequested || isLeaving) {
      return Optional.of(Cause.DRAINING);
    }
    return isRunning ? Optional.empty() : Optional.of(Cause.STARTING);
  }
}
