package dev.converge.node;

import dev.converge.node.health.Cause;
import java.util.Optional;

/** Whether a node is starting, running or draining. Only {@link ConvergeNode} changes it. */
final class RunState {
  /** From the end of the start until the node stops or fails. */
  volatile boolean isRunning;

  /** Distinguishes a graceful shutdown from a failure or a restart. */
  volatile boolean isLeaving;

  /** An operator may ask for a drain while the node is still starting. */
  volatile boolean isLeaveRequested;

  /** Returns the cause to report while the node starts or drains. */
  Optional<Cause> transition() {
    if (isLeaveRequested || isLeaving) {
      return Optional.of(Cause.DRAINING);
    }
    return isRunning ? Optional.empty() : Optional.of(Cause.STARTING);
  }
}
