package dev.converge.node.wiring;

import dev.converge.replica.Partition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Which partitions are open at one moment, and why the others are not. Immutable, so that a request
 * finds its partition without a lock.
 */
final class OpenPartitions {
  private final List<State> states;
  private final List<Partition> open;

  /**
   * The state of one partition.
   *
   * @param reason why it is closed, for any caller: it names no path, host or entity
   * @param detail the same for operators
   * @param isFailure whether it is closed by a failure, as opposed to opening or being elsewhere
   */
  record State(Optional<Partition> partition, String reason, String detail, boolean isFailure) {
    static State open(Partition partition) {
      // A caller that has just missed it asks for the reason.
      return new State(Optional.of(partition), "it was restarting", "it was restarting", false);
    }

    static State closed(String reason) {
      return new State(Optional.empty(), reason, reason, false);
    }

    static State failed(String reason) {
      return new State(Optional.empty(), reason, reason, true);
    }

    static State failed(String reason, Throwable cause) {
      String message = cause.getMessage();
      return new State(
          Optional.empty(),
          reason,
          reason + ": " + (message == null ? cause.toString() : message),
          true);
    }
  }

  private OpenPartitions(List<State> states) {
    this.states = states;
    this.open = states.stream().flatMap(state -> state.partition().stream()).toList();
  }

  static OpenPartitions none(int count, String reason) {
    return new OpenPartitions(Collections.nCopies(count, State.closed(reason)));
  }

  OpenPartitions with(int number, State state) {
    List<State> next = new ArrayList<>(states);
    next.set(number, state);
    return new OpenPartitions(next);
  }

  State get(int number) {
    return states.get(number);
  }

  List<Partition> open() {
    return open;
  }
}
