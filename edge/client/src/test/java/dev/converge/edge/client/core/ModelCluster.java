package dev.converge.edge.client.core;

import dev.converge.edge.protocol.Frame;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What all gateways of a simulated cluster share, and what its operators change. */
final class ModelCluster {
  /** A restore, with the events that it kept. */
  record Restore(SessionToken kept, boolean isOnPurpose) {}

  final List<ModelNode> nodes = new ArrayList<>();

  /** The number of restores so far names the history. */
  final List<Restore> restores = new ArrayList<>();

  /** The writes whose events a restore has removed. */
  final Set<String> rolledBack = new HashSet<>();

  /** Sessions from before a restore, which no late hello revives. */
  final Set<String> endedSessions = new HashSet<>();

  /** The entity that each device may not access, if any. */
  final Map<String, EntityName> denied = new HashMap<>();

  int typeVersion = 1;

  /** Whether the next state is left out by mistake, and whether that has ever happened. */
  boolean omitsNextState;

  boolean hasOmitted;

  private List<ModelNode.Row> backup = List.of();

  void backUp(ModelNode node) {
    backup = List.copyOf(node.journal());
  }

  /** Goes back to the last backup; without one, the cluster starts empty. */
  void restore(boolean isOnPurpose) {
    for (ModelNode node : nodes) {
      node.journal().stream()
          .filter(row -> !backup.contains(row))
          .forEach(row -> rolledBack.add(row.event().payload()));
      node.restore(backup);
    }
    restores.add(new Restore(SessionToken.of(nodes.get(0).vector()), isOnPurpose));
  }

  String history() {
    return String.valueOf(restores.size());
  }

  /** Returns the reset for a device from an earlier history, or null. */
  Frame.@Nullable Reset reset(@Nullable String history) {
    if (history == null || history.equals(history())) {
      return null;
    }
    Restore first = restores.get(Integer.parseInt(history));
    return new Frame.Reset(history(), first.kept().text(), first.isOnPurpose());
  }

  boolean isLevel() {
    return nodes.stream().map(ModelNode::vector).distinct().count() == 1;
  }
}
