package dev.converge.replica.membership;

import dev.converge.replica.membership.state.ReplicasStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The commands that an alarm names, as an operator reads them. */
final class SimRemedies {
  private static final Pattern COMMAND =
      Pattern.compile("'converge (rejoin|retire --force)([^']*)' on (this node|n\\d)");

  /** A rejoin, or the forced retirement of some members. */
  record Remedy(SimNode at, List<String> retired) {
    CompletableFuture<?> apply() {
      Replicas replicas = at.process().replicas();
      return retired.isEmpty()
          ? replicas.rejoin().toCompletableFuture()
          : replicas.retire(retired, true, Duration.ofSeconds(5)).toCompletableFuture();
    }
  }

  private SimRemedies() {}

  static List<Remedy> in(SimWorld world, SimNode node, List<String> notes) {
    List<Remedy> remedies = new ArrayList<>();
    for (String note : notes) {
      Matcher command = COMMAND.matcher(note);
      while (ReplicasStatus.alarmOf(note) != null && command.find()) {
        String names = command.group(2).strip();
        remedies.add(
            new Remedy(
                command.group(3).equals("this node") ? node : world.node(command.group(3)),
                names.isEmpty() ? List.of() : List.of(names.split(" "))));
      }
    }
    return remedies;
  }
}
