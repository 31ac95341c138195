package dev.converge.multinode.history;

import dev.converge.multinode.history.Operation.Action;
import dev.converge.multinode.history.Operation.Level;
import dev.converge.multinode.history.Operation.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The periods of a history in which a connected majority must make progress. Pure. */
public final class Progress {
  private static final String PREFIX = "progress after ";

  private Progress() {}

  /** Returns the record of such a period, which a history stores among its faults. */
  public static Fault period(String cause, List<String> nodes, long from, long to) {
    return new Fault(PREFIX + cause, String.join(" ", nodes), from, to);
  }

  static boolean isPeriod(Fault fault) {
    return fault.kind().startsWith(PREFIX);
  }

  /**
   * Returns the nodes that acknowledged no final write in the period, or whose feed delivered no
   * write of the period.
   */
  public static List<String> stalled(List<Operation> operations, Fault period) {
    List<Operation> within =
        operations.stream()
            .filter(it ->
                it.outcome() == Outcome.OK && it.from() >= period.from() && it.to() <= period.to())
            .toList();
    Set<String> written =
        within.stream()
            .filter(Operation::hasNewValue)
            .map(Operation::value)
            .collect(Collectors.toSet());
    Set<String> finalizing = new HashSet<>();
    Set<String> delivering = new HashSet<>();
    for (Operation operation : within) {
      if (operation.level() == Level.FINAL) {
        finalizing.add(operation.node());
      } else if (operation.action() == Action.FEED
          && FeedEntry.of(operation).stream().anyMatch(it -> written.contains(it.value()))) {
        delivering.add(operation.node());
      }
    }
    return Stream.of(period.target().split(" "))
        .filter(node -> !finalizing.contains(node) || !delivering.contains(node))
        .toList();
  }
}
